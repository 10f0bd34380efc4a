# shellcheck shell=bash disable=SC2154
# Builds daemons that speak other protocol versions than this one, whose highest is $current. Source library.sh first.
messages=Sources/Management/ResourceManager/Messages/ClusterMessage.swift
current=$(sed -n 's/.*static let versions.*\.\.\.\([0-9]*\)$/\1/p' "$top/$messages")

# build_variant NAME LOWEST HIGHEST: builds a copy of the sources into $scratch/NAME. Versions above $current have another message format.
build_variant() {
    local copy=$top/.build/upgrade
    need swift
    mkdir -p "$copy"
    rm -rf "$copy/Sources" "$copy/Tests"
    cp -a "$top"/{Package.swift,Sources,Tests,tools} "$copy"
    sed -e "s/\(static let versions.*= \).*/\1$2...$3/" \
        -e "/func write(to writer/a if version > $current { writer.write(UInt8(170)) }" \
        -e "/init(from reader/a if version > $current { _ = try reader.read(UInt8.self) }" "$top/$messages" >"$copy/$messages"
    with_mirror swift build --package-path "$copy" --product lockstepd >"$scratch/build.log" 2>&1 || fail "$(tail -n 20 "$scratch/build.log")"
    mkdir "$scratch/$1"
    cp "$copy/.build/debug/lockstepd" "$bin/lockstep" "$scratch/$1"
}
