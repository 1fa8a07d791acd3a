package course

// This file learns what the student's RPCs mean. It compares their fields with what GetState, Start and ApplyMsg
// have shown in a calibration. Raft may have bugs, so the field that agrees most often wins. If behavior leaves a
// question open, the name from Figure 2 decides.

import (
	"bytes"
	"reflect"
	"regexp"
	"strings"
)

// dialect is set once, by calibrate.
var dialect struct {
	methods     map[string]usage
	hidesLeader bool // no RPC tells a follower who leads
}

// A usage describes the requests and replies of one method.
type usage struct {
	kind         rpcKind
	locations    map[member]location
	binding      mark // of a vote request, if pre-votes use the same method
	granted      mark // of a reply
	describesLog bool // otherwise, the members that describe a log are 0
}

// A member is a number of Figure 2, as docs/node-protocol.md calls it.
type member string

const (
	requestTerm  member = "term"
	replyTerm    member = "replyTerm"
	lastLogIndex member = "lastLogIndex"
	lastLogTerm  member = "lastLogTerm"
	prevLogIndex member = "prevLogIndex"
	prevLogTerm  member = "prevLogTerm"
	leaderCommit member = "leaderCommit"
	entryCount   member = "entries"
)

// A location is a field that contains a value plus an offset.
type location struct {
	name   string
	offset int
}

// A mark is the value that a field has in some messages, and not in the others.
type mark struct {
	name  string
	value any
}

func (m mark) isKnown() bool { return m.value != nil }

// ---- Names ----

type hint struct{ *regexp.Regexp }

func newHint(pattern string) hint { return hint{regexp.MustCompile(pattern)} }

// matches ignores case and underscores.
func (h hint) matches(name string) bool {
	return h.MatchString(strings.ToLower(strings.ReplaceAll(name, "_", "")))
}

var (
	termHint    = newHint(`\.(leader|candidate|follower|voter|peer|sender|reply|my)?s?(cur|curr|current)?term(id|num|number)?$`)
	grantedHint = newHint(`grant|succ|accept|agree|\.(is|has|got|give)?(ok|voted?(for)?(me|you)?|result)$`)
	preVoteHint = newHint(`pre(vote|election)`)
	kindHints   = map[rpcKind]hint{voteRPC: newHint(`vote`), appendRPC: newHint(`append|heartbeat`)}
	memberHints = map[member]hint{
		requestTerm:  termHint,
		replyTerm:    termHint,
		lastLogIndex: newHint(`last.*(index|idx)`),
		lastLogTerm:  newHint(`last.*term`),
		prevLogIndex: newHint(`pre.*(index|idx)`),
		prevLogTerm:  newHint(`pre.*term`),
		leaderCommit: newHint(`commit`),
		entryCount:   newHint(`entr|log`),
	}
)

func kindByName(method string) rpcKind {
	for _, kind := range []rpcKind{voteRPC, appendRPC} {
		if kindHints[kind].matches(method) && !preVoteHint.matches(method) {
			return kind
		}
	}
	return otherRPC
}

// ---- Evidence ----

// An exchange is an RPC of the calibration, with the state of its sender.
type exchange struct {
	from, to       int
	request, reply rpc // the reply has no data if the request was lost
	applied        int

	term     int // nobody until GetState has told it
	isLeader bool
	isLate   bool // GetState was blocked when the request was sent
	isUnsure bool // it was sent either before or after the sender won its election
	mayWin   bool // the term had no leader yet
}

// A reign is a term that has a leader.
type reign struct {
	leader  int
	first   int // the first index that Start has returned, or 0
	applied int // the last index that the leader has applied
}

func (c *calibration) isCampaign(e *exchange) bool {
	won := c.reigns[e.term]
	return won != nil && won.leader == e.from && e.mayWin && !e.isLeader
}

// carried returns the first index and the number of the entries in a request.
func (c *calibration) carried(e *exchange) (first, count int) {
	for proposal, at := range c.started {
		if at.index == 0 || !bytes.Contains(e.request.data, []byte(proposal)) {
			continue
		}
		if count++; count == 1 || at.index < first {
			first = at.index
		}
	}
	return first, count
}

// termAt returns the term of an entry in the log of a later term's leader.
func (c *calibration) termAt(index, later int) int {
	for term := later; term > 0; term-- {
		if won := c.reigns[term]; won != nil && won.first != 0 && won.first <= index {
			return term
		}
	}
	return 0
}

func filter[T any](list []T, isWanted func(T) bool) (wanted []T) {
	for _, item := range list {
		if isWanted(item) {
			wanted = append(wanted, item)
		}
	}
	return wanted
}

// A sample is a message in which a member must be in a range.
type sample struct {
	message   rpc
	low, high int
}

// methodSamples holds the exchanges of one method, and the values that its fields should have.
type methodSamples struct {
	*calibration
	usage
	all, campaigns, fromLeaders []*exchange
	samples                     map[member][]sample
}

func (ms *methodSamples) expect(m member, message rpc, value int) {
	ms.samples[m] = append(ms.samples[m], sample{message, value, value})
}

// ---- Conclusions ----

// learnDialect needs the cluster for more experiments.
func (c *calibration) learnDialect() {
	methods, hasAppends := map[string]usage{}, false
	for _, first := range c.exchanges {
		name := first.request.method
		if _, isKnown := methods[name]; !isKnown {
			methods[name] = c.study(name)
			hasAppends = hasAppends || methods[name].kind == appendRPC
		}
	}

	discountNoOps(methods)

	mayBeSilentLeader := len(c.reigns) > 0 && !c.isComplete
	dialect.methods, dialect.hidesLeader = methods, !hasAppends && !mayBeSilentLeader
}

// discountNoOps corrects the offset of lastLogIndex. Its samples assume that a winner's log ends just before the first
// index that Start returns. If the winner appends a no-op first, the field looks as if it counted from 0. But then
// prevLogIndex would count from 0 too.
func discountNoOps(methods map[string]usage) {
	countsLikeStart := false
	for _, u := range methods {
		if at, isKnown := u.locations[prevLogIndex]; isKnown && at.offset == 0 {
			countsLikeStart = true
		}
	}

	for _, u := range methods {
		if at := u.locations[lastLogIndex]; countsLikeStart && at.offset == -1 {
			u.locations[lastLogIndex] = location{at.name, 0}
		}
	}
}

func (c *calibration) study(method string) usage {
	ms := methodSamples{calibration: c, usage: usage{locations: map[member]location{}}, samples: map[member][]sample{}}
	ms.all = withoutRetries(filter(c.exchanges, func(e *exchange) bool { return e.request.method == method }))
	ms.campaigns = filter(ms.all, c.isCampaign)
	ms.fromLeaders = filter(ms.all, func(e *exchange) bool { return e.isLeader })

	ms.kind = ms.findKind(method)
	if ms.kind == appendRPC {
		ms.campaigns = nil
	}
	ms.sampleRequests()
	ms.locate(requestTerm, ms.all[0].request)
	for _, m := range requestMembers[ms.kind] {
		ms.locate(m, ms.all[0].request)
	}
	if _, hasTerm := ms.locations[requestTerm]; !hasTerm {
		return usage{}
	}

	ms.studyReplies()
	if ms.kind == voteRPC && !(ms.granted.isKnown() && ms.excludePreVotes()) {
		ms.kind = otherRPC
	}
	return ms.usage
}

// withoutRetries drops the copies of lost requests. Their sender may have another role or term by then.
func withoutRetries(list []*exchange) []*exchange {
	type message struct {
		from, to int
		data     string
	}

	isLost := map[message]bool{}
	return filter(list, func(e *exchange) bool {
		sent := message{e.from, e.to, string(e.request.data)}
		isRetry := isLost[sent]
		isLost[sent] = e.reply.data == nil
		return !isRetry
	})
}

// countTerms counts the terms in which these requests were sent.
func countTerms(list []*exchange) int {
	terms := map[int]bool{}
	for _, e := range list {
		terms[e.term] = true
	}
	return len(terms)
}

func (ms *methodSamples) findKind(method string) rpcKind {
	hasEntries, hasSnapshots := false, false
	for _, e := range ms.all {
		_, count := ms.carried(e)
		last, _ := parseSnapshot(e.request.data)
		hasEntries, hasSnapshots = hasEntries || e.isLeader && count > 0 && last.index == 0, hasSnapshots || last.index > 0
	}

	isSure := func(e *exchange) bool { return e.term != nobody && !e.isUnsure }
	winsEachTerm := func(list []*exchange) bool { return len(list) > 0 && countTerms(list) == len(ms.reigns) }
	isForLeaders := len(ms.fromLeaders) > 0 && 4*len(ms.fromLeaders) >= 3*len(filter(ms.all, isSure))
	isRepeated := len(ms.fromLeaders) > len(ms.peers)*len(ms.reigns) // a winner may still ask the remaining peers for votes
	isForWinners := len(ms.campaigns)+len(ms.fromLeaders) > 0

	switch {
	case hasSnapshots && !hasEntries:
		return otherRPC
	case isForLeaders && (hasEntries || isRepeated):
		return appendRPC
	case winsEachTerm(filter(ms.campaigns, isSure)):
		return voteRPC
	case kindByName(method) != otherRPC && (isForWinners || !ms.isComplete):
		return kindByName(method)
	case winsEachTerm(ms.campaigns):
		return voteRPC
	case isForLeaders:
		return appendRPC
	}
	return otherRPC
}

func (ms *methodSamples) sampleRequests() {
	isSampled := map[int]bool{} // after a leader's first append, prevLogTerm is soon equal to the term
	for _, e := range ms.all {
		switch {
		case e.term == nobody || isSampled[e.term]:
		case ms.kind == otherRPC && !e.isLeader: // a pre-vote names the next term
			ms.samples[requestTerm] = append(ms.samples[requestTerm], sample{e.request, e.term, e.term + 1})
		case ms.kind == appendRPC && !e.isLeader: // it may have waited for a lock since an earlier term
		case ms.kind != voteRPC || ms.isCampaign(e):
			ms.expect(requestTerm, e.request, e.term)
			isSampled[e.term] = ms.kind == appendRPC
		}
	}

	for _, e := range ms.campaigns {
		if first := ms.reigns[e.term].first; first != 0 {
			ms.describesLog = true
			ms.expect(lastLogIndex, e.request, first-1)
			ms.expect(lastLogTerm, e.request, ms.termAt(first-1, e.term))
		}
	}

	for _, e := range ms.fromLeaders {
		if first, count := ms.carried(e); count > 0 {
			ms.describesLog = true
			ms.expect(entryCount, e.request, count)
			ms.expect(prevLogIndex, e.request, first-1)
			ms.expect(prevLogTerm, e.request, ms.termAt(first-1, e.term))
			ms.expectCommit(e, first+count-1)
		}
	}
}

// expectCommit allows for a broken Raft that commits more than it applies. Otherwise, a constant would fit best.
func (ms *methodSamples) expectCommit(e *exchange, last int) {
	high := ms.reigns[e.term].applied
	if !ms.isComplete && high == 0 {
		return
	}
	if !ms.isComplete {
		high = larger(high, last)
	}
	ms.samples[leaderCommit] = append(ms.samples[leaderCommit], sample{e.request, e.applied, high})
}

// locate chooses the free field that fits most samples. The example is any message of this type.
func (ms *methodSamples) locate(m member, example rpc) {
	samples, offsets := ms.samples[m], []int{0}
	if m == prevLogIndex || m == lastLogIndex {
		offsets = []int{0, 1, -1}
	}
	isTerm := m == requestTerm || m == replyTerm // the other members only describe a message
	trustsName := !isTerm || !ms.isComplete || len(samples) == 0
	needed := len(samples)/2 + 1
	if isTerm {
		needed = len(samples)*3/4 + 1
	}

	best := 0
	for _, f := range example.allFields() {
		hasKind := isInteger(f.sample.Kind()) && m != entryCount || isSlice(f.sample.Kind()) && m == entryCount
		if !hasKind || m != replyTerm && ms.isTaken(f.name) {
			continue
		}

		for _, offset := range offsets {
			at, score := location{f.name, offset}, 0
			fitting := filter(samples, func(s sample) bool { return s.message.read(at) >= s.low && s.message.read(at) <= s.high })
			if len(fitting) >= needed {
				score = 2 * len(fitting)
			}
			if memberHints[m].matches(f.name) && (score > 0 || trustsName) {
				score++
			}
			if score > best {
				best, ms.locations[m] = score, at
			}
		}
	}
}

func (ms *methodSamples) isTaken(name string) bool {
	for _, at := range ms.locations {
		if at.name == name {
			return true
		}
	}
	return false
}

// studyReplies assumes that most replies to winners and leaders are positive, and provokes negative ones.
func (ms *methodSamples) studyReplies() {
	answered := filter(ms.all, func(e *exchange) bool { return e.reply.data != nil })
	if len(answered) == 0 {
		return
	}

	var positive []rpc
	for _, e := range answered {
		if ms.kind == voteRPC && ms.isCampaign(e) || ms.kind == appendRPC && e.isLeader {
			positive = append(positive, e.reply)
		}
	}
	negative := ms.provokeRefusals()

	ms.locate(replyTerm, answered[0].reply)
	ms.granted = findMark(answered[0].reply, positive, negative, grantedHint)

	// a broken Raft may refuse nearly everything
	named := findMark(answered[0].reply, nil, nil, grantedHint)
	refusals := filter(positive, func(r rpc) bool { return !r.has(named) })
	if !ms.isComplete && named.isKnown() && named.name != ms.granted.name && 3*len(refusals) > len(positive) {
		ms.granted = named
	}

	// If all votes were for one term, any number that depends on it looks like a result. A wrong mark would hide
	// later votes, and blame their winner.
	_, isNumber := ms.granted.value.(int)
	isUnconfirmed := ms.kind == voteRPC && !ms.isComplete && countTerms(ms.campaigns) < 2

	// So does the term of a leader whose follower keeps refusing. Then trust a named flag that all provoked refusals lack.
	isFlagUsed := named.isKnown() && len(refusals) < len(positive) && len(negative) > 0 &&
		len(filter(negative, func(r rpc) bool { return r.has(named) })) == 0
	if isNumber && (isUnconfirmed || isFlagUsed) && !grantedHint.matches(ms.granted.name) {
		ms.granted = named
	}
}

// excludePreVotes returns false if it cannot tell them from votes. Only a pre-vote can be sent in term 0.
func (ms *methodSamples) excludePreVotes() bool {
	var votes, preVotes []rpc
	for _, e := range ms.all {
		if e.term == 0 {
			preVotes = append(preVotes, e.request)
		} else if ms.isCampaign(e) {
			votes = append(votes, e.request)
		}
	}
	if preVotes == nil || votes == nil {
		return preVotes == nil
	}

	ms.binding = findMark(preVotes[0], votes, preVotes, preVoteHint)
	return ms.binding.isKnown()
}

// findMark returns the value that most positive messages have, and the fewest negative ones.
func findMark(example rpc, positive, negative []rpc, name hint) (best mark) {
	bestScore := 0
	for _, f := range example.allFields() {
		m, count := commonest(f.name, positive)
		excluded := len(filter(negative, func(r rpc) bool { return !r.has(m) }))

		isFlag := f.sample.Kind() == reflect.Bool
		isUsual := isScalar(f.sample.Kind()) && 3*count >= 2*len(positive)
		isNamed := isFlag && m.value == true && name.matches(f.name)
		separates := excluded > 0 && (isFlag || excluded == len(negative))
		if !isUsual || !isNamed && !separates {
			continue
		}

		score := 0 // each criterion outweighs all later ones
		for _, criterion := range []int{excluded, bit(isFlag), count, bit(isNamed)} {
			score = score*(len(positive)+2) + criterion
		}
		if score > bestScore {
			best, bestScore = m, score
		}
	}
	return best
}

// commonest returns a field's most frequent value and its count. Without messages, that value is true.
func commonest(name string, messages []rpc) (mark, int) {
	var best any = true
	counts := map[any]int{}
	for _, message := range messages {
		value := scalar(message.field(name))
		if counts[value]++; counts[value] > counts[best] {
			best = value
		}
	}
	return mark{name, best}, counts[best]
}

func bit(isSet bool) int {
	if isSet {
		return 1
	}
	return 0
}

// hasResults returns true if the replies of this kind show whether they grant their request.
func hasResults(kind rpcKind) bool {
	for _, u := range dialect.methods {
		if u.kind == kind && u.granted.isKnown() {
			return true
		}
	}
	return false
}

// dialectWarnings names the checks that lack an RPC.
func dialectWarnings(p part) (warnings []string) {
	const prefix = "not checked, because a calibration could not interpret the RPCs: "
	if dialect.hidesLeader {
		warnings = append(warnings, prefix+"whom a peer follows, and whether only leaders send entries")
	}
	if !hasResults(appendRPC) && p.persists() {
		warnings = append(warnings, prefix+"whether a follower saves entries before it acknowledges them")
	}
	return warnings
}
