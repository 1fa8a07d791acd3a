#!/bin/sh
# scripts/changed_sources.sh BUILD_FOLDER [COMMIT] - copy the paths of C files from stdin to stdout, except those that
# are the same as in COMMIT, together with all their headers. The compiler has listed these headers in BUILD_FOLDER.
# Run by `make lint`.
set -eu
build=$1 commit=${2:-}
[ -n "$commit" ] || exec cat

changed=$(git diff --name-only "$commit" -- && git ls-files --others --exclude-standard)
case $changed in *.clang-tidy*) exec cat ;; esac

while read -r source; do
    list=$build/${source%.c}.d
    if [ ! -e "$list" ] || { [ -n "$changed" ] && grep -qwF "$changed" "$list"; }; then echo "$source"; fi
done
