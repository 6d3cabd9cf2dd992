package media

import (
	"errors"
	"slices"
)

// A Piece is a link of an Ogg file, or a part of one track of a transport stream. The pieces of a
// transport stream share a clock.
type Piece struct {
	Track     int    // the same for pieces that continue each other
	Subtitles Stream // zero for audio and video, which the caller must probe
}

// Pieces is the result of mediafile.Split.
type Pieces struct {
	All             []Piece // in the order of their start
	OtherProgrammes bool    // some were left out
}

// ErrPieces means that a file has too many pieces.
var ErrPieces = errors.New("too many pieces")

// IsSpliced reports whether the file must be split and joined before FFmpeg can read all of it. Where
// traits are not stored, it still does so if FFmpeg would not find one of the tracks.
func (i Info) IsSpliced() bool {
	return slices.ContainsFunc(i.Streams, func(s Stream) bool { return s.Spliced || s.Index >= MaxStreams && !s.IsFile() && i.Container == MPEGTS })
}

// SetJoinedTracks describes a spliced file by the tracks that its pieces form.
func (i *Info) SetJoinedTracks(tracks []Stream, p *Pieces) {
	programme, rest := i.Main().Programme, slices.Clone(i.Streams)
	played := func(s Stream) bool { return s.IsVideo() || s.IsAudio() || s.IsBitmap() }
	i.Streams, i.Duration, i.Estimated, i.Measured, i.BitRate = nil, 0, false, true, 0
	for n, t := range tracks {
		t.Index = MaxStreams + n
		if at := slices.IndexFunc(rest, func(s Stream) bool { return played(s) && s.Type == t.Type }); at >= 0 {
			t.Index = rest[at].Index
			rest = slices.Delete(rest, at, at+1)
		}
		if t.IsVideo() {
			i.Kind = Video
		}
		i.Streams, i.Duration = append(i.Streams, t), max(i.Duration, t.Start+t.Duration)
	}
	for _, s := range rest {
		if !played(s) && (s.Unused == "" || s.Unused == OtherProgramme && p.OtherProgrammes) {
			i.Streams = append(i.Streams, s)
		}
	}
	main := i.MainTraits()
	main.Spliced, main.Programme = true, programme
	i.ComputeBitRate()
}
