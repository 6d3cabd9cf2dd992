package state

import (
	"encoding/json"
	"iter"
	"math"
	"slices"
	"sync"
	"unique"

	"malla/cluster/memdb"
	"malla/cluster/quickjson"
)

// A Stream is one track of an item.
type Stream struct {
	Type       string  `json:"type"` // video, audio, subtitle, cover, data
	Codec      string  `json:"codec"`
	Width      int     `json:"width,omitempty"`  // as displayed, after rotation
	Height     int     `json:"height,omitempty"` // as displayed, after rotation
	FPS        float64 `json:"fps,omitempty"`
	Channels   int     `json:"channels,omitempty"`
	SampleRate int     `json:"sample_rate,omitempty"` // hertz
	BitRate    int64   `json:"bit_rate,omitempty"`    // bits per second
	Language   string  `json:"language,omitempty"`
	Title      string  `json:"title,omitempty"` // of an audio or subtitle track; since TitleLevel

	Index        int     `json:"index,omitempty"` // stream index in the file
	Profile      string  `json:"profile,omitempty"`
	PixFmt       string  `json:"pix_fmt,omitempty"`  // pixel format; for lossless audio, the sample depth
	Rotation     int     `json:"rotation,omitempty"` // degrees clockwise from stored to displayed; plus 360 if it is flipped vertically first
	SampleAspect float64 `json:"sample_aspect,omitempty"`
	Interlaced   bool    `json:"interlaced,omitempty"`
	Layout       string  `json:"layout,omitempty"`
	Start        float64 `json:"start,omitempty"`    // seconds
	Duration     float64 `json:"duration,omitempty"` // seconds
	Default      bool    `json:"default,omitempty"`
	Color        string  `json:"color,omitempty"`  // range/matrix/transfer/primaries
	Traits       string  `json:"traits,omitempty"` // rare properties, encoded by package media; since DurableLevel
}

// Streams are the tracks of an item, in order. A large library has few distinct kinds of streams,
// so each kind is interned and a track stores only its individual values.
type Streams []track

type track struct {
	kind            unique.Handle[streamKind]
	bitRate         int64
	start, duration float64
}

// A streamKind is a Stream without the individual values of a track. 0 and -0 give different kinds,
// because they encode differently.
type streamKind struct {
	Stream
	fps, aspect uint64 // bit patterns
}

// streamPool is a pool of temporary slices for converting Streams.
var streamPool = sync.Pool{New: func() any { return new([]Stream) }}

// StreamsOf returns the streams in their compact form.
func StreamsOf(all ...Stream) Streams {
	if len(all) == 0 {
		return nil
	}
	tracks := make(Streams, len(all))
	for i, s := range all {
		tracks[i] = track{bitRate: s.BitRate, start: s.Start, duration: s.Duration}
		s.BitRate, s.Start, s.Duration = 0, 0, 0
		tracks[i].kind = unique.Make(streamKind{s, math.Float64bits(s.FPS), math.Float64bits(s.SampleAspect)})
	}
	return tracks
}

// All yields the streams in order.
func (s Streams) All() iter.Seq[Stream] {
	return func(yield func(Stream) bool) {
		for _, t := range s {
			one := t.kind.Value().Stream
			one.BitRate, one.Start, one.Duration = t.bitRate, t.start, t.duration
			if !yield(one) {
				return
			}
		}
	}
}

// MarshalJSON encodes the streams as a list of [Stream].
func (s Streams) MarshalJSON() ([]byte, error) {
	all := make([]Stream, 0, len(s))
	for one := range s.All() {
		all = append(all, one)
	}
	return json.Marshal(all)
}

// UnmarshalJSON decodes the result of MarshalJSON.
func (s *Streams) UnmarshalJSON(text []byte) error {
	var all []Stream
	err := json.Unmarshal(text, &all)
	*s = StreamsOf(all...)
	return err
}

// DecodeQuickly implements [quickjson.Decoder].
func (s *Streams) DecodeQuickly(from *quickjson.Cursor) bool {
	room := streamPool.Get().(*[]Stream)
	defer streamPool.Put(room)
	*room = (*room)[:0]
	if !quickjson.Read(from, room) {
		return false
	}
	*s = StreamsOf(*room...)
	return true
}

var streamsCodec = memdb.NewCodec[[]Stream]()

// AppendPacked implements [memdb.Packer].
func (s *Streams) AppendPacked(to []byte) []byte {
	room := streamPool.Get().(*[]Stream)
	defer streamPool.Put(room)
	*room = slices.AppendSeq((*room)[:0], s.All())
	return streamsCodec.Append(to, room)
}

// ReadPacked implements [memdb.Packer].
func (s *Streams) ReadPacked(from *memdb.PackedReader) {
	room := streamPool.Get().(*[]Stream)
	defer streamPool.Put(room)
	streamsCodec.Read(from, room)
	*s = StreamsOf(*room...)
}
