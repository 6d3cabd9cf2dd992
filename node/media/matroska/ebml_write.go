package matroska

import (
	"bytes"
	"slices"

	"malla/node/media/internal/binio"
)

// with changes the first child with an ID. If there is none, it adds the changed empty one, unless that stays empty.
func (e element) with(id uint64, change func(element) element) element {
	children := elements(e.body)
	if i := slices.IndexFunc(children, func(c element) bool { return c.id == id }); i >= 0 {
		children[i] = change(children[i])
	} else if added := change(element{id: id}); len(added.body) > 0 {
		children = append(children, added)
	}
	return parent(e.id, children...)
}

// withDefault adds a child, unless there is one with its ID.
func (e element) withDefault(child element) element {
	return e.with(child.id, func(old element) element {
		if len(old.body) > 0 {
			return old
		}
		return child
	})
}

// without removes the children with these IDs.
func (e element) without(ids ...uint64) element {
	return parent(e.id, slices.DeleteFunc(elements(e.body), func(c element) bool { return slices.Contains(ids, c.id) })...)
}

// withChild replaces or adds a child.
func (e element) withChild(child element) element {
	return e.with(child.id, func(element) element { return child })
}

// number returns an element with an unsigned integer.
func number(id, n uint64) element {
	packed := binio.Pack(n)
	return element{id, append(bytes.TrimLeft(packed[:7], "\x00"), packed[7])}
}

// parent returns an element with the given children, except for an outdated checksum.
func parent(id uint64, children ...element) element {
	e := element{id: id}
	for _, c := range children {
		if c.id != idCRC {
			e.body = c.appendTo(e.body)
		}
	}
	return e
}

func (e element) encode() []byte { return e.appendTo(nil) }

// appendTo appends the encoded element to b.
func (e element) appendTo(b []byte) []byte {
	size, n := uint64(len(e.body)), 1
	for size >= 1<<(7*n)-1 {
		n++
	}
	b = append(b, bytes.TrimLeft(binio.Pack(e.id), "\x00")...)
	b = append(b, binio.Pack(size | 1<<(7*n))[8-n:]...)
	return append(b, e.body...)
}

const minVoid = 9

// void returns an element of n bytes that readers skip. n is at least [minVoid].
func void(n int64) []byte {
	return slices.Concat([]byte{idVoid}, binio.Pack(1<<56|(n-minVoid)), make([]byte, n-minVoid))
}

// Padding returns an element that readers skip.
func Padding(content []byte) []byte { return element{idVoid, content}.encode() }
