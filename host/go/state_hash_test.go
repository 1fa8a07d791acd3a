package ringside

import (
	"encoding/json"
	"testing"
)

func TestHashCoversChangesThatBypassApply(t *testing.T) {
	defer func() { applies, stateHash = applyChecker{}, storeHash{} }()

	hashAfter := func(change func(*Store)) Body {
		applies = applyChecker{}
		var store Store
		store.Apply(1, NewCommand("c1", 1, "write", json.RawMessage(`"a"`), json.RawMessage("1")))
		change(&store)
		store.Apply(2, "")
		return stateHash.takeChange()
	}

	edited := hashAfter(func(s *Store) { s.Values["b"] = "2" })
	if edited.equals(hashAfter(func(*Store) {})) {
		t.Error("different stores have the same hash")
	}

	restored := hashAfter(func(s *Store) {
		s.Values["b"] = "2"
		s.Restore(s.Snapshot())
	})
	if !edited.equals(restored) {
		t.Error("equal stores have different hashes")
	}
}
