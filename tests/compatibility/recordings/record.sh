#!/bin/sh
# tests/compatibility/recordings/record.sh RINGSIDE FOLDER - save sample recordings of a release in FOLDER.
# Run it in the root of that release's sources. All paths are relative, so the samples name no folder of this machine.
# Then build tests/compatibility/recording_facts.c with that release, and save what it prints for NAME.rec as NAME.txt.
set -eu
ringside=$1 samples=$2 work=build/samples
mkdir -p "$samples" $work

# record NAME SUBCOMMAND ARGUMENT...: record the plan on standard input. Some of these runs must fail.
record() {
    name=$1
    shift
    cat >"$work/$name.plan"
    "$ringside" "$@" --record "$work/$name.rec" "$work/$name.plan" >"$work/$name.out" 2>&1 || [ $? -gt 1 ]
    gzip -9n <"$work/$name.rec" >"$samples/$name.rec.gz"
}

record faults sim <<'END'
cluster 4 voters 3
wait leader
put a 1
append a 2
cas a 12 3
slow-disk 2ms on 1 2
skew +5% on 2
drop 10% dup 10% delay 1ms..4ms on 1 > 2
add 4
kill follower
wait 50ms
restart all
snapshot leader
load 100/s clients 2
wait 400ms
load off
heal
del a
get a
expect commit > 2 on 1 2 within 5s
END
head -c 30000 $work/faults.rec | gzip -9n >"$samples/truncated.rec.gz"

record unsafe sim --no-shrink --bug commit-by-counting <plans/bugs/commit-by-counting.plan
record wrong-read sim --no-shrink --bug read-without-quorum --ignore read-freshness <<'END'
cluster 3
timeout 1
wait leader 1
put a 1
isolate 1
timeout 2
wait 20ms
put a 2 on 2
get a on 1 expect any result
END
printf 'cluster 3\nwait leader\nkill followers\npropose x\nexpect commit 2 within 300ms\n' | record stall sim --no-shrink

record held sim --no-shrink --bug stale-vote-reply <<'END'
cluster 3 preset hand
hold of RequestVote-reply
timeout 1
wait settled
dup held 1 on 2 > 1
drop held 1 on 3 > 1
cut 1 > 2 3
timeout 1
deliver 1 of RequestVote-granted on 2 > 1
expect role = candidate on 1
END
printf 'cluster 3\nput 1 2\nisolate leader\nwait 1s\nget 1\n' | record unmodified sim --go tests/host/go-unmodified

# This node and this lab forget their state when they restart.
sed 's/open(path, "a+")/open(path, "w+")/' examples/raft.py >$work/forgetful.py
cp -r tests/course $work
sed -i -f tests/course/bugs/unsaved-entries.sed $work/course/raft/raft.go
# Ringside does not recognize this node's replies.
sed 's/success/outcome/g' examples/raft.py >$work/own-types.py
chmod +x $work/*.py

plan='cluster 3\nwait leader\nput a 1\npower-cut leader\nrestart all\nwait leader\nget a\n'
printf %b "$plan" | record node sim --no-shrink --node $work/forgetful.py
printf 'cluster 3\nwait leader\ndelay 30ms\nload 20/s\nwait 3s\n' | record own-types sim --node $work/own-types.py
printf %b "$plan" | record live-node run --node examples/raft.py
printf %b "$plan" | record go sim --go examples/hashicorp-raft
printf 'cluster 3\nwait leader\npropose x\nwait 300ms\nkill all\nrestart all\nwait leader\n' |
    record course sim --no-shrink --course $work/course
printf 'cluster 2\nput a 1\nkill 2\nwait 100ms\n' | record server run --server 'python3 tests/compatibility/1.1/server.py .'

"$ringside" up --headless -n 3 -N sample --preset fast --seed 1 --for 700ms --record $work/typed.rec >$work/typed.out 2>&1 &
sleep 0.3
for command in 'put a 1' 'slow-disk 1ms on 1 2' 'kill 3' 'put b 2' 'restart 3' 'drop 5% on 1' 'heal'; do
    # shellcheck disable=SC2086 # a command has several words
    "$ringside" "do" -N sample $command >>$work/typed.out
done
wait
gzip -9n <$work/typed.rec >"$samples/typed.rec.gz"
