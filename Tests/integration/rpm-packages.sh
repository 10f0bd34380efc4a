#!/bin/bash
# Tests the RPMs with Debian's rpm, in a container that runs systemd. They are installed, upgraded while a resource runs, protected from
# removal while it runs, and removed. Debian has no RPM repositories, so their requirements are not resolved.
# pytest: slow timeout=900
# shellcheck source-path=SCRIPTDIR source=../harness/debian-nodes.sh
. "$(dirname "$0")/../harness/debian-nodes.sh"
need rpmbuild rpmlint
clusterctl network "$bridge" 10.0.0 gamma=3

# Only a build on Debian 12 is meant to be portable.
[ "$(getconf GNU_LIBC_VERSION)" != "glibc 2.36" ] || "$top/tools/check-programs" "$bin" || fail "the programs are not fit for a release"
rpms=$scratch/rpms
PACKAGES=$rpms "$top/packaging/build" rpm >"$scratch/build.log" 2>&1 || fail "cannot build the packages: $(cat "$scratch/build.log")"
(cd "$rpms" && sha256sum --check --quiet SHA256SUMS) || fail "the checksums are wrong"
rpmlint --strict --config "$top/packaging/rpm/rpmlint.toml" "$rpms"/*.rpm >"$scratch/rpmlint.log" 2>&1 &
linting=$!

# A package whose scripts treat the unit as those of Red Hat's pacemaker do.
cat >"$scratch/pacemaker.spec" <<'END'
Name: pacemaker
Version: 2.1.5
Release: 1
Summary: Stand-in
License: none
%description
%preun
[ $1 != 0 ] || systemctl --no-reload disable --now pacemaker.service || :
%postun
[ $1 = 0 ] || systemctl set-property pacemaker.service Markers=+needs-restart || :
%files
END
for release in 1 2; do
    sed -i "s/^Release: .*/Release: $release/" "$scratch/pacemaker.spec"
    rpmbuild --quiet -bb "$scratch/pacemaker.spec" --define "_topdir $scratch/rpmbuild" --define "_dbpath $scratch/rpmbuild/database"
done

use_debian bookworm
first_boot gamma
cp "$rpms"/*.rpm "$scratch"/rpmbuild/RPMS/*/*.rpm "$disks/gamma/root/root/"
install_packages gamma libcurl4 libjansson4 libknet1 libxml2 procps rpm
inside() { at gamma "$@"; }
# run_rpm ARGUMENTS: they may contain wildcards.
run_rpm() { inside sh -c "rpm --force-debian --nodeps $1" >"$scratch/rpm.log" 2>&1; }
must_rpm() { run_rpm "$1" || fail "rpm $1 failed: $(cat "$scratch/rpm.log")"; }

must_rpm "--install lockstep-*.rpm"
[ "$(inside systemctl is-enabled lockstepd)" = disabled ] || fail "the daemon is enabled before it is configured"
[ "$(inside stat -c %G:%a /var/log/lockstep)" = lockstep-log:2750 ] || fail "the logs are open to others than their group"
inside grep -q common-auth /etc/pam.d/lockstep || fail "the PAM configuration does not suit this system"
inside /usr/libexec/pacemaker/pacemaker-fenced metadata | grep -q pcmk_host_list || fail "pcs could not read the options of fence devices"
inside rpm --verify --nodeps lockstep lockstep-compat lockstep-witness lockstep-libs lockstep-devel || fail "the installed files differ from the packages"

inside crm cluster init --yes >"$scratch/init.log" 2>&1 || fail "cannot create a cluster: $(cat "$scratch/init.log")"
inside crm configure property stonith-enabled=false
inside crm --wait configure primitive web ocf:lockstep:Process params command='sleep 1000000'
processes() { inside pgrep -f '^sleep 1000000' && inside systemctl show -P MainPID lockstepd; }
running=$(processes)
untouched() {
    # systemd's own package does this after every transaction.
    inside systemctl reload-or-restart --marked
    [ "$(processes)" = "$running" ] || fail "$1 restarted the daemon or the service: $(cat "$scratch/rpm.log")"
    [ "$(inside systemctl is-enabled lockstepd)" = enabled ] || fail "$1 disabled the daemon"
}

must_rpm "--install pacemaker-2.1.5-1.*.rpm"
must_rpm "--upgrade pacemaker-2.1.5-2.*.rpm"
untouched "an upgrade of Pacemaker"
must_rpm "--erase pacemaker"
untouched "the removal of Pacemaker"

must_rpm "--reinstall lockstep-[0-9]*.rpm lockstep-compat-*.rpm"
untouched "the upgrade"
grep -q 'lockstep cluster upgrade' "$scratch/rpm.log" || fail "the upgrade does not say how to continue: $(cat "$scratch/rpm.log")"
inside crm cluster upgrade >"$scratch/upgrade.log" 2>&1 || fail "cannot switch to the new daemon: $(cat "$scratch/upgrade.log")"
[ "$(processes | head -n 1)" = "${running%%$'\n'*}" ] || fail "the new daemon restarted the service"
running=$(processes)

if run_rpm "--erase lockstep"; then fail "the package was removed while its daemon was running"; fi
untouched "the attempt to remove the package"
inside systemctl stop lockstepd
must_rpm "--erase lockstep lockstep-compat lockstep-witness lockstep-libs lockstep-devel"
left=$(inside find /usr /etc/systemd -name '*lockstep*' -o -name crm)
[ -z "$left" ] || fail "left behind: $left"
inside test -s /var/lib/lockstep/cib/cib.xml || fail "the removal deleted the configuration"

wait $linting || fail "rpmlint: $(cat "$scratch/rpmlint.log")"
echo "installed, upgraded beneath a running service, and removed"
