package ffprobe

import (
	"cmp"
	"math"
	"path"
	"slices"
	"strings"

	"malla/node/media"
	"malla/node/media/tagmap"
)

// A Stream is a stream as ffprobe describes it.
type Stream struct {
	Index       *int                  `json:"index"`
	Type        media.Text            `json:"codec_type"`
	Codec       media.Text            `json:"codec_name"`
	Mark        media.Text            `json:"codec_tag_string"`
	Profile     media.Text            `json:"profile"`
	PixFmt      media.Text            `json:"pix_fmt"`
	Width       media.Text            `json:"width"`
	Height      media.Text            `json:"height"`
	Aspect      media.Text            `json:"sample_aspect_ratio"`
	FieldOrder  media.Text            `json:"field_order"`
	Range       media.Text            `json:"color_range"`
	Matrix      media.Text            `json:"color_space"`
	Transfer    media.Text            `json:"color_transfer"`
	Primaries   media.Text            `json:"color_primaries"`
	FPS         media.Text            `json:"avg_frame_rate"`
	EvenFPS     media.Text            `json:"r_frame_rate"`
	Frames      media.Text            `json:"nb_frames"`
	Channels    media.Text            `json:"channels"`
	Layout      media.Text            `json:"channel_layout"`
	SampleRate  media.Text            `json:"sample_rate"`
	SampleFmt   media.Text            `json:"sample_fmt"`
	SampleBits  media.Text            `json:"bits_per_raw_sample"`
	BitRate     media.Text            `json:"bit_rate"`
	Duration    media.Text            `json:"duration"`
	Start       media.Text            `json:"start_time"`
	Tags        map[string]media.Text `json:"tags"`
	Disposition struct {
		Default    media.Text `json:"default"`
		Cover      media.Text `json:"attached_pic"`
		Original   media.Text `json:"original"`
		Dub        media.Text `json:"dub"`
		Commentary media.Text `json:"comment"`
		Blind      media.Text `json:"visual_impaired"`
		Described  media.Text `json:"descriptions"`
		Deaf       media.Text `json:"hearing_impaired"`
		Captions   media.Text `json:"captions"`
		Forced     media.Text `json:"forced"`
	} `json:"disposition"`
	SideData []sideData `json:"side_data_list"`
}

// profilePixels maps profiles of H.264 to the simplest pixel format that needs them.
var profilePixels = map[string]string{"High 10": "yuv420p10le", "High 4:2:2": "yuv422p"}

func (s Stream) stream(c media.Container) media.Stream {
	st := media.Stream{
		Index:        *s.Index,
		Type:         s.Type.Word(),
		Codec:        s.Codec.Word(),
		Profile:      s.Profile.Line(64),
		PixFmt:       s.PixFmt.Word(),
		Width:        int(s.Width.Count(1 << 24)),
		Height:       int(s.Height.Count(1 << 24)),
		SampleAspect: s.Aspect.Ratio(":"),
		Color:        media.Color{Range: s.Range.Word(), Matrix: s.Matrix.Word(), Transfer: s.Transfer.Word(), Primaries: s.Primaries.Word()},
		FPS:          s.FPS.Ratio("/"),
		Channels:     int(s.Channels.Count(1 << 16)),
		Layout:       s.Layout.Line(64),
		SampleRate:   int(s.SampleRate.Count(1 << 30)),
		BitRate:      s.BitRate.Count(media.MaxBitRate),
		Start:        s.Start.Number(),
		Duration:     s.Duration.Seconds(),
		Cover:        s.Disposition.Cover == "1",
		Default:      s.Disposition.Default == "1",
	}
	switch {
	case st.Type == "data" && s.Mark == media.Timecode:
		st.Codec = media.Timecode
	case slices.Contains(encrypted, s.Mark):
		st.Codec = media.Protected
	case st.Codec == "h264" && st.PixFmt == "yuv420p": // OpenH264 reports no other
		st.PixFmt = cmp.Or(profilePixels[strings.TrimSuffix(st.Profile, " Intra")], st.PixFmt)
	case st.Type == "audio":
		st.Samples = media.SamplesOf(st.Codec, s.SampleFmt.Word(), s.SampleBits.Count(64))
		st.Described = s.Disposition.Blind == "1" || s.Disposition.Described == "1" || s.Disposition.Deaf == "1"
		st.Commentary = s.Disposition.Commentary == "1"
	case st.Type == "subtitle":
		st.Forced, st.HearingImpaired = s.Disposition.Forced == "1", s.Disposition.Deaf == "1" || s.Disposition.Captions == "1"
		st.Commentary = s.Disposition.Commentary == "1"
	case st.Type == "attachment":
		st.Codec = attachmentCodec(tagmap.Lowered(s.Tags))
	}
	switch s.FieldOrder {
	case "tt", "bb", "tb", "bt":
		st.Interlaced = true
	}
	// Browser recordings claim 1000 frames per second, which is only Matroska's time base, so their
	// rate is unknown. A video copied into AVI may have a frame slot for every tick of the
	// original, and FFmpeg 7 and later get the length of a DV tape wrong.
	if even := s.EvenFPS.Ratio("/"); (c == media.AVI || c == media.DV) && even > 0 && even < st.FPS {
		st.FPS = even
	}
	const fastestUsual = 243 // frames per second; more is rarely true
	st.WrongRate = st.Type == "video" && !st.Cover && cmp.Or(st.FPS, s.EvenFPS.Ratio("/")) > fastestUsual
	if st.FPS == 1000 && (c == media.WebM || c == media.Matroska) {
		st.FPS = 0
	}
	for name, value := range s.Tags {
		switch strings.ToLower(name) {
		case "language":
			st.Language = value.Line(16)
			if st.Language == "und" {
				st.Language = ""
			}
		case "title":
			if c != media.Ogg && (st.Type == "audio" || st.Type == "subtitle" || st.Type == "video" && !st.Cover) { // in Ogg, this is the song's title
				st.Title = value.Line(media.MaxTitleBytes)
			}
		case "duration":
			st.Duration = cmp.Or(st.Duration, value.Clock())
		case "encoder":
			st.Shrunk = st.Shrunk || strings.HasPrefix(string(value), media.ShrunkMark)
		case "stereo_mode":
			st.Stereo = stereoMode(value)
		case "alpha_mode": // VP8 and VP9 store alpha separately
			if value == "1" {
				st.PixFmt = strings.Replace(st.PixFmt, "yuv420p", "yuva420p", 1)
			}
		}
	}
	addPurposeToTitle(&st, s)
	for _, d := range s.SideData {
		// ffprobe reports the rotation counterclockwise.
		if turn := d["rotation"].Number(); turn != 0 {
			st.Rotation = ((-int(math.Round(turn/90))*90)%360 + 360) % 360
		}
		st.Mirrored = st.Mirrored || mirrors(d["displaymatrix"])
		st.Color = st.Color.WithDolbyVision(d["dv_profile"], d["dv_bl_signal_compatibility_id"])
		addSideData(&st, d)
	}
	return st
}

// encrypted lists the codec tags of DRM-protected tracks: Apple's, Audible's, and those of ISO/IEC
// 23001-7.
var encrypted = []media.Text{"drms", "drmi", "aavd", "enca", "encv"}

// mirrors reports whether a display matrix (ISO/IEC 14496-12, section 8.3.2), as ffprobe prints it
// in three numbered lines, mirrors the picture.
func mirrors(t media.Text) bool {
	var m [9]float64
	words := strings.Fields(string(t))
	words = slices.DeleteFunc(words, func(w string) bool { return strings.HasSuffix(w, ":") })
	if len(words) != len(m) {
		return false
	}
	for i, w := range words {
		m[i] = media.Text(w).Number()
	}
	return m[0]*m[4] < m[1]*m[3]
}

// attachmentCodec derives an attachment's codec from its tags, since ffprobe recognizes fonts only by
// their oldest MIME types. It returns "" if the name or type is missing, because a muxer would
// reject the attachment.
func attachmentCodec(tags map[string]media.Text) string {
	name, kind := strings.ToLower(string(tags["filename"])), strings.ToLower(string(tags["mimetype"]))
	ext := path.Ext(name)
	switch {
	case name == "" || kind == "":
		return ""
	case ext == ".otf" || strings.Contains(kind, "opentype") || kind == "font/otf":
		return media.OpenType
	case slices.Contains([]string{".ttf", ".ttc", ".otc", ".woff", ".woff2"}, ext), strings.Contains(kind, "font"):
		return media.TrueType
	}
	return media.AnyFile
}

// addPurposeToTitle adds the purpose from an audio track's disposition flags to its title, so that
// users can tell the tracks apart.
func addPurposeToTitle(s *media.Stream, told Stream) {
	if s.Type != "audio" || s.IsExtra() {
		return
	}
	d, purpose := told.Disposition, ""
	switch {
	case d.Blind == "1" || d.Described == "1":
		purpose = "Audio description"
	case d.Commentary == "1":
		purpose = "Commentary"
	case d.Deaf == "1":
		purpose = "For the hard of hearing"
	default:
		return
	}
	if s.Title != "" {
		purpose = media.Text(s.Title).Line(media.MaxTitleBytes-len(purpose)-3) + " (" + purpose + ")"
	}
	s.Title = purpose
}
