package mp4

import (
	"encoding/binary"
	"slices"
	"strings"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/internal/demux"
)

// CameraData returns a copy of a file in which only the data tracks have samples. It is nil if there are none, and tags can
// hold all other metadata. ok is false if the file is damaged or fragmented, or the copy would have more than
// [media.MaxCameraData] bytes.
func CameraData(r *binio.Reader) (data []byte, ok bool) {
	top, ok := boxesIn(r, 0, r.Size)
	moov := findOnly(r, box{to: r.Size}, "moov")
	parts, whole := boxesIn(r, moov.from, moov.to)
	if !ok || !whole || moov.kind == "" || findOnly(r, moov, "mvex").kind != "" {
		return nil, false
	}
	c := &cameraCopy{file: r, room: media.MaxCameraData}
	head := c.copyOf(find(r, box{to: r.Size}, "ftyp"))
	c.start = len(head) + 8
	var index, tail []byte
	hasTracks := false
	for _, a := range parts {
		if a.kind == "trak" && isCameraTrack(r, a) {
			index, hasTracks = append(index, c.moveTrack(a)...), true
		} else {
			index = append(index, c.withoutSamples(a, "trak", "mdia", "minf", "stbl")...)
		}
	}
	for _, a := range top {
		if !slices.Contains(strings.Fields(structure[""]), a.kind) {
			tail = append(tail, c.copyOf(a)...)
		}
	}
	if c.room < 0 || r.Err != nil {
		return nil, false
	}
	x := &demux.Extras{File: r}
	if AddExtras(x); !hasTracks && !slices.ContainsFunc(x.All, func(one media.Extra) bool { return !one.Text }) {
		return nil, true
	}
	return slices.Concat(head, encodeBox("mdat", c.samples), encodeBox("moov", index), tail), true
}

// isCameraTrack reports whether a track has data that no other container has a place for.
func isCameraTrack(r *binio.Reader, trak box) bool {
	return isCameraHandler(string(r.Read(findOnly(r, trak, "mdia", "hdlr").from+8, 4)))
}

func isCameraHandler(handler string) bool {
	return !slices.Contains([]string{"vide", "soun", "sbtl", "subt", "subp", "clcp", "text", "tmcd"}, handler)
}

// A cameraCopy holds the state of [CameraData].
type cameraCopy struct {
	file    *binio.Reader
	room    int64 // bytes that may still be read; negative after any failure
	start   int   // offset of the samples in the result
	samples []byte
}

func (c *cameraCopy) read(from, to int64) []byte {
	if c.room -= to - from; c.room < 0 {
		return nil
	}
	data := c.file.Read(from, int(to-from))
	if int64(len(data)) != to-from {
		c.room = -1
	}
	return data
}

// copyOf returns a whole box, or nil if it is missing or padding.
func (c *cameraCopy) copyOf(a box) []byte {
	if a.kind == "" || isPadding(a.kind) {
		return nil
	}
	return encodeBox(a.kind, c.read(a.from, a.to))
}

// withoutSamples returns a whole box. The sample table at the end of the path, which begins with that box, is emptied.
func (c *cameraCopy) withoutSamples(a box, path ...string) []byte {
	switch {
	case a.kind == "edts":
		return nil
	case a.kind != path[0]:
		return c.copyOf(a)
	case len(path) == 1:
		none := make([]byte, 8)
		return encodeBox(a.kind, c.copyOf(find(c.file, a, "stsd")),
			encodeBox("stts", none), encodeBox("stsc", none), encodeBox("stsz", none, none[:4]), encodeBox("stco", none))
	}
	var parts [][]byte
	for _, child := range children(c.file, a) {
		parts = append(parts, c.withoutSamples(child, path[1:]...))
	}
	return encodeBox(a.kind, parts...)
}

// moveTrack adds the samples of a track to c.samples, and returns the track with their new offsets.
func (c *cameraCopy) moveTrack(trak box) []byte {
	moved, table := c.read(trak.from, trak.to), findOnly(c.file, trak, "mdia", "minf", "stbl")
	all, ok := c.samplesOf(table)
	if !ok || c.room < 0 {
		c.room = -1
		return nil
	}
	places := map[uint64]uint64{} // old offset -> new one
	for _, sample := range all {
		places[uint64(sample.Pos)] = uint64(c.start + len(c.samples))
		c.samples = append(c.samples, c.read(sample.Pos, sample.Pos+int64(uint32(sample.Size)))...)
	}
	offsets, width := findOnly(c.file, table, "stco"), int64(4)
	if offsets.kind == "" {
		offsets, width = findOnly(c.file, table, "co64"), 8
	}
	for at := offsets.from + 8; at+width <= offsets.to; at += width {
		field := moved[at-trak.from:][:width]
		copy(field, binary.BigEndian.AppendUint64(nil, places[binio.Uint(field)])[8-width:])
	}
	return encodeBox("trak", moved)
}

// samplesOf returns the offsets and sizes of the samples in a table.
func (c *cameraCopy) samplesOf(table box) (all []demux.Packet, ok bool) {
	const entry = 16 // bytes that each sample counts as at least, so that empty ones are limited too
	sizes := findOnly(c.file, table, "stsz")
	each, count := fieldAt(c.file, sizes, 4), int64(fieldAt(c.file, sizes, 8))
	if c.room -= entry * count; c.room < 0 || sizes.kind == "" {
		return nil, false
	}
	if all = sampleSizes(c.file, table); each != 0 {
		all = slices.Repeat([]demux.Packet{{Size: int32(each)}}, int(count))
	}
	return all, int64(len(all)) == count && (count == 0 || sampleOffsets(c.file, table, all))
}
