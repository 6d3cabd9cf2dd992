package catalog

import (
	"encoding/binary"
	"math/bits"
	"slices"
	"strings"
)

// A wordIndex finds documents by any part of their words. Documents have ascending numbers from 1, and are never
// changed or removed. It holds few pointers, because it has an entry for each word of each song.
type wordIndex struct {
	vocabulary vocabulary
	labels     map[string]*postings
	first      []uint32 // word number -> the posting of its only document, or its position in lists with the bit severalDocs
	lists      []postings
}

const severalDocs = 1 << 31

// postings are the documents of a word.
type postings struct {
	packed []byte         // for each, twice its distance from the previous one, plus 1 if the word is in its title
	dense  *densePostings // replaces packed once that is larger
	last   uint32         // document
}

// densePostings are the documents of a frequent word. They may be shorter than other sets.
type densePostings struct{ anywhere, inTitle docSet }

// add adds a document. Its title and the rest of its text must be folded. Labels are words that only
// withLabel finds.
func (x *wordIndex) add(doc uint32, title, text string, labels ...string) {
	for word := range strings.FieldsSeq(title) {
		x.post(word, doc, 1)
	}
	for word := range strings.FieldsSeq(text) {
		x.post(word, doc, 0)
	}
	for _, label := range labels {
		if x.labels[label] == nil {
			x.labels[label] = &postings{}
		}
		x.labels[label].add(doc, 0)
	}
}

// post records that a document has a word. Most words are in one document only, and need no list.
func (x *wordIndex) post(word string, doc, inTitle uint32) {
	n := x.vocabulary.add(word)
	if int(n) == len(x.first) {
		x.first = append(x.first, doc<<1|inTitle)
		return
	}
	if only := x.first[n]; only&severalDocs == 0 {
		if only>>1 == doc {
			return
		}
		x.first[n], x.lists = uint32(len(x.lists))|severalDocs, append(x.lists, postings{})
		x.lists[len(x.lists)-1].add(only>>1, only&1)
	}
	x.lists[x.first[n]&^severalDocs].add(doc, inTitle)
}

func (p *postings) add(doc, inTitle uint32) {
	const docsPerByte, few = 4, 256
	if p.last == doc {
		return
	}
	if p.dense == nil && len(p.packed) > max(few, int(doc/docsPerByte)) {
		d := &densePostings{newDocSet(int(doc)), newDocSet(int(doc))}
		p.mark(d.anywhere, d.inTitle)
		p.packed, p.dense = nil, d
	}
	if d := p.dense; d != nil {
		for len(d.anywhere) <= int(doc/64) {
			d.anywhere, d.inTitle = append(d.anywhere, 0), append(d.inTitle, 0)
		}
		d.anywhere.put(uint64(doc), 1)
		d.inTitle.put(uint64(doc), uint64(inTitle))
	} else {
		p.packed = binary.AppendUvarint(p.packed, uint64(doc-p.last)<<1|uint64(inTitle))
	}
	p.last = doc
}

// mark adds the documents to anywhere, and to inTitle if that is where they have the word.
func (p *postings) mark(anywhere, inTitle docSet) {
	if d := p.dense; d != nil {
		for i := range d.anywhere {
			anywhere[i] |= d.anywhere[i]
			inTitle[i] |= d.inTitle[i]
		}
	}
	doc := uint64(0)
	for rest := p.packed; len(rest) > 0; {
		value, n := uint64(rest[0]), 1
		if value >= 0x80 {
			value, n = binary.Uvarint(rest)
		}
		doc, rest = doc+value>>1, rest[n:]
		anywhere.put(doc, 1)
		inTitle.put(doc, value&1)
	}
}

// find returns the documents that contain all words, and those whose titles do. docs is the number of documents.
// Both are nil if there are no words.
func (x *wordIndex) find(words []string, docs int) (anywhere, inTitle docSet) {
	for _, word := range slices.Compact(slices.Sorted(slices.Values(words))) {
		found, titled := newDocSet(docs), newDocSet(docs)
		for n := range x.vocabulary.containing(word) {
			if first := uint64(x.first[n]); first&severalDocs != 0 {
				x.lists[first&^severalDocs].mark(found, titled)
			} else {
				found.put(first>>1, 1)
				titled.put(first>>1, first&1)
			}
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
	if p := x.labels[label]; p != nil {
		p.mark(found, found)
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

// put adds a document if bit is 1.
func (s docSet) put(doc, bit uint64) { s[doc/64] |= bit << (doc % 64) }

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
