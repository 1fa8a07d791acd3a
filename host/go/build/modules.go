package main

// This file finds libraries in vendor/, in replacements, in the module cache and in GOPATH. The go command
// cannot do that here: it refuses a go.mod that is newer than itself, or that does not list Ringside.

import (
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

const debianGopath = "/usr/share/gocode"

// A module is the content of a go.mod.
type module struct {
	folder, path string
	version      int                 // the minor Go version, or 0
	requires     map[string]string   // versions, by the module's path
	replaces     map[string][]string // a folder, or a path and a version; by "PATH" or "PATH VERSION"
}

// readModule returns an empty module if the file cannot be read.
func readModule(name string) module {
	m := module{folder: filepath.Dir(name), requires: map[string]string{}, replaces: map[string][]string{}}
	text, _ := readFile(name)

	block := ""
	for _, line := range strings.Split(text, "\n") {
		line, _, _ = strings.Cut(line, "//")
		switch line = strings.TrimSpace(line); {
		case strings.HasSuffix(line, "("):
			block = strings.TrimSuffix(line, "(")
		case line == ")":
			block = ""
		default:
			m.addDirective(block + " " + line)
		}
	}
	return m
}

func (m *module) addDirective(line string) {
	left, right, _ := strings.Cut(line, "=>")
	switch word := words(left); {
	case len(word) < 2:
	case word[0] == "module":
		m.path = word[1]
	case word[0] == "go":
		fmt.Sscanf(word[1], "1.%d", &m.version)
	case word[0] == "require" && len(word) == 3:
		m.requires[word[1]] = word[2]
	case word[0] == "replace":
		m.replaces[strings.Join(word[1:], " ")] = words(right)
	}
}

// enclosingModule reads the nearest go.mod below `limit`. Without one, the module has no path.
func enclosingModule(folder, limit string) module {
	for parent := folder; len(parent) > len(limit); parent = filepath.Dir(parent) {
		if name := filepath.Join(parent, "go.mod"); exists(name) {
			return readModule(name)
		}
	}
	return readModule(filepath.Join(folder, "go.mod"))
}

// A finder locates the packages that a module can import. The paths that it returns have no prefix yet.
type finder struct {
	module
	cache    string
	gopath   []string
	selected map[string]string // the versions of all required modules, including indirect ones
}

func newFinder(folder string) *finder {
	command := exec.Command("go", "env", "GOMODCACHE", "GOPATH")
	command.Env = append(os.Environ(), "GOENV=") // these two may come from `go env -w`
	output, _ := command.Output()
	cache, gopath, _ := strings.Cut(strings.TrimSuffix(string(output), "\n"), "\n")

	f := &finder{enclosingModule(folder, "/"), cache, append(filepath.SplitList(gopath), debianGopath), map[string]string{}}
	f.selectVersions(f.module, map[string]bool{})
	for name, version := range f.requires { // a tidy go.mod lists the selected versions
		f.selected[name] = version
	}
	return f
}

// selectVersions takes the highest required version of each module. Before Go 1.17, go.mod omits indirect ones.
func (f *finder) selectVersions(m module, isSeen map[string]bool) {
	for name, version := range m.requires {
		if sortableVersion(version) > sortableVersion(f.selected[name]) {
			f.selected[name] = version
		}
		if _, goMod, _ := f.locate(name, version); !isSeen[goMod] {
			isSeen[goMod] = true
			f.selectVersions(readModule(goMod), isSeen)
		}
	}
}

var (
	number       = regexp.MustCompile(`\d+`)
	capital      = regexp.MustCompile(`[A-Z]`)
	majorVersion = regexp.MustCompile(`/v\d+(/|$)`)
)

// sortableVersion pads the numbers. The final dot puts a release after its prereleases, which have a hyphen.
func sortableVersion(version string) string {
	pad := func(digits string) string { return fmt.Sprintf("%20s", digits) }
	return number.ReplaceAllStringFunc(strings.TrimSuffix(version, "+incompatible"), pad) + "."
}

// inCache returns a name in the module cache, which escapes capitals. No name can lead out of the cache.
func (f *finder) inCache(name string) string {
	return f.cache + path.Clean("/"+strings.ToLower(capital.ReplaceAllString(name, "!$0")))
}

// locate returns the folder and the go.mod of a required module. They may not exist.
func (f *finder) locate(name, version string) (folder, goMod string, isCached bool) {
	replacement, found := f.replaces[name+" "+version]
	if !found {
		replacement = f.replaces[name]
	}

	switch len(replacement) {
	case 1:
		if folder = replacement[0]; !filepath.IsAbs(folder) {
			folder = filepath.Join(f.folder, folder)
		}
		return filepath.Clean(folder), filepath.Join(folder, "go.mod"), false
	case 2:
		name, version = replacement[0], replacement[1]
	}
	return f.inCache(name + "@" + version), f.inCache("cache/download/" + name + "/@v/" + version + ".mod"), true
}

// A missingModule is required by go.mod, so no other package may take its place.
type missingModule struct{ error }

// find returns an error that continues the sentence `FILE imports "NAME", `.
func (f *finder) find(name string) (origin, error) {
	if path.Clean("/"+name) != "/"+name {
		return origin{}, fmt.Errorf("which is not a package in the given folder")
	}
	if folder := filepath.Join(f.folder, "vendor", name); isPackage(folder) {
		return origin{name, folder, f.vendoredVersion(name), false}, nil
	}
	if found, err := f.findInModules(name); found.folder != "" || err != nil {
		return found, err
	}
	if found := f.findInGopath(name); found.folder != "" {
		return found, nil
	}

	if _, isOwn := below(name, f.path); isOwn || !hasHost(name) {
		return origin{}, fmt.Errorf("which is neither in the given folder nor in the standard library of Go 1.%d", installed)
	}
	command := "go get " + shellWord(name)
	if f.path == "" {
		command = "go mod init node && " + command
	}
	return origin{}, fmt.Errorf("which is not installed; type: cd %s && %s", shellWord(f.folder), command)
}

// hasHost recognizes the import path of a published library.
var hasHost = regexp.MustCompile(`^[\w.-]+\.[a-z]+(/|$)`).MatchString

func shellWord(text string) string {
	if text == importable(text) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}

func (f *finder) findInModules(name string) (_ origin, missing error) {
	for parent := name; parent != "."; parent = path.Dir(parent) {
		rest := name[len(parent):]
		if parent == f.path && isPackage(f.folder+rest) {
			return origin{name, f.folder + rest, f.version, false}, nil
		}
		version, isRequired := f.selected[parent]
		if !isRequired && f.replaces[parent] == nil {
			continue
		}

		folder, _, isCached := f.locate(parent, version)
		if isPackage(folder + rest) {
			return origin{name, folder + rest, readModule(folder + "/go.mod").version, isCached}, nil
		}
		if _, err := os.Stat(folder); err != nil && isCached {
			// without -e, this fails in MIT's labs, whose folder main imports packages that they lack
			return origin{}, missingModule{fmt.Errorf("but %s %s is not in Go's module cache; type: cd %s && go mod tidy -e",
				parent, version, shellWord(f.folder))}
		}
		missing = missingModule{fmt.Errorf("which is not in %s", folder)}
	}
	return origin{}, missing
}

// findInGopath returns the path without symbolic links, because Debian has several names for some packages.
func (f *finder) findInGopath(name string) origin {
	for _, entry := range f.gopath {
		root, _ := filepath.EvalSymlinks(filepath.Join(entry, "src"))
		for _, candidate := range []string{name, majorVersion.ReplaceAllString(name, "$1")} {
			folder, err := filepath.EvalSymlinks(filepath.Join(entry, "src", candidate))
			if err != nil || !isPackage(folder) {
				continue
			}
			if rest, isInside := below(folder, root); isInside {
				name = strings.TrimPrefix(rest, "/")
			}
			return origin{name, folder, enclosingModule(folder, "/").version, true}
		}
	}
	return origin{}
}

// vendoredVersion reads modules.txt, in which the packages of a module follow a line like "## explicit; go 1.22".
func (f *finder) vendoredVersion(name string) int {
	text, _ := readFile(filepath.Join(f.folder, "vendor/modules.txt"))
	pattern := regexp.MustCompile(`(?m)^## .*go 1\.(\d+).*\n(?:[^#].*\n)*` + regexp.QuoteMeta(importable(name)) + `\r?$`)
	version := 0
	if match := pattern.FindStringSubmatch(text); match != nil {
		version, _ = strconv.Atoi(match[1])
	}
	return version
}

// importPath returns the path under which other packages would import a folder.
func (f *finder) importPath(folder string) string {
	if rest, _ := below(folder, f.folder); f.path != "" {
		return path.Clean("/" + f.path + rest)[1:]
	}
	for _, entry := range f.gopath {
		if rest, isInside := below(folder, filepath.Join(entry, "src")); isInside && rest != "" {
			return rest[1:]
		}
	}
	return filepath.Base(folder)
}
