package main

// This file copies a package and its dependencies. The copies get import paths inside this module, so the
// compiler needs nothing else. A common prefix preserves the rules for internal packages.

import (
	"fmt"
	"go/build"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

const copyBytesMax = 128 << 20

// An origin says where a package comes from.
type origin struct {
	path      string // the new import path
	folder    string // "" if the package is not copied
	version   int    // the minor Go version in its go.mod, or 0
	isTrusted bool   // symbolic links may lead anywhere; those of a submission could lead to another submission
}

// relative returns the package that a relative import names.
func (o origin) relative(name string) origin {
	o.path, o.folder = path.Join(o.path, importable(name)), filepath.Join(o.folder, name)
	return o
}

// copyOf returns the name that a file of the package has in this module.
func (o origin) copyOf(name string) string {
	return path.Join(strings.TrimPrefix(o.path, modulePrefix), name)
}

// display returns the name of a file of the package for messages.
func (o origin) display(name string) string { return copyPrefix.ReplaceAllString(o.copyOf(name), "") }

type copier struct {
	job
	directory string                                             // symbolic links that stay inside it are followed
	wants     func(from origin, name string) bool                // selects Go files, besides the build constraints
	resolve   func(importer origin, path string) (origin, error) // finds a package outside the standard library
	standIn   func(importer origin, path string) string          // a package of this module that replaces a standard one, or ""

	files  map[string]string // by their names in this module
	isRead map[string]bool   // by the new import path
	bytes  int
}

func newCopier(directory string, wants func(origin, string) bool, resolve func(origin, string) (origin, error)) *copier {
	return &copier{job: job{Imports: map[string]bool{}}, directory: directory, wants: wants, resolve: resolve,
		standIn: func(origin, string) string { return "" }, files: map[string]string{}, isRead: map[string]bool{}}
}

var notImportable = regexp.MustCompile(`[^\w./-]|\.\.\.`)

// importable replaces what an import path cannot contain. A user's folder may have any name.
func importable(folder string) string { return notImportable.ReplaceAllString(folder, "_") }

func isTest(name string) bool { return strings.HasSuffix(name, "_test.go") }

// exists does not follow symbolic links.
func exists(name string) bool {
	resolved, err := filepath.EvalSymlinks(name)
	return err == nil && resolved == name
}

// isFile follows symbolic links.
func isFile(name string) bool {
	info, err := os.Stat(name)
	return err == nil && info.Mode().IsRegular()
}

func isPackage(folder string) bool {
	entries, _ := os.ReadDir(folder + "/") // the slash prevents waiting for a FIFO
	for _, entry := range entries {
		if path.Ext(entry.Name()) == ".go" {
			return true
		}
	}
	return false
}

func isStandard(path string) bool {
	return !strings.Contains(path, ".") && !filepath.IsAbs(path) && isPackage(filepath.Join(build.Default.GOROOT, "src", path))
}

// below returns the rest of a path that is `parent` or inside it. The rest is empty or starts with a slash.
func below(name, parent string) (rest string, isBelow bool) {
	return strings.TrimPrefix(name, parent), parent != "" && strings.HasPrefix(name+"/", parent+"/")
}

func readFile(name string) (string, error) {
	if info, err := os.Lstat(name); err != nil || !info.Mode().IsRegular() || info.Size() > copyBytesMax {
		return "", fmt.Errorf("%s is not a regular file of at most %d MiB", name, copyBytesMax>>20)
	}
	text, err := os.ReadFile(name)
	return string(text), err
}

func (c *copier) read(from origin, name string) (string, error) {
	name = filepath.Join(from.folder, name)
	resolved, err := filepath.EvalSymlinks(name)
	_, isInside := below(resolved, c.directory)
	if isAllowed := resolved == name || isInside || from.isTrusted; err != nil || !isAllowed {
		return "", fmt.Errorf("%s leads through a symbolic link (expected a file inside %s)", name, c.directory)
	}

	text, err := readFile(resolved)
	if c.bytes += len(text); c.bytes > copyBytesMax {
		return "", fmt.Errorf("the code is too large (expected at most %d MiB)", copyBytesMax>>20)
	}
	return text, err
}

func (c *copier) readPackage(from origin) error {
	if from.folder == "" {
		c.Imports[from.path] = true
		return nil
	}
	if c.isRead[from.path] {
		return nil
	}
	if c.isRead[from.path] = true; c.Top == "" {
		c.Top = from.path
	}

	copied := &copiedPackage{Path: from.path, Version: from.version}
	entries, err := os.ReadDir(from.folder + "/")
	for _, entry := range entries {
		switch name := entry.Name(); {
		case err != nil || entry.IsDir() || name[0] == '.' || name[0] == '_':
		case path.Ext(name) == ".go" && c.wants(from, name):
			err = c.readSource(from, name, copied)
		case path.Ext(name) == ".s" || path.Ext(name) == ".h":
			c.files[from.copyOf(name)], err = c.read(from, name)
			if from.isTrusted {
				copied.TrustedAssembly = append(copied.TrustedAssembly, from.copyOf(name))
			}
		}
	}

	c.Packages = append(c.Packages, copied)
	if err == nil && len(copied.Sources) == 0 {
		return fmt.Errorf("%s has no Go files that build here without cgo", from.folder)
	}
	return err
}

func (c *copier) readSource(from origin, name string, copied *copiedPackage) error {
	text, err := c.read(from, name)
	if err != nil {
		return err
	}
	if isBuilt, err := build.Default.MatchFile(from.folder, name); err == nil && !isBuilt && !copied.IsDaemon {
		return nil
	}

	positions := token.NewFileSet()
	file, err := parser.ParseFile(positions, from.copyOf(name), text, parser.ImportsOnly)
	if err != nil {
		return compilerError(err.Error())
	}

	e := editor{file: positions.File(file.Pos()), text: text}
	if file.Name.Name == "main" { // the generated main package imports this one
		e.replace(file.Name.Pos(), file.Name.End(), adapterPackage)
	}
	for _, spec := range file.Imports {
		old, _ := strconv.Unquote(spec.Path.Value)
		if old == "C" && from.isTrusted {
			return nil // Go also skips the file if cgo is off
		}
		imported, err := c.readImport(from, name, old)
		if err == nil && old == "embed" {
			err = c.readEmbedded(from, text)
		}
		if err != nil {
			return err
		}
		e.replace(spec.Path.Pos(), spec.Path.End(), strconv.Quote(imported))
	}

	if isTest(name) { // `go build` would ignore the file
		e.insert(file.Package, fmt.Sprintf("/*line %s:%d*/", name, e.file.Line(file.Package)))
		name = strings.TrimSuffix(name, ".go") + "_.go"
	}
	c.files[from.copyOf(name)] = withoutCgoTag(renameGoMod(e.result()))
	copied.Sources, copied.Folder = append(copied.Sources, from.copyOf(name)), from.folder
	return nil
}

var notInDirective = strings.NewReplacer("*/", "_/", "\n", "_")

// original returns the path of the file from which one of the sources was copied.
func (c *copiedPackage) original(source string) string {
	name := strings.Replace(path.Base(source), "_test_.go", "_test.go", 1)
	return notInDirective.Replace(filepath.Join(c.Folder, name))
}

// readImport returns the new path of a package that a file imports.
func (c *copier) readImport(from origin, name, old string) (string, error) {
	if standIn := c.standIn(from, old); standIn != "" {
		return standIn, c.readPackage(origin{path: standIn})
	}
	if hasWord(rewrittenStandard, old) {
		own := origin{modulePrefix + "std/" + old, filepath.Join(build.Default.GOROOT, "src", old), installed, true}
		return own.path, c.readPackage(own)
	}
	if isStandard(old) {
		return old, c.readPackage(origin{path: old})
	}

	imported, err := c.resolve(from, old)
	if err != nil {
		return "", fmt.Errorf("%s imports %q, %w", from.display(name), old, err)
	}
	return imported.path, c.readPackage(imported)
}

var (
	embedDirective = regexp.MustCompile(`(?m)^\s*//go:embed\s(.*)`)
	embeddedGoMod  = regexp.MustCompile(`(?m)^(\s*//go:embed\s+)"?go\.mod"?(\s*\n\s*(var\s+)?\w+\s+(string|\[\]byte))`)
	quotedWord     = regexp.MustCompile("\"[^\"]*\"|`[^`]*`|\\S+")
)

// words splits a line of go.mod or a directive.
func words(line string) []string {
	list := quotedWord.FindAllString(line, -1)
	for i, word := range list {
		list[i] = strings.Trim(word, "\"`")
	}
	return list
}

// The copy of an embedded go.mod gets this name, because it would otherwise start another module.
const renamedGoMod = "go.mod.embedded"

func renameGoMod(text string) string {
	return embeddedGoMod.ReplaceAllString(text, "${1}"+renamedGoMod+"${2}")
}

// readEmbedded copies the files that the go:embed directives in text name. Go reports invalid patterns later.
func (c *copier) readEmbedded(from origin, text string) (err error) {
	if embeddedGoMod.MatchString(text) {
		if c.files[from.copyOf(renamedGoMod)], err = c.read(from, "go.mod"); err != nil {
			return err
		}
	}

	folder := os.DirFS(from.folder)
	copyFile := func(name string, entry fs.DirEntry, err error) error {
		if name == "go.mod" {
			return fmt.Errorf("%s is embedded in a file system (expected a string or a []byte)", from.display(name))
		}
		if _, isCopied := c.files[from.copyOf(name)]; err == nil && !entry.IsDir() && !isCopied {
			c.files[from.copyOf(name)], err = c.read(from, name)
		}
		return err
	}

	for _, directive := range embedDirective.FindAllStringSubmatch(renameGoMod(text), -1) {
		for _, pattern := range words(directive[1]) {
			matches, _ := fs.Glob(folder, strings.TrimPrefix(pattern, "all:"))
			for _, match := range matches {
				if err := fs.WalkDir(folder, match, copyFile); err != nil {
					return err
				}
			}
		}
	}
	return nil
}
