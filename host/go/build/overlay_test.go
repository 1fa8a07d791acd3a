package main

import (
	"go/build"
	"os"
	"strings"
	"testing"
)

func TestOverlayNeedsExactlyOneCall(t *testing.T) {
	oldRoot := build.Default.GOROOT
	oldFolder, _ := os.Getwd()
	defer func() { build.Default.GOROOT = oldRoot; os.Chdir(oldFolder) }()

	build.Default.GOROOT = t.TempDir()
	if err := os.Chdir(build.Default.GOROOT); err != nil {
		t.Fatal(err)
	}

	for calls := 0; calls <= 2; calls++ {
		if err := writeFiles(map[string]string{"src/encoding/gob/encode.go": strings.Repeat(mapCall, calls)}); err != nil {
			t.Fatal(err)
		}
		if err := writeOverlay(gobPatches); (err == nil) != (calls == 1) {
			t.Errorf("with %d calls, the error is %v", calls, err)
		}
	}
}
