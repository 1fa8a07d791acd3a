#!/bin/sh
# scripts/check_compiler.sh [--install] COMPILER - exit with 1 if COMPILER, which is a shell command, is too old for
# Ringside. If it is missing, --install gets Debian's gcc, unless that is too old. Run by every build.
GCC=16 CLANG=22
may_install=false
[ "$1" != --install ] || { may_install=true && shift; }
compiler=$1

refuse() {
    echo "Ringside needs GCC $GCC or clang $CLANG, but $1. Set CC, or use the archive (docs/install.md)." >&2
    exit 1
}

if macros=$(echo __clang_major__ __GNUC__ | eval "$compiler -E -P -" 2>/dev/null); then
    # shellcheck disable=SC2086 # two words
    set -- $macros
    if [ "$1" = __clang_major__ ]; then
        [ "$2" -ge $GCC ] 2>/dev/null || refuse "${compiler%% *} is GCC $2"
    else
        [ "$1" -ge $CLANG ] || refuse "${compiler%% *} is clang $1"
    fi
elif $may_install && command -v apt-get >/dev/null; then
    offered=$(apt-cache show --no-all-versions gcc 2>/dev/null | sed -n 's/^Version: [0-9]*:\([0-9]*\).*/\1/p')
    [ "${offered:-$GCC}" -ge $GCC ] || refuse "apt has only GCC $offered"
    "$(dirname "$0")/install_packages.sh" gcc
fi
