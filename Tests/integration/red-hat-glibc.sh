#!/bin/bash
# Runs the demo's failovers with the programs from the RPM, on the glibc of RHEL 9 and with the versions of libstdc++ and libxml2 that RHEL 9
# has. These come from conda-forge. Only the path of the dynamic linker and the library search path are changed in the programs.
# pytest: long timeout=1200
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need cpio micromamba patchelf rpmbuild
[ "$(uname -m)" = x86_64 ] || skip "the test needs an x86-64 host"
system=$top/.build/red-hat-9
[ -d "$system" ] || with_mirror micromamba create --quiet --yes --prefix "$system" --channel conda-forge sysroot_linux-64=2.34 libstdcxx-ng=11 libxml2=2.9 ||
    skip "cannot install the libraries from conda-forge"
glibc=$system/x86_64-conda-linux-gnu/sysroot/lib64

PACKAGES=$scratch/rpms "$top/packaging/build" rpm >"$scratch/build.log" 2>&1 || fail "cannot build the packages: $(cat "$scratch/build.log")"
for package in "$scratch"/rpms/lockstep-{[0-9],witness}*.rpm; do rpm2cpio "$package" | cpio --quiet -id -D "$scratch/files"; done
for program in "$scratch"/files/usr/{bin/lockstep,sbin/lockstepd,sbin/lockstep-witness}; do
    patchelf --set-interpreter "$glibc/ld-linux-x86-64.so.2" "$program"
    patchelf --force-rpath --set-rpath "$glibc:$system/lib:/usr/lib/x86_64-linux-gnu" "$program"
    "$program" --version >/dev/null || fail "${program##*/} does not load"
done

"$scratch/files/usr/bin/lockstep" demo >"$scratch/demo.log" 2>&1 &
demo=$!
uses_that_glibc() {
    local pid
    for pid in $(pgrep -x lockstepd); do grep -qsF "$(readlink -f "$glibc/libc.so.6")" "/proc/$pid/maps" && return; done
}
wait_for 60 "a daemon that uses glibc 2.34" uses_that_glibc
wait $demo || fail "the demo failed: $(cat "$scratch/demo.log")"
grep '^ *power loss ' "$scratch/demo.log" || fail "the demo reported no failover: $(cat "$scratch/demo.log")"
