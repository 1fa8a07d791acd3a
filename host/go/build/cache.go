package main

// This file gives a submission its own build cache.
//
// An empty cache would cost each submission a minute for the standard library, and a shared one would show it the
// code of the others. So the standard library and this module are compiled outside the sandbox, in the user's own
// cache, where `sim` may have put them already. Only their entries are copied, because that cache has other code too.
//
// The layout of a cache is not a public interface, but it is the same in Go 1.19 and 1.26. If an entry is not found,
// Go compiles its package again.
//
// The trusted build cache is part of the user's own Go cache. A separate one would compile the standard library once
// more. If Go changes the layout of its cache, builds become slow, and a test fails.

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

const privateCache = "cache"

// fillCache compiles none of the copied packages.
func fillCache() error {
	p, err := loadProgram()
	if err != nil {
		return err
	}

	packages := append(p.importList(), "./course")
	if p.DetectsRaces {
		packages = append(packages, "runtime/race")
	}
	return p.exportPackages(packages, privateCache)
}

// exportPackages compiles packages and their dependencies, and copies their entries to another cache.
func (p *program) exportPackages(packages []string, target string) error {
	list, err := p.runGo("list", append([]string{"-export", "-deps", "-f={{.BuildID}} {{.Export}}"}, packages...)...)
	if err != nil {
		return err
	}

	for _, line := range strings.Split(list, "\n") {
		buildID, archive, _ := strings.Cut(line, " ")
		cache := filepath.Dir(filepath.Dir(archive))
		for _, key := range findKeys(cache, buildID) {
			if err := copyEntry(cache, target, key); err != nil {
				return err
			}
		}
	}
	return nil
}

// findKeys returns the keys of a package's archive and of its compiler's messages. A build ID begins like the former.
func findKeys(cache, buildID string) []string {
	action, _, _ := strings.Cut(buildID, "/")
	start, err := base64.RawURLEncoding.DecodeString(action)
	if err != nil || len(start) == 0 {
		return nil
	}

	prefix := hex.EncodeToString(start)
	entries, _ := os.ReadDir(filepath.Join(cache, prefix[:2]))
	for _, entry := range entries {
		if key := strings.TrimSuffix(entry.Name(), "-a"); strings.HasPrefix(key, prefix) {
			whole, _ := hex.DecodeString(key)
			return []string{key, fmt.Sprintf("%x", sha256.Sum256([]byte("subkey:"+string(whole)+"stdout")))}
		}
	}
	return nil
}

func cacheFile(cache, name string) string { return filepath.Join(cache, name[:2], name) }

// copyEntry copies the file KEY-a, whose third word names the file with the data. A link would let the sandbox change
// the original.
func copyEntry(cache, target, key string) error {
	index, _ := readFile(cacheFile(cache, key+"-a"))
	fields := strings.Fields(index)
	if len(fields) < 3 {
		return nil
	}

	data, err := readFile(cacheFile(cache, fields[2]+"-d"))
	if err != nil { // Go has removed it as unused
		return nil
	}
	return writeFiles(map[string]string{cacheFile(target, key+"-a"): index, cacheFile(target, fields[2]+"-d"): data})
}
