#!/bin/sh
# tests/shm/memory_model.sh - run the unchanged source of the ring, the latch, the trace and the doorbell under C11's
# memory model. Then weaken each memory order in turn: a scenario must fail, unless memory_model/uncaught.txt says why
# none does. Run by `make test-long`. Arguments select tests.
cd "$(dirname "$0")/../.." && . tests/harness/script.sh
model=tests/shm/memory_model

build() {
    needs_package relacy-dev
    [ ! -x "$work/model" ] || return 0

    for source in shm/ring.c shm/latch.c shm/trace.c shm/doorbell.c $model/scenarios.c; do
        ${CC:-cc} -std=gnu23 -O1 -D_GNU_SOURCE -I $model -I . -include $model/prelude.h -c $source -o "$work/${source##*/}.o"
    done
    # Relacy switches threads with longjmp, which a fortified C library forbids.
    g++ -std=gnu++23 -O1 -w -U_FORTIFY_SOURCE -I . $model/relacy.cpp "$work"/*.o -o "$work/model"
}

# Print the line, the function and the variable of each access in a file that is not relaxed.
orders_of() {
    awk '/^[a-z].*\(/ { name = $0; sub(/\(.*/, "", name); sub(/.*[ *]/, "", name) }
         /memory_order_(acq|release|seq)|atomic_(load|store|fetch_add)\(/ {
             variable = $0; sub(/^[^&]*&/, "", variable); sub(/[[,)].*/, "", variable); sub(/.*>/, "", variable)
             print FNR, name, variable }' "$1"
}

check() {
    "$work/model" 50000 "$1" >"$work/out" || fail "$1 breaks a promise"

    orders_of "$1" >"$work/orders"
    while read -r line access; do
        expected=3 code=0
        ! grep -q "^$access:" $model/uncaught.txt || expected=0
        "$work/model" 10000 "$1" "$line" >"$work/out" || code=$?
        [ $code = $expected ] || fail "$1:$line: a weaker order in '$access' gives exit code $code instead of $expected"
    done <"$work/orders"
    [ -s "$work/orders" ]
}

ring() { check shm/ring.c; }
latch() { check shm/latch.c; }
trace() { check shm/trace.c; }
doorbell() { check shm/doorbell.c; }

[ $# -gt 0 ] || set -- ring latch trace doorbell
run_tests build "$@"
