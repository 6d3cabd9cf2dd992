package media

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
)

// Gapless says which of a song's decoded samples are music. MP3 and AAC encoders add silence at both
// ends. The zero value means that the file does not say.
type Gapless struct {
	Rate    int64 // samples per second of the counts below
	Delay   int64 // before the music
	Samples int64 // of music
	Total   int64 // in all packets
	Skipped int64 // the part of Delay that FFmpeg skips by itself
}

// Seconds converts a count of samples.
func (g Gapless) Seconds(samples int64) float64 { return float64(samples) / float64(max(g.Rate, 1)) }

// ReadGapless reads the gapless information of an MP3 or M4A song from its LAME header, its edit
// list, or the tag of iTunes. Without info.Streams, it ignores that tag in an MP3 with no header.
func ReadGapless(f io.ReaderAt, size int64, info Info) (g Gapless) {
	w := newFileReader(f, size)
	defer w.release()
	switch {
	case info.Kind != Audio:
	case info.Container == MP3:
		g = w.gaplessMP3(info)
	case info.Container == MOV:
		g = w.gaplessMP4()
	}
	if g.Rate <= 0 || g.Samples <= 0 || w.err != nil {
		return Gapless{}
	}
	return g
}

// parseITunSMPB reads the tag of iTunes. ok is false unless it fits a file of total samples: many
// programs copy it when they convert or cut a song.
func parseITunSMPB(tags Tags, total int64) (delay, samples int64, ok bool) {
	const slack, most = 1152, 16384 // samples
	var zero, before, after uint32
	_, err := fmt.Sscanf(tags.Get("itunsmpb"), "%x %x %x %x", &zero, &before, &after, &samples)
	left := total - int64(before) - samples
	return int64(before), samples, err == nil && samples > 0 && before < most && after < most && left >= 0 && left <= int64(after)+slack
}

func (g Gapless) iTunSMPB() string {
	const packet = 1024 // samples; the table of durations may shorten the last one
	padding := max(0, (g.Total+packet-1)/packet*packet-g.Delay-g.Samples)
	return fmt.Sprintf(" 00000000 %08X %08X %016X", g.Delay, padding, g.Samples) + strings.Repeat(" 00000000", 8)
}

// mp3DecoderDelay is how many samples every decoder adds to the encoder's delay.
const mp3DecoderDelay = 529

// Offsets in a LAME header (Mp3 Info Tag, revision 1).
const (
	lameGain  = 11 // 8 bytes of peak and gains
	lameDelay = 21 // 12 bits, and 12 bits of padding
	lameSum   = 34
)

func (w *fileReader) gaplessMP3(info Info) Gapless {
	tags, at, _ := w.listFrames()
	sound, _ := info.Audio()
	g := Gapless{Rate: int64(sound.SampleRate), Total: int64(math.Round(info.Duration * float64(sound.SampleRate)))}
	if first, ok := w.mpeg(at); ok {
		count, plausible := first.count(w, at)
		if !plausible {
			return Gapless{}
		}
		if count.present {
			g.Rate, g.Total = int64(first.rate), count.frames*int64(first.samples)
		}
		if g.Delay, g.Skipped = int64(count.delay), int64(count.delay); count.delay > 0 {
			g.Samples = g.Total - g.Delay - max(0, int64(count.padding)-mp3DecoderDelay)
		}
	}
	if delay, samples, ok := parseITunSMPB(tags, g.Total); ok && g.Delay <= mp3DecoderDelay {
		if delay < 2*mp3DecoderDelay-1 { // too short to include the decoder's delay, as iTunes counts it
			delay += mp3DecoderDelay
		}
		g.Delay, g.Samples = delay, min(samples, g.Total-delay)
	}
	return g
}

// patchLAME writes g into the LAME header that FFmpeg wrote. It also clears the gain there if the tags
// have none, since FFmpeg copies it from the input even if the volume changes.
func (w *fileReader) patchLAME(g Gapless, tags Tags) []Patch {
	at, _ := id3Size(w.read(0, id3Header))
	b := w.read(at, maxXingBytes)
	lame := bytes.Index(b, []byte("Lav"))
	if count, _, _ := readCount(b); count.delay == 0 || lame < 0 || lame+lameSum+2 > len(b) {
		return nil
	}
	old := bytes.Clone(b)
	delay := g.Delay - mp3DecoderDelay
	if padding := g.Total - delay - g.Samples; min(delay, padding) >= 0 && max(delay, padding) < 1<<12 {
		copy(b[lame+lameDelay:], []byte{byte(delay >> 4), byte(delay<<4 | padding>>8), byte(padding)})
	}
	if tags.Get("replaygain_track_gain")+tags.Get("replaygain_album_gain") == "" {
		clear(b[lame+lameGain:][:8])
	}
	if bytes.Equal(b, old) {
		return nil
	}
	var sum uint16 // CRC-16/ARC
	for _, c := range b[:lame+lameSum] {
		sum ^= uint16(c)
		for range 8 {
			sum = sum>>1 ^ 0xa001*(sum&1)
		}
	}
	binary.BigEndian.PutUint16(b[lame+lameSum:], sum)
	return []Patch{{Span{at, at + maxXingBytes}, b}}
}

// traks lists the tracks in a moov box.
func (w *fileReader) traks(index atom) []atom {
	return slices.DeleteFunc(w.children(index), func(a atom) bool { return a.kind != "trak" })
}

// handler returns the type of a track, such as soun.
func (w *fileReader) handler(trak atom) string {
	return string(w.read(w.descend(trak, "mdia", "hdlr").from+8, 4))
}

// oneEdit is the start of an edit list with one entry of 32-bit times.
const oneEdit = "\x00\x00\x00\x00\x00\x00\x00\x01"

func (w *fileReader) gaplessMP4() Gapless {
	index := w.descend(atom{to: w.size}, "moov")
	sounds := slices.DeleteFunc(w.traks(index), func(a atom) bool { return w.handler(a) != "soun" })
	if len(sounds) != 1 || w.descend(index, "mvex").kind != "" { // the tables do not list fragments
		return Gapless{}
	}
	table := w.descend(sounds[0], "mdia", "minf", "stbl")
	movieUnit, _, ok := TimeHeader(w.content(w.descend(index, "mvhd")))
	unit, _, ok2 := TimeHeader(w.content(w.descend(sounds[0], "mdia", "mdhd")))
	total, _, ok3 := w.readDurations(w.descend(table, "stts"))
	if !ok || !ok2 || !ok3 || string(w.read(w.descend(table, "stsd").from+12, 4)) != "mp4a" {
		return Gapless{}
	}
	g := Gapless{Rate: unit.Den, Total: total}
	tick := Rescale(1, movieUnit, unit)
	if edits := w.descend(sounds[0], "edts", "elst"); edits.kind != "" {
		b := w.read(edits.from, 16)
		if !bytes.HasPrefix(b, []byte(oneEdit)) {
			return Gapless{}
		}
		g.Delay, g.Samples = int64(bigEndian(b[12:])), Rescale(int64(bigEndian(b[8:12])), movieUnit, unit)
		if g.Samples+tick >= total-g.Delay { // the edit list is rounded, the packets' durations are not
			g.Samples = total - g.Delay
		}
	}
	tags, _ := w.listAtoms()
	if delay, samples, ok := parseITunSMPB(tags, total); ok && (g.Delay == 0 || g.Delay == delay) && (g.Samples == 0 || samples <= g.Samples+tick) {
		g.Delay, g.Samples = delay, samples
	}
	g.Skipped = g.Delay
	return g
}

// setEditLength makes the edit list in the moov box of a song exact. FFmpeg writes it in milliseconds,
// so the movie gets the time base of the audio. That is not done if there is a chapter track.
func (g Gapless) setEditLength(moov []byte) {
	w := plainReader(bytes.NewReader(moov), int64(len(moov)))
	index := w.descend(atom{to: w.size}, "moov")
	in := func(path ...string) []byte { a := w.descend(index, path...); return moov[a.from:a.to] }
	movie, track, edits := in("mvhd"), in("trak", "tkhd"), in("trak", "edts", "elst")
	if g.Samples <= 0 || g.Samples > math.MaxInt32 || len(w.traks(index)) != 1 || len(movie) < 20 || len(track) < 24 || len(edits) < 16 ||
		movie[0] != 0 || track[0] != 0 || !bytes.HasPrefix(edits, []byte(oneEdit)) {
		return
	}
	durations, header := in("trak", "mdia", "minf", "stbl", "stts"), in("trak", "mdia", "mdhd")
	if lost := g.Delay + g.Samples - g.Total; lost > 0 && len(durations) >= 16 && len(header) >= 20 && header[0] == 0 {
		if last := durations[len(durations)-8:]; bigEndian(last[:4]) == 1 { // a copy's last packet ends with the rounded edit list
			binary.BigEndian.PutUint32(last[4:], binary.BigEndian.Uint32(last[4:])+uint32(lost))
			binary.BigEndian.PutUint32(header[16:], uint32(g.Total+lost))
		}
	}
	binary.BigEndian.PutUint32(movie[12:], uint32(g.Rate))
	binary.BigEndian.PutUint32(edits[12:], uint32(g.Delay))
	for _, length := range [][]byte{movie[16:], track[20:], edits[8:]} {
		binary.BigEndian.PutUint32(length, uint32(g.Samples))
	}
}
