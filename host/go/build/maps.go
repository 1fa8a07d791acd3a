package main

// This file rewrites the loops over maps, and the keys whose order would depend on addresses.

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
)

// coreType returns the underlying type. For a type parameter such as M ~map[K]V, that is the map.
func coreType(kind types.Type) types.Type {
	switch k := kind.Underlying().(type) {
	case *types.Union:
		return coreType(k.Term(0).Type())
	case *types.Interface:
		for i := 0; i < k.NumEmbeddeds(); i++ {
			if core := coreType(k.EmbeddedType(i)); !types.IsInterface(core) {
				return core
			}
		}
	}
	return kind.Underlying()
}

// hasPart looks at a key's type, or at its fields or elements.
func hasPart(kind types.Type, isWanted func(types.Type) bool) bool {
	switch k := kind.Underlying().(type) {
	case *types.Array:
		return hasPart(k.Elem(), isWanted)
	case *types.Struct:
		for i := 0; i < k.NumFields(); i++ {
			if hasPart(k.Field(i).Type(), isWanted) {
				return true
			}
		}
		return false
	}
	return isWanted(kind)
}

func mayBeAddress(kind types.Type) bool {
	basic, isBasic := kind.Underlying().(*types.Basic)
	return !isBasic || basic.Kind() == types.UnsafePointer
}

func isPlainInterface(kind types.Type) bool {
	_, isParameter := kind.(*types.TypeParam)
	return types.IsInterface(kind) && !isParameter
}

// markKeys finds the keys that a statement or a literal stores in maps.
func (r *rewriter) markKeys(node ast.Node) {
	var targets []ast.Expr
	switch n := node.(type) {
	case *ast.AssignStmt:
		targets = n.Lhs
	case *ast.IncDecStmt:
		targets = []ast.Expr{n.X}
	case *ast.RangeStmt:
		targets = []ast.Expr{n.Key, n.Value}
	case *ast.CompositeLit:
		for _, element := range n.Elts {
			if pair, hasKey := element.(*ast.KeyValueExpr); hasKey {
				r.markKey(n, pair.Key)
			}
		}
	}

	for _, target := range targets {
		if element, isElement := withoutParentheses(target).(*ast.IndexExpr); isElement {
			r.markKey(element.X, element.Index)
		}
	}
}

func (r *rewriter) markKey(container, key ast.Expr) {
	_, isMap := coreType(r.info.TypeOf(container)).(*types.Map)
	literal, isLiteral := key.(*ast.CompositeLit)
	isUntyped := r.info.Types[key].IsNil() || r.info.Types[key].Value != nil || isLiteral && literal.Type == nil
	if isMap && !isUntyped && hasPart(r.info.TypeOf(key), mayBeAddress) {
		r.passedTo[key] = "_sched.Key("
	}
}

// rewriteMapRange declares the variables in a three-clause loop. So the iterations share them until Go 1.22.
func (r *rewriter) rewriteMapRange(n *ast.RangeStmt, kind *types.Map) {
	variables, pointers := []string{"_", "_"}, []string{"nil", "nil"}
	targets, values := "_", "0" // of one assignment, so that `i, list[i]` uses the old i
	used := []types.Type{types.Typ[types.Int], types.Typ[types.Int]}
	for i, variable := range []ast.Expr{n.Key, n.Value} {
		if variable == nil || r.source(variable) == "_" {
			continue
		}
		if variables[i] = r.source(variable); n.Tok == token.ASSIGN {
			variables[i] = fmt.Sprint("_variable", i)
			targets, values = targets+","+r.rewritten(variable), values+","+variables[i]
		}
		pointers[i], used[i] = "&"+variables[i], []types.Type{kind.Key(), kind.Elem()}[i]
	}

	function := "Range"
	if installed < 20 && hasPart(kind.Key(), isPlainInterface) {
		key, value := r.spell(used[0], n.Pos()), r.spell(used[1], n.Pos())
		if function = fmt.Sprintf("RangeAs[%s, %s]", key, value); key == "" || value == "" {
			const what = "the order of a map with interfaces as keys (Go 1.20 or later would control it)"
			r.wrap(r.warning("Reached", n, what), n.X, ")")
			r.visit(n.Body)
			return
		}
	}

	r.replace(n.For, n.X.Pos(), fmt.Sprintf("for _cursor, %s, %s := ", variables[0], variables[1]))
	r.wrap("_sched."+function+"(", n.X, fmt.Sprintf("); _cursor.Next(%s, %s);", pointers[0], pointers[1]))
	r.wrap("{"+targets+"="+values+";", n.Body, "}")
}

// spell returns the source text for a type, or "" if that could mean another type at this position.
func (r *rewriter) spell(kind types.Type, at token.Pos) string {
	_, isBasic := kind.Underlying().(*types.Basic) // no such type is replaced
	text := types.TypeString(kind, func(owner *types.Package) string {
		if owner == r.pkg || replaced[owner.Path()] != "" && !isBasic {
			return ""
		}
		return owner.Name()
	})
	if found, err := types.Eval(token.NewFileSet(), r.pkg, at, text); err != nil || !types.Identical(found.Type, kind) {
		return ""
	}
	return text
}
