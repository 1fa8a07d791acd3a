package course

import "testing"

func TestOnlyClearWinnerIsRead(t *testing.T) {
	const unknown, named, unnamed, other = 0, 1, 2, 3
	out := []*clue{isImpossible}
	for name, row := range map[string]struct {
		clues  [3][]*clue
		winner int
	}{
		"a name breaks a tie":       {[3][]*clue{}, named},
		"behavior beats a name":     {[3][]*clue{{isDisordered}, nil, out}, unnamed},
		"a bug hides nothing":       {[3][]*clue{out, {hasGap, lacksCommand}, out}, unnamed},
		"contradicted rivals tie":   {[3][]*clue{out, {hasGap}, {isDisordered}}, unknown},
		"the last one may be wrong": {[3][]*clue{{movesCommand, movesCommand, movesCommand}, out, {isUnlikely}}, unknown},
	} {
		list := readers[int]{{read: func(raft) int { return unnamed }}, {read: func(raft) int { return other }},
			{read: func(raft) int { return named }, isNamed: true}}
		list.weigh(nil, func(guess int) []*clue { return row.clues[guess-1] })

		winner := unknown
		if list = list.winners(func(a, b reader[int]) bool { return a.read(nil) == b.read(nil) }); list != nil {
			winner = list[0].read(nil)
		}
		if winner != row.winner {
			t.Errorf("%s: the winner is %d", name, winner)
		}
	}
}
