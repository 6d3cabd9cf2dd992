package media

import (
	"slices"
	"sort"
)

// Limits of an [Index]. A day at 60 frames per second has 5.2 million frames. Indexing them takes
// about 60 bytes of memory each, and a minute of CPU time.
const (
	MaxFrames = 6_000_000
	MaxSpans  = 4096
)

// An Index lists the frames and keyframes of a video. It is built once at import, and is all that
// cutting, encoding and joining need to know about the file.
type Index struct {
	TimeBase  Rational // seconds per tick of Pictures
	Rate      Rational // frames per second as ffmpeg guesses them; zero if unknown
	FileStart int64    // microseconds that ffmpeg subtracts from all timestamps
	Size      int64    // file size in bytes
	Pictures  []int64  // presentation time of each displayed frame, in ticks, ascending
	Keys      []Key    // where decoding can start, ascending
	Head      []Span   // bytes read when opening the file, besides its first and last MiB
	Unfit     string   // message for users on why the video cannot be cut at exact frames; empty if it can

	Level9 bool `json:"-"` // see [Index.ForLevel9]

	Loose bool      `json:",omitzero"` // although Unfit is set, there are Pictures and Keys, with estimated times
	MPEG  MPEGTrack `json:",omitzero"` // of a loose index of an MPEG stream

	Rough   bool `json:",omitzero"` // see matroska.RoughIndex; it is never stored with an item
	OpenGOP bool `json:",omitzero"` // some Keys of a rough index can be decoded from, but not cut at
}

// A Key is a keyframe from which a video can be decoded: no later frame depends on earlier ones.
type Key struct {
	Picture int   // index into Index.Pictures
	Pos     int64 // file offset at which reading starts
	Gap     int64 // ticks to the next keyframe of any kind; 0 if there is none
	Open    bool  `json:",omitzero"` // earlier frames depend on it and follow it in the file, so a copy cannot be cut here
}

// A Segment is a range of video frames that is encoded on its own.
type Segment struct {
	From, To int     // frames of the [Index]; To is exclusive
	Cost     float64 // expected CPU seconds
}

// Uncuttable returns the reason why videos in this container cannot be cut, or "" if they can.
// Exact seeking needs a container with a keyframe index.
func (c Container) Uncuttable() string { return uncuttable[c] }

var uncuttable = map[Container]string{
	FLV:    "Flash video cannot be cut exactly.",
	MPEGTS: "An MPEG transport stream cannot be cut exactly.",
	MPEGPS: "An MPEG program stream cannot be cut exactly.",
	ASF:    "Windows Media cannot be cut exactly.",
	WTV:    "Recordings of Windows Media Center cannot be cut exactly.",
	Ogg:    "Ogg cannot be cut exactly.",
	RM:     "RealMedia cannot be cut exactly.",
	DV:     "DV from a tape cannot be cut exactly.",
	MXF:    "MXF cannot be cut exactly.",
	H264:   "Raw H.264 cannot be cut exactly.",
	H265:   "Raw H.265 cannot be cut exactly.",

	MPEGVideo: "Raw MPEG video cannot be cut exactly.",
	MPEG4:     "Raw MPEG-4 video cannot be cut exactly.",
}

// KeyAt returns the last Key at or before a frame. If there is none, the file must be read from the
// start.
func (x Index) KeyAt(picture int) (Key, bool) {
	i := sort.Search(len(x.Keys), func(i int) bool { return x.Keys[i].Picture > picture })
	if i == 0 {
		return Key{}, false
	}
	return x.Keys[i-1], true
}

// after returns the first Key at or after a frame.
func (x Index) after(picture int) (Key, bool) {
	i := sort.Search(len(x.Keys), func(i int) bool { return x.Keys[i].Picture >= picture })
	if i == len(x.Keys) {
		return Key{}, false
	}
	return x.Keys[i], true
}

// Micros returns a frame's timestamp in the file, in microseconds.
func (x Index) Micros(picture int) int64 {
	return Rescale(x.Pictures[picture], x.TimeBase, Microseconds)
}

// Offset returns a frame's timestamp in the output, in ticks. ffmpeg subtracts the file's start
// time in the stream's time base.
func (x Index) Offset(picture int) int64 {
	return x.Pictures[picture] - Rescale(x.FileStart, Microseconds, x.TimeBase)
}

// PresentationTime returns when a frame is shown, relative to the start of the video, in units of
// 1/[Index.Clock] seconds. Past the last frame, it returns the end of the video.
func (x Index) PresentationTime(picture int) int64 {
	n := len(x.Pictures)
	if picture < n {
		return max(0, x.Offset(picture)) * x.TimeBase.Num
	}
	rate := x.Rate
	if !rate.Valid() {
		rate = Rational{DefaultFPS, 1}
	}
	last := max(1, Rescale(1, rate.Inverse(), x.TimeBase))
	if n > 1 {
		last = x.Pictures[n-1] - x.Pictures[n-2] // as long as the previous frame
	}
	return x.PresentationTime(n-1) + last*x.TimeBase.Num
}

// Clock returns the number of [Index.PresentationTime] units per second.
func (x Index) Clock() int64 { return x.TimeBase.Den }

const (
	mib       = 1 << 20
	readAhead = 2 * mib // the most that demuxers read past a range's last packet
)

// Needs returns the byte ranges that encoding a segment reads, sorted and disjoint. A sparse file
// of the full size with only these ranges encodes to the same output.
func (x Index) Needs(s Segment) []Span {
	if x.MPEG.ID != 0 {
		return []Span{x.ExtractSpan(s)}
	}
	spans := append([]Span{{0, mib}, {x.Size - mib, x.Size}, x.probed()}, x.Head...)
	from, to := int64(0), x.Size
	if k, ok := x.KeyAt(s.From); ok {
		from = x.seekStart(k) - mib
	}
	if k, ok := x.after(s.To); ok {
		to = k.Pos + readAhead
	}
	return JoinSpans(append(spans, Span{from, to}), x.Size)
}

// probed returns the packets that FFmpeg may read when it opens the file. It reads up to its limits of
// bytes and time if any track, such as bitmap subtitles, has not shown its parameters.
func (x Index) probed() Span {
	const longest = 10_000_000 // microseconds
	if len(x.Keys) == 0 || len(x.Pictures) == 0 {
		return Span{}
	}
	first := x.Keys[0].Pos
	span := Span{first, first + VideoProbeBytes + readAhead}
	if i := sort.Search(len(x.Keys), func(i int) bool { return x.Micros(x.Keys[i].Picture) >= x.Micros(0)+longest }); i < len(x.Keys) {
		span.To = min(span.To, x.Keys[i].Pos+mib)
	}
	return span
}

// earlySeek is how far ffmpeg seeks before the target in containers that are indexed by decoding
// time, in microseconds: 3/23 s.
const earlySeek = 130_435

// SeekMargin returns how far past a keyframe to seek, in microseconds, so that rounding does not land
// before it. The result is enough whether or not ffmpeg seeks early, and stays before the next
// keyframe. Half the gap would be too much in an AVI with only keyframes, where it rounds up to the
// next tick.
func (x Index) SeekMargin(k Key) int64 {
	gap := Rescale(k.Gap, x.TimeBase, Microseconds)
	if gap == 0 || gap > 2*earlySeek+10_000 {
		return earlySeek + 5_000
	}
	return gap / 3
}

// seekStart returns the first byte that ffmpeg may read when it seeks to a keyframe. It seeks early,
// so it may land on a previous keyframe if they are close together. The extra frames are dropped.
func (x Index) seekStart(k Key) int64 {
	at := x.Micros(k.Picture) + x.SeekMargin(k) - earlySeek
	i := sort.Search(len(x.Keys), func(i int) bool { return x.Micros(x.Keys[i].Picture) > at })
	if k.Open { // the demuxer of MP4 may choose the keyframe before
		i--
	}
	if i <= 0 {
		return 0
	}
	return x.Keys[i-1].Pos
}

// AudioSpans returns the byte ranges of a video that are read to encode its audio between from and to,
// in seconds from the start. Audio may be stored some distance from its video frames.
func (x Index) AudioSpans(from, to float64) []Span {
	const before, behind = 3, 2 // seconds
	picture := func(seconds float64) int {
		at := x.FileStart + int64(seconds*1e6)
		return sort.Search(len(x.Pictures), func(i int) bool { return x.Micros(i) >= at })
	}
	return x.Needs(Segment{From: picture(from - before), To: picture(to + behind)})
}

// CanCopy reports whether the video can be streamed as clips without encoding, to players that
// support its codec.
func (i Info) CanCopy() bool {
	film, ok := i.Video()
	return ok && film.Upright() && !film.Interlaced && !film.Color.Dolby() && i.Container.Uncuttable() == "" &&
		slices.Contains([]string{"h264", "hevc", "vp9", "av1"}, film.Codec)
}

// CanCopy is like [Info.CanCopy] but also checks the frames. A video trimmed on a phone still
// contains the frames before the cut, because its first frames depend on them, and a copy would
// show them.
func (x Index) CanCopy(i Info) bool {
	hidden := i.Container == MOV && (len(x.Keys) == 0 || x.Keys[0].Picture != 0)
	return i.CanCopy() && !hidden && !x.OpenGOP
}

// MaxLeading is the most frames that follow an open [Key] in the file but are shown before it.
const MaxLeading = 32

// ExtractSpan returns the bytes from which the frames of s are decoded.
func (x Index) ExtractSpan(s Segment) Span {
	const longestPacket = 1 << 17 // a keyframe may begin at the end of the packet at its Pos
	span := Span{0, x.Size}
	if k, ok := x.KeyAt(s.From); ok && k.Picture > 0 {
		span.From = k.Pos
	}
	if k, ok := x.after(s.To); ok {
		span.To = min(x.Size, k.Pos+longestPacket)
	}
	return span
}

// Approximates reports whether the rough index x shows the same frames as the exact one, and copies them only where
// that would.
func (x Index) Approximates(exact Index) bool {
	const slack = 2 // milliseconds
	cuts := map[int]bool{}
	for _, k := range exact.Keys {
		cuts[k.Picture] = true
	}
	return exact.Unfit == "" && x.TimeBase == exact.TimeBase &&
		slices.EqualFunc(x.Pictures, exact.Pictures, func(a, b int64) bool { return max(a-b, b-a) <= slack }) &&
		(x.OpenGOP || !slices.ContainsFunc(x.Keys, func(k Key) bool { return !cuts[k.Picture] }))
}
