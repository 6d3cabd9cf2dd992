package mpeg

import (
	"bytes"
	"io"
	"slices"

	"malla/node/media"
	"malla/node/media/internal/demux"
)

// TracksChange reports whether samples of a transport stream show tracks that its start does not.
func TracksChange(r io.ReaderAt, i media.Info) bool {
	type track struct {
		pid    int
		format [2]byte
	}
	t := newTuner(i.Main().Programme)
	var first []tsEntry
	sent := map[track]bool{}
	changed, done := false, int64(0)
	for _, s := range slices.Concat([]media.Span{{From: 0, To: media.VideoProbeBytes}},
		clockSpans(i.Size), []media.Span{{From: i.Size - media.TailProbeBytes, To: i.Size}}) {
		s.From = max(s.From, done)
		if s.From >= s.To {
			continue
		}
		done = s.To
		err := eachTSPacket(io.NewSectionReader(r, s.From, s.To-s.From), func(p tsPacket) error {
			if t.take(p) && first == nil {
				first = t.entries
			}
			if pts, _ := p.stamps(); pts == nil {
				return nil
			}
			for _, e := range t.entries {
				if e.pid != p.pid() {
					continue
				}
				changed = changed || !slices.ContainsFunc(first, func(f tsEntry) bool { return f.pid == e.pid && f.format == e.format })
				if e.kind != "subtitle" && !e.isData(p) {
					sent[track{e.pid, e.format}] = true
				}
			}
			return nil
		})
		if err != nil {
			return false // a later read will report the error
		}
	}
	known, empty := 0, false
	for _, s := range i.Streams {
		if s.IsAudio() || s.IsVideo() {
			known++
		}
		empty = empty || s.Unused == media.Empty || s.Unused == "" && s.Codec == ""
	}
	return changed || empty && len(sent) > known
}

// isData reports whether a private track, of which p begins a frame, shows no sign of being audio.
// Such tracks hold Japanese captions or the position of a drone.
func (e tsEntry) isData(p tsPacket) bool {
	const private, audioID = 0x06, 0xc0
	registered := func(name string) bool { return bytes.Contains(e.raw, []byte(name)) }
	return e.format == [2]byte{private} && p.payload()[3]&0xe0 != audioID &&
		!slices.ContainsFunc([]string{"AC-3", "EAC3", "DTS", "Opus", "BSSD"}, registered)
}

// A tsTrack is a track that may move from one packet id to another.
type tsTrack struct {
	tsEntry
	number int
	out    io.WriteCloser // of its current piece, or nil
	offset int64          // added to its timestamps
	last   int64          // latest decoding time, with the offset; 0 before the first frame
}

// A tsSplitter writes each track of a programme to transport streams of its own, with a clock that
// never jumps.
type tsSplitter struct {
	*tuner
	pieces   *demux.PieceWriter
	tracks   []*tsTrack
	byPID    map[int]*tsTrack
	offsets  []int64 // of the current clock and of the one before
	now, end int64   // latest decoding time, and the end of the latest frame
}

// SplitTransport writes each track of a programme as pieces. Programme 0 means any.
func SplitTransport(w *demux.PieceWriter, r io.Reader, programme int) error {
	s := tsSplitter{tuner: newTuner(programme), pieces: w, end: tsOrigin}
	err := eachTSPacket(r, s.write)
	for _, t := range s.tracks {
		w.Close(&t.out)
	}
	w.OtherProgrammes = s.several
	return err
}

// reassign gives each entry of a new table the most similar track, or a new one.
func (s *tsSplitter) reassign() {
	s.byPID = map[int]*tsTrack{}
	free := slices.Clone(s.tracks)
	for _, alike := range []func(a, b tsEntry) bool{
		func(a, b tsEntry) bool { return a.language == b.language && a.pid == b.pid },
		func(a, b tsEntry) bool { return a.language == b.language && a.format == b.format },
		func(a, b tsEntry) bool { return a.language == b.language },
		func(a, b tsEntry) bool { return a.pid == b.pid },
		func(a, b tsEntry) bool { return true },
	} {
		for _, e := range s.entries {
			at := slices.IndexFunc(free, func(t *tsTrack) bool {
				return t.kind == e.kind && (e.kind != "subtitle" || t.format == e.format) && alike(t.tsEntry, e)
			})
			if at < 0 || s.byPID[e.pid] != nil {
				continue
			}
			t := free[at]
			if t.format != e.format || t.kind == "audio" && t.pid != e.pid { // its channels may differ too
				s.pieces.Close(&t.out)
			}
			t.tsEntry, s.byPID[e.pid], free = e, t, slices.Delete(free, at, at+1)
		}
	}
	for _, e := range s.entries {
		if s.byPID[e.pid] == nil && len(s.tracks) < maxSplicedTracks {
			s.byPID[e.pid] = &tsTrack{tsEntry: e, number: len(s.tracks)}
			s.tracks = append(s.tracks, s.byPID[e.pid])
		}
	}
}

const maxSplicedTracks = 24

// Packet ids in a piece.
const (
	pieceTable = 0x20
	pieceTrack = 0x21
)

func (s *tsSplitter) write(p tsPacket) error {
	if s.take(p) {
		s.reassign()
	}
	t := s.byPID[p.pid()]
	if t == nil {
		return nil
	}
	if pts, dts := p.stamps(); pts != nil && (t.kind != "subtitle" || s.offsets != nil) {
		shown, due := readStamp(pts), readStamp(dts)
		s.advance(t, shown, due)
		writeStamp(pts, shown+t.offset)
		writeStamp(dts, due+t.offset)
		if t.out == nil {
			s.begin(t)
		}
	}
	if t.out != nil {
		p[1], p[2] = p[1]&0xe0, pieceTrack
		s.pieces.Write(t.out, p)
	}
	return s.pieces.Err
}

// advance chooses the offset for a frame, and moves the clock to it.
func (s *tsSplitter) advance(t *tsTrack, shown, due int64) {
	with := func(offset int64) int64 { return (due + offset) & (tsWrap - 1) }
	if t.kind == "subtitle" {
		t.offset = s.offsets[0]
		if with(t.offset) < s.now-tsSkew || with(t.offset) > s.now+tsPause {
			t.offset = s.now - due // some stations send them with another clock
		}
		return
	}
	step := with(t.offset) - t.last
	if t.last == 0 || step < -Second/4 || step > Second {
		at := slices.IndexFunc(s.offsets, func(offset int64) bool {
			return with(offset) >= max(t.last-Second/2, s.now-tsSkew) && with(offset) <= s.now+tsPause
		})
		if at < 0 {
			s.offsets, at = append([]int64{s.end - shown}, s.offsets[:min(1, len(s.offsets))]...), 0
		}
		t.offset, step = s.offsets[at], 0
		if t.kind == "audio" && with(t.offset)-t.last > tsPause {
			s.pieces.Close(&t.out) // FFmpeg would skip the pause
		}
	}
	t.last = with(t.offset)
	s.now = max(s.now, t.last)
	if t.kind == "audio" && slices.ContainsFunc(s.entries, func(e tsEntry) bool { return e.kind == "video" }) {
		step = 0 // audio comes in batches, and the video tells the end better
	}
	s.end = max(s.end, t.last+min((shown-due)&(tsWrap-1), Second)+step)
}

// begin starts a piece with the tables that describe its track.
func (s *tsSplitter) begin(t *tsTrack) {
	piece := media.Piece{Track: t.number}
	if t.kind == "subtitle" {
		piece.Subtitles = media.Stream{Type: t.kind, Codec: "dvb_subtitle", Language: t.language}
		if t.format[0] == tsDiscSubtitles {
			piece.Subtitles.Codec = "hdmv_pgs_subtitle"
		}
	}
	t.out = s.pieces.Add(piece)
	n := len(s.descriptors)
	s.pieces.Write(t.out, tablePackets(0, 0, []byte{0, 1, 0xe0, pieceTable}))
	s.pieces.Write(t.out, tablePackets(pieceTable, 2,
		slices.Concat([]byte{0xff, 0xff, 0xf0 | byte(n>>8), byte(n)}, s.descriptors, []byte{t.raw[0], 0xe0, pieceTrack}, t.raw[3:])))
}
