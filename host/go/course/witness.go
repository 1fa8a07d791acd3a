package course

// When Ringside repeats a failed run, this file tells it which lines change Raft's state.

import (
	"fmt"
	"hash/crc32"
	"strings"

	"ringside"
	"ringside/sched"
)

// A witness looks at the state after each assignment. The indexes of a log may be wrong at such a moment,
// so it follows the entries by their contents.
type witness struct {
	*ringside.Conn
	peer *peer

	values         map[string]any
	entries        map[instance]bool
	added, deleted map[instance]string // the places
	sent           map[int]string      // the place of each ApplyMsg, by its CommandIndex
	shortened      string              // the place that has last deleted an entry, since the last report
	awaitsSave     bool                // the term or the vote has changed since the last Save and the last report
	causes         []string            // the messages that the current step has handled
}

// An instance tells equal entries apart, which the retries of a client cause.
type instance struct {
	entry
	number int
}

func instances(list []entry) (result []instance) {
	counts := map[entry]int{}
	for _, e := range list {
		counts[e]++
		result = append(result, instance{e, counts[e]})
	}
	return result
}

func (w *witness) watch() {
	w.values, w.sent = map[string]any{}, map[int]string{}
	w.added, w.deleted = map[instance]string{}, map[instance]string{}

	w.look()
	sched.Watch.Write = w.look
	sched.Watch.Send = func(_ uintptr, value any) {
		if w.peer.isApplyMsg(value) {
			w.sent[convertApplyMsg(value).CommandIndex] = sched.Place()
		}
	}
}

func (w *witness) look() {
	defer func() { recover() }() // RingsideState need not work in the middle of a change

	g, r := w.peer.guesses, w.peer.raft
	term, _ := g.term.read(r)
	vote, _ := g.vote.read(r)
	commit, _ := g.commit.read(r)
	role := ""
	for _, guess := range g.roles {
		role += fmt.Sprintf("%#v ", guess.of(r))
	}

	w.compare("term", term)
	if cast := w.peer.vote; vote < 0 && term == cast.Term && w.values["vote"] == cast.Peer {
		w.Note("erasure", sched.Place(), nil)
	}
	w.compare("vote", vote)
	w.compare("commit", commit)
	w.compare("role", role)
	log, _ := g.log.read(r)
	w.compareEntries(log.entries)
}

// noteSave is called after each Save, also outside of trials.
func (w *witness) noteSave() {
	if w.awaitsSave {
		w.awaitsSave = false
		w.Note("save", sched.Place(), nil)
	}
}

// compare makes no note of the first value, because no known line has set it.
func (w *witness) compare(kind string, value any) {
	old, isKnown := w.values[kind]
	if w.values[kind] = value; isKnown && old != value {
		w.awaitsSave = w.awaitsSave || kind == "vote" || kind == "term"
		w.Note(kind, sched.Place(), nil)
	}
}

func (w *witness) compareEntries(list []entry) {
	entries := make(map[instance]bool, len(list))
	for _, e := range instances(list) {
		if _, isKnown := w.added[e]; !isKnown {
			w.added[e] = sched.Place()
		}
		entries[e] = true
	}

	for e := range w.entries {
		if !entries[e] {
			w.deleted[e] = sched.Place()
			w.shortened = w.deleted[e]
		}
	}
	w.entries = entries
}

// noteLog names the places that have turned one reported log into the next.
func (w *witness) noteLog(before, after raftLog, changed int) {
	if w.shortened != "" { // an entry can come and go between two reports
		w.Note("deletion", w.shortened, body{"index": after.last() + 1})
		w.shortened = ""
	}

	for index := changed; w.IsTrial() && index <= larger(before.last(), after.last()); index++ {
		hash := crc32.ChecksumIEEE([]byte(fmt.Sprint(after.at(index).term, textOf(after.at(index).command))))
		w.Note("deletion", w.deleted[before.instanceAt(index)], body{"index": index})
		w.Note("entry", w.origin(after, index), body{"index": index, "hash": hash})
	}
}

func (log raftLog) instanceAt(index int) instance {
	result := instance{entry: log.at(index)}
	for ; log.has(index); index-- {
		if log.at(index) == result.entry {
			result.number++
		}
	}
	return result
}

// origin returns the place that has added an entry, or "".
func (w *witness) origin(log raftLog, index int) string { return w.added[log.instanceAt(index)] }

// blame names the place that has caused sched.Failure.
func (w *witness) blame(place string) { w.Note("failure", place, nil) }

// ---- Steps ----

func (w *witness) isWatching() bool { return w.values != nil }

func (w *witness) addCause(message string) {
	if w.isWatching() {
		w.causes = append(w.causes, message)
	}
}

func (w *witness) addRequest(from int, request rpc) {
	if w.isWatching() {
		w.addCause(fmt.Sprintf("peer %d's %s", from+1, request.title()))
	}
}

func (w *witness) addReply(from int, request rpc, hasArrived bool) {
	if w.isWatching() && hasArrived {
		w.addCause(fmt.Sprintf("peer %d's reply to its %s", from+1, request.title()))
	}
}

// endStep says what has caused the next report and the next messages.
func (w *witness) endStep() {
	const causesMax = 3
	text := strings.Join(w.causes, " and ")
	if len(w.causes) == 0 {
		text = "no RPC"
	} else if len(w.causes) > causesMax {
		text = fmt.Sprintf("%d messages at once", len(w.causes))
	}

	if w.causes = nil; w.isWatching() {
		w.Note("step", text, nil)
	}
}
