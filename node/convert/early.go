package convert

import (
	"malla/cluster/state"
	"malla/node/media"
)

// errAwaitsUpload refuses a conversion of a film that is still arriving.
var errAwaitsUpload = state.Errorf(state.Conflict, "this conversion needs the whole file: request it again when the upload is complete")

// mayBeginEarly reports whether the segments of a conversion need no more of the input than their own frames.
func (d *draft) mayBeginEarly() bool {
	p := d.plan
	if d.replacement != nil || p.AllowsCard() { // its samples are from all of the film, or its tasks may be replaced
		return false
	}
	return !d.estimate && p.Survey().BarSamples() == nil && !p.SearchesCRF() && !p.SharesBits() && !p.Video.BurnsEmbeddedText() && !p.Windowed(media.Index{}) &&
		!(p.Survey().NeedsScanType() && p.Video.Fields().AreLikely())
}

// awaitBytes makes each task wait for the bytes of the upload that it reads.
func (d *draft) awaitBytes(early *state.EarlyInput) error {
	if d.whole != "" || len(d.index.Pictures) == 0 {
		return errAwaitsUpload
	}
	const margin = 64 << 10 // sparse files are filled in pages
	tail := early.Content.Blob.Size - early.Tail.Size
	for i := range d.tasks {
		switch k := &d.tasks[i]; {
		case k.Kind == state.Extract, k.Kind == state.AudioPiece && d.soundFollows: // they follow the upload
		case k.Kind == state.Segment:
			for _, s := range d.plan.Timeline(d.index).SegmentSpans(media.Segment{From: k.From, To: k.To}) {
				if s.From-margin < tail {
					k.Awaits = max(k.Awaits, min(s.To+margin, tail))
				}
			}
		default:
			k.Awaits = state.WholeInput
		}
	}
	return nil
}
