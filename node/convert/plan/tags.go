package plan

import (
	"slices"

	"malla/node/convert/spec"
	"malla/node/media"
)

// CameraTags lists the tags that say where, when and with what a video was recorded.
var CameraTags = []string{"location", "make", "model", "recorded"}

// HasCameraTags reports whether the file has camera metadata.
func HasCameraTags(i media.Info) bool {
	return slices.ContainsFunc(CameraTags, func(name string) bool { return i.Tags[name] != "" })
}

// KeepsCamera reports whether the output keeps the camera metadata. An MP4 can have either that or
// a cover.
func (p Plan) KeepsCamera(c Tracks) bool {
	return HasCameraTags(p.Input) && p.Format.Caps.Camera && (p.Format.Container != media.MOV || c.Cover() == nil)
}

// AttachesCameraData reports whether the output gets [media.CameraFile], if the input has anything for it. That file
// cannot be trimmed, and the segments of a silent film are joined without attachments.
func (p Plan) AttachesCameraData() bool {
	return p.CameraData == spec.AttachCameraData && p.Input.Container == media.MOV && !p.Findings.BadCameraData &&
		!p.IsTrimmed() && len(keptSounds(p)) > 0
}

// GainTags lists the ReplayGain and similar tags. They are wrong after loudness normalisation, and
// players would correct the volume twice.
var GainTags = []string{
	"replaygain_track_gain", "replaygain_track_peak", "replaygain_album_gain", "replaygain_album_peak", "replaygain_track_range",
	"replaygain_album_range",
	"replaygain_reference_loudness", "r128_track_gain", "r128_album_gain", "iTunNORM",
}
