package main

import (
	"bytes"
	"encoding/json"
	"io"
	"strconv"
	"strings"
	"syscall"
	"unsafe"
)

// message is a line from Ringside, which writes JSON without spaces. Its members have different
// names, so a search finds them. For frequent messages, encoding/json takes longer than the library.
type message string

// from returns the line from the start of a member's value, or "" if the member is missing.
func (m message) from(name string) string {
	_, rest, _ := strings.Cut(string(m), `"`+name+`":`)
	return rest
}

// scalar returns a member that is a number or a string, in JSON.
func (m message) scalar(name string) string {
	rest, isInString := m.from(name), false
	for i := 0; i < len(rest); i++ {
		switch c := rest[i]; {
		case c == '\\':
			i++
		case c == '"':
			isInString = !isInString
		case !isInString && (c == ',' || c == '}'):
			return rest[:i]
		}
	}
	return ""
}

func (m message) word(name string) string   { return strings.Trim(m.scalar(name), `"`) }
func (m message) number(name string) uint64 { return must(strconv.ParseUint(m.scalar(name), 10, 64)) }

func (m message) request() request {
	return request{client: m.word("src"), msgID: m.scalar("msg_id"), kind: m.word("type"),
		key: m.scalar("key"), expected: m.scalar("from"), value: m.scalar("value") + m.scalar("to")}
}

// decode returns a member of any type.
func decode[T any](m message, name string) (value T) {
	check(json.NewDecoder(strings.NewReader(m.from(name))).Decode(&value))
	return value
}

func number(value uint64) string  { return strconv.FormatUint(value, 10) }
func list(items ...string) string { return "[" + strings.Join(items, ",") + "]" }

func idOf(name string) uint64 { return must(strconv.ParseUint(name[1:], 10, 64)) }

func nameOf(id uint64) string { return "n" + number(id) }

func nameOrNull(id uint64) string {
	if id == 0 {
		return "null"
	}
	return `"` + nameOf(id) + `"`
}

func names(ids []uint64) string { return list(mapped(ids, nameOrNull)...) }

// port is the node's side of the protocol. It does not depend on the library.
type port struct {
	name     string
	members  bytes.Buffer // of the next report
	messages bytes.Buffer // that follow this report
	output   bytes.Buffer // of this turn
	slowWork []string
	deferred map[string][]func()
}

func write(to *bytes.Buffer, parts ...string) {
	for _, part := range parts {
		to.WriteString(part)
	}
}

// send sends a message. Together, the parts are the members of its body.
func (p *port) send(dest string, parts ...string) {
	write(&p.messages, `{"src":"`, p.name, `","dest":"`, dest, `","body":{`)
	write(&p.messages, parts...)
	write(&p.messages, "}}\n")
}

// tellAtOnce sends a message to Ringside ahead of the turn's output, so that a panic cannot lose it.
func (p *port) tellAtOnce(members string) {
	line := `{"src":"` + p.name + `","dest":"ringside","body":{` + members + "}}\n"
	must(directFile(syscall.Stdout).Write([]byte(line)))
}

func (p *port) reply(to request, members string) {
	p.send(to.client, members, `,"in_reply_to":`, to.msgID)
}

// report adds a member to the next report.
func (p *port) report(name, value string) { write(&p.members, `,"`, name, `":`, value) }

// endReport puts the report before the messages, which may depend on it.
func (p *port) endReport() {
	if p.members.Len() > 0 {
		write(&p.output, `{"src":"`, p.name, `","dest":"ringside","body":{"type":"state"`,
			p.members.String(), "}}\n")
		p.members.Reset()
	}
	must(p.messages.WriteTo(&p.output))
}

func (p *port) endTurn(wakeMs uint64) {
	p.send("ringside", `"type":"idle","wake_ms":`, number(wakeMs))
	p.endReport()
	must(p.output.WriteTo(directFile(syscall.Stdout)))
}

// begin does work of a kind ("write", "apply" or "snapshot") now, or later if that kind is slow.
func (p *port) begin(kind string, work func()) {
	if has(p.slowWork, kind) || len(p.deferred[kind]) > 0 {
		p.deferred[kind] = append(p.deferred[kind], work)
		p.send("ringside", `"type":"begin","work":"`, kind, `"`)
	} else {
		work()
	}
}

func (p *port) finish(kind string) {
	work := p.deferred[kind][0]
	p.deferred[kind] = p.deferred[kind][1:]
	work()
}

// directFile is a descriptor that blocks without telling Go's scheduler. With os.File, the scheduler
// wakes other threads in each turn, although there is only one goroutine.
type directFile uintptr

func (f directFile) call(number uintptr, data []byte) (int, error) {
	count, _, errno := syscall.RawSyscall(number, uintptr(f), uintptr(unsafe.Pointer(&data[0])),
		uintptr(len(data)))
	if errno != 0 {
		return 0, errno
	}
	if count == 0 {
		return 0, io.EOF
	}
	return int(count), nil
}

func (f directFile) Read(data []byte) (int, error) { return f.call(syscall.SYS_READ, data) }

func (f directFile) Write(data []byte) (written int, err error) {
	for count := 0; written < len(data) && err == nil; written += count {
		count, err = f.call(syscall.SYS_WRITE, data[written:])
	}
	return written, err
}
