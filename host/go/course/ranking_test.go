package course

import (
	"testing"

	"ringside/sched"
)

func TestOnlyClearWinnerIsRead(t *testing.T) {
	const unknown, named, unnamed, other = 0, 1, 2, 3
	out := []*clue{differs, differs, differs}
	for name, row := range map[string]struct {
		clues  [3][]*clue
		fits   int
		winner int
	}{
		"a name breaks a tie":       {[3][]*clue{}, 50, named},
		"behavior beats a name":     {[3][]*clue{{isDisordered}, nil, out}, 50, unnamed},
		"a bug hides nothing":       {[3][]*clue{out, {hasGap, lacksCommand}, out}, 50, unnamed},
		"contradicted rivals tie":   {[3][]*clue{out, {hasGap}, {isDisordered}}, 50, unknown},
		"the last one may be wrong": {[3][]*clue{{isUnlikely, movesAlone}, out, {isUnlikely}}, 50, unknown},
		"fits outweigh a misfit":    {[3][]*clue{out, {differs}, out}, 8, unnamed},
		"too few fits do not":       {[3][]*clue{out, {differs}, out}, 4, unknown},
	} {
		list := readers[int]{{read: func(raft) int { return unnamed }}, {read: func(raft) int { return other }},
			{read: func(raft) int { return named }, isNamed: true}}
		list.weigh(nil, func(guess int) []*clue { return row.clues[guess-1] })
		for i := 0; i < row.fits; i++ {
			list.weigh(nil, func(int) []*clue { return nil })
		}

		winner := unknown
		if list = list.winners([]*peer{{}}, isSameNumber); list != nil {
			winner = list[0].read(nil)
		}
		if winner != row.winner {
			t.Errorf("%s: the winner is %d", name, winner)
		}
	}
}

// lateRaft has a bug: GetState shows a copy of the term, which it updates too late.
type lateRaft struct{ term, shown int }

func (r *lateRaft) GetState() (int, bool) { return r.shown, false }

func TestRunRanksTheGuessesForTheTerm(t *testing.T) {
	sched.Reset(0, 1)
	r := &lateRaft{term: 2, shown: 1}
	p := &peer{raft: r}
	defer p.Kill()
	p.guesses.term = readers[int]{{read: func(raft) int { return 1 }}, {read: func(raft) int { return r.term }}}

	for _, r.shown = range []int{1, 2, 2} {
		new(status).readRole(p)
	}
	if term, isKnown := p.guesses.term.read(r); !isKnown || term != r.term || len(p.guesses.term) != 1 {
		t.Errorf("%d guesses remain, and the best reads term %d", len(p.guesses.term), term)
	}
}
