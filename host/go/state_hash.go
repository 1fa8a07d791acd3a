package ringside

// This file computes the report "state_hash" (docs/node-protocol.md).

// A storeHash follows the store that has last applied an entry. It is not a part of the Store, so that no snapshot
// can carry it along.
type storeHash struct {
	store *Store
	index uint64
	sum   uint64 // over all values and sessions, so their order does not matter
	isNew bool   // it is not reported yet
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

func (s *Store) hashValue(key string) uint64 {
	if value, exists := s.Values[key]; exists {
		return hashOf(hashOf(1, key), value)
	}
	return 0
}

func (s *Store) hashSession(name string) uint64 {
	if last, exists := s.Sessions[name]; exists {
		return hashOf(hashOf(uint64(last[0]), name)+uint64(last[1]), "")
	}
	return 0
}

// hashAll reads the whole store. Afterwards, each command only corrects the sum.
func (s *Store) hashAll() storeHash {
	hash := storeHash{store: s, index: s.Index, isNew: true}
	for key := range s.Values {
		hash.sum += s.hashValue(key)
	}
	for name := range s.Sessions {
		hash.sum += s.hashSession(name)
	}
	return hash
}

// advance is called before the store applies an entry.
func (h *storeHash) advance(s *Store, index uint64) {
	if h.store != s || h.index != s.Index { // the adapter has replaced the store without Restore
		*h = s.hashAll()
	}
	h.index, h.isNew = index, true
}

// beginWrite takes a value and a session out of the sum. Its result puts them back.
func (h *storeHash) beginWrite(key, session string) (end func()) {
	h.sum -= h.store.hashValue(key) + h.store.hashSession(session)
	return func() { h.sum += h.store.hashValue(key) + h.store.hashSession(session) }
}

// takeChange returns the member of a report, or nil. A store that only uses Execute has no index. After a wrong
// step, applyChecker says more exactly what has happened.
func (h *storeHash) takeChange() Body {
	if !h.isNew || h.index == 0 || applies.violation != nil {
		return nil
	}
	h.isNew = false
	return Body{"state_hash": []uint64{h.index, h.sum >> 2}} // numbers are below 2^62
}
