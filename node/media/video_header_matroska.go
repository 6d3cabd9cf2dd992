package media

import (
	"bytes"
	"errors"
	"slices"
)

// HeaderPadding is the free space in bytes that [VideoHeader.Apply] needs before the first cluster
// of a Matroska file.
const HeaderPadding = 1024

// Elements that a rewritten header has.
const (
	idCRC            = 0xbf
	idSeek           = 0x4dbb
	idTracks         = 0x1654ae6b
	idTrackEntry     = 0xae
	idBlockMapping   = 0x41e4
	idVideo          = 0xe0
	idColour         = 0x55b0
	idMaxCLL         = 0x55bc
	idMaxFALL        = 0x55bd
	idMastering      = 0x55d0 // the IDs of its values follow
	idProjection     = 0x7670
	idProjectionType = 0x7671
	idProjectionData = 0x7672
	idProjectionYaw  = 0x7673 // pitch and roll follow
)

// applyMatroska rewrites the tracks. The elements after them move into the padding, so that the
// clusters stay where the cues point. It leaves the 3D layout to FFmpeg, since that also changes
// the display size.
func (h VideoHeader) applyMatroska(f EditableFile, w *fileReader) error {
	const maxTracksEnd = 64 << 20
	var parts []segmentPart
	first, _ := w.segment(func(p segmentPart) { parts = append(parts, p) })
	t := slices.IndexFunc(parts, func(p segmentPart) bool { return p.id == idTracks })
	v := slices.IndexFunc(parts, func(p segmentPart) bool { return p.id == idVoid && p.to == first })
	if t < 2 || v < t || parts[0].id != idSeekHead || parts[1].id != idVoid || parts[t].to > maxTracksEnd {
		return w.err
	}
	read := func(p segmentPart) ebml { return ebml{p.id, w.read(p.at, int(p.to-p.at))} }
	old, padding, begin := parts[t], parts[v], parts[0].from
	tracks := read(old).with(idTrackEntry, h.matroskaTrack).encode()
	if short := old.to - old.from - int64(len(tracks)); short > 0 {
		tracks = append(tracks, void(max(short, minVoid))...)
	}
	by := old.from + int64(len(tracks)) - old.to
	seeks := ebml{id: idSeekHead}
	for _, p := range parts[2:] {
		if p.from > old.from && p.from < padding.from {
			p.from += by
		}
		if p.id != idVoid {
			const idSeekID = 0x53ab
			position := bytes.TrimLeft(packed(p.from-begin), "\x00")
			seeks.body = append(seeks.body, parent(idSeek, ebml{idSeekID, packed(uint32(p.id))}, ebml{idSeekPosition, position}).encode()...)
		}
	}
	head := seeks.encode()
	afterHead, afterAll := parts[1].to-begin-int64(len(head)), padding.to-padding.from-by
	if w.err != nil || min(afterHead, afterAll) < minVoid {
		return w.err
	}
	err := replace(f, Span{old.from, old.to}, tracks, padding.from)
	_, headErr := f.WriteAt(append(head, void(afterHead)...), begin)
	_, paddingErr := f.WriteAt(void(afterAll), padding.from+by)
	return errors.Join(err, headErr, paddingErr)
}

func (h VideoHeader) matroskaTrack(track ebml) ebml {
	if h.Encoded {
		track = track.without(idBlockMapping)
	}
	return track.with(idVideo, func(video ebml) ebml {
		if kind, data := h.projectionData(); kind != 0 {
			values := []ebml{{idProjectionType, []byte{kind}}, {idProjectionData, data}}
			for i, degrees := range h.Sphere.Pose {
				values = append(values, ebml{idProjectionYaw + uint64(i), packed(float64(degrees))})
			}
			video = video.withDefault(parent(idProjection, values...))
		}
		return video.with(idColour, h.matroskaColour)
	})
}

func (h VideoHeader) matroskaColour(colour ebml) ebml {
	if h.SDR {
		return colour.without(idMaxCLL, idMaxFALL, idMastering)
	}
	if h.Light != (LightLevel{}) {
		colour = colour.withDefault(ebml{idMaxCLL, packed(h.Light.MaxCLL)}).withDefault(ebml{idMaxFALL, packed(h.Light.MaxFALL)})
	}
	if m := h.Mastering; m != (Mastering{}) {
		var values []ebml
		add := func(v float64) { values = append(values, ebml{idMastering + 1 + uint64(len(values)), packed(v)}) }
		for _, n := range slices.Concat(m.Points[4:6], m.Points[:4], m.Points[6:]) { // red comes first here
			add(float64(n) / ChromaUnits)
		}
		add(float64(m.Max) / LuminanceUnits)
		add(float64(m.Min) / LuminanceUnits)
		colour = colour.withDefault(parent(idMastering, values...))
	}
	return colour
}

// with returns e with its first child of that ID changed or added.
func (e ebml) with(id uint64, change func(ebml) ebml) ebml {
	children := elements(e.body)
	if i := slices.IndexFunc(children, func(c ebml) bool { return c.id == id }); i >= 0 {
		children[i] = change(children[i])
	} else if added := change(ebml{id: id}); len(added.body) > 0 {
		children = append(children, added)
	}
	return parent(e.id, children...)
}

// withDefault returns e with the child, unless it has one with that ID.
func (e ebml) withDefault(child ebml) ebml {
	return e.with(child.id, func(old ebml) ebml {
		if len(old.body) > 0 {
			return old
		}
		return child
	})
}

func (e ebml) without(ids ...uint64) ebml {
	return parent(e.id, slices.DeleteFunc(elements(e.body), func(c ebml) bool { return slices.Contains(ids, c.id) })...)
}

// parent returns an element with the given children, except for an outdated checksum.
func parent(id uint64, children ...ebml) ebml {
	e := ebml{id: id}
	for _, c := range children {
		if c.id != idCRC {
			e.body = append(e.body, c.encode()...)
		}
	}
	return e
}

func (e ebml) encode() []byte {
	size, n := uint64(len(e.body)), 1
	for size >= 1<<(7*n)-1 {
		n++
	}
	return slices.Concat(bytes.TrimLeft(packed(e.id), "\x00"), packed(size | 1<<(7*n))[8-n:], e.body)
}

const minVoid = 9

// void returns an element of n bytes that readers skip. n is at least [minVoid].
func void(n int64) []byte {
	return slices.Concat([]byte{idVoid}, packed(1<<56|(n-minVoid)), make([]byte, n-minVoid))
}
