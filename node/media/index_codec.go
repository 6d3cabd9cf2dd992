package media

import (
	"bufio"
	"bytes"
	"compress/flate"
	"encoding/binary"
	"errors"
	"io"
	"slices"
)

// The first byte of an encoded Index.
const (
	indexVersion = 1
	looseVersion = 2 // its [MPEGTrack] follows the keyframes; needs format level 9
	openVersion  = 3 // keyframes may be open, and a flag after them says whether it is loose; needs format level 10
)

// maxIndexBytes bounds an Index before compression.
const maxIndexBytes = 64 << 20

var errIndex = errors.New("media: not an index")

// MarshalBinary encodes the index compactly, as compressed varints of second-order deltas.
func (x Index) MarshalBinary() ([]byte, error) {
	var b []byte
	put := func(values ...int64) {
		for _, v := range values {
			b = binary.AppendVarint(b, v)
		}
	}
	put(x.TimeBase.Num, x.TimeBase.Den, x.Rate.Num, x.Rate.Den, x.FileStart, x.Size)
	put(int64(len(x.Unfit)))
	b = append(b, x.Unfit...)
	put(int64(len(x.Head)))
	for _, s := range x.Head {
		put(s.From, s.To-s.From)
	}
	put(int64(len(x.Pictures)))
	var last, step int64
	for _, pts := range x.Pictures {
		put(pts - last - step)
		last, step = pts, pts-last
	}
	put(int64(len(x.Keys)))
	var before Key
	for _, k := range x.Keys {
		put(int64(k.Picture-before.Picture), k.Pos-before.Pos, k.Gap-before.Gap)
		before = k
		if !x.Level9 {
			put(flag(k.Open))
		}
	}
	version := byte(indexVersion)
	if !x.Level9 {
		version = openVersion
		put(flag(x.Loose))
	}
	if x.Loose {
		version = max(version, looseVersion)
		put(x.MPEG.ID, flag(x.MPEG.FalseJumps), int64(len(x.MPEG.Jumps)))
		for _, j := range x.MPEG.Jumps {
			put(j.Pos, j.Shift)
		}
	}
	var out bytes.Buffer
	out.WriteByte(version)
	w, err := flate.NewWriter(&out, flate.BestCompression)
	if err != nil {
		return nil, err
	}
	if _, err := w.Write(b); err != nil {
		return nil, err
	}
	if err := w.Close(); err != nil {
		return nil, err
	}
	return out.Bytes(), nil
}

func flag(set bool) int64 {
	if set {
		return 1
	}
	return 0
}

// ForLevel9 returns the index in the format that nodes below format level 10 read. It has no open keyframes.
func (x Index) ForLevel9() Index {
	x.Level9, x.Keys = true, slices.DeleteFunc(slices.Clone(x.Keys), func(k Key) bool { return k.Open })
	return x
}

// Outdated reports whether x has the format of level 9, and a new index may allow more cuts.
func (x Index) Outdated() bool {
	if !x.Level9 || x.Loose {
		return false
	}
	for i, k := range x.Keys {
		if k.Gap != 0 && (i+1 == len(x.Keys) || x.Pictures[k.Picture]+k.Gap < x.Pictures[x.Keys[i+1].Picture]) {
			return true
		}
	}
	return len(x.Keys) == 0 || x.Keys[0].Picture != 0
}

// ReadIndex reads all of r and decodes the output of [Index.MarshalBinary].
func ReadIndex(r io.Reader) (Index, error) {
	var x Index
	data, err := io.ReadAll(io.LimitReader(r, maxIndexBytes))
	if err != nil {
		return x, err
	}
	return x, x.UnmarshalBinary(data)
}

// UnmarshalBinary decodes the output of [Index.MarshalBinary]. It rejects values that no real file
// can have.
func (x *Index) UnmarshalBinary(data []byte) error {
	if len(data) == 0 || data[0] < indexVersion || data[0] > openVersion {
		return errIndex
	}
	r := &indexReader{from: bufio.NewReader(io.LimitReader(flate.NewReader(bytes.NewReader(data[1:])), maxIndexBytes))}
	y := Index{Level9: data[0] < openVersion}
	y.TimeBase = Rational{r.number(), r.number()}
	y.Rate = Rational{r.number(), r.number()}
	y.FileStart, y.Size = r.number(), r.number()
	unfit := make([]byte, r.count(1<<10))
	r.bytes(unfit)
	y.Unfit = string(unfit)
	for range r.count(MaxSpans) {
		from := r.number()
		y.Head = append(y.Head, Span{from, from + r.number()})
	}
	var last, step int64
	for range r.count(MaxFrames) {
		step += r.number()
		last += step
		y.Pictures = append(y.Pictures, last)
		if r.err != nil {
			return r.err
		}
	}
	var k Key
	for range r.count(len(y.Pictures)) {
		k = Key{k.Picture + int(r.number()), k.Pos + r.number(), k.Gap + r.number(), !y.Level9 && r.count(1) == 1}
		y.Keys = append(y.Keys, k)
		if r.err != nil {
			return r.err
		}
	}
	y.Loose = data[0] == looseVersion || !y.Level9 && r.count(1) == 1
	if y.Loose {
		y.MPEG.ID, y.MPEG.FalseJumps = r.number(), r.count(1) == 1
		for range r.count(MaxSpans) {
			y.MPEG.Jumps = append(y.MPEG.Jumps, ClockJump{r.number(), r.number()})
		}
	}
	if _, err := r.from.ReadByte(); r.err == nil && !errors.Is(err, io.EOF) {
		r.err = errIndex
	}
	if r.err == nil && !y.Valid() {
		r.err = errIndex
	}
	if r.err == nil {
		*x = y
	}
	return r.err
}

// Valid reports whether x could describe a real file.
func (x Index) Valid() bool {
	if x.Size < 0 || x.Size > MaxTicks || x.FileStart < -MaxTicks || x.FileStart > MaxTicks {
		return false
	}
	for _, s := range x.Head {
		if s.From < 0 || s.To <= s.From || s.To > x.Size {
			return false
		}
	}
	if !x.CanSplit() {
		return len(x.Pictures) == 0
	}
	if !fits32(x.TimeBase) || x.Rate != (Rational{}) && !fits32(x.Rate) || len(x.Pictures) == 0 {
		return false
	}
	return x.ascends() && x.MPEG.valid(x.Size)
}

func fits32(r Rational) bool {
	return r.Valid() && r.Num < 1<<31 && r.Den < 1<<31
}

// ascends reports whether the frames and keyframes are sorted and in bounds.
func (x Index) ascends() bool {
	if x.Pictures[0] < -MaxTicks || x.Pictures[len(x.Pictures)-1] > MaxTicks {
		return false
	}
	for i := 1; i < len(x.Pictures); i++ {
		if x.Pictures[i] <= x.Pictures[i-1] {
			return false
		}
	}
	last := -1
	for _, k := range x.Keys {
		if k.Picture <= last || k.Picture >= len(x.Pictures) || k.Pos < 0 || k.Pos > x.Size || k.Gap < 0 {
			return false
		}
		last = k.Picture
	}
	return true
}

// An indexReader reads numbers until the first error.
type indexReader struct {
	from *bufio.Reader
	err  error
}

func (r *indexReader) number() int64 {
	if r.err != nil {
		return 0
	}
	n, err := binary.ReadVarint(r.from)
	if err != nil {
		r.err = errIndex
	}
	return n
}

// count reads an element count, which must not exceed max.
func (r *indexReader) count(max int) int {
	n := r.number()
	if n < 0 || n > int64(max) {
		r.err = errIndex
	}
	if r.err != nil {
		return 0
	}
	return int(n)
}

func (r *indexReader) bytes(b []byte) {
	if r.err != nil {
		return
	}
	if _, err := io.ReadFull(r.from, b); err != nil {
		r.err = errIndex
	}
}
