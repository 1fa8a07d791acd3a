package course

// This file ranks guesses by the evidence against them. A contradiction means that either the guess or Raft is wrong.
// If each one ruled a guess out, the labs with bugs would go unchecked. So it only adds a penalty, which is small if a
// bug explains it well. A wrong guess would blame correct code, so even the best one needs more support than
// penalty. Support comes from its name, and from the observations that it fits.
//
// No list of names is complete, and a name can mislead. So names only break ties. The calibration's failures only
// warn, because the user's plan may lack their faults.

import (
	"reflect"
	"sort"
)

// A clue is a kind of contradiction. Most count once, because a bug's effect can last for any number of steps.
type clue struct {
	penalty      int
	isCumulative bool
}

var (
	isUnlimited   = &clue{0, false}  // the commit index passes the end of the log, as in some correct Rafts
	mayBeNewer    = &clue{2, false}  // the term differs from a late result of GetState
	hasGap        = &clue{2, false}  // the log does not reach from the snapshot to the applied index
	isDisordered  = &clue{2, false}  // its terms decrease, or it has an empty slot
	hasChanged    = &clue{2, false}  // it has lost a command that Raft applied earlier
	isNotRestored = &clue{1, false}  // it lacks applied entries after a restart
	lacksCommand  = &clue{2, true}   // it lacks a command that Raft has just applied
	lacksProposal = &clue{4, true}   // it lacks an entry that Start has accepted
	differs       = &clue{7, true}   // Raft has shown another term, vote or index
	isUnlikely    = &clue{10, false} // lookalikes do this more often than bugs, so it takes a name to outweigh it
	movesAlone    = &clue{10, false} // likewise: the commit index of an isolated leader is not where it was
)

const (
	nameSupport = 10
	fitsMax     = 10 // each fit is one point of support. More prove nothing, because lookalikes also fit most of the time
)

// A reader is one guess for a value.
type reader[T any] struct {
	read    func(raft) T
	isNamed bool // as in Figure 2
	clues   []*clue
	penalty int
	fits    int // the number of observations without a contradiction
	misfits int // the number of all contradictions, which breaks ties
}

// beats counts behavior for more than a name.
func (g reader[T]) beats(other reader[T]) bool {
	switch {
	case g.penalty != other.penalty:
		return g.penalty < other.penalty
	case g.isNamed != other.isNamed:
		return g.isNamed
	}
	return g.misfits < other.misfits
}

// isCredible returns true if so many fits, and the name, outweigh the contradictions.
func (g reader[T]) isCredible(fits int) bool {
	support := smaller(fits, fitsMax)
	if g.isNamed {
		support += nameSupport
	}
	return g.misfits == 0 || g.penalty < support
}

// readers contains the guesses for one value, the best first. Incarnations share a list, so it is never changed in place.
type readers[T any] []reader[T]

func (list readers[T]) read(r raft) (value T, isKnown bool) {
	if len(list) == 0 || r == nil {
		return value, false
	}
	return list[0].read(r), true
}

func (list readers[T]) fitting(r raft, fits func(T) bool) readers[T] {
	return filter(list, func(g reader[T]) bool { return fits(g.read(r)) })
}

func (list readers[T]) named() readers[T] {
	return filter(list, func(g reader[T]) bool { return g.isNamed })
}

// ranked omits the guesses that can no longer win.
func (list readers[T]) ranked() readers[T] {
	list = filter(list, func(g reader[T]) bool { return g.isCredible(fitsMax) })
	sort.SliceStable(list, func(i, j int) bool { return list[i].beats(list[j]) })
	return list
}

// weigh adds the clues that examine finds in the value of each guess.
func (list *readers[T]) weigh(r raft, examine func(T) []*clue) {
	var weighed readers[T]
	for _, g := range *list {
		clues := examine(g.read(r))
		if len(clues) == 0 {
			g.fits++
		}
		for _, found := range clues {
			others := filter(g.clues, func(old *clue) bool { return old != found || old.isCumulative })
			if g.misfits++; len(others) == len(g.clues) {
				g.clues, g.penalty = append(others, found), g.penalty+found.penalty
			}
		}
		weighed = append(weighed, g)
	}
	*list = weighed.ranked()
}

func (list *readers[T]) expect(r raft, otherwise *clue, fits func(T) bool) {
	list.weigh(r, func(value T) []*clue { return otherwise.unless(fits(value)) })
}

func (c *clue) unless(fits bool) []*clue {
	if fits {
		return nil
	}
	return []*clue{c}
}

// winners returns the credible guesses that fit as well as the best one. If they are contradicted and also disagree
// about a peer, there is no clear winner, and it returns nil.
func (list readers[T]) winners(peers []*peer, agree func(p *peer, a, b T) bool) readers[T] {
	list = filter(list, func(g reader[T]) bool { return g.isCredible(g.fits) })
	for _, rival := range list {
		isDisputed := func(p *peer) bool { return !agree(p, list[0].read(p.raft), rival.read(p.raft)) }
		if rival.misfits > 0 && !list[0].beats(rival) && filter(peers, isDisputed) != nil {
			return nil
		}
	}
	return filter(list, func(g reader[T]) bool {
		return g.penalty <= list[0].penalty && g.misfits <= list[0].misfits
	})
}

func isSameNumber(_ *peer, a, b int) bool { return a == b }

func isSameLog(p *peer, a, b raftLog) bool {
	return reflect.DeepEqual(a.after(p.base.index), b.after(p.base.index))
}
