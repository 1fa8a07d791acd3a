package course

import (
	"reflect"
	"testing"
)

func TestUnsavedDataIsNilAfterRestart(t *testing.T) {
	for _, saved := range []record{
		{vote: fact{1, 2}},
		{state: []byte("state")},
		{state: []byte("state"), snapshot: []byte("snapshot")},
	} {
		directory := t.TempDir()
		d := openDisk(directory)
		d.write(saved)
		d.file.Close()

		if found := openDisk(directory).last; !reflect.DeepEqual(found, saved) {
			t.Errorf("saved %#v, but found %#v", saved, found)
		}
	}
}
