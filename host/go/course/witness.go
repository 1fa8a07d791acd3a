package course

// When Ringside repeats a failed run, this file tells it which lines change Raft's state. It states facts, and leaves
// choosing among them to replay/explain/last_steps.

import (
	"fmt"

	"ringside"
	"ringside/sched"
)

// The subjects of this package's checks. Ringside shows the last steps that have touched the subject of a failure.
var (
	aboutVote     = sched.Subject{Word: "vote"}     // the peer's term, role and vote
	aboutLog      = sched.Subject{Word: "log"}      // any change to its log
	aboutSnapshot = sched.Subject{Word: "snapshot"} // its snapshots and compactions
	aboutApply    = sched.Subject{Word: "apply"}    // the same, and its commits and sends on applyCh
)

// aboutEntry stands for one index, on any peer.
func aboutEntry(index int) sched.Subject {
	return sched.Subject{Word: "entry", Index: larger(index, 0)}
}

// A witness looks at the state after each assignment, and before each goroutine stops running.
type witness struct {
	*ringside.Conn
	peer   *peer
	steps  stepList
	copies map[input]int

	numbers map[subject]int
	sent    map[subject]sender

	role     string // the values of the fields
	roleName string // what they have stood for in the calibration, or ""

	log  *raftLog // nil before the first look
	edit *logEdit
}

// A subject is the word for a kind of note, with the number of a follower or the index of an ApplyMsg.
type subject struct {
	word   string
	number int
}

func (w *witness) isWatching() bool { return w.numbers != nil }

func (w *witness) watch() {
	w.numbers, w.sent, w.copies = map[subject]int{}, map[subject]sender{}, map[input]int{}
	w.steps.conn = w.Conn
	w.lookAtPause()
}

func (w *witness) hasNotes() bool { return len(w.steps.deeds) > 0 }

// flush is called when all goroutines are blocked.
func (w *witness) flush() {
	w.endEdit()
	w.steps.flush()
}

func newNote(word string, origin sched.Origin, h *handler, values body) body {
	note := body{"type": "note", "of": word, "at": origin.Line, "function": origin.Function, "caller": origin.Caller}
	if h != nil && h.method != "" {
		note["rpc"], note["rpc_peer"], note["is_reply"] = h.method, peerNumber(h.source)+1, h.isReply
	}
	for name, value := range values {
		note[name] = value
	}
	return note
}

// note is called in the goroutine that has made the change.
func (w *witness) note(word string, origin sched.Origin, values body) *deed {
	h := w.peer.currentHandler()
	return w.steps.add(h, newNote(word, origin, h, values))
}

func (w *witness) lookAtLine() { w.look(sched.Here) }

// lookAtPause finds the changes that no assignment has made, such as those of copy. Their line is unknown.
func (w *witness) lookAtPause() { w.look(func() sched.Origin { return sched.Origin{} }) }

func (w *witness) look(origin func() sched.Origin) {
	if !w.isWatching() {
		return
	}
	defer func() { recover() }() // RingsideState need not work in the middle of a change

	g, r := w.peer.guesses, w.peer.raft
	if term, isKnown := g.term.read(r); isKnown {
		w.compare(subject{word: "term"}, term, origin)
	}
	w.compareRole(origin)
	if vote, isKnown := g.vote.read(r); isKnown {
		w.compare(subject{word: "vote"}, vote+1, origin)
	}
	if commit, isKnown := g.commit.read(r); isKnown {
		w.compare(subject{word: "commit"}, commit, origin)
	}

	for peer := 0; g.followers != nil && peer < w.peer.peers; peer++ {
		if peer != w.peer.me {
			w.compare(subject{"match_index", peer + 1}, g.followers.match.at(r, peer), origin)
		}
	}
	if log, isKnown := g.log.read(r); isKnown {
		w.compareLog(log, origin)
	}
}

// compare makes no note of the first value, because no known line has set it.
func (w *witness) compare(s subject, value int, origin func() sched.Origin) {
	old, isKnown := w.numbers[s]
	value = larger(value, 0)
	if w.numbers[s] = value; isKnown && old != value {
		w.note(s.word, origin(), body{"from": old, "to": value, "peer": s.number})
	}
}

var roleHint = newHint(`role|state|status|identity`)

// likelyRoles chooses by name if several fields tell leaders from other peers, as a count of votes also does.
func likelyRoles(guesses []roleGuess) []roleGuess {
	if len(guesses) == 1 {
		return guesses
	}
	return filter(guesses, func(guess roleGuess) bool { return roleHint.matches(guess.name) })
}

func (w *witness) compareRole(origin func() sched.Origin) {
	role, name := "", ""
	guesses := likelyRoles(w.peer.guesses.roles)
	for _, guess := range guesses {
		role += fmt.Sprintf("%#v ", guess.of(w.peer.raft))
	}
	if len(guesses) == 1 {
		name = guesses[0].role(w.peer.raft)
	}

	var values body
	if w.roleName != "" && name != "" && name != w.roleName {
		values = body{"from": w.roleName, "to": name}
	}
	if w.role != "" && role != w.role {
		w.note("role", origin(), values)
	}
	w.role, w.roleName = role, name
}

// noteSave is called after each Save, also outside of trials.
func (w *witness) noteSave() {
	if w.isWatching() {
		w.note("save", sched.Here(), nil)
	}
}

// noteWrongCall is called in the goroutine whose Call fails the run.
func (w *witness) noteWrongCall(term int) {
	if w.isWatching() {
		w.note("call", sched.Here(), body{"to": term})
	}
}

// noteWrongAck marks the handler whose reply fails the run. That reply is never sent.
func (w *witness) noteWrongAck(reply *deed, index int) {
	if w.isWatching() {
		w.steps.enterDeed(reply)
		w.Write("ringside", newNote("acknowledgment", sched.Origin{}, nil, body{"from": index, "to": index}))
	}
}

func (m applyMsg) subject() subject {
	switch {
	case m.SnapshotValid:
		return subject{"sent_snapshot", m.SnapshotIndex}
	case m.CommandValid:
		return subject{"sent_commands", m.CommandIndex}
	}
	return subject{}
}

// A sender has sent an ApplyMsg. An RPC handler may wait there until a later message has arrived.
type sender struct {
	origin  sched.Origin
	handler *handler // or nil
}

// noteSend is called in the goroutine that sends on a channel.
func (w *witness) noteSend(_ uintptr, value any) {
	if w.peer.isApplyMsg(value) {
		from := sender{origin: sched.Here()}
		if h := w.peer.currentHandler(); h != nil && !h.isReply {
			from.handler = h
		}
		w.sent[convertApplyMsg(value).subject()] = from
	}
}

// noteApply is called when the service gets a message, so the notes have the order that the service sees.
func (w *witness) noteApply(message applyMsg) {
	if s := message.subject(); w.isWatching() && s.word != "" && s.number >= 0 {
		from := w.sent[s]
		w.steps.add(from.handler, newNote(s.word, from.origin, from.handler, body{"from": s.number, "to": s.number}))
	}
}
