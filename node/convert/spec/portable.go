package spec

import (
	"encoding/json"
	"errors"
	"slices"
)

// A Portable is a [Request] on its way to another machine: the user's options, and what the stages of a job have
// changed. The receiver validates all of it, as if a user had sent it.
type Portable struct {
	Format  string          `json:"format"`
	Options json.RawMessage `json:"options"`

	ByCRF      bool    `json:"by_crf,omitempty"` // instead of the size or the bitrate in Options
	CRF        float64 `json:"crf,omitempty"`
	Preset     string  `json:"preset,omitempty"`
	KeepsTree  bool    `json:"keeps_tree,omitempty"`
	LooksAhead bool    `json:"looks_ahead,omitempty"`
	OneCRF     bool    `json:"one_crf,omitempty"` // although Options ask for one for each scene

	Encoder string `json:"encoder,omitempty"` // see [Request.On]
	Rungs   []Rung `json:"rungs,omitempty"`
}

// Portable returns the request in the form that can be sent.
func (r Request) Portable() (Portable, error) {
	options, err := json.Marshal(r.Options)
	v := r.Video
	return Portable{r.Format.Name, options, r.SizeMB == 0 && v.Bitrate == 0, v.CRF, v.Preset, v.KeepsTree, v.LooksAhead,
		r.Options.PerScene == On && !v.PerScene, r.ChosenEncoder(), v.Rungs}, err
}

const worstCRF = 63

// Request is the inverse of [Request.Portable].
func (p Portable) Request() (Request, error) {
	r, err := NewRequest(p.Format, p.Options)
	if err != nil {
		return r, err
	}
	if p.Preset != r.Video.Preset && !slices.Contains(Presets, p.Preset) || p.CRF < 0 || p.CRF > worstCRF {
		return r, errors.New("the encoder speed or the CRF is not valid")
	}
	if p.Encoder != "" && p.Encoder != Software && !slices.Contains(r.Cards(), p.Encoder) {
		return r, errors.New("the encoder is not valid")
	}
	r = r.On(p.Encoder)
	r.Video.PerScene = r.Video.PerScene && !p.OneCRF
	if p.ByCRF {
		r.SizeMB, r.Video.Bitrate = 0, 0
	}
	r.Video.CRF, r.Video.Preset, r.Video.KeepsTree, r.Video.LooksAhead = p.CRF, p.Preset, p.KeepsTree, p.LooksAhead
	r.Video.Rungs = p.Rungs
	return r, checkRungs(r.Format, p.Rungs)
}
