package ringside

// This file passes a plan's settings to an adapter.

// Settings are those of a plan's `cluster` line (docs/node-protocol.md).
type Settings struct {
	PreVote       bool   `json:"pre_vote"`
	CheckQuorum   bool   `json:"check_quorum"`
	Reads         string `json:"reads"` // "log", "index" or "lease"
	Noop          bool   `json:"noop"`  // a new leader appends an entry without a command
	ElectionMinMs int64  `json:"election_min_ms"`
	ElectionMaxMs int64  `json:"election_max_ms"`
	HeartbeatMs   int64  `json:"heartbeat_ms"`
	LogLimit      int64  `json:"log_limit,omitempty"` // in bytes; 0 means that only the plan takes snapshots
}

// Adopt may be set before Main. If the plan has settings, Adopt changes those that the library cannot obey to what it
// really does, and returns further features, such as "campaign". The result is in Node.Settings.
var Adopt func(*Settings) Body

// adoptSettings returns the features to declare.
func (n *Node) adoptSettings(features Body) Body {
	wanted := n.conn.init.Ringside.Settings
	if wanted == nil || Adopt == nil {
		return features
	}

	n.Settings = wanted
	return features.with(Adopt(wanted)).with(Body{"settings": wanted})
}
