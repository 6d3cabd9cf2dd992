package mp4

import (
	"bytes"
	"encoding/binary"
	"math"
	"slices"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/tagmap"
)

// oneEdit is the start of an edit list with one entry of 32-bit times.
const oneEdit = "\x00\x00\x00\x00\x00\x00\x00\x01"

// ReadGapless reads the gapless information of an AAC song from its edit list and the tag of iTunes.
func ReadGapless(r *binio.Reader) media.Gapless {
	index := find(r, box{to: r.Size}, "moov")
	sounds := slices.DeleteFunc(listTracks(r, index), func(a box) bool { return handlerOf(r, a) != "soun" })
	if len(sounds) != 1 || find(r, index, "mvex").kind != "" { // the tables do not list fragments
		return media.Gapless{}
	}
	table := find(r, sounds[0], "mdia", "minf", "stbl")
	movieUnit, _, ok := timeHeader(content(r, find(r, index, "mvhd")))
	unit, _, ok2 := timeHeader(content(r, find(r, sounds[0], "mdia", "mdhd")))
	total, _, ok3 := readDurations(r, find(r, table, "stts"))
	if !ok || !ok2 || !ok3 || string(r.Read(find(r, table, "stsd").from+12, 4)) != "mp4a" {
		return media.Gapless{}
	}
	g := media.Gapless{Rate: unit.Den, Total: total}
	tick := media.Rescale(1, movieUnit, unit)
	if edits := find(r, sounds[0], "edts", "elst"); edits.kind != "" {
		b := r.Read(edits.from, 16)
		if !bytes.HasPrefix(b, []byte(oneEdit)) {
			return media.Gapless{}
		}
		g.Delay, g.Samples = int64(binio.Uint(b[12:])), media.Rescale(int64(binio.Uint(b[8:12])), movieUnit, unit)
		if g.Samples+tick >= total-g.Delay { // the edit list is rounded, the packets' durations are not
			g.Samples = total - g.Delay
		}
	}
	tags, _ := ReadTags(r)
	if delay, samples, ok := tagmap.ParseITunSMPB(tags, total); ok && (g.Delay == 0 || g.Delay == delay) && (g.Samples == 0 || samples <= g.Samples+tick) {
		g.Delay, g.Samples = delay, samples
	}
	g.Skipped = g.Delay
	return g
}

// setEditLength makes the edit list in the moov box of a song exact. FFmpeg writes it in milliseconds,
// so the movie gets the time base of the audio. That is not done if there is a chapter track.
func setEditLength(g media.Gapless, moov []byte) {
	r := binio.NewReader(bytes.NewReader(moov), int64(len(moov)))
	index := find(r, box{to: r.Size}, "moov")
	in := func(path ...string) []byte { a := find(r, index, path...); return moov[a.from:a.to] }
	movie, track, edits := in("mvhd"), in("trak", "tkhd"), in("trak", "edts", "elst")
	if g.Samples <= 0 || g.Samples > math.MaxInt32 || len(listTracks(r, index)) != 1 || len(movie) < 20 || len(track) < 24 || len(edits) < 16 ||
		movie[0] != 0 || track[0] != 0 || !bytes.HasPrefix(edits, []byte(oneEdit)) {
		return
	}
	durations, header := in("trak", "mdia", "minf", "stbl", "stts"), in("trak", "mdia", "mdhd")
	if lost := g.Delay + g.Samples - g.Total; lost > 0 && len(durations) >= 16 && len(header) >= 20 && header[0] == 0 {
		if last := durations[len(durations)-8:]; binio.Uint(last[:4]) == 1 { // a copy's last packet ends with the rounded edit list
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
