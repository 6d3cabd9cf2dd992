package mp4

import (
	"bytes"
	"encoding/binary"
	"slices"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/videocodec"
)

// WriteVideoHeader corrects the sample entry of the first track in f, which r reads.
func WriteVideoHeader(h media.VideoHeader, f binio.EditableFile, r *binio.Reader) error {
	var path []box // from the moov box to the sample entry of the first track
	within := box{to: r.Size}
	for _, kind := range []string{"moov", "trak", "mdia", "minf", "stbl", "stsd", ""} {
		if within.kind == "stsd" {
			within.from += 8 // the version and the number of entries
		}
		all, _ := boxesIn(r, within.from, within.to)
		i := slices.IndexFunc(all, func(a box) bool { return a.kind == kind || kind == "" })
		if i < 0 {
			return r.Err
		}
		within, path = all[i], append(path, all[i])
	}
	old := media.Span{From: path[0].from - 8, To: path[0].to}
	parts, ok := boxesIn(r, within.from+videoEntrySize, within.to)
	if !ok || old.To-old.From > maxMoovSize {
		return r.Err
	}
	// FFmpeg 9 refuses a video that states its layout twice. It writes Apple's vexu box without the
	// packing, so that box stays only in what may be Apple's own video, with a layer for each eye.
	var stale []string
	switch {
	case h.Stereo != "" || within.kind != "hvc1":
		stale = append(stale, "vexu")
	case slices.ContainsFunc(parts, func(a box) bool { return a.kind == "vexu" }):
		h.Projection = ""
	}
	if h.SDR {
		stale = append(stale, "mdcv", "clli", "amve")
	}
	if h.Encoded {
		stale = append(stale, "dvcC", "dvvC", "dvwC")
	}
	if h.Stereo != "" && videocodec.FramePacking(r.ReadUpTo(old.To, 1<<20), "h264") != "" {
		h.Stereo = ""
	}
	moov, missing := r.Read(old.From, int(old.To-old.From)), traitBoxes(h.Traits)
	if moov == nil {
		return r.Err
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
	if old.To < r.Size && !shiftChunkOffsets(moov, int64(len(more))) {
		return nil
	}
	return binio.Replace(f, old, moov, r.Size)
}

// traitBoxes returns the boxes for the traits (Spherical Video V2 RFC; ISO/IEC 14496-12, sections
// 12.1.6 and 12.1.7).
func traitBoxes(t media.Traits) (all [][]byte) {
	version := make([]byte, 4)
	if mode := slices.Index([]string{"", "top_bottom", "left_right"}, t.Stereo); mode > 0 {
		all = append(all, encodeBox("st3d", version, []byte{byte(mode)}))
	}
	if kind, data := videocodec.ProjectionData(t); kind != 0 {
		var pose [3]int32
		for i, degrees := range t.Sphere.Pose {
			pose[i] = int32(degrees) << 16
		}
		all = append(all, encodeBox("sv3d", encodeBox("svhd", version, []byte("malla\x00")),
			encodeBox("proj", encodeBox("prhd", version, binio.Pack(pose)), encodeBox([]string{1: "equi", 2: "cbmp"}[kind], data))))
	}
	if t.Mastering != (media.Mastering{}) {
		all = append(all, encodeBox("mdcv", binio.Pack(t.Mastering)))
	}
	if t.Light != (media.LightLevel{}) {
		all = append(all, encodeBox("clli", binio.Pack(t.Light)))
	}
	return all
}
