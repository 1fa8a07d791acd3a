package sched

// This file makes process IDs and temporary names depend only on the seed.

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// Linux never uses this ID or a higher one, so a signal cannot reach another process by mistake.
const firstProcessID = 1 << 22

var (
	// TempFolder replaces the system's folder for temporary files, in which other runs may have taken names. It is
	// created when it is first needed.
	TempFolder string

	names         generator
	processID     int
	hasGivenOutID bool // during the initialization of packages, so the ID must stay
)

func seedProcess(seed int64) {
	names = generator(^seed)
	if !hasGivenOutID {
		processID = firstProcessID + 1 + names.below(firstProcessID)
	}
}

func Getpid() int {
	hasGivenOutID = hasGivenOutID || current == root
	return processID
}

func Getppid() int { return firstProcessID }

func CreateTemp(folder, pattern string) (file *os.File, err error) {
	_, err = createTemp(folder, pattern, func(name string) error {
		file, err = os.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
		return err
	})
	return file, err
}

func MkdirTemp(folder, pattern string) (string, error) {
	return createTemp(folder, pattern, func(name string) error { return os.Mkdir(name, 0o700) })
}

// These are the names in io/ioutil.
var TempFile, TempDir = CreateTemp, MkdirTemp

// createTemp puts a number in the place of the pattern's last *, or at its end.
func createTemp(folder, pattern string, create func(name string) error) (string, error) {
	if strings.Contains(pattern, "/") {
		return os.MkdirTemp(folder, pattern) // returns the error
	}
	if folder == "" {
		folder = os.TempDir()
	}
	if TempFolder != "" && filepath.Clean(folder) == filepath.Clean(os.TempDir()) {
		folder = TempFolder
		os.Mkdir(folder, 0o700)
	}

	prefix, suffix := pattern, ""
	if star := strings.LastIndex(pattern, "*"); star >= 0 {
		prefix, suffix = pattern[:star], pattern[star+1:]
	}
	for {
		name := filepath.Join(folder, fmt.Sprint(prefix, uint32(names.next()), suffix))
		if err := create(name); err == nil {
			return name, nil
		} else if !errors.Is(err, fs.ErrExist) {
			return "", err
		}
	}
}
