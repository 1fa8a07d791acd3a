package ringside

// This file computes the report "state_hash" (docs/node-protocol.md).

// A storeHash follows the store that has last applied an entry. It is not a part of the Store, so that no snapshot
// can carry it along.
type storeHash struct {
	store *Store
	isNew bool // it is not reported yet
}

var stateHash storeHash

// hashOf is FNV-1a, with the last step of SplitMix64 to let each bit depend on all others.
func hashOf(hash uint64, text string) uint64 {
	for i := 0; i < len(text); i++ {
		hash = (hash ^ uint64(text[i])) * 0x100000001b3
	}
	hash = (hash ^ hash>>30) * 0xbf58476d1ce4e5b9
	hash = (hash ^ hash>>27) * 0x94d049bb133111eb
	return hash ^ hash>>31
}

// hash reads the whole store, because an adapter may also change the maps directly. It is a sum, so that their order
// does not matter.
func (s *Store) hash() (sum uint64) {
	for key, value := range s.Values {
		sum += hashOf(hashOf(1, key), value)
	}
	for name, last := range s.Sessions {
		sum += hashOf(hashOf(uint64(last[0]), name)+uint64(last[1]), "")
	}
	return sum
}

// takeChange returns the member of a report, or nil. A store that only uses Execute has no index. After a wrong
// step, applyChecker says more exactly what has happened.
func (h *storeHash) takeChange() Body {
	if !h.isNew || h.store.Index == 0 || applies.violation != nil {
		return nil
	}
	h.isNew = false
	return Body{"state_hash": []uint64{h.store.Index, h.store.hash() >> 2}} // numbers are below 2^62
}
