package mp4

import (
	"bytes"
	"encoding/binary"
	"strconv"
	"strings"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/tagmap"
)

// maxMoovSize is the size in bytes of the largest moov box that is rewritten.
const maxMoovSize = 64 << 20

// WriteTags replaces the iTunes tag list. It leaves a list with keys alone, as phones write it: there
// FFmpeg keeps every tag.
func WriteTags(r *binio.Reader, tags tagmap.Tags, g media.Gapless) []media.Patch {
	index := find(r, box{to: r.Size}, "moov")
	if index.kind == "" || index.to-index.from > maxMoovSize || find(r, index, "udta", "meta", "keys").kind != "" {
		return nil
	}
	others := func(a box, skip func(kind string) bool) (boxes []byte) {
		for _, child := range children(r, a) {
			if !skip(child.kind) {
				boxes = append(boxes, encodeBox(child.kind, r.Read(child.from, int(child.to-child.from)))...)
			}
		}
		return boxes
	}
	items := append(encodeItems(tags), others(find(r, index, "udta", "meta", "ilst"), func(kind string) bool { return kind != "covr" && kind != "\xa9too" })...)
	if g.Samples > 0 {
		items = append(items, freeformItem("iTunSMPB", tagmap.FormatITunSMPB(g))...)
	}
	meta := encodeBox("meta", make([]byte, 4), encodeBox("hdlr", make([]byte, 8), []byte("mdirappl"), make([]byte, 9)), encodeBox("ilst", items))
	userData := encodeBox("udta", meta, others(find(r, index, "udta"), func(kind string) bool { return kind == "meta" }))
	p := media.Patch{Span: media.Span{From: index.from - 8, To: index.to},
		Data: encodeBox("moov", others(index, func(kind string) bool { return kind == "udta" }), userData)}
	setEditLength(g, p.Data)
	if inFront := find(r, box{to: r.Size}, "mdat").kind == ""; inFront && !shiftChunkOffsets(p.Data, p.Growth()) {
		return nil
	}
	return []media.Patch{p}
}

// encodeItems returns t as items of an iTunes tag list.
func encodeItems(t tagmap.Tags) (all []byte) {
	for _, tag := range t.Joined("track", "disc") {
		all = append(all, encodeItem(tag)...)
	}
	for _, tag := range t {
		all = append(all, tag.Atom...)
	}
	return all
}

// Data types of iTunes items.
const (
	binaryItem  = 0
	textItem    = 1
	integerItem = 21
)

// encodeItem returns t in its own atom if it has one that can hold the value, and else in a freeform one.
func encodeItem(t tagmap.Tag) []byte {
	kind, _, _ := strings.Cut(t.Place().Atoms, " ")
	switch size := tagmap.NumberSize(kind); {
	case kind == "trkn" || kind == "disk":
		first, second, _ := strings.Cut(t.Value, "/")
		if n, of := media.Text(first).Count(1<<15-1), media.Text(second).Count(1<<15-1); n > 0 && (of > 0 || second == "") {
			return encodeBox(kind, dataBox(binaryItem, []byte{0, 0, byte(n >> 8), byte(n), byte(of >> 8), byte(of), 0, 0}))
		}
	case size > 0:
		whole, _, _ := strings.Cut(t.Value, ".")
		if n, err := strconv.ParseUint(whole, 10, 8*size-1); err == nil {
			return encodeBox(kind, dataBox(integerItem, binary.BigEndian.AppendUint64(nil, n)[8-size:]))
		}
	case kind != "":
		return encodeBox(kind, dataBox(textItem, []byte(t.Value)))
	}
	return freeformItem(t.CustomName(), t.Value)
}

func dataBox(kind byte, value []byte) []byte { return encodeBox("data", []byte{3: kind, 7: 0}, value) }

func freeformItem(name, value string) []byte {
	return encodeBox("----", encodeBox("mean", make([]byte, 4), []byte("com.apple.iTunes")),
		encodeBox("name", make([]byte, 4), []byte(name)), dataBox(textItem, []byte(value)))
}

// shiftChunkOffsets adds by to all chunk offsets in a moov box (ISO/IEC 14496-12, section 8.7.5).
func shiftChunkOffsets(index []byte, by int64) bool {
	return moveChunks(index, func(at int64) int64 { return at + by })
}

// moveChunks is like [shiftChunkOffsets] for chunks that move by different amounts.
func moveChunks(index []byte, moved func(at int64) int64) bool {
	r := binio.NewReader(bytes.NewReader(index), int64(len(index)))
	all, ok := boxesIn(r, 8, r.Size)
	for _, a := range all {
		if a.kind != "trak" {
			continue
		}
		media, found := onlyChild(r, a, "mdia")
		info, found2 := onlyChild(r, media, "minf")
		table, found3 := onlyChild(r, info, "stbl")
		parts, found4 := boxesIn(r, table.from, table.to)
		if !found || !found2 || !found3 || !found4 {
			return false
		}
		for _, a := range parts {
			places := index[a.from:a.to]
			if (a.kind == "stco" || a.kind == "co64") && len(places) < 8 {
				return false
			}
			switch a.kind {
			case "stco":
				for places = places[8:]; len(places) >= 4; places = places[4:] {
					at := moved(int64(binary.BigEndian.Uint32(places)))
					if at > 1<<32-1 {
						return false
					}
					binary.BigEndian.PutUint32(places, uint32(at))
				}
			case "co64":
				for places = places[8:]; len(places) >= 8; places = places[8:] {
					binary.BigEndian.PutUint64(places, uint64(moved(int64(binary.BigEndian.Uint64(places)))))
				}
			}
		}
	}
	return ok
}
