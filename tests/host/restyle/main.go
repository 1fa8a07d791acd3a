// This program restyles a variant of tests/course/raft/raft.go without changing its meaning:
//
//	restyle SEED FILE
//
// It renames fields and RPCs, often misleadingly. It also reorders fields, moves them into inner structs, and adds
// results and locks to methods. It keeps what the course prescribes, such as ApplyMsg and GetState.
package main

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/format"
	"go/parser"
	"go/token"
	"go/types"
	"log"
	"math/rand"
	"os"
	"strconv"
	"strings"
)

var (
	fieldNames = strings.Fields(`Term CurrentTerm TermNumber VotedFor Vote CommitIndex LeaderCommit CommittedToDisk
		PrevLogIndex PrevLogTerm LastLogIndex LastLogTerm MatchIndex Saved Entries Log Success VoteGranted Ok PreVote
		Role State LeaderId SnapshotIndex`)
	rpcNames = strings.Fields(`RequestVote AppendEntries InstallSnapshot PreVote Heartbeat Ask`)
)

type styler struct {
	*rand.Rand
	file  *ast.File
	info  types.Info
	names map[types.Object]string
	homes map[types.Object]*inner // of the fields that move
	inner map[types.Type]*inner   // by the outer struct
	taken map[string]bool         // the names in Raft, which also has those of its embedded structs
}

// An inner struct takes some fields of an outer one.
type inner struct {
	field, kind string // equal if it is embedded
	isPointer   bool
}

func main() {
	seed, err := strconv.ParseInt(os.Args[1], 10, 64)
	exitOn(err)
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, os.Args[2], nil, 0)
	exitOn(err)

	s := styler{Rand: rand.New(rand.NewSource(seed)), file: file, names: map[types.Object]string{},
		homes: map[types.Object]*inner{}, inner: map[types.Type]*inner{}, taken: map[string]bool{}}
	s.info = types.Info{Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{},
		Types: map[ast.Expr]types.TypeAndValue{}}
	config := types.Config{Error: func(error) {}} // the imported types are not needed
	config.Check("raft", files, []*ast.File{file}, &s.info)

	s.restyleMethods()
	s.restyleStructs()
	s.updateUses()

	var text bytes.Buffer
	exitOn(format.Node(&text, token.NewFileSet(), file))
	exitOn(os.WriteFile(os.Args[2], text.Bytes(), 0o600))
}

func exitOn(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func (s *styler) flip() bool { return s.Intn(2) == 0 }

func each[T ast.Node](file *ast.File, visit func(T)) {
	var nodes []T
	ast.Inspect(file, func(node ast.Node) bool {
		if wanted, is := node.(T); is {
			nodes = append(nodes, wanted)
		}
		return true
	})
	for _, node := range nodes {
		visit(node)
	}
}

// source makes a node that the printer copies.
func source(format string, args ...any) *ast.Ident { return ast.NewIdent(fmt.Sprintf(format, args...)) }

// rename chooses a name from the list, or a meaningless one.
func (s *styler) rename(name *ast.Ident, list []string, taken map[string]bool) {
	next := list[s.Intn(len(list))]
	for isDull := s.Intn(4) == 0; isDull || taken[next]; isDull = false {
		next = fmt.Sprint("X", s.Intn(1000))
	}

	taken[next] = true
	if !name.IsExported() {
		next = strings.ToLower(next[:1]) + next[1:]
	}
	s.names[s.info.Defs[name]] = next
}

func (s *styler) restyleMethods() {
	calls, calledNames := map[string][]*ast.BasicLit{}, map[string]bool{}
	each(s.file, func(text *ast.BasicLit) { calls[text.Value] = append(calls[text.Value], text) })

	each(s.file, func(method *ast.FuncDecl) {
		if method.Recv == nil || method.Recv.List[0].Names[0].Name != "rf" {
			return
		}
		s.taken[strings.ToUpper(method.Name.Name[:1])+method.Name.Name[1:]] = true

		for i, call := range calls[strconv.Quote("Raft."+method.Name.Name)] {
			if i == 0 {
				s.rename(method.Name, rpcNames, calledNames)
			}
			call.Value = strconv.Quote("Raft." + s.names[s.info.Defs[method.Name]])
		}
		if method.Type.Results == nil && s.flip() {
			method.Type.Results = &ast.FieldList{List: []*ast.Field{{Names: []*ast.Ident{source("_")}, Type: source("error")}}}
			method.Body.List = append(method.Body.List, &ast.ReturnStmt{})
		}
		if method.Name.IsExported() && s.flip() {
			locking := &ast.ExprStmt{X: source("rf.extraLock.Lock(); rf.extraLock.Unlock()")}
			method.Body.List = append([]ast.Stmt{locking}, method.Body.List...)
		}
	})

	for name := range calledNames {
		s.taken[name] = true
	}
}

func (s *styler) restyleStructs() {
	each(s.file, func(spec *ast.TypeSpec) {
		definition, isStruct := spec.Type.(*ast.StructType)
		if !isStruct || spec.Name.Name == "ApplyMsg" {
			return
		}
		taken := map[string]bool{}
		if spec.Name.Name == "Raft" || spec.Name.Name == "persistent" {
			taken = s.taken
		}

		var fields []*ast.Field
		for _, group := range definition.Fields.List {
			if group.Names == nil {
				fields = append(fields, group)
			}
			for _, name := range group.Names {
				s.rename(name, fieldNames, taken)
				fields = append(fields, &ast.Field{Names: []*ast.Ident{name}, Type: group.Type})
			}
		}
		s.Shuffle(len(fields), func(i, j int) { fields[i], fields[j] = fields[j], fields[i] })

		definition.Fields.List = s.nest(spec.Name, fields)
		if spec.Name.Name == "Raft" {
			lock := &ast.Field{Names: []*ast.Ident{source("extraLock")}, Type: source("sync.RWMutex")}
			definition.Fields.List = append(definition.Fields.List, lock)
		}
	})
}

// nest moves some fields to a new struct, and returns the new fields of the outer one.
func (s *styler) nest(outer *ast.Ident, fields []*ast.Field) (kept []*ast.Field) {
	home := &inner{field: "Inner" + outer.Name, kind: "Inner" + outer.Name}
	var moved []*ast.Field
	for _, f := range fields {
		if f.Names != nil && s.flip() {
			moved, s.homes[s.info.Defs[f.Names[0]]] = append(moved, f), home
		} else {
			kept = append(kept, f)
		}
	}
	if moved == nil {
		return kept
	}

	s.inner[s.info.Defs[outer].Type().Underlying()] = home
	spec := &ast.TypeSpec{Name: source(home.kind), Type: &ast.StructType{Fields: &ast.FieldList{List: moved}}}
	s.file.Decls = append(s.file.Decls, &ast.GenDecl{Tok: token.TYPE, Specs: []ast.Spec{spec}})

	link := &ast.Field{Type: source(home.kind)}
	if home.isPointer = !strings.HasSuffix(outer.Name, "Reply") && s.flip(); home.isPointer { // a reply starts as zero
		link.Type = source("*%s", home.kind)
	}
	if s.flip() {
		home.field = "PartOf" + outer.Name
		link.Names = []*ast.Ident{source(home.field)}
	}
	return append(kept, link)
}

func (s *styler) updateUses() {
	each(s.file, s.updateLiteral)
	each(s.file, func(selector *ast.SelectorExpr) {
		if home := s.homes[s.info.Uses[selector.Sel]]; home != nil && home.field != home.kind {
			selector.X = &ast.SelectorExpr{X: selector.X, Sel: source(home.field)}
		}
	})
	each(s.file, func(name *ast.Ident) {
		if next, isRenamed := s.names[s.info.ObjectOf(name)]; isRenamed {
			name.Name = next
		}
	})
}

// updateLiteral gives each element a key, and puts it into the struct that now has its field.
func (s *styler) updateLiteral(literal *ast.CompositeLit) {
	kind := s.info.TypeOf(literal)
	if kind == nil {
		return
	}
	definition, isStruct := kind.Underlying().(*types.Struct)
	if !isStruct {
		return
	}

	var kept, moved []ast.Expr
	for i, element := range literal.Elts {
		pair, hasKey := element.(*ast.KeyValueExpr)
		if !hasKey {
			pair = &ast.KeyValueExpr{Key: source(definition.Field(i).Name()), Value: element}
			s.info.Uses[pair.Key.(*ast.Ident)] = definition.Field(i)
		}
		if s.homes[s.info.Uses[pair.Key.(*ast.Ident)]] != nil {
			moved = append(moved, pair)
		} else {
			kept = append(kept, pair)
		}
	}

	if home := s.inner[definition]; home != nil {
		var value ast.Expr = &ast.CompositeLit{Type: source(home.kind), Elts: moved}
		if home.isPointer {
			value = &ast.UnaryExpr{Op: token.AND, X: value}
		}
		kept = append(kept, &ast.KeyValueExpr{Key: source(home.field), Value: value})
	}
	literal.Elts = kept
}
