#!/bin/sh
# tests/tools/lint.sh - each linter catches a fault in a new file, in a tree without git. Run by `make test-long`.
# Arguments select tests.
cd "$(dirname "$0")/../.." && . tests/harness/script.sh

new_tree() {
    for package in clang-tidy-22 shellcheck pyflakes3 mypy golang-github-hashicorp-raft-dev; do
        needs_package $package
    done
    needs_go
    [ -d node_modules/eslint ] || skip_for feature 'ESLint, which make lint installs'

    rm -rf "$work/tree"
    mkdir "$work/tree"
    cp -r --parents .clang-tidy eslint.config.mjs scripts/cpu_count.sh scripts/files_in.sh scripts/lint_new.sh \
        scripts/lint_scripts.sh scripts/dist.sh examples/campaign host/go tests/course/labgob "$work/tree"
    ln -s "$root/node_modules" "$work/tree"
    cd "$work/tree"
    scripts/files_in.sh go >scripts/lint_exempt.txt
}

# plant FILE LINE...
plant() {
    file=$1
    shift
    mkdir -p "$(dirname "$file")"
    printf '%s\n' "$@" >"$file"
}
passes() { scripts/lint_new.sh >"$work/out" 2>&1 || fail 'the linters refuse the tree'; }
# finds PATTERN [SCRIPT]
finds() {
    ! "scripts/${2:-lint_new.sh}" >"$work/out" 2>&1 || fail "the linters miss '$1'"
    says "$1"
}
exempt() { echo "$1" >>scripts/lint_exempt.txt; }

c_is_checked_unless_it_is_exempt() {
    plant tests/a_test.c 'int same(int a);' 'int same(int a) { return a == a; }'
    finds 'a_test.c.*misc-redundant-expression'
    exempt tests/a_test.c
    passes

    plant tests/harness/a.h '#define TWICE(a) a * 2'
    finds 'a.h.*bugprone-macro-parentheses'
}

moved_file_needs_its_line_changed() {
    exempt tests/gone_test.c
    finds 'tests/gone_test.c does not exist'
}

plant_copied_lock() { plant "$1" "${3:-}" '' 'package main' 'import "sync"' "func $2(lock sync.Mutex) {}"; }

go_is_checked_unless_it_is_wrong_on_purpose() {
    plant_copied_lock tests/go/old.go old
    exempt tests/go/old.go
    plant tests/go/new.go 'package main' 'import _ "ringside"' 'import _ "6.824/labrpc"' 'func main() {}'
    passes

    plant_copied_lock tests/go/lock.go copies
    finds 'lock.go.*passes lock by value'
    never_says old.go
    plant_copied_lock tests/go/lock.go copies '// Wrong on purpose: it copies a lock.'
    passes

    plant_copied_lock examples/go/lock.go copies '// Wrong on purpose: only a test may be.'
    finds 'examples/go.*passes lock by value'
}

go_that_does_not_compile_is_refused() {
    plant tests/go/new.go 'package main' 'func main() { missing() }'
    finds 'new.go.*missing'
}

javascript_is_checked() {
    plant viz/new.js '/* global byId */' 'function title() { return byId("a")?.title ?? document.title; }'
    passes
    plant viz/new.js 'function title() { return documnet.title; }'
    finds 'documnet.*no-undef'
    says viz/new.js
}

python_needs_types_outside_tests() {
    plant tests/untyped.py 'def twice(number):' '    return 2 * number'
    plant examples/typed.py 'def twice(number: int) -> int:' '    return 2 * number'
    passes

    cp tests/untyped.py examples
    finds 'examples/untyped.py.*missing a type annotation'
    plant examples/untyped.py 'def twice(number: int) -> str:' '    return 2 * number'
    finds 'examples/untyped.py.*Incompatible return'
}

scripts_are_checked_in_any_folder() {
    plant viz/new.py 'import os'
    finds "new.py.*'os' imported but unused" lint_scripts.sh
    plant docs/new.sh '#!/bin/sh' 'cd somewhere'
    finds 'SC2164' lint_scripts.sh
}

[ $# != 0 ] || set -- c_is_checked_unless_it_is_exempt moved_file_needs_its_line_changed \
    go_is_checked_unless_it_is_wrong_on_purpose go_that_does_not_compile_is_refused javascript_is_checked \
    python_needs_types_outside_tests scripts_are_checked_in_any_folder
run_tests new_tree "$@"
