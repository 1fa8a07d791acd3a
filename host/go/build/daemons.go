package main

// This file builds the programs that the tester of 2026 starts, such as main/raft1d.go, into the program of the
// tests. Each runs as a sched.Process.

import (
	"fmt"
	"go/ast"
	"go/types"
	"os"
	"path"
	"regexp"
	"strconv"
	"strings"
)

const (
	execPackage  = testingPackage + "/exec"
	daemonFolder = "main"
)

// readDaemons copies only the programs that the copied code names, because other labs may not compile yet.
func (l *lab) readDaemons(c *copier) error {
	from := l.own(daemonFolder)
	entries, _ := os.ReadDir(from.folder + "/")
	for _, entry := range entries {
		name := strings.TrimSuffix(entry.Name(), ".go")
		isSource := name != entry.Name() // the course's Makefile puts each program beside its source
		isStarted := isSource && c.Imports[execPackage] && c.mentions(strconv.Quote(name))
		if !isStarted || !from.mentions(entry.Name(), "InitDaemon(") {
			continue
		}

		program := from
		program.path += "/" + importable(name)
		copied := &copiedPackage{Path: program.path, Version: from.version, IsDaemon: true}
		if err := c.readSource(program, entry.Name(), copied); err != nil {
			return err
		}
		c.files[copied.Sources[0]] += "\nfunc RingsideMain() { main() }\n"
		c.Packages = append(c.Packages, copied)
	}
	return nil
}

func (c *copier) mentions(word string) bool {
	for _, text := range c.files {
		if strings.Contains(text, word) {
			return true
		}
	}
	return false
}

// daemonSource returns what the main package needs to make the programs known.
func (j *job) daemonSource() (imports, statements string) {
	for i, copied := range j.Packages {
		if copied.IsDaemon {
			imports += fmt.Sprintf("daemon%d %q;", i, copied.Path)
			statements += fmt.Sprintf("exec.Mains[%q] = daemon%d.RingsideMain;", path.Base(copied.Path), i)
		}
	}
	if imports != "" {
		imports += strconv.Quote(execPackage)
	}
	return imports, statements
}

// separatesGlobals is false for libraries, which may register themselves with the standard library, and for test files,
// which are no part of the programs.
func (j *job) separatesGlobals(file string) bool {
	return j.Imports[execPackage] && strings.HasPrefix(modulePrefix+file, labPrefix) && !strings.HasSuffix(file, "_test_.go")
}

// separateGlobals gives each sched.Process its own values of the file's variables, and lets it repeat their
// initialization. The number of a package must be higher than those of its imports.
func (r *rewriter) separateGlobals(tree *ast.File, pkg int) {
	var statements []string
	add := func(format string, values ...any) { statements = append(statements, fmt.Sprintf(format, values...)) }

	for _, name := range r.pkg.Scope().Names() {
		variable, isVariable := r.pkg.Scope().Lookup(name).(*types.Var)
		if isVariable && tree.Pos() <= variable.Pos() && variable.Pos() < tree.End() && !r.isEmbedded(name) {
			add("_sched.Global(&%s)", name)
		}
	}

	for rank, step := range r.info.InitOrder {
		if tree.Pos() <= step.Rhs.Pos() && step.Rhs.Pos() < tree.End() {
			add("_sched.Initializer(%d, %d, func() { %s })", pkg, rank, r.assignment(step))
		}
	}

	for _, declaration := range tree.Decls {
		if f, isFunction := declaration.(*ast.FuncDecl); isFunction && f.Recv == nil && f.Name.Name == "init" {
			callable := fmt.Sprintf("_init%d", f.Pos())
			r.replace(f.Name.Pos(), f.Name.End(), callable)
			add("%s(); _sched.Initializer(%d, %d, %[1]s)", callable, pkg, len(r.info.InitOrder))
		}
	}
	r.trailer += "func init() {\n" + strings.Join(statements, "\n") + "\n}\n"
}

// isEmbedded finds a variable that the linker initializes.
func (r *rewriter) isEmbedded(name string) bool {
	return regexp.MustCompile(`//go:embed.*\s+(var\s+)?` + name + `\b`).MatchString(r.text)
}

// assignment returns the initialization of variables as a rewritten statement, with its original line numbers.
func (r *rewriter) assignment(step *types.Initializer) string {
	if step.Lhs[0].Name() == "_" && r.info.Types[step.Rhs].IsNil() {
		return ""
	}
	var names []string
	for _, variable := range step.Lhs {
		names = append(names, variable.Name())
	}

	again := *r
	again.edits = nil
	again.visit(step.Rhs)
	text := again.result()
	value := text[r.file.Offset(step.Rhs.Pos()) : len(text)-len(r.text)+r.file.Offset(step.Rhs.End())]
	return fmt.Sprintf("%s = /*line :%d:1*/%s", strings.Join(names, ", "), r.file.Line(step.Rhs.Pos()), value)
}
