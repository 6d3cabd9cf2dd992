package media

import (
	"bytes"
	"encoding/binary"
	"io"
	"math"
	"slices"
)

// A VideoHeader says what the container must state about its first video track. What FFmpeg writes
// there depends on its version: it omits traits that the video has, and copies some that it has lost.
type VideoHeader struct {
	Traits       // the projection, light levels and 3D layout are added if they are missing
	SDR     bool // light levels are removed
	Encoded bool // the Dolby Vision configuration is removed
}

// An EditableFile can be changed in place.
type EditableFile interface {
	io.ReaderAt
	io.WriterAt
}

// Apply corrects the header of a file that FFmpeg has written. A Matroska file must have
// [HeaderPadding]. A file that cannot be corrected stays unchanged; the errors are those of f.
func (h VideoHeader) Apply(f EditableFile, size int64, c Container) error {
	w := plainReader(f, size)
	switch c {
	case MOV:
		return h.applyMP4(f, w)
	case Matroska, WebM:
		return h.applyMatroska(f, w)
	}
	return nil
}

// replace replaces the span old by data, which is at least as long. The bytes from there to end
// move back to make room.
func replace(f EditableFile, old Span, data []byte, end int64) error {
	by := old.From + int64(len(data)) - old.To
	for buffer := make([]byte, min(mib, end-old.To)); by > 0 && end > old.To; {
		b := buffer[:min(mib, end-old.To)]
		end -= int64(len(b))
		if _, err := f.ReadAt(b, end); err != nil {
			return err
		}
		if _, err := f.WriteAt(b, end+by); err != nil {
			return err
		}
	}
	_, err := f.WriteAt(data, old.From)
	return err
}

func (h VideoHeader) applyMP4(f EditableFile, w *fileReader) error {
	var path []atom // from the moov box to the sample entry of the first track
	within := atom{to: w.size}
	for _, kind := range []string{"moov", "trak", "mdia", "minf", "stbl", "stsd", ""} {
		if within.kind == "stsd" {
			within.from += 8 // the version and the number of entries
		}
		all, _ := w.atoms(within.from, within.to)
		i := slices.IndexFunc(all, func(a atom) bool { return a.kind == kind || kind == "" })
		if i < 0 {
			return w.err
		}
		within, path = all[i], append(path, all[i])
	}
	old := Span{path[0].from - 8, path[0].to}
	parts, ok := w.atoms(within.from+avcEntry, within.to)
	if !ok || old.To-old.From > maxMoovSize {
		return w.err
	}
	// FFmpeg 9 refuses a video that states its layout twice. It writes Apple's vexu box without the
	// packing, so that box stays only in what may be Apple's own video, with a layer for each eye.
	var stale []string
	switch {
	case h.Stereo != "" || within.kind != "hvc1":
		stale = append(stale, "vexu")
	case slices.ContainsFunc(parts, func(a atom) bool { return a.kind == "vexu" }):
		h.Projection = ""
	}
	if h.SDR {
		stale = append(stale, "mdcv", "clli", "amve")
	}
	if h.Encoded {
		stale = append(stale, "dvcC", "dvvC", "dvwC")
	}
	if h.Stereo != "" && framePacking(w.readUpTo(old.To, mib), "h264") != "" {
		h.Stereo = ""
	}
	moov, missing := w.read(old.From, int(old.To-old.From)), h.mp4Boxes()
	if moov == nil {
		return w.err
	}
	for _, a := range parts {
		missing = slices.DeleteFunc(missing, func(box []byte) bool { return string(box[4:8]) == a.kind })
		if slices.Contains(stale, a.kind) {
			copy(moov[a.from-4-old.From:], "free")
		}
	}
	more := bytes.Join(missing, nil)
	moov = slices.Insert(moov, int(within.to-old.From), more...)
	for _, a := range path {
		binary.BigEndian.PutUint32(moov[a.from-8-old.From:], uint32(a.to-a.from+8)+uint32(len(more)))
	}
	if old.To < w.size && !shiftChunkOffsets(moov, int64(len(more))) {
		return nil
	}
	return replace(f, old, moov, w.size)
}

// mp4Boxes returns the boxes for the traits (Spherical Video V2 RFC; ISO/IEC 14496-12, sections
// 12.1.6 and 12.1.7).
func (t Traits) mp4Boxes() (all [][]byte) {
	version := make([]byte, 4)
	if mode := slices.Index([]string{"", "top_bottom", "left_right"}, t.Stereo); mode > 0 {
		all = append(all, tagBox("st3d", version, []byte{byte(mode)}))
	}
	if kind, data := t.projectionData(); kind != 0 {
		var pose [3]int32
		for i, degrees := range t.Sphere.Pose {
			pose[i] = int32(degrees) << 16
		}
		all = append(all, tagBox("sv3d", tagBox("svhd", version, []byte("malla\x00")),
			tagBox("proj", tagBox("prhd", version, packed(pose)), tagBox([]string{1: "equi", 2: "cbmp"}[kind], data))))
	}
	if t.Mastering != (Mastering{}) {
		all = append(all, tagBox("mdcv", packed(t.Mastering)))
	}
	if t.Light != (LightLevel{}) {
		all = append(all, tagBox("clli", packed(t.Light)))
	}
	return all
}

// projectionData returns Matroska's number for the projection, or 0, and the data that both
// containers store about it.
func (t Traits) projectionData() (kind byte, data []byte) {
	switch t.Projection {
	case Equirectangular:
		var fields [5]uint32 // the version comes first
		for i, share := range t.Sphere.Bounds {
			fields[1+i] = uint32(share * math.MaxUint32)
		}
		return 1, packed(fields)
	case Cubemap:
		return 2, packed([3]uint32{2: uint32(t.Sphere.Padding)})
	}
	return 0, nil
}

// packed returns the numbers in v, which has a fixed size, in big-endian order.
func packed[T any](v T) []byte {
	b, _ := binary.Append(nil, binary.BigEndian, v)
	return b
}
