package main

import (
	"go/ast"
	"go/token"
	"sort"
	"strings"
)

// An editor changes a source file without changing its line numbers.
type editor struct {
	file  *token.File
	text  string
	edits []edit
}

type edit struct {
	from, to int
	text     string
}

func (e *editor) source(node ast.Node) string {
	return e.text[e.file.Offset(node.Pos()):e.file.Offset(node.End())]
}

// Edits must not overlap. Those at the same position take effect in the order of the calls.
func (e *editor) replace(from, to token.Pos, text string) {
	start, end := e.file.Offset(from), e.file.Offset(to)
	newlines := strings.Repeat("\n", strings.Count(e.text[start:end], "\n"))
	e.edits = append(e.edits, edit{start, end, text + newlines})
}

// cut replaces a node whose text, with its newlines, is inserted elsewhere.
func (e *editor) cut(node ast.Node, text string) {
	e.edits = append(e.edits, edit{e.file.Offset(node.Pos()), e.file.Offset(node.End()), text})
}

func (e *editor) insert(at token.Pos, text string) { e.replace(at, at, text) }

func (e *editor) result() string { return e.edited(0, len(e.text)) }

// edited returns the text between two offsets, which must enclose all edits.
func (e *editor) edited(done, end int) string {
	sort.SliceStable(e.edits, func(i, j int) bool { return e.edits[i].from < e.edits[j].from })

	var result strings.Builder
	for _, edit := range e.edits {
		result.WriteString(e.text[done:edit.from] + edit.text)
		done = edit.to
	}
	return result.String() + e.text[done:end]
}
