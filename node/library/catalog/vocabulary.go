package catalog

import (
	"bytes"
	"hash/maphash"
	"iter"
	"slices"
)

// A textTable numbers texts from 0, in a fifth of the memory of a map and a slice of strings. The zero value is empty.
type textTable struct {
	texts []byte
	ends  []uint32 // number -> the end of its text
	slots []uint32 // hash table with linear probing: a number plus 1, or 0 for none
}

func (t *textTable) start(n uint32) uint32 {
	if n == 0 {
		return 0
	}
	return t.ends[n-1]
}

func (t *textTable) text(n uint32) []byte { return t.texts[t.start(n):t.ends[n]] }

// slot returns the slot that has a text, or that would get it.
func (t *textTable) slot(text string) *uint32 {
	for i := maphash.String(seed, text); ; i++ {
		if s := &t.slots[i&uint64(len(t.slots)-1)]; *s == 0 || string(t.text(*s-1)) == text {
			return s
		}
	}
}

// find returns the latest number of a text.
func (t *textTable) find(text string) (n uint32, ok bool) {
	if t.slots != nil {
		n = *t.slot(text)
	}
	return n - 1, n > 0
}

// append gives a text the next number, even if it has one.
func (t *textTable) append(text string) uint32 {
	if 4*len(t.ends) >= 3*len(t.slots) {
		t.slots = make([]uint32, max(8, 2*len(t.slots)))
		for n := range uint32(len(t.ends)) {
			*t.slot(string(t.text(n))) = n + 1
		}
	}
	t.texts = append(t.texts, text...)
	t.ends = append(t.ends, uint32(len(t.texts)))
	*t.slot(text) = uint32(len(t.ends))
	return uint32(len(t.ends) - 1)
}

// A vocabulary numbers words, and finds them by any part. The zero value is empty.
type vocabulary struct {
	textTable
	blocks []trigrams // of each blockSize words, so that a search can skip most of them
}

const blockSize = 64

// trigrams is a Bloom filter of the sequences of three bytes in some words.
type trigrams [8]uint64

func (f *trigrams) add(word string) {
	for i := 2; i < len(word); i++ {
		bit := (uint32(word[i-2])<<16 | uint32(word[i-1])<<8 | uint32(word[i])) * 2654435761 >> 23 // Knuth's hash, 9 bits
		f[bit/64] |= 1 << (bit % 64)
	}
}

func (f *trigrams) includes(other *trigrams) bool {
	for i, bits := range other {
		if f[i]&bits != bits {
			return false
		}
	}
	return true
}

// add returns the number of a word, which is the next one if it is new.
func (v *vocabulary) add(word string) uint32 {
	n, ok := v.find(word)
	if !ok {
		if n = v.append(word); n%blockSize == 0 {
			v.blocks = append(v.blocks, trigrams{})
		}
		v.blocks[n/blockSize].add(word)
	}
	return n
}

// containing yields the numbers of the words that contain a text, which must not be empty.
func (v *vocabulary) containing(part string) iter.Seq[uint32] {
	return func(yield func(uint32) bool) {
		var needed trigrams
		needed.add(part)
		for block := range v.blocks {
			first := block * blockSize
			if v.blocks[block].includes(&needed) && !v.scan(first, min(first+blockSize, len(v.ends)), []byte(part), yield) {
				return
			}
		}
	}
}

// scan is like containing for a range of words. It returns false if yield does.
func (v *vocabulary) scan(first, end int, part []byte, yield func(uint32) bool) bool {
	for from := v.start(uint32(first)); ; {
		at := bytes.Index(v.texts[from:v.ends[end-1]], part)
		if at < 0 {
			return true
		}
		from += uint32(at)
		skipped, _ := slices.BinarySearch(v.ends[first:end], from+1)
		first += skipped
		if from+uint32(len(part)) <= v.ends[first] && !yield(uint32(first)) { // otherwise it reaches into the next word
			return false
		}
		from = v.ends[first]
	}
}
