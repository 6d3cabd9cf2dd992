package spec

import "malla/node/ffmpeg"

// UsesHardware reports whether the video is to be encoded on a graphics card. With the option auto, that is so only after [Request.On].
func (r Request) UsesHardware() bool { return r.Video.Encoder == Hardware }

// AllowsCard reports whether the user lets a card encode the video.
func (r Request) AllowsCard() bool { return r.Options.Encoder == Hardware || r.Options.Encoder == Auto }

// On returns the request for the encoder that a job has got: [Software], or the name of a hardware encoder. If that is empty, the
// options decide.
func (r Request) On(encoder string) Request {
	switch encoder {
	case "":
	case Software:
		r.Video.Encoder, r.Video.Card = Software, ""
	default:
		r.Video.Encoder, r.Video.Card = Hardware, encoder
	}
	return r
}

// ChosenEncoder is the inverse of [Request.On].
func (r Request) ChosenEncoder() string {
	if r.AllowsCard() && r.Video.Encoder == Software {
		return Software
	}
	return r.Video.Card
}

// Cards returns the hardware encoders that could follow all options, in the order of preference.
func (r Request) Cards() []string {
	o := r.Options
	o.Encoder = Hardware
	if _, err := Resolve(r.Format.Name, o); err != nil || !r.AllowsCard() {
		return nil
	}
	return ffmpeg.HardwareNames(r.Video.Codec.ID)
}

// SavingCRF returns the CRF of the presets that save space, on the scale of a codec.
func (c VideoCodec) SavingCRF() float64 {
	if _, most := c.CRFRange(); most > 51 {
		return float64(savingAV1CRF)
	}
	return float64(savingCRF)
}
