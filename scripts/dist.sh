#!/bin/sh
# scripts/dist.sh PROGRAM FOLDER - write an archive to FOLDER with an installation of Ringside, and with all libraries
# of PROGRAM except glibc. They stay shared libraries, so that users can replace them, as the LGPL requires. Run by
# `make dist`.
#
# The archive links no library statically. Two of them must stay replaceable anyway, and one rule for all is simpler.
set -eu
umask 022
program=$1 folder=$2
name=ringside-$("$program" --version | cut -d ' ' -f 2)-linux-$(uname -m)
top=$folder/$name
licenses=$top/share/ringside/licenses
trap 'rm -rf "$top"' EXIT
trap 'exit 130' HUP INT TERM

# Print the package of a file. dpkg may know a file of /usr/lib by its old name in /lib.
package_of() {
    real=$(realpath "$1")
    dpkg-query -S "$real" "${real#/usr}" 2>/dev/null | grep -v '^diversion' | cut -d ' ' -f 1 | sed 's/:$//;q' | grep . && return
    echo "make dist cannot find the license of $1 (expected a file of a Debian package)" >&2
    exit 1
}

add_license() {
    cp "/usr/share/doc/${1%:*}/copyright" "$licenses/${1%:*}"
    dpkg-query -W -f '${Package}: https://snapshot.debian.org/package/${source:Package}/${source:Version}/\n' "$1" \
        >>"$licenses/README"
}

rm -rf "$top"
make -s install DESTDIR="$top" PREFIX=
install "$program" "$top/bin/ringside"
cp -R --parents tests/course "$top/share/ringside" # docs/course.md begins with this solution
mkdir -p "$top/lib/ringside" "$licenses"

cat >"$licenses/README" <<END
The libraries in lib/ringside are unchanged copies from Debian. You may replace
each with your own build, or delete it to use the one of your system. This
folder has their licenses, and that of uthash, which is part of the program.
Their sources are here:

END
add_license uthash-dev
for library in $(ldd "$program" | awk '$2 == "=>" { print $3 }'); do
    package=$(package_of "$library")
    [ "${package%:*}" != libc6 ] || continue
    install -m 644 "$library" "$top/lib/ringside"
    add_license "$package"
done

# Debian's files only refer to the text of a common license.
grep -oh '/usr/share/common-licenses/[A-Za-z0-9.-]*[A-Za-z0-9]' "$licenses"/* | sort -u | xargs cp -t "$licenses"

tar -czf "$top.tar.gz" -C "$folder" --sort=name --owner=0 --group=0 --mode=go+rX "$name"
echo "$top.tar.gz"
