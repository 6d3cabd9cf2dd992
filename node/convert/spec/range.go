package spec

import "malla/node/ffmpeg"

func (r Request) IsTrimmed() bool { return r.From != 0 || r.To != 0 }

// Trimmed returns what is left of a duration after trimming. 0 means unknown.
func (r Request) Trimmed(seconds float64) float64 {
	if r.To != 0 && (seconds == 0 || r.To < seconds) {
		seconds = r.To
	}
	return max(0, ffmpeg.Micro(seconds-r.From))
}

// ForRange returns the request applied to the range from..to of a file, such as a cue track, as if that were
// the whole file.
func (r Request) ForRange(from, to float64) (Request, error) {
	o := r.Options
	switch {
	case to != 0 && from+o.From >= to:
		return r, &OptionError{Field: "options.from", Reason: "the song is " + ffmpeg.Number(ffmpeg.Micro(to-from)) + " s long; choose an earlier time"}
	case o.To != 0 && (to == 0 || from+o.To < to):
		to = from + o.To
	}
	o.From, o.To = ffmpeg.Micro(from+o.From), ffmpeg.Micro(to)
	return Resolve(r.Format.Name, o)
}
