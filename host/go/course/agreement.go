package course

// Ringside compares the peers' logs. If it cannot read them, the peers compare what they have applied, as the course's
// tester does. Each RPC then carries a hash of its sender's commands, and the peer that has applied more checks it.

import (
	"hash/crc32"

	"ringside"
)

// extendHash follows the command at the applied index.
func (s *service) extendHash(c command) {
	s.hashes[s.applied] = crc32.Update(s.hashes[s.applied-1], crc32.IEEETable, []byte(c+"\n"))
}

// withApplied takes a request or a reply.
func (p *peer) withApplied(b body) body {
	if len(p.guesses.log) == 0 && p.applied > 0 {
		b["lab_prefix"] = ringside.Prefix{Index: p.applied, Hash: p.hashes[p.applied]}
	}
	return b
}

func (p *peer) checkAgreement(message ringside.Message) {
	theirs := message.Prefix
	if own, isKnown := p.hashes[theirs.Index]; isKnown && own != theirs.Hash {
		aboutApply.FailUnsafe("state-machine-safety: peers %d and %d have applied different commands up to index %d",
			p.me+1, peerNumber(message.Src)+1, theirs.Index)
	}
}
