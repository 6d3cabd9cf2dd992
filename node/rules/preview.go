package rules

import (
	"cmp"
	"time"

	"malla/cluster/state"
	"malla/node/convert"
)

// A Preview says what a rule has yet to do. Its expectations are rough: see [convert.Guess].
type Preview struct {
	Files      int
	OverLimit  int // further files, which do not fit within the storage limit
	InputBytes int64
	Expected   convert.Guess
	Waiting    string // why some of the files cannot be converted now
}

// PreviewOf returns the preview of a rule, which need not be stored.
func PreviewOf(v *state.View, r state.ConversionRule, alive func(state.NodeID) bool, now time.Time) (p Preview) {
	selection, guess := userOf(v, r.Owner, now).Select(r.WithTarget()), convert.Guesser(v, r.Preset)
	room := r.MaxBytes
	if r.ID != "" {
		room -= v.RuleBytes(r.ID)
		p.Waiting = whyResultsWait(v, r.ID, alive)
	}
	refusal := ""
	for m := range v.MediaOf(r.Owner) {
		if r.Replace && refusal == "" && m.Source != "" {
			if has, _ := selection.Has(v, m, now); has {
				refusal = refusalOfFolder(v, m)
			}
		}
		if open, _ := isOpen(v, selection, m, now); !open {
			continue
		}
		if p.Waiting == "" {
			p.Waiting = whyWaiting(v, &selection.Rule, m, alive)
		}
		one := guess(m)
		if r.MaxBytes > 0 && p.Expected.Bytes+one.Bytes > room {
			p.OverLimit++
			continue
		}
		p.Files, p.InputBytes = p.Files+1, p.InputBytes+m.Size()
		p.Expected.Bytes, p.Expected.CPU = p.Expected.Bytes+one.Bytes, p.Expected.CPU+one.CPU
	}
	p.Waiting = cmp.Or(p.Waiting, refusal)
	return p
}
