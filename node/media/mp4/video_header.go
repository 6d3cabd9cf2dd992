package mp4

import (
	"slices"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/videocodec"
)

// correctVideo corrects the sample entry of a video track.
func (e *movieEditor) correctVideo(h media.VideoHeader, trak box) {
	path := e.sampleEntry(trak)
	if path == nil {
		return
	}
	within := path[len(path)-1]
	parts, ok := boxesIn(e.file, within.from+videoEntrySize, within.to)
	if !ok {
		return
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
		stale = append(stale, "dvcC", "dvvC", "dvwC", "hvcE")
	}
	if h.DolbyOnly && within.kind == "hvc1" {
		e.overwrite(within.from-4, []byte("dvh1"))
	}
	if h.Stereo != "" && videocodec.FramePacking(e.file.ReadUpTo(e.moov.to, 1<<20), "h264") != "" {
		h.Stereo = ""
	}
	missing := traitBoxes(h.Traits)
	for _, a := range parts {
		missing = slices.DeleteFunc(missing, func(box []byte) bool { return string(box[4:8]) == a.kind })
		if slices.Contains(stale, a.kind) {
			e.overwrite(a.from-4, []byte("free"))
		}
	}
	if h.Dolby != (media.DolbyRecord{}) {
		missing = append(missing, encodeBox(h.Dolby.Name(), h.Dolby.Encode()))
	}
	e.insert(path, within.to, slices.Concat(missing...))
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
