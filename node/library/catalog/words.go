package catalog

import (
	"bytes"
	"encoding/binary"
	"hash/maphash"
	"math/bits"
	"slices"
	"sort"
	"strings"
)

// A wordIndex finds documents by any part of their words. Documents have ascending numbers, and are never
// changed or removed. It holds few pointers, because it has an entry for each word of each song.
type wordIndex struct {
	vocabulary []byte            // all words, each followed by a line break
	ends       []uint32          // word number -> its end in vocabulary
	numbers    map[uint64]uint32 // hash of a word -> its number
	postings   [][]byte          // word number -> its documents; see post
	last       []uint32          // word number -> its last document
}

// add adds a document. Its title and the rest of its text must be folded. Labels are words that only
// withLabel finds.
func (x *wordIndex) add(doc uint32, title, text string, labels ...string) {
	for word := range strings.FieldsSeq(title) {
		x.post(x.number(word, word), doc, 1)
	}
	for word := range strings.FieldsSeq(text) {
		x.post(x.number(word, word), doc, 0)
	}
	for _, label := range labels {
		x.post(x.number("\n"+label, ""), doc, 0)
	}
}

// number returns the number of a word, which it adds with the given spelling if it is new.
func (x *wordIndex) number(word, spelling string) uint32 {
	hash := maphash.String(seed, word)
	n, ok := x.numbers[hash]
	if !ok {
		if x.numbers == nil {
			x.numbers = map[uint64]uint32{}
		}
		n = uint32(len(x.ends))
		x.numbers[hash], x.vocabulary = n, append(append(x.vocabulary, spelling...), '\n')
		x.ends, x.postings, x.last = append(x.ends, uint32(len(x.vocabulary))), append(x.postings, nil), append(x.last, 0)
	}
	return n
}

// post records that a document has a word: twice its distance from the previous one, plus 1 if the word is in its title.
func (x *wordIndex) post(word, doc, inTitle uint32) {
	if x.postings[word] != nil && x.last[word] == doc {
		return
	}
	x.postings[word] = binary.AppendUvarint(x.postings[word], uint64(doc-x.last[word])<<1|uint64(inTitle))
	x.last[word] = doc
}

// mark adds the documents of a word to anywhere, and to inTitle if that is where they have it.
func (x *wordIndex) mark(word uint32, anywhere, inTitle docSet) {
	doc := uint64(0)
	for rest := x.postings[word]; len(rest) > 0; {
		value, n := uint64(rest[0]), 1
		if value >= 0x80 {
			value, n = binary.Uvarint(rest)
		}
		doc, rest = doc+value>>1, rest[n:]
		anywhere[doc/64] |= 1 << (doc % 64)
		inTitle[doc/64] |= value & 1 << (doc % 64)
	}
}

// find returns the documents that contain all words, and those whose titles do. docs is the number of documents.
// Both are nil if there are no words.
func (x *wordIndex) find(words []string, docs int) (anywhere, inTitle docSet) {
	for _, word := range slices.Compact(slices.Sorted(slices.Values(words))) {
		found, titled := newDocSet(docs), newDocSet(docs)
		for from, wanted := 0, []byte(word); ; {
			at := bytes.Index(x.vocabulary[from:], wanted)
			if at < 0 {
				break
			}
			n := sort.Search(len(x.ends), func(i int) bool { return int(x.ends[i]) > from+at })
			x.mark(uint32(n), found, titled)
			from = int(x.ends[n])
		}
		anywhere, inTitle = found.and(anywhere), titled.and(inTitle)
		if !slices.ContainsFunc(anywhere, func(some uint64) bool { return some != 0 }) {
			break
		}
	}
	return anywhere, inTitle
}

// withLabel returns the documents that have a label.
func (x *wordIndex) withLabel(label string, docs int) docSet {
	found := newDocSet(docs)
	if n, ok := x.numbers[maphash.String(seed, "\n"+label)]; ok {
		x.mark(n, found, found)
	}
	return found
}

// A docSet has a bit for each document.
type docSet []uint64

func newDocSet(docs int) docSet { return make(docSet, docs/64+1) }

// and removes the documents that are not in other, unless that is nil, and returns s.
func (s docSet) and(other docSet) docSet {
	for i, some := range other {
		s[i] &= some
	}
	return s
}

func (s docSet) has(doc uint32) bool { return s[doc/64]>>(doc%64)&1 == 1 }

// all yields the documents in ascending order.
func (s docSet) all(yield func(uint32) bool) {
	for i, some := range s {
		for ; some != 0; some &= some - 1 {
			if !yield(uint32(64*i + bits.TrailingZeros64(some))) {
				return
			}
		}
	}
}
