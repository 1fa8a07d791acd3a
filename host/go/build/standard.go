package main

// This file rewrites the uses of the standard library, which is itself not rewritten (docs/testing-a-library.md).

import (
	"fmt"
	"go/ast"
	"go/types"
	"path"
	"regexp"
	"strings"
)

// These standard packages are copied and rewritten like a library, because they start goroutines.
const rewrittenStandard = "net/rpc net/rpc/jsonrpc"

// A nameTable contains patterns for the names in each package. A method is written as Type.Method.
type nameTable map[string]string

var (
	// Package sched has a replacement of the same name.
	replaced = nameTable{
		"context":      "Cause WithCancel* WithDeadline* WithTimeout*",
		"io":           "Pipe*",
		"io/ioutil":    "Temp*",
		"log":          "Fatal*",
		"maps":         "All DeleteFunc Keys Values",
		"math/rand":    "NewSource Seed",
		"math/rand/v2": "N NewPCG",
		"net":          "Dial DialTCP DialTimeout Listen ListenTCP Resolve[IT]*Addr ResolveUDPAddr TCPConn TCPListener",
		"os":           "CreateTemp Exit Getpid Getppid Hostname MkdirTemp",
		"reflect":      "MapIter",
		"runtime":      "GOMAXPROCS Gosched NumCPU NumGoroutine SetFinalizer",
		"sync":         "Cond Map Mutex NewCond Once* Pool RWMutex WaitGroup",
		"syscall":      "Getpid Getppid",
		unixPackage:    "Getpid Getppid",
		"time":         "After AfterFunc NewTicker NewTimer Now Since Sleep Tick Ticker Timer Until",
	}

	// These functions block their goroutine for some time. So do the methods of sched.FileProxy.
	syncing = nameTable{"syscall": "Fdatasync Fsync Sync", unixPackage: "Fdatasync Fsync Msync Sync Syncfs"}
	writing = nameTable{"io/ioutil": "WriteFile", "os": "File.Truncate Remove RemoveAll Rename Truncate WriteFile",
		"syscall": "Pwrite", unixPackage: "Pwrite"}

	// These functions take a writer as their first argument.
	takingWriter = nameTable{"bufio": "NewWriter* Writer.Reset", "encoding/binary": "Write", "encoding/json": "NewEncoder",
		"fmt": "Fprint*", "io": "Copy* WriteString"}
	takingLogWriter = nameTable{"log": "New *SetOutput", "log/slog": "NewJSONHandler NewTextHandler"}

	// An unmodified node may wait for its standard input with these.
	polling = nameTable{"syscall": "Select", unixPackage: "Poll Select"}

	seeding = nameTable{"math/rand": "NewSource", "math/rand/v2": "NewPCG"}

	// These functions need the goroutines of net/http. So do the methods of a client with the usual transport.
	refused = nameTable{
		"net/http":                   "Get Head ListenAndServeTLS Post* Serve ServeTLS Server.*Serve* Transport.RoundTrip",
		"net/http/httptest":          "New*Server",
		modulePrefix + "std/net/rpc": "DialHTTP*",
	}
	unserved   = nameTable{"net/http": "ListenAndServe"}
	requesting = nameTable{"net/http": "Client.Do Client.Get Client.Head Client.Post*"}

	// These functions block, start goroutines or differ between runs, and have no replacement.
	uncontrolled = nameTable{
		"crypto/tls":   "Client Dial* Listen Server",
		"database/sql": "Open*",
		"hash/maphash": "Hash.Sum* MakeSeed",
		"net":          "Dial[IU]* Dialer.Dial[ITU]* File* ListenConfig.ListenPacket Listen[IMPU]* *Lookup[ACMP]* *LookupNS",
		"os":           "FindProcess Pipe StartProcess",
		"os/exec":      "Command*",
		"os/signal":    "Notify*",
		"reflect":      "Value.Close Value.MapKeys Value.MapRange Value.*Recv Value.*Send Value.Seq*",
		"runtime":      "AddCleanup ReadMemStats",
		"syscall":      systemCalls,
		unixPackage:    systemCalls,
		"uuid":         "NewV7",
		"weak":         "Make",
	}
)

const (
	unixPackage = "golang.org/x/sys/unix"
	systemCalls = "ClockGettime EpollWait ForkExec Getrandom Gettid Gettimeofday Kill Nanosleep Poll Select Socket* Time"
)

// A declaration that keeps the import of each package in replaced in use.
var anchors = map[string]string{"context": "%sContext", "io": "%sWriter", "log": "%sLogger",
	"maps": "= %sClone[map[int]int]", "math/rand": "%sRand", "math/rand/v2": "%sRand", "net": "%sConn",
	"os": "%sFile", "reflect": "%sValue", "runtime": "%sError", "sync": "%sLocker", "time": "%sTime",
	"io/ioutil": "= %sDiscard", "syscall": "%sErrno", unixPackage: "%sErrno"}

// The replacements that have another name in package sched.
var renamed = map[string]string{"context.AfterFunc": "AfterDone", "net.Pipe": "ConnPair", "reflect.Select": "SelectValues"}

// The methods of sched.FileProxy, with their parameters and results.
var fileMethods = map[string]string{"Sync": "; error", "Write": "[]byte; int error", "WriteAt": "[]byte int64; int error",
	"WriteString": "string; int error"}

// The methods of reflect.Value that sched.Reflected replaces.
var reflectedMethods = nameTable{"reflect": "Value.MapKeys Value.MapRange Value.SetIter*"}

// ownerOf returns the path under which the tables list an object's package.
func ownerOf(object types.Object) string {
	if strings.HasSuffix(object.Pkg().Path(), "/"+unixPackage) { // it is a copy
		return unixPackage
	}
	return object.Pkg().Path()
}

func (table nameTable) has(object types.Object) bool {
	if object == nil || object.Pkg() == nil {
		return false
	}
	for _, pattern := range strings.Fields(table[ownerOf(object)]) {
		if isMatch, _ := path.Match(pattern, nameOf(object)); isMatch {
			return true
		}
	}
	return false
}

func nameOf(object types.Object) string {
	signature, isFunction := object.Type().(*types.Signature)
	if !isFunction || signature.Recv() == nil {
		return object.Name()
	}
	return strings.TrimPrefix(path.Ext(signature.Recv().Type().String()), ".") + "." + object.Name()
}

func fullName(object types.Object) string { return object.Pkg().Name() + "." + nameOf(object) }

func isGlobal(object types.Object) bool {
	return object != nil && object.Pkg() != nil && object.Pkg().Scope().Lookup(object.Name()) == object
}

func (r *rewriter) describeUse(node ast.Node, what string) string {
	return fmt.Sprintf("%s:%d uses %s", path.Base(r.file.Name()), r.file.Line(node.Pos()), what)
}

// warning returns the start of a call of sched.Uncontrolled, sched.Polling or sched.Reached.
func (r *rewriter) warning(function string, node ast.Node, what string) string {
	owner := copyPrefix.ReplaceAllString(r.pkg.Path(), "")
	return fmt.Sprintf("_sched.%s(%q, ", function, r.describeUse(node, what)+" in package "+owner)
}

// wrapper returns the text to put around a function or a method.
func (r *rewriter) wrapper(name *ast.Ident) (before, after string) {
	function, isFunction := r.info.Uses[name].(*types.Func)
	switch {
	case r.linked[r.info.Uses[name]] != "":
		return r.warning("Uncontrolled", name, r.linked[function]), ")"
	case !isFunction || function.Pkg() == r.pkg || r.isGeneric(name):
	case syncing.has(function):
		return "_sched.Syncing(", ")"
	case writing.has(function):
		return "_sched.Writing(", ")"
	case refused.has(function):
		return fmt.Sprintf("_sched.Refused(%q, ", r.describeUse(name, fullName(function))), ")"
	case unserved.has(function):
		return fmt.Sprintf("_sched.Unserved(%q, ", r.describeUse(name, fullName(function))), ")"
	case r.isPlain && polling.has(function):
		return r.warning("Polling", name, fullName(function)), ")"
	case r.isTester:
	case uncontrolled.has(function):
		return r.warning("Uncontrolled", name, fullName(function)), ")"
	}
	return "", ""
}

// markGenericCall warns through the first argument, because a generic function is no value that could be wrapped.
func (r *rewriter) markGenericCall(call *ast.CallExpr) {
	if function := r.info.Uses[calledName(call)]; !r.isTester && r.isGeneric(call.Fun) && uncontrolled.has(function) {
		r.passedTo[call.Args[0]] = r.warning("Reached", call, fullName(function))
	}
}

// keepsSeed returns true for a call that creates a generator from constants, and needs no replacement.
func (r *rewriter) keepsSeed(call *ast.CallExpr) bool {
	for _, argument := range call.Args {
		if r.info.Types[argument].Value == nil {
			return false
		}
	}
	return r.isAdapter && seeding.has(r.info.Uses[calledName(call)])
}

// rewriteName takes an expression that consists of a qualifier, such as "time." or "", and an identifier.
func (r *rewriter) rewriteName(n ast.Expr, qualifier string, identifier *ast.Ident) {
	object := r.info.Uses[identifier]
	if !isGlobal(object) {
		return
	}
	owner, name := ownerOf(object), object.Name()
	_, isFunction := object.(*types.Func)
	drawsNumber := strings.HasPrefix(owner, "math/rand") && isFunction && !strings.HasPrefix(name, "New")
	replacement := renamed[owner+"."+name]
	if replaced.has(object) {
		replacement = name
	}

	switch before, after := r.wrapper(identifier); {
	case replacement != "":
		r.replace(n.Pos(), n.End(), "_sched."+replacement)
		r.trailer += fmt.Sprintf("var _ "+anchors[owner]+"\n", qualifier)
	case drawsNumber:
		r.insert(identifier.Pos(), "New(_sched.Rand).")
	case before != "":
		r.insert(n.Pos(), before)
		r.insert(n.End(), after)
	}
}

// rewriteSelector takes a name in a package, a field or a method.
func (r *rewriter) rewriteSelector(n *ast.SelectorExpr) {
	qualifier, _ := n.X.(*ast.Ident)
	owner, member := r.info.Uses[qualifier], r.info.Uses[n.Sel]
	if _, isPackage := owner.(*types.PkgName); isPackage {
		r.rewriteName(n, qualifier.Name+".", n.Sel)
		return
	}

	switch receiver := r.info.Types[n.X]; {
	case receiver.IsType():
		r.visit(n.X)
	case isGlobal(owner) && strings.TrimPrefix(owner.Type().String(), "*") == "sync.Once":
		r.replace(n.Sel.Pos(), n.Sel.End(), "DoForAllPeers")
	case mayBeFileMethod(member):
		r.wrap("_sched.File("+fileAddressOperator(receiver, member), n.X, ")")
	case requesting.has(member):
		r.wrap(fmt.Sprintf("_sched.HTTPClient(%q, %s", r.describeUse(n, fullName(member)), addressOperator(receiver)), n.X, ")")
	case reflectedMethods.has(member) && receiver.Type.String() == "reflect.Value":
		r.wrap("_sched.Reflected(", n.X, ")")
	case reflectedMethods.has(member) && receiver.Type.String() == "*reflect.Value":
		r.wrap("(*_sched.Reflected)(", n.X, ")")
	case reflectedMethods.has(member) && r.embeddedValue(receiver.Type) == "reflect.Value":
		r.wrap("_sched.Reflected(", n.X, ".Value)")
	case reflectedMethods.has(member) && r.embeddedValue(receiver.Type) == "*reflect.Value":
		r.wrap("(*_sched.Reflected)(", n.X, ".Value)")
	default:
		before, after := r.wrapper(n.Sel)
		r.wrap(before, n.X, "")
		r.insert(n.End(), after)
	}
}

// embeddedValue returns the type of a struct's field `Value`, or "" if it has none.
func (r *rewriter) embeddedValue(owner types.Type) string {
	if field, _, _ := types.LookupFieldOrMethod(owner, true, r.pkg, "Value"); field != nil {
		return field.Type().String()
	}
	return ""
}

// addressOperator returns what Go implies when it calls a method with a pointer receiver.
func addressOperator(receiver types.TypeAndValue) string {
	if _, isPointer := receiver.Type.Underlying().(*types.Pointer); isPointer || !receiver.Addressable() {
		return ""
	}
	return "&"
}

// fileAddressOperator returns "&" if only a pointer to the receiver has the method, as for an os.File that is embedded by value.
func fileAddressOperator(receiver types.TypeAndValue, method types.Object) string {
	if types.NewMethodSet(receiver.Type).Lookup(method.Pkg(), method.Name()) != nil {
		return ""
	}
	return addressOperator(receiver)
}

func mayBeFileMethod(member types.Object) bool {
	method, isMethod := member.(*types.Func)
	if !isMethod || fileMethods[method.Name()] == "" {
		return false
	}

	signature := method.Type().(*types.Signature)
	receiver := signature.Recv().Type()
	fits := !signature.Variadic() && typesOf(signature.Params())+"; "+typesOf(signature.Results()) == fileMethods[method.Name()]
	return fits && (types.IsInterface(receiver) || receiver.String() == "*os.File")
}

func typesOf(tuple *types.Tuple) string {
	names := make([]string, tuple.Len())
	for i := range names {
		names[i] = tuple.At(i).Type().String()
	}
	return strings.Join(names, " ")
}

// markWriter lets the scheduler see the writes that the standard library makes on behalf of the caller.
func (r *rewriter) markWriter(call *ast.CallExpr) {
	name, isQualified := call.Fun.(*ast.SelectorExpr)
	if !isQualified || len(call.Args) == 0 || r.info.Types[name.X].IsType() {
		return
	}

	switch _, isTuple := r.info.TypeOf(call.Args[0]).(*types.Tuple); {
	case isTuple:
	case takingWriter.has(r.info.Uses[name.Sel]):
		r.passedTo[call.Args[0]] = "_sched.Writer("
	case takingLogWriter.has(r.info.Uses[name.Sel]):
		r.passedTo[call.Args[0]] = "_sched.LogWriter("
	}
}

var linkname = regexp.MustCompile(`//go:linkname (\w+) ((runtime|sync|time)\.\w*(time|now|rand|hash|[Ss]em|park)\w*)`)

// findLinked adds the functions that go:linkname takes from Go's runtime, and that read the clock, draw numbers or wait.
// It maps them to their original names.
func findLinked(linked map[types.Object]string, pkg *types.Package, text string) {
	for _, match := range linkname.FindAllStringSubmatch(text, -1) {
		if function, isFunction := pkg.Scope().Lookup(match[1]).(*types.Func); isFunction {
			linked[function] = match[2]
		}
	}
}
