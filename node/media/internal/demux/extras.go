package demux

import (
	"bytes"
	"strings"

	"malla/node/media"
	"malla/node/media/internal/binio"
)

// Extras collects the extras of a file.
type Extras struct {
	File *binio.Reader
	All  []media.Extra

	tracks map[string]int // kind -> how many were walked
}

// InTrack calls walk, and names the next track of a kind in the extras that it adds.
func (x *Extras) InTrack(kind string, walk func()) {
	first := len(x.All)
	walk()
	if x.tracks == nil {
		x.tracks = map[string]int{}
	}
	x.tracks[kind]++
	for i := first; i < len(x.All) && kind != ""; i++ {
		x.All[i].Track = media.TrackLabel(kind, x.tracks[kind])
	}
}

func (x *Extras) add(one media.Extra) {
	switch {
	case len(x.All) < media.MaxExtras:
		x.All = append(x.All, one)
	case len(x.All) == media.MaxExtras:
		x.All = append(x.All, media.Extra{Name: "too many blocks"})
	}
}

// Unread adds an extra that no other file can be shown to have.
func (x *Extras) Unread(name string) { x.add(media.Extra{Name: name}) }

// Flag adds an extra that is the same in every file that has it.
func (x *Extras) Flag(name string) { x.add(media.Extra{Name: name, Data: "set"}) }

// Value adds an extra that has been read already.
func (x *Extras) Value(name, data string) {
	if len(data) > media.MaxExtraBytes {
		x.Unread(name)
		return
	}
	x.add(media.Extra{Name: name, Data: data})
}

// Bytes adds the bytes between two offsets, unless they are all zero.
func (x *Extras) Bytes(name string, from, to int64) {
	if data, ok := x.read(name, from, to); ok {
		x.add(media.Extra{Name: name, Data: data})
	}
}

// Padding adds an extra unless the bytes between two offsets are all the same. Some cameras store their data there.
func (x *Extras) Padding(name string, from, to int64) {
	filler := x.File.Read(from, 1)
	for at := from; at < to; at += binio.PageSize {
		if n := int(min(binio.PageSize, to-at)); bytes.Count(x.File.Read(at, n), filler) != n {
			x.Unread(name)
			return
		}
	}
}

// Text is like [Extras.Bytes] for a text.
func (x *Extras) Text(name string, from, to int64) {
	if data, ok := x.read(name, from, to); ok {
		x.add(media.Extra{Name: name, Data: strings.Trim(data, "\x00"), Text: true})
	}
}

func (x *Extras) read(name string, from, to int64) (data string, ok bool) {
	if to <= from {
		return "", false
	}
	data = string(x.File.Read(from, int(min(to-from, media.MaxExtraBytes))))
	if int64(len(data)) != to-from {
		x.Unread(name)
		return "", false
	}
	return data, strings.Trim(data, "\x00") != ""
}
