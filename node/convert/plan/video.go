package plan

import (
	"cmp"
	"strconv"

	"malla/node/convert/spec"
	"malla/node/media"
)

// Video says how the video is encoded, unless it is copied.
type Video struct {
	spec.VideoSettings                 // Bitrate is also set for a requested size
	Container          media.Container // of the output
	Source             media.Stream
	Burned             media.Stream // the subtitles that become part of the picture; zero if there are none
	Out                Frame        // what leaves the filters

	MatrixMayChange bool // the colour matrix of the source may change midway, as in broadcasts
	StretchesText   bool // see [Overlay.IsStoredShape]
	InSegments      bool // it is encoded in parts that are joined
	inScenes        bool // like PerScene, but also for the conversion of one scene
	dropsCaptions   bool
	keepsDepth      bool // see [spec.Request.Preserve]
	copied          bool
	fixesCRF        bool // the user has chosen it
	isLadder        bool
	early           float64 // see [offGrid]
	firstFrame      float64 // seconds at which the video's first frame would enter the filters
}

func planVideo(p Plan) Video {
	v := Video{VideoSettings: p.Request.Video, Container: p.Format.Container}
	v.MatrixMayChange, v.dropsCaptions = p.Input.Container.IsMPEG(), p.SubtitleLanguages == spec.NoTracks
	v.inScenes, v.keepsDepth = p.Options.PerScene == spec.On, p.Preserve
	v.Source, _ = p.Input.Video()
	v.Burned, _ = burnedTrack(p)
	if p.MustCopyVideo() {
		v.Codec.ID = v.Source.Codec
	}
	p.Video = v
	v.copied = videoReason(p) == becauseCompatible
	if v.MaxFPS != 0 && !v.copied {
		v.FPS = v.limitedRate()
	}
	if v.Fields().undoesTelecine() {
		v.FPS, v.firstFrame = cmp.Or(v.FPS, filmRate), v.Source.Start-p.Input.StartTime()
		if !p.Input.Container.IsMPEG() {
			v.firstFrame -= p.From
		}
	}
	if p.Format.IsLadder() {
		return withLadder(p, v)
	}
	v.Out = v.filtered()
	return v
}

// Size returns the output's frame size after rotation.
func (v Video) Size() (w, h int) { return v.Out.Width, v.Out.Height }

// rate returns the output's frame rate, or a guess.
func (v Video) rate() float64 { return cmp.Or(v.Out.FPS, 30) }

// Pixels returns the number of pixels in an output frame.
func (v Video) Pixels() int64 {
	w, h := v.Size()
	return int64(w) * int64(h)
}

// pixelRate returns the output's pixels per second.
func (v Video) pixelRate() float64 {
	w, h := v.Size()
	return float64(w*h) * v.rate()
}

// framesPerInput returns the mean number of encoded frames for each frame of the input.
func (v Video) framesPerInput() float64 {
	if v.FPS == 0 || v.Source.FPS == 0 {
		return 1
	}
	return v.FPS / v.Source.FPS
}

// ToneMaps reports whether the video is tone mapped to SDR.
func (v Video) ToneMaps() bool {
	return v.HDR == spec.HDRConvert && v.Source.Color.HDR() || v.HDR == spec.HDRKeep && v.Source.Color.Dolby()
}

// NeedsToneTable reports whether the video, or a rung of its ladder, is tone mapped.
func (v Video) NeedsToneTable() bool { return v.ToneMaps() || v.isLadder && v.Source.Color.HDR() }

// Depth returns the bits per sample that a lossy encoder gives the video. By default AV1 keeps 10, since all its
// players support that. HEVC and VP9 keep them along with HDR, which would show banding.
func (v Video) Depth() int {
	most := 8
	switch {
	case v.BitDepth != 0:
		return v.BitDepth
	case v.Profile != "", v.Encoder == spec.Hardware && v.Codec.ID == spec.X264.ID:
	case v.keepsDepth && v.Encoder != spec.Hardware:
		most = v.Codec.MaxDepth()
	case v.keepsDepth, v.Codec.ID == spec.AnyAV1:
		most = 10
	case v.KeepsHDR() && (v.Codec.Name == spec.X265.Name || v.Codec.Name == spec.VP9.Name):
		most = 10
	}

	has := int(media.Text(v.Source.Depth()).Number())
	return min(most, has+has%2)
}

// PixFmt returns the pixel format that a lossy encoder gives the video.
func (v Video) PixFmt() string {
	if v.Depth() == 8 {
		return "yuv420p"
	}
	return "yuv420p" + strconv.Itoa(v.Depth()) + "le"
}

// KeepsHDR reports whether both the input and the output are HDR.
func (v Video) KeepsHDR() bool { return v.Source.Color.HDR() && !v.ToneMaps() }

// encoded returns the video with the pixel format, the size and the HDR data that a lossy encoder gives it.
func (v Video) encoded() media.Stream {
	out := v.Source
	out.PixFmt, out.Crop = v.PixFmt(), [4]int{}
	out.DolbyVision, out.HDR10Plus = out.DolbyVision && v.DynamicHDR().KeepsDolby(), out.HDR10Plus && v.DynamicHDR().KeepsPlus()
	out.Width, out.Height = v.Size()
	out.Rotation, out.SampleAspect = 0, shownAspect(v.cropped())*float64(out.Height)/float64(out.Width)
	return out
}

// Header returns what the output must state about its video. It is zero for ordinary videos.
func (v Video) Header(action Action) (h media.VideoHeader) {
	film, encoded := v.Source, action == Encode
	h.Projection, h.Sphere, h.Stereo = film.Projection, film.Sphere, film.Stereo
	h.Encoded, h.SDR = encoded && (film.Color.HDR() || film.DolbyVision), encoded && v.ToneMaps()
	h.DolbyOnly = !encoded && film.Color.Dolby()
	if !h.SDR {
		h.Mastering, h.Light = film.Mastering, film.Light
	}
	return h
}

// encodesCaptions reports whether the encoded video keeps its closed captions. Each frame has a few
// letters, so none may be dropped or repeated.
func (v Video) encodesCaptions() bool {
	return v.Codec.Name == spec.X264.Name && v.Encoder != spec.Hardware && v.FPS == 0 && !v.dropsCaptions
}
