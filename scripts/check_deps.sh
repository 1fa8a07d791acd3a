#!/bin/sh
# scripts/check_deps.sh COMPILER PKG_CONFIG LIBRARY... - say what is missing for a build, and exit with 1 if anything is.
# COMPILER and PKG_CONFIG are shell commands, and each LIBRARY is a name for pkg-config. Run by every build.
compiler=$1 pkg_config=$2
shift 2
works() { eval "$1" </dev/null >/dev/null 2>&1; }

missing=""
if ! works "$compiler -include stdio.h -E -"; then
    missing="$missing, a C compiler (${compiler%% *}) with its headers"
elif ! works "$compiler -include uthash.h -E -"; then
    missing="$missing, uthash"
fi

if ! works "$pkg_config --version"; then
    missing="$missing, pkg-config"
elif ! works "$pkg_config --exists $*"; then
    for library; do works "$pkg_config --exists $library" || missing="$missing, $library"; done
fi
[ -n "$missing" ] || exit 0

echo "Ringside cannot be built without${missing#,}." >&2
if command -v apt-get >/dev/null; then
    echo "To install all that it needs, type: make deps" >&2
else
    echo "docs/install.md lists all that it needs." >&2
fi
exit 1
