#!/usr/bin/env bash
# scripts/lint_new.sh [C_FLAG...] - run the linters from which the files in scripts/lint_exempt.txt are exempt:
# clang-tidy on C outside the product, `go vet` outside host/go, ESLint, and mypy outside tests/. Run by `make lint`.
set -euo pipefail
cd "$(dirname "$0")/.."
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
verdict=0

grep -v '^#' scripts/lint_exempt.txt >"$work/exempt"
while read -r file; do
    [[ -e $file ]] || { echo "scripts/lint_exempt.txt: $file does not exist; rename or delete its line"; verdict=1; }
done <"$work/exempt"

# Print the files that scripts/files_in.sh finds with these arguments, unless they are exempt.
new_files() { scripts/files_in.sh "$@" | { grep -vxFf "$work/exempt" || true; }; }

# `make lint` checks the product and the benchmarks itself. The analyzer needs a process for each file.
lint_c() {
    new_files '[ch]' | { grep -E '^(examples|scripts|tests)/' || true; } |
        xargs -r -P "$(scripts/cpu_count.sh)" -I FILE clang-tidy-22 --quiet FILE -- -x c -Iexamples/c "$@" 2>&1 |
        { ! grep -E 'warning:|error:'; }
}

# `go vet` checks whole packages, so hide what it says about their other files.
vet_package() {
    local folder=$1 output
    output=$(cd "$folder" && go vet . 2>&1) && return

    local others
    others=$(cd "$folder" && for file in *.go; do grep -qxF "$folder/$file" "$work/go" || echo "./$file:"; done)
    awk -v folder="$folder" -v others="$others" '
        BEGIN { split(others, names, "\n") }
        /^#/ { next }
        !/^\t/ { is_hidden = 0; for (i in names) if (index($0, names[i]) == 1) is_hidden = 1 }
        !is_hidden { print folder ": " $0; has_failed = 1 }
        END { exit has_failed }' <<<"$output"
}

lint_go() {
    local file folder result=0
    for file in $(new_files go); do
        [[ $file != host/go/* ]] || continue
        [[ $file == tests/* ]] && grep -q '^// Wrong on purpose: .' "$file" || echo "$file"
    done >"$work/go"
    [[ -s $work/go ]] || return 0

    # These programs import Debian's libraries, and the packages that Ringside adds when it builds them.
    mkdir -p "$work/src/6.824"
    cp -r host/go "$work/src/ringside"
    cp -r host/go/labrpc tests/course/labgob "$work/src/6.824"
    export CGO_ENABLED=0 GO111MODULE=off GOPATH=$work:/usr/share/gocode

    for folder in $(xargs dirname <"$work/go" | sort -u); do vet_package "$folder" || result=1; done
    return $result
}

lint_javascript() {
    new_files '*js' node | xargs -r node_modules/.bin/eslint --max-warnings 0
}

# Scripts in different folders may have the same name, so each gets its own run.
lint_python() {
    new_files py python | { grep -v '^tests/' || true; } |
        xargs -r -n 1 mypy --cache-dir "$work/mypy" --disallow-untyped-defs --follow-imports silent \
            --ignore-missing-imports --no-error-summary
}

lint_c "$@" || verdict=1
lint_go || verdict=1
lint_javascript || verdict=1
lint_python || verdict=1
exit $verdict
