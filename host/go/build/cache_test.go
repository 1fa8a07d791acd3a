package main

import (
	"strings"
	"testing"
)

func TestCopiedCacheHasOnlyTheGivenPackages(t *testing.T) {
	p := &program{flags: []string{"-gcflags=all=-l"}} // the archives that come with an old Go don't fit this flag
	private := t.TempDir()
	if _, err := p.runGo("build", "container/ring"); err != nil {
		t.Fatal(err)
	}
	if err := p.exportPackages([]string{"container/list"}, private); err != nil {
		t.Fatal(err)
	}

	t.Setenv("GOCACHE", private)
	list, err := p.runGo("list", "-n", "-export", "-f={{.Name}} {{.Export}}", "container/list", "container/ring")
	if err != nil || !strings.Contains(list, "list "+private) || strings.Contains(list, "ring "+private) {
		t.Errorf("Go finds %q, with the error %v", list, err)
	}
}
