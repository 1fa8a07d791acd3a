#!/bin/sh
# scripts/files_in.sh SUFFIX [INTERPRETER] - print the source files whose suffix matches a pattern, and the programs
# whose first line names the interpreter. It needs no git, because an archive has none. Run by the scripts for lint.
set -eu
cd "$(dirname "$0")/.."
suffix=$1 interpreter=${2:-}

set -- -false
[ -z "$interpreter" ] || set -- -executable -exec awk "{ exit !/^#!.*$interpreter/ }" {} \;
find . \( -path ./build -o -path ./.git -o -path ./node_modules \) -prune -o -type f \( -name "*.$suffix" -o "$@" \) -printf '%P\n' | sort
