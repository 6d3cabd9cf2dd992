package memdb

import "strings"

// Key returns the key of rec in the named index, or "" if the index does not include it.
func (tb *Table[T]) Key(name string, rec *T) string {
	return tb.keyAt(tb.schema().indexNumbers[name], rec)
}

// keyAt is like Key, but takes the number of the index.
func (tb *Table[T]) keyAt(index int, rec *T) string {
	order := tb.schema().order
	k := order[index].Key(rec)
	if order[index].Unique || k == "" {
		return k
	}
	return k + order[0].Key(rec)
}

// keys returns the keys of rec in all indexes.
func (tb *Table[T]) keys(rec *T) cachedKeys {
	keys := make(cachedKeys, len(tb.Indexes))
	for i := range keys {
		keys[i] = tb.keyAt(i, rec)
	}
	return keys
}

// cachedKeys caches the keys of a row while it is inserted.
type cachedKeys []string

func (keys cachedKeys) Key(index int) string { return keys[index] }

func (keys cachedKeys) keyPrefix(index int) KeyStart { return keyStartOf(keys[index]) }

func (keys cachedKeys) keys() cachedKeys { return keys }

// PrefixEnd returns the first key after all keys that begin with prefix, or "" if there is none.
func PrefixEnd(prefix string) string {
	k := []byte(prefix)
	for len(k) > 0 && k[len(k)-1] == 0xff {
		k = k[:len(k)-1]
	}
	if len(k) > 0 {
		k[len(k)-1]++
	}
	return string(k)
}

// A KeyStart is the start of a key: First, a zero byte, and Rest. Records already hold these strings,
// so most comparisons need not build the key. An empty First means that the prefix is unknown.
type KeyStart struct{ First, Rest string }

// keyStartOf splits a full key.
func keyStartOf(k string) KeyStart {
	first, rest, _ := strings.Cut(k, "\x00")
	return KeyStart{first, rest}
}

// compare compares two prefixes. It returns 0 if they do not determine the order.
func (a KeyStart) compare(b KeyStart) int {
	if a.First == "" || b.First == "" {
		return 0
	}
	if a.First != b.First {
		return strings.Compare(a.First, b.First)
	}
	n := min(len(a.Rest), len(b.Rest))
	return strings.Compare(a.Rest[:n], b.Rest[:n])
}
