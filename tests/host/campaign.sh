#!/bin/sh
# tests/host/campaign.sh - the scripts of examples/campaign, with real engines. Run by `make test-long`, which uses GNU
# parallel. Arguments select tests. For Slurm: ENGINE=slurm tests/harness/with_slurm.sh tests/host/campaign.sh
cd "$(dirname "$0")/../.." && . tests/harness/script.sh
script=$root/examples/campaign/${ENGINE:-parallel}.sh
export SHARDS=3 WORKERS=2 POLL_SECONDS=0.3 PARALLEL_HOME="$work"

# This `ringside` notes each shard I that starts, and first executes the file accident-I, if there is one.
setup() {
    needs_package parallel
    needs_package jq
    cd "$(mktemp -d "$work/a b.XXXXXX")"
    mkdir bin
    cat >bin/ringside <<END
#!/bin/sh
here='$PWD'
for word; do
    case \$word in [1-3]/3)
        echo "\${word%/3}" >>"\$here/started"
        [ ! -e "\$here/accident-\${word%/3}" ] || . "\$here/accident-\${word%/3}"
    esac
done
exec '$bin/ringside' "\$@"
END
    chmod +x bin/ringside
    PATH=$PWD/bin:$PATH
    cp "$root/examples/raft.py" .
    printf 'cluster 1\nput x 1\npower-cut all\nrestart all\nexpect value x 1 within 10s\n' >cut.plan
}

exits_with() {
    expected=$1 code=0
    shift
    : >started
    "$script" --json merged.json "$@" >"$work/out" 2>&1 || code=$?
    [ $code = "$expected" ] || fail "exit code $code, expected $expected"
}
has_started() { [ "$(sort started | xargs)" = "$1" ] || fail "expected shards '$1', but got: $(xargs <started)"; }
numbers() { jq -S '{hash, runs, counts, latency_us, reached, complete}' "$1"; }
equals_single_run() {
    ringside sim "$@" --json single.json >/dev/null
    [ "$(numbers merged.json)" = "$(numbers single.json)" ] || fail 'the numbers differ from those of a single run'
}

killed_shard_is_retried() {
    echo 'rm "$here/accident-2"; kill -KILL $$' >accident-2
    exits_with 0 --seeds 1..9
    has_started '1 2 2 3'
    equals_single_run --seeds 1..9
}

only_missing_and_damaged_shards_run_again() {
    echo ': >"$here/hangs"; exec sleep 999' >accident-3
    WORKERS=1 "$script" --seeds 1..9 >"$work/out" 2>&1 &
    until [ -e hangs ]; do kill -0 $! && sleep 0.1 || fail 'the campaign has ended'; done
    kill $!
    if wait $!; then fail 'an interrupted campaign passes'; fi
    says 'shard 3 of 3 is missing'

    rm accident-3
    truncate -s 100 ringside-campaigns/*/1/result.json
    notes=$(echo ringside-campaigns/*/1)/notes
    : >"$notes"
    exits_with 1 --seeds 1..9
    says 'is unfinished; set RESUME=1'
    has_started ''
    RESUME=1 exits_with 0 --seeds 1..9
    [ -e "$notes" ] || fail "the user's file is gone"
    says 'resuming the unfinished campaign'
    has_started '1 3'
    equals_single_run --seeds 1..9

    # Something that the script cannot see may have changed.
    exits_with 0 --seeds 1..9
    never_says resuming
    has_started '1 2 3'
}

# The fingerprint alone would not see this module.
changed_module_is_tested_and_its_failure_comes_back() {
    echo 'import runpy; runpy.run_module("raft", run_name="__main__")' >main.py
    set -- --node 'python3 main.py' "$PWD/cut.plan" --seeds 1..3
    exits_with 1 "$@"
    says 'name the others in FILES'

    export FILES=raft.py
    exits_with 0 "$@"
    sed -i 's/os\.fsync(.*/pass/' raft.py
    exits_with 3 "$@"
    says 'to repeat one: ringside sim'
    eval "$(sed -n 's/^ *to see why: //p' ringside-campaigns/*/2/output.txt) --dump"
}

# The node also starts without its settings, but is then another program.
unseen_settings_do_not_pass() {
    sed 's/os\.fsync(.*/pass/' raft.py >broken.py
    echo '[ ! -e settings ] || . ./settings; exec python3 "${VARIANT:-raft}.py"' >node.sh
    export FILES='raft.py broken.py' SHARDS=1
    set -- --node 'sh node.sh' cut.plan --no-shrink
    exits_with 0 "$@"

    echo VARIANT=broken >settings
    exits_with 1 "$@"
    says 'name the others in FILES'
    rm settings
    VARIANT=broken exits_with 3 "$@"
}

go_library_counts_and_copies_leave_the_cache() {
    needs_go
    mkdir library
    cp -r "$root/tests/host/go-adapter" library/adapter
    echo 'module example.org/library' >library/go.mod
    echo 'package library' >library/library.go
    printf 'module adapter\ngo 1.19\nreplace example.org/library => ../\n' >library/adapter/go.mod
    echo 'package main; import _ "example.org/library"' >library/adapter/import.go
    set -- --go library/adapter --go-args method cut.plan --seeds 1..2

    FILES=library SHARDS=1 exits_with 0 "$@"
    equals_single_run "$@"
    programs=$(grep -lF "$PWD/" "${XDG_CACHE_HOME:-$HOME/.cache}"/ringside/*/*.stamp | wc -l)
    echo 'var Changed bool' >>library/library.go
    if ringside sim --merge single.json >"$work/out"; then fail "the results of other code have passed"; fi
    says 'library has changed since'
    [ "$programs" = 1 ] || fail "the cache has $programs programs"
}

result_of_other_code_is_refused() {
    for shard in 1 2 3; do echo 'echo >>cut.plan' >accident-$shard; done
    exits_with 1 cut.plan --seeds 1..3
    says 'ran with another version'
}

broken_worker_does_not_blame_the_node() {
    echo 'rm module' >accident-2
    : >module
    printf 'cat module && exec python3 raft.py\n' >node.sh
    FILES='module raft.py' exits_with 1 --node 'sh node.sh' cut.plan --seeds 1..3
    says 'shard 2 on .*: the node exited with code 1: cat: module'

    # This node needs its module only after it has started.
    echo 'head -n 1 | python3 raft.py' >>node.sh
    FILES='module raft.py' exits_with 1 --node 'sh node.sh' cut.plan --seeds 1..3
    says 'shard 2 on .*: the node does not work here'
}

# The default seccomp profile of containerd 1.6 refuses this call in a pod.
lost_sync_is_found_without_process_vm_readv() {
    needs_package strace
    sed -i 's/os\.fsync(.*/pass/' raft.py
    strace -f -o calls -e trace=process_vm_readv -e inject=process_vm_readv:error=EPERM \
        ringside sim --node ./raft.py --no-shrink --json "$work/result.json" cut.plan >"$work/out" || true
    grep -q INJECTED calls
    has_failure monotonic-term
}

plans_need_no_seeds_and_no_number_of_shards() {
    SHARDS='' WORKERS=8 exits_with 0 cut.plan "$root/examples/1-election.plan"
    says '2 of 2 shards to run'
    equals_single_run cut.plan "$root/examples/1-election.plan"
}

bad_options_start_nothing_and_leave_no_old_verdict() {
    ringside sim --seeds 1 --json merged.json
    exits_with 1 --seeds 1..9 --no-such-option
    says 'no-such-option'
    jq -e '.complete == false' merged.json
    exits_with 1 --seeds 1..9 --shard 1/2
    [ ! -e ringside-campaigns ]
}

[ $# -gt 0 ] || set -- killed_shard_is_retried only_missing_and_damaged_shards_run_again \
    changed_module_is_tested_and_its_failure_comes_back result_of_other_code_is_refused \
    broken_worker_does_not_blame_the_node lost_sync_is_found_without_process_vm_readv \
    unseen_settings_do_not_pass go_library_counts_and_copies_leave_the_cache \
    plans_need_no_seeds_and_no_number_of_shards \
    bad_options_start_nothing_and_leave_no_old_verdict
run_tests setup "$@"
