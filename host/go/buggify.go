package ringside

// This file lets the seed choose among the adapter's rare paths (docs/testing-a-library.md).

import "ringside/sched"

// The odds against a point being enabled, and against its first firing.
const buggifyOdds = 4

// isCalm is true while the plan requires progress.
var isCalm bool

// Buggify returns true now and then if the point is enabled, for example to fail one call. The chance is 1/4 after each
// start, then 1/8, 1/12 and so on. It is 0 while the plan requires progress.
//
// A point names a rare path that the library's contract allows, in at most 40 letters, digits, _ and inner -. Each seed
// of `sim` enables about a quarter of the points, the same on all nodes. In real time, none is enabled. A failure names
// the points that have returned true, so make this call the last part of a condition.
func (n *Node) Buggify(point string) bool {
	fires := !isCalm && n.isEnabled(point) && sched.Rand.Intn(buggifyOdds*(n.firings[point]+1)) == 0
	if fires {
		n.fire(point)
	}
	return fires
}

// BuggifyAlways is like Buggify, but returns true whenever the point is enabled, to flip an option or to drop a workaround.
func (n *Node) BuggifyAlways(point string) bool {
	fires := n.isEnabled(point)
	if fires {
		n.fire(point)
	}
	return fires
}

func (n *Node) isEnabled(point string) bool {
	run := &n.conn.init.Ringside
	if choice, isChosen := run.Buggify[point]; isChosen || run.BuggifySeed == nil {
		return choice
	}
	return hashOf(*run.BuggifySeed, point)%buggifyOdds == 0
}

func (n *Node) fire(point string) {
	if n.firings[point]++; n.firings[point] > 1 {
		return
	}

	n.conn.Write("ringside", Body{"type": "buggify", "point": point})
	if n.adapter != nil { // until then, init_ok must stay in the buffer, because faults begin when it leaves
		Flush()
	}
}
