#!/bin/sh
# tests/host/mutants.sh - run a sample of `make mutants`, and test its verdicts. Needs Go. Run by `make test-long`.
# Arguments select tests.
cd "$(dirname "$0")/../.." && . tests/harness/script.sh
cd "$work"

harmful='raft.py on_vote: self.votes.add(src) => deleted'
harmless='raft.py Journal: os.close(directory) => deleted'

mutants() { "$root/tests/mutants/mutants.py" --ringside "$bin/ringside" --output results --seeds 1 "$@" >out 2>&1; }
passes() { mutants "$@" || fail "$* fails"; }
fails() { ! mutants "$@" || fail "$* passes"; }

hardest_are_found() {
    "$root/tests/mutants/hardest.py" "$bin/ringside" "$work"
}

smallest_plans_pass_after_the_repair() {
    "$root/tests/mutants/repaired.py" "$bin/ringside" "$work"
}

# is_found TEXT SED: seeds find this change of the template, which plans with a fixed order of steps would miss.
is_found() {
    sed "$2" "$root/examples/raft.py" >node.py
    ! "$bin/ringside" sim --node 'python3 node.py' --seeds 1..300 --no-shrink --json result.json >out 2>&1 ||
        fail 'the bug passes'
    holds ".failures[0] | .id + \": \" + .failure | contains(\"$1\")"
}

read_that_needs_a_write_is_found() {
    is_found 'wait value' '/^        command = json.dumps/i\
        if operation == "read" and self.log[-1][0] != self.current_term: return'
}

repeated_cas_is_found_despite_sessions() {
    is_found 'not linearizable' '/^        request = client, msg_id/a\
        session = client, "last", msg_id >> 20\
        if msg_id < self.answers.get(session, 0): return\
        self.answers[session] = msg_id\
        if self.answers.get(request, {}).get("type") == "error": del self.answers[request]'
}

old_reply_is_found_despite_a_clamp() {
    is_found 'match-index' '/if self.role != LEADER or term < self.current_term:/c\
        index = min(index, len(self.log) - 1)\
        if self.role != LEADER:'
}

vote_that_is_saved_only_with_a_term_is_found() {
    is_found 'one-vote' 's/if entries or vote != self.vote:/if entries or vote[0] != self.vote[0]:/'
}

cas_that_creates_its_key_is_found() {
    is_found 'not linearizable' '/^    def execute/a\
        if operation == "cas": self.store.setdefault(key, values["from"])'
}

snapshots_are_read_or_named() {
    node=$root/tests/host/programs/background.py
    ! "$bin/ringside" sim --node "$node no-restore" --seeds 1..30 --no-shrink --json result.json >out 2>&1 ||
        fail 'the bug passes'
    has_failure snapshot-matching/restored-state-differs

    without_hash="${node%/*}/variant.py background state_hash"
    ! "$bin/ringside" sim --node "$without_hash no-restore" --seeds 1..30 --no-shrink >out 2>&1 || fail 'the bug passes'
    says 'not linearizable'

    ! "$bin/ringside" sim --node "$node acks-memory" --seeds 1..40 --no-shrink >out 2>&1 || fail 'the bug passes'
    says 'still needs a snapshot'

    "$bin/ringside" sim --node "$node no-snapshots" --seeds 1..2 >out 2>&1
    says 'not tested: .*snapshots (the node reported none)'
}

stalls_name_the_broken_step() {
    "$root/tests/mutants/stalls.py" "$bin/ringside" raft.py

    # in these labs, a calibration sees no successful reply or no applied entry
    "$root/tests/mutants/stalls.py" "$bin/ringside" 'args.PrevLogIndex > rf.last() => true' \
        'go rf.apply(applyCh) => deleted'
}

a_wrong_step_is_shown() {
    "$root/tests/mutants/wrong_steps.py" "$bin/ringside" on_vote
}

steps_of_a_lab_are_true() {
    "$root/tests/mutants/lab_steps.py" "$bin/ringside" 6
}

found_and_listed_mutants_pass() {
    passes "$harmful" "$harmless" # also checks that all names in survivors.txt exist
    says '^raft.py: 2 mutants, 1 found, 1 listed$'

    passes --show "$harmful"
    says 'seed 1 finds unmet-expectation'
    ! PATH=$bin:$PATH sh -c "$(tail -n 1 out) --no-shrink" >replay || fail 'its command passes'
    grep -q '^FAIL ' replay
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

mutant_that_cannot_start_is_found() {
    passes 'random.Random(seed) => deleted'
    says 'seed 1 finds does-not-start'
}

error_of_ringside_finds_nothing() {
    fails --ringside /bin/false "$harmful"
    says '^no verdict: '
    says ' 0 found'
}

[ $# != 0 ] || set -- hardest_are_found stalls_name_the_broken_step a_wrong_step_is_shown steps_of_a_lab_are_true \
    read_that_needs_a_write_is_found repeated_cas_is_found_despite_sessions old_reply_is_found_despite_a_clamp \
    vote_that_is_saved_only_with_a_term_is_found cas_that_creates_its_key_is_found snapshots_are_read_or_named \
    smallest_plans_pass_after_the_repair \
    found_and_listed_mutants_pass wrong_list_fails mutant_that_cannot_start_is_found error_of_ringside_finds_nothing
run_tests needs_go "$@"
