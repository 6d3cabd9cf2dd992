package media

import (
	"bytes"
	"encoding/binary"
	"strconv"
	"strings"
)

// maxMoovSize is the size in bytes of the largest moov box that is rewritten.
const maxMoovSize = 64 << 20

// patchMoov replaces the iTunes tag list. It leaves a list with keys alone, as phones write it: there
// FFmpeg keeps every tag.
func (w *fileReader) patchMoov(tags Tags, g Gapless) []Patch {
	index := w.descend(atom{to: w.size}, "moov")
	if index.kind == "" || index.to-index.from > maxMoovSize || w.descend(index, "udta", "meta", "keys").kind != "" {
		return nil
	}
	others := func(a atom, skip func(kind string) bool) (boxes []byte) {
		for _, child := range w.children(a) {
			if !skip(child.kind) {
				boxes = append(boxes, tagBox(child.kind, w.read(child.from, int(child.to-child.from)))...)
			}
		}
		return boxes
	}
	items := append(tags.items(), others(w.descend(index, "udta", "meta", "ilst"), func(kind string) bool { return kind != "covr" && kind != "\xa9too" })...)
	if g.Samples > 0 {
		items = append(items, freeformItem("iTunSMPB", g.iTunSMPB())...)
	}
	meta := tagBox("meta", make([]byte, 4), tagBox("hdlr", make([]byte, 8), []byte("mdirappl"), make([]byte, 9)), tagBox("ilst", items))
	userData := tagBox("udta", meta, others(w.descend(index, "udta"), func(kind string) bool { return kind == "meta" }))
	p := Patch{Span{index.from - 8, index.to}, tagBox("moov", others(index, func(kind string) bool { return kind == "udta" }), userData)}
	g.setEditLength(p.Data)
	if inFront := w.descend(atom{to: w.size}, "mdat").kind == ""; inFront && !shiftChunkOffsets(p.Data, p.Growth()) {
		return nil
	}
	return []Patch{p}
}

// items returns t as items of an iTunes tag list.
func (t Tags) items() (all []byte) {
	for _, tag := range t.joined("track", "disc") {
		all = append(all, tag.item()...)
	}
	for _, tag := range t {
		all = append(all, tag.atom...)
	}
	return all
}

// Data types of iTunes items.
const (
	binaryItem  = 0
	textItem    = 1
	integerItem = 21
)

// item returns t in its own atom if it has one that can hold the value, and else in a freeform one.
func (t Tag) item() []byte {
	kind, _, _ := strings.Cut(t.place().atoms, " ")
	switch size := numberSize(kind); {
	case kind == "trkn" || kind == "disk":
		first, second, _ := strings.Cut(t.Value, "/")
		if n, of := Text(first).Count(1<<15-1), Text(second).Count(1<<15-1); n > 0 && (of > 0 || second == "") {
			return tagBox(kind, dataBox(binaryItem, []byte{0, 0, byte(n >> 8), byte(n), byte(of >> 8), byte(of), 0, 0}))
		}
	case size > 0:
		whole, _, _ := strings.Cut(t.Value, ".")
		if n, err := strconv.ParseUint(whole, 10, 8*size-1); err == nil {
			return tagBox(kind, dataBox(integerItem, binary.BigEndian.AppendUint64(nil, n)[8-size:]))
		}
	case kind != "":
		return tagBox(kind, dataBox(textItem, []byte(t.Value)))
	}
	return freeformItem(t.customName(), t.Value)
}

func dataBox(kind byte, value []byte) []byte { return tagBox("data", []byte{3: kind, 7: 0}, value) }

func freeformItem(name, value string) []byte {
	return tagBox("----", tagBox("mean", make([]byte, 4), []byte("com.apple.iTunes")),
		tagBox("name", make([]byte, 4), []byte(name)), dataBox(textItem, []byte(value)))
}

// shiftChunkOffsets adds by to all chunk offsets in a moov box (ISO/IEC 14496-12, section 8.7.5).
func shiftChunkOffsets(index []byte, by int64) bool {
	w := plainReader(bytes.NewReader(index), int64(len(index)))
	all, ok := w.atoms(8, w.size)
	for _, a := range all {
		if a.kind != "trak" {
			continue
		}
		media, found := w.child(a, "mdia")
		info, found2 := w.child(media, "minf")
		table, found3 := w.child(info, "stbl")
		parts, found4 := w.atoms(table.from, table.to)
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
					at := int64(binary.BigEndian.Uint32(places)) + by
					if at > 1<<32-1 {
						return false
					}
					binary.BigEndian.PutUint32(places, uint32(at))
				}
			case "co64":
				for places = places[8:]; len(places) >= 8; places = places[8:] {
					binary.BigEndian.PutUint64(places, binary.BigEndian.Uint64(places)+uint64(by))
				}
			}
		}
	}
	return ok
}
