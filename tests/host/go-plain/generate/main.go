// This program prints the generated cases of tests/host/go-plain: each statement with each kind of function and operand.
package main

import (
	"fmt"
	"strings"
)

// Each case starts with these variables. change gives all of them new values, and trace logs when it is evaluated.
const prologue = `
	x, i, list, fields := 1, 0, []int{10, 20}, struct{ x int }{2}
	pointer, table, values := &list[0], map[int]int{0: 3, 1: 4}, filled(5, 6, 7)
	channels, object := []chan int{make(chan int, 2), make(chan int, 2)}, receiver{8}
	var nowhere *int
	var boxed interface{ byValue(a, b int) } = object
	function := plain
	change := func() {
		x, i, fields.x, pointer, object.x = -1, 1, -2, &list[1], -8
		boxed, function = object, nil
	}
	_, _, _, _, _, _, _, _ = x, i, pointer, values, nowhere, boxed, function, change
	defer func() { say(list, table, len(channels[0]), len(channels[1]), isClosed(channels[0]), isClosed(channels[1])) }()
`

var (
	// These take two integers.
	functions = []string{"plain", "function", "generic", "generic[int]", "(generic[int, int])", "generic[int, int]", "variadic",
		"object.byValue", "object.byPointer", "boxed.byValue", "trace(plain)", "func(a, b int) { plain(a, b) }"}
	arguments = []string{"x, i", "list[i], fields.x", "*pointer, table[i]", "trace(1), trace(2)", "<-values, <-values",
		"x + 1, 7", "pair()", "trace(1), *nowhere", "\n1 +\n2,\nx,\n", "len(list[i:]), func() int { return x }()"}

	otherCalls = []string{"variadic(list[i:]...)", "variadic[int]()", "untyped(x, nil, 1, x == 1, 1<<x)",
		"untyped(1.5, pointer, 2, !(x > i), 3)", "generic(x == 1, answer(x == 1))", "generic[*sync.Mutex](nil, x)",
		"close(channels[i])", "delete(table, i)", "delete(table, trace(0))", "copy(list[i:], []int{x})", "recover()",
		"recovers(x)", "box[int]{x}.show(list[i])"}

	channels = []string{"channels[i]", "trace(channels[1])", "named(channels[0])", "(channels[<-values-5])"}
	sends    = []string{
		"$C <- trace(1)",
		"if $C <- x; true { say(len($C)) }",
		"for n := 0; n < 2; $C <- n { n++ }",
		"select { case $C <- trace(1): say(1); case trace(chan int(nil)) <- trace(2): say(2) }",
		"select { case trace(chan int(nil)) <- <-values: say(1); default: say(2); case $C <- trace(3): say(3) }",
		"select { case $C <- trace(1): say(1); case <-abandonSelect(): say(2); default: say(3) }",
		"select { case $C <- trace(1): case chan int(nil) <- *nowhere: }",
		"out: select { case $C <- 1: for { break out } }",
		"sendThrough($C, x)",
	}

	targets  = []string{"x", "list[trace(1)]", "table[<-values]", "*trace(pointer)", "fields.x", "_", "*nowhere"}
	receives = []string{
		"$T = <-trace(filled(9))",
		"var ok bool; $T, ok = (<-filled()); say(ok)",
		"select { case $T = <-trace(filled(9)): say(1); case list[trace(0)] = <-trace(channels[0]): say(2) }",
		"select { case $T = <-trace(channels[0]): say(1); default: say(2) }",
		"for $T = range trace(filled(8, 9)) { say(x, list) }",
		"for $T = range trace(map[int]int{9: 0}) { say(x, list) }",
		"for i, $T = range map[int]int{1: 9} { say(i) }",
		"for i, list[i] = range map[int]int{1: 9} { $T = i }",
	}
)

func main() {
	fmt.Print("package main\n\nimport \"sync\"\n\nfunc init() {\n")

	calls := otherCalls
	for _, function := range functions {
		for _, list := range arguments {
			calls = append(calls, function+"("+list+")")
		}
	}
	for _, call := range calls {
		emit("defer settle(); defer close(gate); go " + call + "; change()")
		emit("defer " + call + "; defer close(gate); change()")
	}

	combine(sends, "$C", channels)
	combine(receives, "$T", targets)
	fmt.Println("}")
}

func combine(statements []string, placeholder string, operands []string) {
	for _, statement := range statements {
		for _, operand := range operands {
			emit(strings.ReplaceAll(statement, placeholder, operand) + "; say(x, fields)")
		}
	}
}

func emit(statements string) {
	fmt.Printf("add(%q, func() {%s%s\nsay(line())\n})\n", statements, prologue, statements)
}
