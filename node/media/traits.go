package media

import "encoding/json"

// Traits are the properties that few streams have. The replicated state stores them as one text,
// which it does not interpret. They are zero for a file that was added below format level 9, so
// zero must mean "as usual".
type Traits struct {
	// Which tracks belong together.
	Unused    Unused `json:"unused,omitempty"`    // why the track is neither played nor converted
	Merged    int    `json:"merged,omitempty"`    // number of mono tracks, from this one on, that are its channels
	Programme int    `json:"programme,omitempty"` // of the main track: its programme, if the transport stream has several
	Spliced   bool   `json:"spliced,omitempty"`   // of the main track: FFmpeg can read it only after its pieces were joined
	Outlasted bool   `json:"outlasted,omitempty"` // of the main track: subtitles, data or chapters go on after the recording ends

	// Of the main track: the file does not say how many bytes it has, so only its duration can show that it was cut off.
	OpenEnded bool `json:"open_ended,omitempty"`

	// Video.
	Projection     string     `json:"projection,omitempty"` // of 360° video, such as [Equirectangular]
	Sphere         Sphere     `json:"sphere,omitzero"`      // details of the projection; they change with the frame size
	Stereo         string     `json:"stereo,omitempty"`     // layout of 3D video, one of the [StereoModes]
	Mastering      Mastering  `json:"mastering,omitzero"`   // of HDR10
	Light          LightLevel `json:"light,omitzero"`       // of HDR10
	DolbyVision    bool       `json:"dolby_vision,omitempty"`
	FullLayer      bool       `json:"full_layer,omitempty"` // Dolby Vision has an enhancement layer that changes the picture
	HDR10Plus      bool       `json:"hdr10_plus,omitempty"`
	ClosedCaptions bool       `json:"closed_captions,omitempty"` // CEA-608 inside the video packets

	WrongRate bool   `json:"wrong_rate,omitempty"` // a header states a clock as the frame rate, and FFmpeg believes it
	Crop      [4]int `json:"crop,omitzero"`        // pixels that the container hides at the top, bottom, left and right, before rotation

	HeldUntil float64 `json:"held_until,omitempty"` // the second at which the last frame ends, if it is shown much longer than the others

	Shrunk bool `json:"shrunk,omitempty"` // malla has encoded it to replace its original: its tag "encoder" begins with [ShrunkMark]

	// Audio.
	Described  bool `json:"described,omitempty"`  // flagged as being for the blind or the hard of hearing
	Commentary bool `json:"commentary,omitempty"` // flagged so; also of subtitles

	// Subtitles.
	Forced          bool `json:"forced,omitempty"`           // shown even if subtitles are off, such as for foreign dialogue
	HearingImpaired bool `json:"hearing_impaired,omitempty"` // also describes sounds (SDH)
	MatroskaWebVTT  bool `json:"matroska_webvtt,omitempty"`  // WebVTT as mkvmerge stores it, which FFmpeg cannot read

	FullLanguage string `json:"full_language,omitempty"` // of a subtitle file, if its name has a region or a script, as in pt-BR
}

// ShrunkMark begins the name of the encoder of a video that has replaced its original. Copies keep that tag, and encodes replace it.
const ShrunkMark = "malla shrink"

// Encode returns the stored form of t, which is empty for the zero value.
func (t Traits) Encode() string {
	text, err := json.Marshal(t)
	if err != nil || t == (Traits{}) {
		return ""
	}
	return string(text)
}

// DecodeTraits is the inverse of [Traits.Encode]. It ignores the traits of later releases.
func DecodeTraits(text string) Traits {
	if text == "" { // as for most streams, which then need no allocation
		return Traits{}
	}
	var t Traits
	if json.Unmarshal([]byte(text), &t) != nil {
		return Traits{}
	}
	return t
}

// SubtitleAttributes returns the flags of a subtitle track for an HLS master playlist (RFC 8216,
// section 4.3.4.1).
func (t Traits) SubtitleAttributes() string {
	text := "FORCED=NO"
	if t.Forced {
		text = "FORCED=YES"
	}
	if t.HearingImpaired {
		text += `,CHARACTERISTICS="public.accessibility.transcribes-spoken-dialog,public.accessibility.describes-music-and-sound"`
	}
	return text
}
