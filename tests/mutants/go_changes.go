// This program prints each small change of the functions in a Go file as a line of JSON:
//
//	go run go_changes.go <raft.go
//
// python_changes.py does the same for Python, and describes the members. Go refuses unused variables and
// imports, so code that a change removes stays in the file, where it can never run.
package main

import (
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"log"
	"os"
	"strings"
)

var (
	otherComparison = map[token.Token]string{
		token.LSS: "<=", token.LEQ: "<", token.GTR: ">=", token.GEQ: ">", token.EQL: "!=", token.NEQ: "=="}
	otherConstants = map[string][]string{"0": {"1"}, "1": {"0", "2"}, "true": {"false"}, "false": {"true"}}
)

type changer struct {
	source   string
	file     *token.File
	function string
	parents  []ast.Node
}

func main() {
	source, err := io.ReadAll(os.Stdin)
	if err != nil {
		log.Fatal(err)
	}
	positions := token.NewFileSet()
	tree, err := parser.ParseFile(positions, "", source, 0)
	if err != nil {
		log.Fatal(err)
	}

	for _, declaration := range tree.Decls {
		if function, isFunction := declaration.(*ast.FuncDecl); isFunction {
			c := changer{source: string(source), file: positions.File(tree.Pos()), function: function.Name.Name}
			ast.Inspect(function.Body, c.visit)
		}
	}
}

func (c *changer) visit(node ast.Node) bool {
	if node == nil {
		c.parents = c.parents[:len(c.parents)-1]
		return true
	}

	switch node := node.(type) {
	case *ast.AssignStmt:
		c.dropTargets(node)
	case *ast.GoStmt:
		c.print(node, c.text(node.Call), c.text(node), "no goroutine")
	case *ast.IfStmt:
		c.fix(node.Cond, "true")
		if !c.guardsOneStatement(node) {
			c.fix(node.Cond, "false")
		}
	case *ast.ForStmt:
		if node.Cond != nil {
			c.fix(node.Cond, "false")
		}
	case *ast.BinaryExpr:
		c.changeOperation(node)
	case *ast.BasicLit, *ast.Ident:
		c.changeConstant(node)
	}
	if c.isDeletable(node) {
		c.print(node, "if false { "+c.text(node)+" }", c.text(node), "deleted")
	}

	c.parents = append(c.parents, node)
	return true
}

// A return is not deleted: it is either needed, or the same as a false condition.
func (c *changer) isDeletable(node ast.Node) bool {
	if len(c.parents) == 0 {
		return false
	}
	if _, isInBlock := c.parents[len(c.parents)-1].(*ast.BlockStmt); !isInBlock {
		return false
	}
	return isAction(node)
}

func isAction(node ast.Node) bool {
	switch node := node.(type) {
	case *ast.AssignStmt:
		return node.Tok != token.DEFINE
	case *ast.ExprStmt, *ast.IncDecStmt, *ast.SendStmt, *ast.GoStmt, *ast.DeferStmt, *ast.BranchStmt:
		return true
	}
	return false
}

// A false condition would then be the same mutant as the deleted statement.
func (c *changer) guardsOneStatement(node *ast.IfStmt) bool {
	return node.Else == nil && len(node.Body.List) == 1 && isAction(node.Body.List[0])
}

func (c *changer) dropTargets(node *ast.AssignStmt) {
	if node.Tok == token.ASSIGN && len(node.Lhs) > 1 {
		for _, target := range node.Lhs {
			c.print(target, "_", c.text(node), "without "+c.text(target))
		}
	}
}

func (c *changer) fix(condition ast.Expr, value string) {
	operator := map[string]string{"true": " || ", "false": " && "}[value]
	c.print(condition, "("+value+operator+"("+c.text(condition)+"))", c.text(condition), value)
}

func (c *changer) changeOperation(node *ast.BinaryExpr) {
	if other, isComparison := otherComparison[node.Op]; isComparison {
		text := c.text(node.X) + " " + other + " " + c.text(node.Y)
		c.print(node, text, c.text(node), text)
	}

	neutral, isLogical := map[token.Token]string{token.LAND: "true", token.LOR: "false"}[node.Op]
	for _, operand := range []ast.Expr{node.X, node.Y} {
		inner, isBinary := operand.(*ast.BinaryExpr)
		continuesChain := isBinary && inner.Op == node.Op
		if isLogical && !continuesChain {
			c.fix(operand, neutral)
		}
	}
}

// A constant alone would be a poor name, so the name has the code around it.
func (c *changer) changeConstant(node ast.Node) {
	for _, other := range otherConstants[c.text(node)] {
		around := c.parents[len(c.parents)-1]
		if _, isSign := around.(*ast.UnaryExpr); isSign {
			around = c.parents[len(c.parents)-2]
		}
		changed := c.between(around.Pos(), node.Pos()) + other + c.between(node.End(), around.End())
		c.print(node, other, c.text(around), changed)
	}
}

func (c *changer) between(start, end token.Pos) string {
	return c.source[c.file.Offset(start):c.file.Offset(end)]
}

func (c *changer) text(node ast.Node) string { return c.between(node.Pos(), node.End()) }

func (c *changer) print(node ast.Node, replacement, original, change string) {
	original, _, _ = strings.Cut(original, "\n")
	err := json.NewEncoder(os.Stdout).Encode(map[string]any{
		"function": c.function, "original": original, "change": change,
		"start": c.file.Offset(node.Pos()), "end": c.file.Offset(node.End()), "replacement": replacement})
	if err != nil {
		log.Fatal(err)
	}
}
