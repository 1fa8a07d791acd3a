package course

// This file ranks guesses by the evidence against them. A contradiction means that either the guess or Raft is wrong.
// If each one ruled a guess out, the labs with bugs would go unchecked. So it only adds a penalty, which is small if a
// bug explains it well. A wrong guess would blame correct code, so even the best one must stay within a limit.

import "sort"

// A clue is a kind of contradiction. Most count once, because a bug's effect can last for any number of steps.
type clue struct {
	penalty      int
	isCumulative bool
}

var (
	mayBeNewer    = &clue{2, false}          // the term differs from a late result of GetState
	hasGap        = &clue{2, false}          // the log does not reach from the snapshot to the applied index
	isDisordered  = &clue{2, false}          // its terms decrease, or it has an empty slot
	hasChanged    = &clue{2, false}          // it has lost a command that Raft applied earlier
	isNotRestored = &clue{1, false}          // it lacks applied entries after a restart
	lacksCommand  = &clue{2, true}           // it lacks a command that Raft has just applied
	movesCommand  = &clue{7, true}           // it has that command at another index
	isUnlikely    = &clue{penaltyMax, false} // lookalikes do this more often than bugs, so only a name outweighs it
	isImpossible  = &clue{namedPenaltyMax + 1, false}
)

const (
	penaltyMax      = 10 // exclusive
	namedPenaltyMax = 20
)

// A reader is one guess for a value.
type reader[T any] struct {
	read    func(raft) T
	isNamed bool // as in Figure 2
	clues   []*clue
	penalty int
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
	list = filter(list, func(g reader[T]) bool {
		return g.penalty < penaltyMax || g.misfits == 0 || g.isNamed && g.penalty <= namedPenaltyMax
	})
	sort.SliceStable(list, func(i, j int) bool { return list[i].beats(list[j]) })
	return list
}

// weigh adds the clues that examine finds in the value of each guess.
func (list *readers[T]) weigh(r raft, examine func(T) []*clue) {
	var weighed readers[T]
	for _, g := range *list {
		for _, found := range examine(g.read(r)) {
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

// winners returns the guesses that fit as well as the best one. If they are contradicted and also disagree with each
// other, there is no clear winner, and it returns nil.
func (list readers[T]) winners(agree func(a, b reader[T]) bool) readers[T] {
	for _, rival := range list {
		if rival.misfits > 0 && !list[0].beats(rival) && !agree(list[0], rival) {
			return nil
		}
	}
	return filter(list, func(g reader[T]) bool {
		return g.penalty <= list[0].penalty && g.misfits <= list[0].misfits
	})
}
