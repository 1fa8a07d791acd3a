#!/bin/sh
# tests/host/go_build.sh - test where --go and --course find libraries, and what they may contain. Needs Go, and
# Debian's logrus. Run by `make test-long`. Arguments select tests.
cd "$(dirname "$0")/../.." && . tests/harness/script.sh
export GOMODCACHE="$work/modules" GOPATH="$work/gopath"
cd "$work"
printf 'cluster 3\nexpect leader within 5s\n' >plan

says() { grep -qF -e "$1" out || fail "expected '$1'"; }
sim() { "$bin/ringside" sim --no-shrink "$@" >out 2>&1; }
fails() { ! sim "$@" plan || fail "$* passes"; }
file() { name=$1; shift; mkdir -p "${name%/*}"; printf '%s\n' "$@" >"$name"; }
library() { file "$1/name.go" "package $2" "const Name = \"$3\""; }
lab() {
    rm -rf lab
    cp -r "$root/tests/course" lab
    sed -i "$@" lab/raft/raft.go
}

# This adapter takes one package from each place, and names them in its last words.
places() {
    file 'my node/go.mod' 'module example.org/node' 'go 1.16' 'require (' 'example.org/Cached v1.0.0 // a comment' \
        'example.org/replaced v1.0.0' 'example.org/vendored v1.0.0' ')' 'replace example.org/replaced => ../copy'
    file 'my node/cmd/main.go' 'package main' 'import ("fmt"; "os"; "time"; "example.org/node/internal/own"' \
        '"example.org/Cached"; "example.org/replaced"; "example.org/vendored"; "example.org/old/v2")' \
        'func main() { panic(fmt.Sprintln(own.Name, cached.Name, replaced.Name(), old.Name, os.Args[1:],' \
        'cached.Now().Unix() == time.Now().Unix(), own.Count(), vendored.Count())) }'
    count='func Count() int { seen := map[*int]bool{}; for i := 0; i < 2; i++ { seen[&i] = true }; return len(seen) }'
    file 'my node/internal/own/own.go' 'package own' 'const Name = "own"' "$count"
    file 'my node/vendor/example.org/vendored/count.go' 'package vendored' "$count"
    file 'my node/vendor/modules.txt' '# example.org/vendored v1.0.0' '## explicit; go 1.22' example.org/vendored

    file copy/go.mod 'module example.org/replaced' 'require example.org/indirect v1.9.0'
    file copy/name.go 'package replaced' 'import _ "embed"' '//go:embed "some data/*"' 'var name string' \
        'func nothing()' 'func Name() string { nothing(); return name[:8] }'
    file 'copy/some data/name' embedded
    file copy/nothing.s 'TEXT ·nothing(SB), 4, $0' RET
    library gopath/src/example.org/old old gopath
    library gopath/src/example.org/Cached cached 'another version'

    fails --go 'my node/cmd'
    says "example.org/Cached v1.0.0 is not in Go's module cache; type: cd '$work/my node' && go mod tidy -e"

    file 'modules/example.org/!cached@v1.0.0/name.go' 'package cached' 'import ("time"; "example.org/indirect")' \
        'const Name = indirect.Name' 'var Now = time.Now'
    file 'modules/cache/download/example.org/!cached/@v/v1.0.0.mod' 'require example.org/indirect v1.10.0'
    for version in v1.9.0 v1.10.0; do library "modules/example.org/indirect@$version" indirect $version; done
    variables=$(go version | awk -F. '{ print ($2 + 0 < 22 ? 1 : 2) }')
    fails --go 'my node/cmd' --go-args "-x 'a b'"
    says "own v1.10.0 embedded gopath [-x a b] true 1 $variables"

    file 'copy/some data/name' modified
    fails --go 'my node/cmd'
    says 'own v1.10.0 modified'
    fails --go copy
    says 'expected the main package'
}

embedded_module() {
    file node/go.mod 'module example.org/versioned'
    file node/main.go 'package main' 'import "embed"' '//go:embed go.mod' 'var text string' \
        'func main() { _ = embed.FS{}; panic(text) }'
    fails --go node
    says 'panic at main.go:5: module example.org/versioned'

    sed -i 's/text string/text embed.FS/' node/main.go
    fails --go node
    says 'go.mod is embedded in a file system'
}

# A submission must not get at the files of another one.
limits() {
    library other other secret
    lab 's|"sort"|&; _ "example.org/other"|'
    fails --course lab
    says "type: cd $work/lab && go get example.org/other"
    echo 'replace example.org/other => ../other' >>lab/go.mod
    fails --course lab
    says 'outside the given folder'

    mkdir -p lab/vendor/example.org
    ln -s "$work/other" lab/vendor/example.org
    fails --course lab
    says 'symbolic link'

    lab ''
    ln -s "$work/other" lab/raft
    file lab/raft/peek.go 'package raft' 'import _ "embed"' '//go:embed other/name.go' 'var text string'
    fails --course lab
    says 'symbolic link'
}

logging() {
    needs_package golang-github-sirupsen-logrus-dev
    lab -e 's|"sort"|&; "github.com/sirupsen/logrus"; "github.com/sasha-s/go-deadlock"|; s/sync.Mutex/deadlock.Mutex/' \
        -e 's/applyCh chan ApplyMsg) \*Raft/applyCh chan ApplyMsg, options ...int) *Raft/' \
        -e 's/rf.Term++/&; logrus.WithField("term", rf.Term).Info("election")/' \
        -e '$a func init() { deadlock.Opts.DeadlockTimeout = time.Second }'

    # Like a sampling logger, this library does less after its first calls.
    file lab/vendor/example.org/rare/rare.go 'package rare' 'import "sync/atomic"' 'var calls int32' \
        'func Log() { for i := atomic.AddInt32(&calls, 1); i < 30; i++ { atomic.LoadInt32(&calls) } }'
    sed -i 's|"sort"|&; "example.org/rare"|; s/rf.Term++/&; rare.Log()/' lab/raft/raft.go
    sim --course lab --seeds 1 --twice --json result.json || fail 'a lab with libraries fails'
    never_says warning
    knows_state
}

# With the go.mod from the guide, Go's own tools work in the library and in the adapter.
beside_library() {
    file myraft/go.mod 'module example.org/myraft' 'go 1.19'
    library myraft myraft library
    file myraft/adapter/main.go 'package main' 'import ("example.org/myraft"; "ringside")' \
        'func main() { ringside.Main(nil, func(*ringside.Node) ringside.Adapter { panic("from the " + myraft.Name) }) }'
    ! (cd myraft && go list -deps ./...) >out 2>&1 || fail 'Go finds the package ringside without help'

    sed -n "/^module /,/^replace ringside/{s|/usr/local/share/ringside|$root|;p}" "$root/docs/testing-a-library.md" >myraft/adapter/go.mod
    (export CGO_ENABLED=0; cd myraft && go vet ./... && cd adapter && go vet ./...) >out 2>&1 || fail 'go vet fails'
    fails --go myraft/adapter
    says 'from the library'
}

[ $# -gt 0 ] || set -- beside_library places embedded_module limits logging
run_tests needs_go "$@"
