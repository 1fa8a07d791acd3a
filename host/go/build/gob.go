package main

// This file makes encoding/gob write maps in sorted order. Otherwise, equal values would get different bytes, and files,
// checksums and messages would differ between runs. It also shows package sched what a lab passes to gob.

import (
	"go/ast"
	"go/types"
	"path"
)

// The encoder iterates over a map with this call.
const mapCall = "mv.MapRange()"

const sortedMapSource = `package gob

import (
	"fmt"
	"reflect"
	"sort"
)

type sortedEntry struct {
	key, value reflect.Value
	text       string
}

// The first element is the current entry, or a placeholder.
type sortedMap []sortedEntry

func sortMap(m reflect.Value) *sortedMap {
	list := make(sortedMap, 1, m.Len()+1)
	for entries := m.MapRange(); entries.Next(); {
		text := fmt.Sprintf("%#v", reflect.Indirect(entries.Key()))
		if entries.Key().Kind() == reflect.Pointer { // two keys may point to equal values
			text += fmt.Sprintf("%#v", entries.Value())
		}
		list = append(list, sortedEntry{entries.Key(), entries.Value(), text})
	}
	sort.SliceStable(list, func(i, j int) bool { return list[i].text < list[j].text })
	return &list
}

func (m *sortedMap) Next() bool           { *m = (*m)[1:]; return len(*m) > 0 }
func (m *sortedMap) Key() reflect.Value   { return (*m)[0].key }
func (m *sortedMap) Value() reflect.Value { return (*m)[0].value }
`

var gobPatches = []patch{
	{"encoding/gob/encode.go", mapCall, "sortMap(mv)"},
	{"encoding/gob/sorted.go", "", sortedMapSource},
}

// The functions of gob and labgob, and what wraps their last argument.
var gobWrappers = map[string]string{"Encode": "Encoded", "Register": "Registered", "RegisterName": "Registered"}

func isLabgob(pkg *types.Package) bool { return path.Base(pkg.Path()) == "labgob" }

func (r *rewriter) markGobCall(call *ast.CallExpr) {
	function, isFunction := r.info.Uses[calledName(call)].(*types.Func)
	if !isFunction || gobWrappers[function.Name()] == "" || r.isAdapter || r.isTester || isLabgob(r.pkg) {
		return
	}

	isOfGob := function.Pkg().Path() == "encoding/gob" || isLabgob(function.Pkg())
	if count := len(call.Args); isOfGob && count > 0 && count == function.Type().(*types.Signature).Params().Len() {
		r.passedTo[call.Args[count-1]] = "_sched." + gobWrappers[function.Name()] + "("
	}
}
