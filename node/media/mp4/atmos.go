package mp4

import (
	"slices"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/mpegaudio"
)

// atmosComplexity returns [mpegaudio.AtmosComplexity] for the first sample of a track.
func atmosComplexity(r *binio.Reader, trak box) int {
	const longestSample = 64 << 10
	if firstEntry(r, trak).kind != "ec-3" {
		return 0
	}
	table := find(r, trak, "mdia", "minf", "stbl")
	at := fieldAt(r, find(r, table, "stco"), 8)
	if wide := find(r, table, "co64"); wide.kind != "" {
		at = binio.Uint(r.Read(wide.from+8, 8))
	}

	sizes := find(r, table, "stsz")
	size := fieldAt(r, sizes, 4)
	if size == 0 { // they differ
		size = fieldAt(r, sizes, 12)
	}
	return mpegaudio.AtmosComplexity(r.ReadUpTo(int64(at), int(min(size, longestSample))))
}

// addAtmosMark repeats in the dec3 box what the frames say (ETSI TS 103 420, annex C). Players look only there, and
// older FFmpegs leave it out.
func (e *movieEditor) addAtmosMark(trak box) {
	complexity := atmosComplexity(e.file, trak)
	if complexity == 0 {
		return
	}
	path := e.sampleEntry(trak)
	within := path[len(path)-1]
	within.from += soundEntrySize(e.file, within)
	if wave := find(e.file, within, "wave"); wave.kind != "" { // QuickTime
		within, path = wave, append(path, wave)
	}

	config := find(e.file, within, "dec3")
	old := content(e.file, config)
	if marked := withAtmosMark(old, byte(complexity)); marked != nil {
		e.insert(append(path, config), config.to, marked[len(old):])
		e.replacements = append(e.replacements, media.Patch{Span: media.Span{From: config.from, To: config.to}, Data: marked[:len(old)]})
	}
}

// soundEntrySize returns the number of bytes before the boxes in the sample entry of an audio track.
func soundEntrySize(r *binio.Reader, entry box) int64 {
	version := min(fieldAt(r, entry, 8)>>16, 2)
	return []int64{28, 44, 64}[version]
}

// withAtmosMark returns the longer content of a dec3 box with one independent substream (ETSI TS 102 366, section F.6).
// It returns nil if the box has the mark, or is of another form. Some FFmpegs, such as 7.1, put two bits too many before
// the number of dependent substreams.
func withAtmosMark(config []byte, complexity byte) []byte {
	const fixed = 4 // bytes up to the reserved bits
	if len(config) <= fixed || config[1]&7 != 0 {
		return nil
	}
	for _, reserved := range []int{3, 5} {
		bits := binio.Bits{Data: config, At: 8*fixed + reserved}
		tail := []byte{0}
		if dependents := bits.Take(4); dependents > 0 {
			tail = binio.Pack(uint16(dependents<<9 | bits.Take(9))) // and their channels
		} else {
			bits.At++
		}
		if (bits.At+7)/8 == len(config) {
			return slices.Concat(config[:fixed], tail, []byte{1, complexity})
		}
	}
	return nil
}
