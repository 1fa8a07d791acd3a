#!/bin/sh
# tests/nodes/course.sh - build a node from tests/course, which contains the files of MIT's Raft lab, and run plans with it.
# Needs Go. Run by .ci/run.
set -eu
cd "$(dirname "$0")/../.."
[ -z "$(gofmt -l examples tests | tee /dev/stderr)" ]
made=$(mktemp -d)
trap 'rm -rf "$made"' EXIT
root=$PWD
(cd "$made" && "$root/examples/course/build.sh" "$root/tests/course")
build/release/ringside grade --node "$made/raft-node" examples/1-election.plan plans/course/b3-no-majority.plan \
    plans/course/c1-restart.plan plans/course/d1-catch-up.plan
# The diagrams show the fields of the lab's RPCs.
build/release/ringside run --node "$made/raft-node" --lanes "$made/lanes" examples/1-election.plan >/dev/null
for message in 'vote? term' ' heartbeat, term' ' ack, term'; do grep -q "$message" "$made/lanes"; done

# Since 2026, Persister.Copy is named Checkpoint.
cp -r tests/course "$made/2026"
sed -i 's/Copy()/Checkpoint()/' "$made/2026/raft/persister.go"
(cd "$made" && "$root/examples/course/build.sh" 2026)
build/release/ringside grade --node "$made/raft-node" examples/3-restart.plan
