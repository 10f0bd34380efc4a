#!/bin/bash
# Checks that tools/packages names the missing packages on distributions without APT. Their package databases are simulated.
# pytest: offline
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
for program in rpm pacman; do
    printf '#!/bin/sh\ncase $* in *knet* | *kronosnet*) exit 1 ;; esac\n' | install /dev/stdin "$scratch/$program"
done

# expect OS-RELEASE STATUS LAST-LINE
expect() {
    local status=0
    echo "$1" >"$scratch/os-release"
    OS_RELEASE=$scratch/os-release PATH=$scratch:$PATH "$top/tools/packages" build 2>"$scratch/output" || status=$?
    [[ $status = "$2" && $(tail -n 1 "$scratch/output") == *"$3" ]] || fail "$1: status $status: $(cat "$scratch/output")"
}
expect ID=fedora 69 "dnf install libknet1-devel"
expect 'ID=rocky ID_LIKE="rhel centos fedora"' 69 "dnf install libknet1-devel"
expect 'ID=opensuse-leap ID_LIKE="suse opensuse"' 69 'zypper install pkgconfig\(libknet\)'
expect ID=arch 69 "pacman -S kronosnet"
expect ID=gentoo 0 python3
echo "5 distributions"
