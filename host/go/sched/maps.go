package sched

// This file makes the order of maps depend only on the seed.

import (
	"fmt"
	"reflect"
	"sort"
	"strconv"
)

// Addresses differ between runs. So a pointer in a key is ranked by when it was last stored in any map.
var (
	ranks    = map[uintptr]int{}
	lastRank int
)

// Key replaces a key that may contain pointers in `m[key] = value`.
func Key[K any](key K) K {
	describeKey(nil, reflect.ValueOf(key), func(address uintptr) int {
		lastRank++
		ranks[address] = lastRank
		return lastRank
	})
	escaped = key
	return key
}

var escaped any // keeps keys off the stack, which can move

func rankOf(address uintptr) int {
	if ranks[address] == 0 && address != 0 {
		const what = "the order of a map with pointers in its keys, which a literal or the standard library has filled"
		warnUncontrolled(fmt.Sprintf("%s uses %s in package %s", currentLines(), what, currentPackage()))
	}
	return ranks[address]
}

// describeKey appends a text that identifies the key in every run.
func describeKey(text []byte, key reflect.Value, rank func(uintptr) int) []byte {
	switch key.Kind() {
	case reflect.Int:
		text = strconv.AppendInt(text, key.Int(), 10)
	case reflect.String:
		text = append(append(text, key.String()...), 0)
	case reflect.Pointer, reflect.Chan, reflect.UnsafePointer:
		text = append(text, fmt.Sprintf("%019d", rank(key.Pointer()))...)
	case reflect.Interface:
		if !key.IsNil() {
			text = describeKey(append(text, key.Elem().Type().String()...), key.Elem(), rank)
		}
	case reflect.Struct:
		for i := 0; i < key.NumField(); i++ {
			text = describeKey(text, key.Field(i), rank)
		}
	case reflect.Array:
		for i := 0; i < key.Len(); i++ {
			text = describeKey(text, key.Index(i), rank)
		}
	default:
		Atomically(func() { text = append(text, fmt.Sprintf("%#v", key)...) })
	}
	return append(text, ' ')
}

type entry struct {
	key, value reflect.Value
	text       string
}

// shuffledEntries returns the entries of a map in an order that depends only on the seed.
func shuffledEntries(m reflect.Value) []entry {
	sorted := make([]entry, 0, m.Len())
	for all := m.MapRange(); all.Next(); {
		sorted = append(sorted, entry{key: all.Key(), value: all.Value()})
	}
	if len(sorted) < 2 {
		return sorted
	}

	for i := range sorted {
		sorted[i].text = string(describeKey(nil, sorted[i].key, rankOf))
	}
	sort.Slice(sorted, func(i, j int) bool { return sorted[i].text < sorted[j].text })
	if isInLibrary() {
		return sorted
	}

	shuffled := make([]entry, len(sorted))
	for i, position := range Rand.Perm(len(sorted)) {
		shuffled[i] = sorted[position]
	}
	return shuffled
}

// A MapIter replaces reflect.MapIter.
type MapIter struct {
	table   reflect.Value
	rest    []entry // nil before the first call of Next
	current entry
}

func (m *MapIter) Reset(table reflect.Value) { *m = MapIter{table: table} }
func (m *MapIter) Key() reflect.Value        { return m.current.key }
func (m *MapIter) Value() reflect.Value      { return m.current.value }

// Next moves to the next entry that still exists.
func (m *MapIter) Next() bool {
	if m.rest == nil && m.table.Len() > 0 { // the race detector sees Len read the map
		m.rest = shuffledEntries(m.table)
	}
	for len(m.rest) > 0 {
		m.current, m.rest = m.rest[0], m.rest[1:]
		if value := m.table.MapIndex(m.current.key); value.IsValid() {
			m.current.value = value
			return true
		}
		if key := m.current.key; key.CanInterface() && key.Interface() != key.Interface() { // no lookup finds NaN
			return true
		}
	}
	return false
}

// A Reflected replaces a reflect.Value as the receiver of these methods.
type Reflected reflect.Value

func (v Reflected) MapRange() *MapIter      { return &MapIter{table: reflect.Value(v)} }
func (v Reflected) SetIterKey(m *MapIter)   { reflect.Value(v).Set(m.Key()) }
func (v Reflected) SetIterValue(m *MapIter) { reflect.Value(v).Set(m.Value()) }

func (v Reflected) MapKeys() []reflect.Value {
	keys := []reflect.Value{}
	for _, e := range shuffledEntries(reflect.Value(v)) {
		keys = append(keys, e.key)
	}
	return keys
}

// A Cursor visits the entries of a map in random order.
type Cursor struct{ entries MapIter }

// RangeAs is Range for keys that contain interfaces, which are not comparable until Go 1.20.
func RangeAs[K, V any](m any) (cursor *Cursor, key K, value V) {
	return &Cursor{MapIter{table: reflect.ValueOf(m)}}, key, value
}

// Range turns `for k, v := range m` into `for c, k, v := Range(m); c.Next(&k, &v);`.
func Range[M ~map[K]V, K comparable, V any](m M) (*Cursor, K, V) { return RangeAs[K, V](m) }

// Next stores the next entry that still exists. Either pointer may be nil.
func (c *Cursor) Next(key, value any) bool {
	if !c.entries.Next() {
		return false
	}
	storeIn(key, c.entries.Key())
	storeIn(value, c.entries.Value())
	return true
}

func storeIn(pointer any, value reflect.Value) {
	if pointer != nil {
		reflect.ValueOf(pointer).Elem().Set(value)
	}
}

// All, Keys and Values replace the iterators of package maps.
func All[M ~map[K]V, K comparable, V any](m M) func(func(K, V) bool) {
	return func(yield func(K, V) bool) {
		for cursor, key, value := Range(m); cursor.Next(&key, &value) && yield(key, value); {
		}
	}
}

func Keys[M ~map[K]V, K comparable, V any](m M) func(func(K) bool) {
	return func(yield func(K) bool) { All(m)(func(key K, _ V) bool { return yield(key) }) }
}

func Values[M ~map[K]V, K comparable, V any](m M) func(func(V) bool) {
	return func(yield func(V) bool) { All(m)(func(_ K, value V) bool { return yield(value) }) }
}

func DeleteFunc[M ~map[K]V, K comparable, V any](m M, isUnwanted func(K, V) bool) {
	for cursor, key, value := Range(m); cursor.Next(&key, &value); {
		if isUnwanted(key, value) {
			delete(m, key)
		}
	}
}

// A Map replaces sync.Map. Each operation starts with Load, where it can be preempted.
type Map struct{ entries map[any]any }

func (m *Map) Load(key any) (value any, found bool) {
	Preempt()
	Acquire(m)
	value, found = m.entries[key]
	return value, found
}

func (m *Map) set(key, value any) {
	if m.entries == nil {
		m.entries = map[any]any{}
	}
	m.entries[Key(key)] = value
	Release(m)
}

func (m *Map) remove(key any) {
	delete(m.entries, key)
	Release(m)
}

func (m *Map) Store(key, value any) { m.Swap(key, value) }
func (m *Map) Delete(key any)       { m.LoadAndDelete(key) }
func (m *Map) Clear()               { m.entries = nil; Release(m) }

func (m *Map) Swap(key, value any) (any, bool) {
	defer m.set(key, value)
	return m.Load(key)
}

func (m *Map) LoadAndDelete(key any) (any, bool) {
	value, found := m.Load(key)
	m.remove(key)
	return value, found
}

func (m *Map) LoadOrStore(key, value any) (any, bool) {
	if old, found := m.Load(key); found {
		return old, true
	}
	m.set(key, value)
	return value, false
}

func (m *Map) CompareAndSwap(key, expected, value any) bool {
	if old, found := m.Load(key); !found || old != expected {
		return false
	}
	m.set(key, value)
	return true
}

func (m *Map) CompareAndDelete(key, expected any) bool {
	if old, found := m.Load(key); !found || old != expected {
		return false
	}
	m.remove(key)
	return true
}

func (m *Map) Range(yield func(key, value any) bool) {
	defer Acquire(m)
	for cursor, key, value := RangeAs[any, any](m.entries); cursor.Next(&key, &value); {
		if Acquire(m); !yield(key, value) {
			return
		}
	}
}
