package media

import (
	"cmp"
	"errors"
	"io"
	"slices"
)

// FFmpeg learns the tracks of a file from its start. A spliced file has others later: it is a chained
// Ogg file, or a transport stream whose tracks move, change their codec or begin late. Such a file is
// split into pieces that are ordinary files.

// LooksSpliced reports whether the file that i describes is probably spliced. It reads only the spans
// of its [Outline].
func LooksSpliced(r io.ReaderAt, i Info) bool {
	switch i.Container {
	case Ogg:
		return plainReader(r, i.Size).isChained()
	case MPEGTS:
		return tracksChange(r, i)
	}
	return false
}

// IsSpliced reports whether the file must be split and joined before FFmpeg can read all of it. Where
// traits are not stored, it still does so if FFmpeg would not find one of the tracks.
func (i Info) IsSpliced() bool {
	return slices.ContainsFunc(i.Streams, func(s Stream) bool { return s.Spliced || s.Index >= MaxStreams && i.Container == MPEGTS })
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
	main := i.mainTraits()
	main.Spliced, main.Programme = true, programme
	i.computeBitRate()
}

// A Piece is a link of an Ogg file, or a part of one track of a transport stream. The pieces of a
// transport stream share a clock.
type Piece struct {
	Track     int    // the same for pieces that continue each other
	Subtitles Stream // zero for audio and video, which the caller must probe
}

// Pieces is the result of [Split].
type Pieces struct {
	All             []Piece // in the order of their start
	OtherProgrammes bool    // some were left out
}

// A pieceWriter creates the pieces of a spliced file.
type pieceWriter struct {
	Pieces
	create func(n int) (io.WriteCloser, error)
	err    error // the first; nothing is written after it
}

// maxPieces is enough for the songs of three days.
const maxPieces = 1500

// ErrPieces means that a file has too many pieces.
var ErrPieces = errors.New("too many pieces")

// Split reads the spliced file that i describes, and writes its n-th piece to the result of create,
// which it closes.
func Split(r io.Reader, i Info, create func(n int) (io.WriteCloser, error)) (*Pieces, error) {
	p := &pieceWriter{create: create}
	var err error
	if i.Container == Ogg {
		err = p.splitOgg(r)
	} else {
		err = p.splitTransport(r, i.Main().Programme)
	}
	return &p.Pieces, cmp.Or(err, p.err)
}

func (p *pieceWriter) add(piece Piece) (out io.WriteCloser) {
	if len(p.All) == maxPieces {
		p.err = ErrPieces
	}
	if p.err == nil {
		out, p.err = p.create(len(p.All))
		p.All = append(p.All, piece)
	}
	return out
}

func (p *pieceWriter) write(out io.Writer, b []byte) {
	if p.err == nil {
		_, p.err = out.Write(b)
	}
}

func (p *pieceWriter) close(out *io.WriteCloser) {
	if *out != nil {
		p.err = cmp.Or(p.err, (*out).Close())
		*out = nil
	}
}
