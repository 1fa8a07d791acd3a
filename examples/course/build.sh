#!/bin/sh
# Build the program raft-node from your raft.go for MIT's course 6.5840 or 6.824:
#     build.sh ~/6.5840/src
# It compiles the course's folder with the labrpc.go and main.go from this folder. The course's files stay unchanged.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
output_dir=$PWD
cd "${1:?usage: build.sh SRC, the folder that contains go.mod and labrpc}"
module=$(go list -m)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
api=raft tester=raft raft=raft
[ ! -d raftapi ] || api=raftapi tester=tester1 raft=raft1 # since 2025
sed "s|api \"6.5840/raft\"|api \"$module/$api\"|; s|tester \"6.5840/raft\"|tester \"$module/$tester\"|
     s|\"6.5840/raft\"|\"$module/$raft\"|; s|\"6.5840/labrpc\"|\"$module/labrpc\"|" "$here/main.go" >"$work/main.go"
annotator=
if [ -f tester1/annotator.go ]; then # since 2026, tester.Annotate calls the tester's process, which does not exist here
    sed 's/rpcc\.RPCMarshall/rpcc != nil \&\& &/' tester1/annotator.go >"$work/annotator.go"
    annotator=", \"$PWD/tester1/annotator.go\": \"$work/annotator.go\""
fi
cat >"$work/overlay.json" <<END
{"Replace": {"$PWD/raft-node/main.go": "$work/main.go", "$PWD/labrpc/labrpc.go": "$here/labrpc.go"$annotator}}
END
go build -overlay "$work/overlay.json" -o "$output_dir/raft-node" ./raft-node
