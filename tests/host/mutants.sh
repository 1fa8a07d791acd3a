#!/bin/sh
# tests/host/mutants.sh - run a sample of `make mutants`, and test its verdicts. Needs Go. Run by `make test-long`.
# Arguments select tests.
cd "$(dirname "$0")/../.." && . tests/harness/script.sh
cd "$work"

harmful='raft.py on_vote: self.votes.add(src) => deleted'
harmless='raft.py Journal: os.close(directory) => deleted'

mutants() { "$root/tests/mutants/mutants.py" --output results --seeds 1 "$@" >out 2>&1; }
passes() { mutants "$@" || fail "$* fails"; }
fails() { ! mutants "$@" || fail "$* passes"; }

hardest_are_found() {
    "$root/tests/mutants/hardest.py" "$root/build/release/ringside" "$work"
}

stalls_name_the_broken_step() {
    "$root/tests/mutants/stalls.py" "$root/build/release/ringside" raft.py

    # in these labs, a rehearsal sees no successful reply or no applied entry
    "$root/tests/mutants/stalls.py" "$root/build/release/ringside" 'args.PrevLogIndex > rf.last() => true' \
        'go rf.apply(applyCh) => deleted'
}

found_and_listed_mutants_pass() {
    passes "$harmful" "$harmless" # also checks that all names in survivors.txt exist
    says '^raft.py: 2 mutants, 1 found, 1 listed$'

    passes --show "$harmful"
    says 'seed 1 finds unmet-expectation'
    ! PATH=$root/build/release:$PATH sh -c "$(tail -n 1 out) --no-shrink" >replay || fail 'its command passes'
    grep -q '^not ok' replay
}

wrong_list_fails() {
    printf 'harmless: a wrong claim\n    %s\n    raft.py gone\n' "$harmful" >list
    fails --survivors list "$harmful" "$harmless"
    says '^listed, but seed 1 finds .*votes.add'
    says '^survives 1 seeds: .*os.close'
    says '^listed, but there is no such mutant: raft.py gone$'

    printf '    %s\n' "$harmless" >list
    fails --survivors list "$harmless"
    says 'no reason for'
}

error_of_ringside_finds_nothing() {
    fails --ringside /bin/false "$harmful"
    says '^no verdict: '
    says ' 0 found'
}

[ $# != 0 ] || set -- hardest_are_found stalls_name_the_broken_step \
    found_and_listed_mutants_pass wrong_list_fails error_of_ringside_finds_nothing
run_tests needs_go "$@"
