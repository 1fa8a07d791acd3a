#!/bin/sh
# scripts/fetch_jansson.sh FOLDER - unpack Debian's source of jansson into FOLDER. Run by `make playground`, because
# Debian has no jansson for WebAssembly. Few systems list source packages, so apt gets a private copy of the system's
# list with `deb-src` in place of `deb`. This needs no root, and apt still checks Debian's signature.
set -eu
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$work/sources" "$work/lists/partial" "$work/jansson"

for list in /etc/apt/sources.list /etc/apt/sources.list.d/debian.sources /etc/apt/sources.list.d/ubuntu.sources; do
    [ ! -f "$list" ] || sed 's/^deb /deb-src /; s/^Types:.*/Types: deb-src/' "$list" >"$work/sources/${list##*/}"
done
private_apt() {
    (cd "$work" && apt-get -qq -o Dir::Etc::SourceList=/dev/null -o Dir::Etc::SourceParts="$work/sources" \
        -o Dir::State::Lists="$work/lists" -o Dir::Cache="$work" "$@" >>log 2>&1)
}

private_apt update || true # only an unrelated source may be unreachable
if ! private_apt source --download-only jansson; then
    tail -n 3 "$work/log" >&2
    echo "make playground needs the source of jansson, which apt could not fetch; unpack it into $1" >&2
    exit 1
fi
tar -xf "$work"/jansson_*.orig.tar.*[z2] -C "$work/jansson" --strip-components=1
mkdir -p "$1"
cp -R "$work/jansson/." "$1"
