package artwork

import "malla/node/media"

// MaxPictures is the most pictures that are read from one file.
const MaxPictures = 8

// FrontCover is the picture type of a front cover in ID3 and FLAC.
const FrontCover = 3

// A List holds the raw content of picture fields, the front covers first.
type List struct{ front, other [][]byte }

// Wants reports whether a field of n bytes is worth reading.
func (l *List) Wants(n int64) bool {
	return n <= media.MaxCover && len(l.front) == 0 && len(l.other) < MaxPictures
}

// Add adds a field whose picture type is the byte at typeAt.
func (l *List) Add(field []byte, typeAt int) {
	if typeAt < len(field) && field[typeAt] == FrontCover {
		l.front = append(l.front, field)
	} else {
		l.other = append(l.other, field)
	}
}

// All returns the fields, the front covers first.
func (l *List) All() [][]byte { return append(l.front, l.other...) }
