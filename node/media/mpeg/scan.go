package mpeg

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"

	"malla/node/media"
	"malla/node/media/mpegaudio"
)

// A Scan holds what only the headers of all packets of a file reveal.
type Scan struct {
	// Pause is the longest time in seconds for which a track of an MPEG stream is missing, as opposed
	// to a jump of the clock.
	Pause float64

	// Skipped is the most seconds that the timestamps of a track skip in all. FFmpeg closes the long jumps among them.
	Skipped float64

	// AACChanges means that an AAC track changes its channels or its sample rate. MP4 and Matroska
	// store those only once, so such a track cannot be copied into them.
	AACChanges bool

	// FalseJumps means that the clock of a transport stream never jumps, although it may seem so: the
	// audio overlaps, or its packets change their duration.
	FalseJumps bool
}

// ScanPackets reads all of an MPEG stream or an ADTS file, and nothing of other files. Its errors are
// those of r.
func ScanPackets(r io.Reader, i media.Info) (Scan, error) {
	s := scanner{tracks: map[int]*scannedTrack{}}
	var err error
	switch i.Container {
	case media.MPEGTS:
		err = s.transport(r, i.Main().Programme)
	case media.MPEGPS:
		err = eachUnit(r, s.programPacket)
	case media.AAC:
		err = eachUnit(r, s.adtsFrame)
	}
	if !s.restarts {
		s.Pause = max(s.Pause, s.outage)
	}
	s.FalseJumps = i.Container == media.MPEGTS && !s.restarts && s.jump <= s.Pause && (s.AACChanges || s.overlaps && i.Kind == media.Video)
	return s.Scan, err
}

type scanner struct {
	Scan
	tracks   map[int]*scannedTrack // packet id or stream id -> track
	outage   float64               // longest time without any track, in seconds
	restarts bool                  // the clock jumps back
	overlaps bool                  // an audio track stands still or steps back
	jump     float64               // longest step of any track, in seconds
}

type scannedTrack struct {
	timed       bool
	since, last int64    // decoding times of its latest stretch without a jump
	shown       int64    // the latest presentation time in that stretch
	format      uint32   // see [mpegaudio.ADTSFrame]
	skipped     float64  // seconds in all its jumps ahead
	gap         [2]int64 // decoding times before and after its latest jump ahead
}

func (s *scanner) track(id int) *scannedTrack {
	if s.tracks[id] == nil {
		s.tracks[id] = &scannedTrack{}
	}
	return s.tracks[id]
}

func (s *scanner) transport(r io.Reader, programme int) error {
	const adts = 0x0f
	t := newTuner(programme)
	return eachTSPacket(r, func(p tsPacket) error {
		t.take(p)
		pts, dts := p.stamps()
		if dts == nil {
			return nil
		}
		for _, e := range t.entries {
			if e.pid != p.pid() || e.kind == "subtitle" || len(s.tracks) > media.MaxStreams {
				continue
			}
			track, due := s.track(e.pid), readStamp(dts)
			if track.timed && due < track.last+Second/2000 {
				s.overlaps, s.restarts = s.overlaps || e.kind == "audio", s.restarts || e.kind == "video"
			}
			s.advance(track, due, readStamp(pts))
			if b := p.payload(); e.format[0] == adts {
				s.compareFormat(track, b[min(len(b), 9+int(b[8])):])
			}
		}
		return nil
	})
}

// eachUnit calls take with the next bytes of r, and skips as many as it returns.
func eachUnit(r io.Reader, take func([]byte) int) error {
	const ahead = 8200 // the longest ADTS frame and the next header
	in := bufio.NewReaderSize(r, 256<<10)
	for {
		b, err := in.Peek(ahead)
		if len(b) > 0 && (err == nil || errors.Is(err, io.EOF)) {
			_, err = in.Discard(take(b))
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// programPacket reads a packet of a program stream (ISO/IEC 13818-1, section 2.4.3.6, and 11172-1,
// section 2.4.3.3).
func (s *scanner) programPacket(b []byte) (length int) {
	const pack, private, firstAudio, lastVideo, firstDVDAudio = 0xba, 0xbd, 0xc0, 0xef, 0x80
	if len(b) < 10+255 || string(b[:3]) != "\x00\x00\x01" || b[3] <= pack {
		return 1
	}
	id := int(b[3])
	if sub := int(b[9+int(b[8])]); id == private && sub >= firstDVDAudio {
		id = private<<8 | sub
	} else if id < firstAudio || id > lastVideo {
		id = 0
	}
	if pts, dts := programStamps(b); id != 0 && dts != nil {
		s.advance(s.track(id), readStamp(dts), readStamp(pts))
	}
	return 6 + int(binary.BigEndian.Uint16(b[4:]))
}

// adtsFrame reads a frame that another one follows. A lone header may be part of a tag.
func (s *scanner) adtsFrame(b []byte) (length int) {
	length, format := mpegaudio.ADTSFrame(b)
	if _, next := mpegaudio.ADTSFrame(b[min(length, len(b)):]); length == 0 || next != format {
		return 1
	}
	s.compareFormat(s.track(0), b)
	return length
}

func (s *scanner) compareFormat(t *scannedTrack, frame []byte) {
	if length, format := mpegaudio.ADTSFrame(frame); length > 0 {
		s.AACChanges = s.AACChanges || t.format != 0 && t.format != format
		t.format = format
	}
}

// advance moves a track to the decoding and the presentation time of a packet. A jump is a pause once another track has
// played through it. So is one that frames are reordered across: FFmpeg would close it too late, and drop what follows.
func (s *scanner) advance(t *scannedTrack, due, shown int64) {
	const slack = tsSkew / 2
	switch step := due - t.last; {
	case !t.timed:
		t.since = due
	case step < -slack:
		t.since, t.shown, t.gap, s.restarts = due, shown, [2]int64{}, true
	case step > slack:
		t.gap = [2]int64{t.last, due}
		t.since, s.jump = due, max(s.jump, float64(step)/Second)
		t.skipped += float64(step) / Second
		s.Skipped = max(s.Skipped, t.skipped)
		if step <= tsPause { // a longer one is probably a cut, not lost reception
			s.outage = max(s.outage, float64(step)/Second)
		}
		if due <= t.shown && t.shown <= due+slack {
			s.Pause = max(s.Pause, float64(step)/Second)
		}
	}
	t.timed, t.last, t.shown = true, due, max(t.shown, shown)
	for _, other := range s.tracks {
		if from, to := other.gap[0], other.gap[1]; t.since <= from+slack && due >= to-slack {
			s.Pause = max(s.Pause, float64(to-from)/Second)
		}
	}
}
