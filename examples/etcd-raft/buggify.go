package main

// This file lets the seed choose among the adapter's rare paths (docs/node-protocol.md, "Buggify").

// The odds against a point being enabled, and against its first firing.
const buggifyOdds = 4

type points struct {
	seed    string          // or "" if only chosen points are enabled
	chosen  map[string]bool // by the user
	firings map[string]int
	isCalm  bool // the plan requires progress
}

func pointsOf(init message) points {
	p := points{seed: init.scalar("buggify_seed"), firings: map[string]int{}}
	if init.from("buggify") != "" {
		p.chosen = decode[map[string]bool](init, "buggify")
	}
	return p
}

func (p points) isEnabled(point string) bool {
	if choice, isChosen := p.chosen[point]; isChosen || p.seed == "" {
		return choice
	}
	return hashOf(p.seed, point)%buggifyOdds == 0
}

// buggifyAlways returns true whenever the point is enabled.
func (n *node) buggifyAlways(point string) bool {
	if !n.points.isEnabled(point) {
		return false
	}
	if n.points.firings[point]++; n.points.firings[point] == 1 {
		n.tellAtOnce(`"type":"buggify","point":"` + point + `"`)
	}
	return true
}

// buggify returns true ever more rarely, and never while the plan requires progress.
func (n *node) buggify(point string) bool {
	odds := buggifyOdds * (n.points.firings[point] + 1)
	return !n.points.isCalm && n.points.isEnabled(point) && libraryRandom.Intn(odds) == 0 && n.buggifyAlways(point)
}
