package matroska

import (
	"slices"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/videocodec"
)

// correctVideo corrects the entry of a video track. It leaves the 3D layout to FFmpeg, since that also changes the
// display size.
func correctVideo(h media.VideoHeader, track element) element {
	if h.Encoded {
		track = track.without(idBlockMapping)
	}
	if h.Dolby != (media.DolbyRecord{}) {
		track = track.withChild(parent(idBlockMapping, element{idAdditionType, []byte(h.Dolby.Name())}, element{idAdditionData, h.Dolby.Encode()}))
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
