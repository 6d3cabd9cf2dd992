package matroska

import (
	"bytes"
	"errors"
	"slices"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/videocodec"
)

// HeaderPadding is the free space in bytes that mediafile.WriteVideoHeader needs before the first cluster
// of a Matroska file.
const HeaderPadding = 1024

// WriteVideoHeader rewrites the tracks. The elements after them move into the padding, so that the
// clusters stay where the cues point. It leaves the 3D layout to FFmpeg, since that also changes
// the display size.
func WriteVideoHeader(h media.VideoHeader, f binio.EditableFile, r *binio.Reader) error {
	const maxTracksEnd = 64 << 20
	var parts []segmentPart
	first, _ := eachPart(r, func(p segmentPart) { parts = append(parts, p) })
	t := slices.IndexFunc(parts, func(p segmentPart) bool { return p.id == idTracks })
	v := slices.IndexFunc(parts, func(p segmentPart) bool { return p.id == idVoid && p.to == first })
	if t < 2 || v < t || parts[0].id != idSeekHead || parts[1].id != idVoid || parts[t].to > maxTracksEnd {
		return r.Err
	}
	read := func(p segmentPart) element { return element{p.id, r.Read(p.at, int(p.to-p.at))} }
	old, padding, begin := parts[t], parts[v], parts[0].from
	tracks := read(old).with(idTrackEntry, func(track element) element { return correctTrack(h, track) }).encode()
	if short := old.to - old.from - int64(len(tracks)); short > 0 {
		tracks = append(tracks, void(max(short, minVoid))...)
	}
	by := old.from + int64(len(tracks)) - old.to
	seeks := element{id: idSeekHead}
	for _, p := range parts[2:] {
		if p.from > old.from && p.from < padding.from {
			p.from += by
		}
		if p.id != idVoid {
			const idSeekID = 0x53ab
			position := bytes.TrimLeft(binio.Pack(p.from-begin), "\x00")
			seeks.body = append(seeks.body, parent(idSeek, element{idSeekID, binio.Pack(uint32(p.id))}, element{idSeekPosition, position}).encode()...)
		}
	}
	head := seeks.encode()
	afterHead, afterAll := parts[1].to-begin-int64(len(head)), padding.to-padding.from-by
	if r.Err != nil || min(afterHead, afterAll) < minVoid {
		return r.Err
	}
	err := binio.Replace(f, media.Span{From: old.from, To: old.to}, tracks, padding.from)
	_, headErr := f.WriteAt(append(head, void(afterHead)...), begin)
	_, paddingErr := f.WriteAt(void(afterAll), padding.from+by)
	return errors.Join(err, headErr, paddingErr)
}

func correctTrack(h media.VideoHeader, track element) element {
	if h.Encoded {
		track = track.without(idBlockMapping)
	}
	return track.with(idVideo, func(video element) element {
		if kind, data := videocodec.ProjectionData(h.Traits); kind != 0 {
			values := []element{{idProjectionType, []byte{kind}}, {idProjectionData, data}}
			for i, degrees := range h.Sphere.Pose {
				values = append(values, element{idProjectionYaw + uint64(i), binio.Pack(float64(degrees))})
			}
			video = video.withDefault(parent(idProjection, values...))
		}
		return video.with(idColour, func(colour element) element { return correctColour(h, colour) })
	})
}

func correctColour(h media.VideoHeader, colour element) element {
	if h.SDR {
		return colour.without(idMaxCLL, idMaxFALL, idMastering)
	}
	if h.Light != (media.LightLevel{}) {
		colour = colour.withDefault(element{idMaxCLL, binio.Pack(h.Light.MaxCLL)}).withDefault(element{idMaxFALL, binio.Pack(h.Light.MaxFALL)})
	}
	if m := h.Mastering; m != (media.Mastering{}) {
		var values []element
		add := func(v float64) {
			values = append(values, element{idMastering + 1 + uint64(len(values)), binio.Pack(v)})
		}
		for _, n := range slices.Concat(m.Points[4:6], m.Points[:4], m.Points[6:]) { // red comes first here
			add(float64(n) / media.ChromaUnits)
		}
		add(float64(m.Max) / media.LuminanceUnits)
		add(float64(m.Min) / media.LuminanceUnits)
		colour = colour.withDefault(parent(idMastering, values...))
	}
	return colour
}
