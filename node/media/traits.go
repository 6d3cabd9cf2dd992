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

	// Video.

	// Audio.

	// Subtitles.
	Forced bool `json:"forced,omitempty"` // shown even if subtitles are off, such as for foreign dialogue
}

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
	var t Traits
	if text == "" || json.Unmarshal([]byte(text), &t) != nil {
		return Traits{}
	}
	return t
}
