#!/bin/bash
# resource-agents 4.12.0: apache creates a missing directory for its PID file under /var/run, but says "not installed" if the same place is written as /run.
#
# You would guess that the two spellings are equivalent, because /var/run is a link to /run. The agent compares the text of the path. /run is empty
# after a boot, so a configuration that worked while the directory happened to exist fails at the next failover. Validation alone creates the directory.
# What to do: write the PidFile with /var/run, or have tmpfiles.d create the directory.
#
# Output: /run/site: validate-all 5, directory missing; /var/run/site: validate-all 0, directory created
# Exit status: 0 when the behavior is as described, 1 when it has changed, 75 when the packages or a mount namespace cannot be had.
set -u
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder" || exit 75
if ! { apt-get download -qq resource-agents=1:4.12.0-2 apache2-bin 2>/dev/null && unshare --map-root-user --mount true; }; then
    echo "skipped: this needs resource-agents 4.12.0 and apache2-bin from apt-get, and a mount namespace"
    exit 75
fi
for package in *.deb; do dpkg -x "$package" root; done

# Validation only checks that the server is executable, so its version does not matter.
export OCF_ROOT=$folder/root/usr/lib/ocf HA_RSCTMP=$folder OCF_RESOURCE_INSTANCE=web
export OCF_RESKEY_httpd=$folder/root/usr/sbin/apache2 OCF_RESKEY_configfile=$folder/site.conf
result=$(unshare --map-root-user --mount bash <<'END'
mount -t tmpfs tmpfs /run
try() {
    printf 'Listen 80\nPidFile %s/apache.pid\n' "$1" >"$OCF_RESKEY_configfile"
    "$OCF_ROOT/resource.d/heartbeat/apache" validate-all >/dev/null 2>&1 </dev/null
    echo "$1: validate-all $?, directory $([ -d /run/site ] && echo created || echo missing)"
}
echo "$(try /run/site); $(try /var/run/site)"
END
)
echo "$result"
[ "$result" = "/run/site: validate-all 5, directory missing; /var/run/site: validate-all 0, directory created" ]
