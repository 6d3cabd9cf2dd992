package media

import (
	"bytes"
	"io"
	"slices"
)

// tracksChange reports whether samples of a transport stream show tracks that its start does not.
func tracksChange(r io.ReaderAt, i Info) bool {
	type track struct {
		pid    int
		format [2]byte
	}
	t := newTuner(i.Main().Programme)
	var first []tsEntry
	sent := map[track]bool{}
	changed, done := false, int64(0)
	for _, s := range slices.Concat([]Span{{0, videoProbeBytes}}, clockSpans(i.Size), []Span{{i.Size - tailProbeBytes, i.Size}}) {
		if s.From = max(s.From, done); s.From >= s.To {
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
		empty = empty || s.Unused == Empty || s.Unused == "" && s.Codec == ""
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

// Times in a transport stream.
const (
	tsSecond = 90_000
	tsWrap   = 1 << 33
	tsOrigin = 100 * tsSecond // time of the first frame in pieces, so that none is negative
	tsPause  = 10 * tsSecond  // a longer gap in all tracks is a jump of the clock, as in FFmpeg
	tsSkew   = 3 * tsSecond   // how far a track may lag behind the others
)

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
	pieces   *pieceWriter
	tracks   []*tsTrack
	byPID    map[int]*tsTrack
	offsets  []int64 // of the current clock and of the one before
	now, end int64   // latest decoding time, and the end of the latest frame
}

func (p *pieceWriter) splitTransport(r io.Reader, programme int) error {
	s := tsSplitter{tuner: newTuner(programme), pieces: p, end: tsOrigin}
	err := eachTSPacket(r, s.write)
	for _, t := range s.tracks {
		p.close(&t.out)
	}
	p.OtherProgrammes = s.several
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
				s.pieces.close(&t.out)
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
		s.pieces.write(t.out, p)
	}
	return s.pieces.err
}

// advance chooses the offset for a frame, and moves the clock to it.
func (s *tsSplitter) advance(t *tsTrack, shown, due int64) {
	with := func(offset int64) int64 { return (due + offset) & (tsWrap - 1) }
	if t.kind == "subtitle" {
		if t.offset = s.offsets[0]; with(t.offset) < s.now-tsSkew || with(t.offset) > s.now+tsPause {
			t.offset = s.now - due // some stations send them with another clock
		}
		return
	}
	step := with(t.offset) - t.last
	if t.last == 0 || step < -tsSecond/4 || step > tsSecond {
		at := slices.IndexFunc(s.offsets, func(offset int64) bool {
			return with(offset) >= max(t.last-tsSecond/2, s.now-tsSkew) && with(offset) <= s.now+tsPause
		})
		if at < 0 {
			s.offsets, at = append([]int64{s.end - shown}, s.offsets[:min(1, len(s.offsets))]...), 0
		}
		if t.offset, step = s.offsets[at], 0; t.kind == "audio" && with(t.offset)-t.last > tsPause {
			s.pieces.close(&t.out) // FFmpeg would skip the pause
		}
	}
	t.last = with(t.offset)
	s.now = max(s.now, t.last)
	if t.kind == "audio" && slices.ContainsFunc(s.entries, func(e tsEntry) bool { return e.kind == "video" }) {
		step = 0 // audio comes in batches, and the video tells the end better
	}
	s.end = max(s.end, t.last+min((shown-due)&(tsWrap-1), tsSecond)+step)
}

// begin starts a piece with the tables that describe its track.
func (s *tsSplitter) begin(t *tsTrack) {
	piece := Piece{Track: t.number}
	if t.kind == "subtitle" {
		piece.Subtitles = Stream{Type: t.kind, Codec: "dvb_subtitle", Language: t.language}
		if t.format[0] == tsDiscSubtitles {
			piece.Subtitles.Codec = "hdmv_pgs_subtitle"
		}
	}
	t.out = s.pieces.add(piece)
	n := len(s.descriptors)
	s.pieces.write(t.out, tablePackets(0, 0, []byte{0, 1, 0xe0, pieceTable}))
	s.pieces.write(t.out, tablePackets(pieceTable, 2,
		slices.Concat([]byte{0xff, 0xff, 0xf0 | byte(n>>8), byte(n)}, s.descriptors, []byte{t.raw[0], 0xe0, pieceTrack}, t.raw[3:])))
}

func readStamp(b []byte) int64 {
	return int64(b[0]>>1&7)<<30 | int64(b[1])<<22 | int64(b[2]>>1)<<15 | int64(b[3])<<7 | int64(b[4]>>1)
}

func writeStamp(b []byte, t int64) {
	copy(b, []byte{b[0]&0xf1 | byte(t>>29)&0x0e, byte(t >> 22), byte(t>>14) | 1, byte(t >> 7), byte(t<<1) | 1})
}
