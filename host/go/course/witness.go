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

// A witness looks at the state after each assignment. The indexes of a log may be wrong at such a moment, so it only
// notes that entries have come or gone. Ringside takes their indexes from the next report.
type witness struct {
	*ringside.Conn
	peer *peer

	numbers map[subject]int
	role    string
	entries []entry // nil before the first look
	sent    map[subject]sched.Origin
}

// A subject is the word for a kind of note, with the number of a follower or the index of an ApplyMsg.
type subject struct {
	word   string
	number int
}

func (w *witness) isWatching() bool { return w.numbers != nil }

func (w *witness) watch() {
	w.numbers, w.sent = map[subject]int{}, map[subject]sched.Origin{}
	w.look()
	sched.Watch.Write = w.look
	sched.Watch.Send = func(_ uintptr, value any) {
		if w.peer.isApplyMsg(value) {
			w.sent[convertApplyMsg(value).subject()] = sched.Here()
		}
	}
}

func (w *witness) note(word string, origin sched.Origin, more body) {
	if more == nil {
		more = body{}
	}
	more["function"], more["caller"] = origin.Function, origin.Caller
	if rpc := origin.RPC; rpc.Peer != 0 {
		more["rpc"], more["rpc_peer"], more["is_reply"] = rpc.Method, rpc.Peer, rpc.IsReply
	}
	w.Note(word, origin.Line, more)
}

func (w *witness) look() {
	defer func() { recover() }() // RingsideState need not work in the middle of a change

	g, r := w.peer.guesses, w.peer.raft
	if term, isKnown := g.term.read(r); isKnown {
		w.compare(subject{word: "term"}, term)
	}
	w.compareRole()
	if vote, isKnown := g.vote.read(r); isKnown {
		w.compare(subject{word: "vote"}, larger(vote+1, 0))
	}
	if commit, isKnown := g.commit.read(r); isKnown {
		w.compare(subject{word: "commit"}, commit)
	}

	for peer := 0; g.followers != nil && peer < len(w.Nodes); peer++ {
		w.compare(subject{"match_index", peer + 1}, g.followers.match.at(r, peer))
	}
	log, _ := g.log.read(r)
	w.compareEntries(log.entries)
}

// compare makes no note of the first value, because no known line has set it.
func (w *witness) compare(s subject, value int) {
	old, isKnown := w.numbers[s]
	if w.numbers[s] = value; isKnown && old != value {
		w.note(s.word, sched.Here(), body{"from": larger(old, 0), "to": larger(value, 0), "peer": s.number})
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

// compareRole notes no values, because they are the student's own constants.
func (w *witness) compareRole() {
	role := ""
	for _, guess := range likelyRoles(w.peer.guesses.roles) {
		role += fmt.Sprintf("%#v ", guess.of(w.peer.raft))
	}
	if w.role != "" && role != w.role {
		w.note("role", sched.Here(), nil)
	}
	w.role = role
}

func (w *witness) compareEntries(list []entry) {
	old := w.entries
	w.entries = append([]entry{}, list...)
	if old == nil {
		return
	}
	if isCompacted(old, list) {
		w.note("compaction", sched.Here(), nil)
		return
	}

	if hasMore(old, list) {
		w.note("deletion", sched.Here(), nil)
	}
	if hasMore(list, old) {
		w.note("entries", sched.Here(), nil)
	}
}

// isCompacted tells a snapshot, which removes the start of a log, from a conflict, which removes its end. Many labs
// replace the first entry with a placeholder, so that one may differ.
func isCompacted(old, now []entry) bool {
	if len(now) == 0 || len(now) >= len(old) || areEqual(now, old[:len(now)]) {
		return false
	}
	rest := now[1:]
	return areEqual(rest, old[len(old)-len(rest):])
}

// areEqual compares two lists of the same length.
func areEqual(a, b []entry) bool {
	for i := range a {
		if a[i] != b[i] {
			return false
		}
	}
	return true
}

// hasMore returns true if some entry is in a more often than in b. A client's retry makes equal entries.
func hasMore(a, b []entry) bool {
	counts := make(map[entry]int, len(b))
	for _, e := range b {
		counts[e]++
	}
	for _, e := range a {
		if counts[e]--; counts[e] < 0 {
			return true
		}
	}
	return false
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

func (m applyMsg) subject() subject {
	switch {
	case m.SnapshotValid:
		return subject{"sent_snapshot", m.SnapshotIndex}
	case m.CommandValid:
		return subject{"sent_commands", m.CommandIndex}
	}
	return subject{}
}

// noteApply is called when the service gets a message, so the notes have the order that the service sees.
func (w *witness) noteApply(message applyMsg) {
	if s := message.subject(); w.isWatching() && s.word != "" && s.number >= 0 {
		w.note(s.word, w.sent[s], body{"from": s.number, "to": s.number})
	}
}
