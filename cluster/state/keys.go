package state

import (
	"encoding/binary"
	"math/bits"
	"strings"
	"sync"
	"sync/atomic"

	"malla/blobs"
)

// key joins parts into a key that sorts like the parts. Strings end with a zero byte, so that no
// key is a prefix of another.
func key(parts ...any) string {
	var room [160]byte
	k := room[:0]
	for _, p := range parts {
		switch p := p.(type) {
		case uint64:
			k = binary.BigEndian.AppendUint64(k, p)
		case string:
			k = append(append(k, p...), 0)
		case varUint:
			n := (bits.Len64(uint64(p)) + 7) / 8
			k = append(k, byte(n))
			for ; n > 0; n-- {
				k = append(k, byte(p>>(8*(n-1))))
			}
		case blobs.Ref:
			k = append(k, p[:]...)
		default:
			panic("unsupported type of key part") // a bug in this package that any test finds
		}
	}
	return string(k)
}

// A varUint is a number that is encoded in a key as a length byte and only its significant bytes.
type varUint uint64

// numberOf returns a short number that replaces a user ID in keys. A store compares the first bytes
// of keys first, and the ID would fill these for all of a user's records. The numbers are stable
// within this process, local to it, and unordered.
func numberOf(user UserID) varUint {
	if n, there := numbers.Load(user); there {
		return n.(varUint)
	}
	n, _ := numbers.LoadOrStore(UserID(strings.Clone(string(user))), varUint(lastNumber.Add(1)))
	return n.(varUint)
}

var (
	numbers    sync.Map // UserID -> small
	lastNumber atomic.Uint64
)
