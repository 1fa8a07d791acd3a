#!/bin/sh
# Build the node against Debian's libraft-dev, and print the program's path:
#     ringside sim --node "$(./build.sh)" --buggify none features.plan
set -eu
cd "$(dirname "$0")"
# An installed example is read-only, so each copy of it gets a program in the cache.
program=${XDG_CACHE_HOME:-$HOME/.cache}/ringside/libraft-$(pwd | cksum | cut -d ' ' -f 1)
mkdir -p "${program%/*}"
# Only the static library has the private functions that node.c declares.
${CC:-cc} -O2 -g ${CFLAGS:-} -I../c node.c ../c/ringside.c -Wl,--wrap=malloc -l:libraft.a -ljansson -o "$program.$$"
mv "$program.$$" "$program"
echo "$program"
