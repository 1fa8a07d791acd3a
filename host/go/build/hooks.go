package main

// This file adds calls of package testing to the course's tester, and to the student's Make, Snapshot and Kill (--tests).

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path"
	"regexp"
	"strconv"
	"strings"
)

// A hook adds a statement to the start of a function. In it, $0 is the receiver, $1 the first parameter, $last the
// last one, and $result the only result.
type hook struct {
	sign      string // a pattern in the testers that have the function
	function  string // a pattern for the start of its signature, as in `Type.Name(int,bool)`
	statement string
	without   string // what happens if the function is missing
}

const (
	blamesNewPeer = "a restarted peer may be blamed for what its predecessor applies"
	isUnwatched   = "the safety rules are not checked, and there is no recording"

	observer     = "_testing.Observer."
	makeFunction = `Make\(\[\]\*labrpc\.ClientEnd,int,\*(\w+\.)?Persister,chan [^,]*(,\.\.\.[^,]*)?\)`
	saveFunction = `Persister\.Save\w*\(\[\]byte`
)

var hooks = []hook{
	{``, `ClientEnd\.Call\(string,[^,]*,[^,]*\)`, "if _end := " + observer + "CalibrationEnd($0); _end != nil { return _end.Call($1, $2, $3) };" +
		"defer " + observer + "Call($0, $1, $2)(&$result)", isUnwatched},
	{``, makeFunction, "defer " + observer + "Make($1, $2, $3, $4)(&$result)", isUnwatched},
	{``, saveFunction, "defer " + observer + "Saved($0)", isUnwatched},
	{``, `Server\.dispatch\(.*reqMsg\)`, "defer " + observer + "Dispatch($0, $last)(&$result)", isUnwatched},
	{``, `Network\.Connect\(`, observer + "Connect($0, $1, $2)", isUnwatched},
	{``, `Network\.Enable\([^,]*,bool\)`, observer + "Enable($1, $2)", isUnwatched},
	{``, `Network\.AddServer\(`, observer + "AddServer($0, $1, $2)", isUnwatched},
	{``, `Network\.DeleteServer\(`, observer + "DeleteServer($0, $1)", isUnwatched},
	{``, `Network\.Reliable\(bool\)`, observer + "Reliable($0, $1)", ""},
	{``, `Network\.LongReordering\(bool\)`, observer + "LongReordering($0, $1)", ""},
	{``, `\w+\.Snapshot\(int,\[\]byte\)`, observer + "Snapshot($1, $2)", ""},
	// Since 2026, an annotation is an RPC to the tester.
	{``, `RPCClnt\.RPCMarshall\(`, "if " + observer + "IsCalibrating() { return $result }", ""},

	{``, `ClientEnd\.Call\(`, "defer _testing.BeginRPC()()", "RPCs take no time, and busy clients can stop the clock"},
	{`type Persister struct`, saveFunction, "_testing.CountSave($1)", "tests with long logs can be slow"},
	{`\*config\) crash1\(`, `config\.start1\(`, "_testing.BeforeStart()", blamesNewPeer},
	{`type ServerGrp struct`, `ServerGrp\.StartServer\(`, "_testing.BeforeStart()", blamesNewPeer},
	{``, `\w+\.Kill\(\)`, "defer _testing.AfterKill($0)", ""},
	// This method would only print its message.
	{`\*Config\) Fatalf\(`, `Config\.Fatalf\(string,\.\.\.`, "new(_testing.T).Errorf($1, $2...)",
		"the tester's message is only in the output"},
}

// addHooks notes each function that the tester should have, but lacks.
func (c *copier) addHooks() {
	isFound := make([]bool, len(hooks))
	for name, text := range c.files {
		if strings.HasPrefix(modulePrefix+name, labPrefix) && path.Ext(name) == ".go" {
			c.files[name] = withHooks(text, isFound)
		}
	}

	for i, h := range hooks {
		name, _, _ := strings.Cut(strings.NewReplacer(`\w*`, "", `\.`, ".").Replace(h.function), `\(`)
		switch text := fmt.Sprintf("%s was not found in its usual form, so %s", name, h.without); {
		case isFound[i] || h.without == "":
		case h.without == isUnwatched && c.Unwatched == "":
			c.Unwatched = text
		case h.without != isUnwatched && c.matches(regexp.MustCompile(h.sign)):
			c.MissingHooks = append(c.MissingHooks, "the tester's method "+text)
		}
	}
}

func (c *copier) matches(sign *regexp.Regexp) bool {
	for name, text := range c.files {
		if strings.HasPrefix(modulePrefix+name, labPrefix) && sign.MatchString(text) {
			return true
		}
	}
	return false
}

// withHooks leaves a file with a syntax error to the compiler.
func withHooks(text string, isFound []bool) string {
	positions := token.NewFileSet()
	file, err := parser.ParseFile(positions, "", text, 0)
	if err != nil {
		return text
	}

	e := editor{file: positions.File(file.Pos()), text: text}
	for _, declaration := range file.Decls {
		if f, isFunction := declaration.(*ast.FuncDecl); isFunction && f.Body != nil {
			hookFunction(&e, f, isFound)
		}
	}
	if len(e.edits) > 0 {
		e.insert(file.Name.End(), fmt.Sprintf("; import _testing %q", testingPackage))
	}
	return e.result()
}

var hookPatterns = func() (list []*regexp.Regexp) {
	for _, h := range hooks {
		list = append(list, regexp.MustCompile("^"+h.function))
	}
	return list
}()

func hookFunction(e *editor, f *ast.FuncDecl, isFound []bool) {
	signature, names := describeFunction(f)
	for i, h := range hooks {
		if !hookPatterns[i].MatchString(signature) {
			continue
		}

		lacksName := false
		statement := os.Expand(h.statement, func(key string) string {
			if key == "result" && names[key] == "" && f.Type.Results.NumFields() == 1 {
				names[key] = "_result"
				e.replace(f.Type.Results.Pos(), f.Type.Results.End(), "(_result "+e.source(f.Type.Results.List[0].Type)+")")
			}
			lacksName = lacksName || names[key] == "" || names[key] == "_"
			return names[key]
		})

		if !lacksName {
			e.insert(f.Body.Lbrace+1, statement+";")
			isFound[i] = true
		}
	}
}

// describeFunction returns the signature and the names that a hook can use.
func describeFunction(f *ast.FuncDecl) (signature string, names map[string]string) {
	signature, names = f.Name.Name, map[string]string{}
	if f.Recv.NumFields() == 1 {
		receiver := f.Recv.List[0]
		signature = strings.TrimPrefix(types.ExprString(receiver.Type), "*") + "." + signature
		for _, name := range receiver.Names {
			names["0"] = name.Name
		}
	}
	if results := f.Type.Results; results.NumFields() == 1 && results.List[0].Names != nil {
		names["result"] = results.List[0].Names[0].Name
	}

	var kinds []string
	for _, parameter := range f.Type.Params.List {
		for _, name := range parameter.Names {
			kinds = append(kinds, types.ExprString(parameter.Type))
			names[strconv.Itoa(len(kinds))], names["last"] = name.Name, name.Name
		}
	}
	return signature + "(" + strings.Join(kinds, ",") + ")", names
}

// observerSource returns what the main package needs to follow the Rafts of a test.
func (p *program) observerSource() (imports, statements string) {
	raft := p.checked[p.Raft]
	if raft == nil { // a lab without Raft
		return "", ""
	} else if p.Unwatched != "" {
		return "", fmt.Sprintf("testing.Observer.StopWatching(%q);", p.Unwatched)
	}

	imports = fmt.Sprintf(`"ringside/course"; raft %q;`, p.Raft)
	return imports, fmt.Sprintf("m.IsRaftLab = %v; own := course.TesterLab(testing.Observer, %s); m.Lab = &own;",
		p.Raft == p.Top, makeExpression(raft))
}
