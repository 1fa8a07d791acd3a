#!/bin/sh
# scripts/arm64.sh RINGSIDE - cross-compile for arm64, and run the core's tests and 100 seeds under qemu-user. The seeds
# must have the same hash as with the native program RINGSIDE. Run by `make test-arm64`.
# This does not test the rings' memory ordering, because qemu keeps the stronger ordering of an x86 host.
# It uses clang, because Debian's stable releases have no GCC 16 for arm64.
# On Debian 12, run `dpkg --add-architecture arm64` and `apt-get update`, and install these packages:
#     python3 libcmocka-dev qemu-user clang-22 binutils-aarch64-linux-gnu pkgconf:arm64
#     {libc6,libgcc-12,liblmdb,libncurses,libjansson,libseccomp,libmnl,libxxhash,zlib1g,libcmocka}-dev:arm64
set -eu
native=$1 out=build/arm64/release target=aarch64-linux-gnu
for tool in clang-22 $target-ld $target-pkg-config qemu-aarch64; do
    command -v $tool >/dev/null || { echo "arm64.sh: $tool is missing (see the top of this script)" >&2; exit 1; }
done

tests=$(for source in tests/node/*_test.c tests/node/core/*_test.c tests/node/network/*_test.c; do echo "$out/tests/$(basename "$source" .c)"; done)
make -s BUILD=build/arm64 VARIANT=release CC="clang-22 --target=$target" AR=$target-ar PKG_CONFIG=$target-pkg-config all $tests
scripts/run_tests.py --jobs "$(nproc)" --emulator qemu-aarch64 $tests

hash_of_seeds() { "$@" sim --seeds 1..100 --tap | grep ' hash:'; }
expected=$(hash_of_seeds "$native")
emulated=$(hash_of_seeds qemu-aarch64 $out/ringside)
printf 'native%s\narm64 %s\n' "$expected" "$emulated"
[ "$emulated" = "$expected" ]
