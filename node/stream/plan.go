package stream

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"malla/blobs"
	"malla/node/media"
	"malla/node/stream/transcode"
)

// A plan lists the tracks of an item's stream and where their clips begin. It is deterministic: all
// nodes derive the same plan from the item and its index.
type plan struct {
	blob   blobs.Blob // source of the clips: the item's blob or a remuxed copy
	made   time.Time
	info   media.Info
	index  media.Index     // of a video
	film   []media.Segment // frames of each clip; empty for audio
	starts []float64       // start of each clip in seconds, then the end of the last
	copied bool            // the video can also be streamed without encoding
}

// songClip is the clip length of an audio-only item, in seconds.
const songClip = 6.0

// newPlan returns the plan of an item. For audio, x is empty.
func newPlan(info media.Info, x media.Index) plan {
	p := plan{info: info, index: x}
	if len(x.Pictures) > 0 {
		p.film, p.copied = transcode.Clips(x, x.CanCopy(info))
		for _, s := range p.film {
			p.starts = append(p.starts, float64(x.PresentationTime(s.From))/float64(x.Clock()))
		}
		p.starts[0] = 0
		p.starts = append(p.starts, float64(p.end())/float64(x.Clock()))
		return p
	}
	for at := 0.0; at < info.Duration-songClip/2 || at == 0; at += songClip {
		p.starts = append(p.starts, at)
	}
	p.starts = append(p.starts, max(info.Duration, 0.1))
	return p
}

// clips returns the number of clips.
func (p *plan) clips() int { return len(p.starts) - 1 }

// A quality is a named video rendition.
type quality struct {
	name string
	view transcode.View
}

// copyName is the name of the rendition that copies the video.
const copyName = "copy"

// qualities returns the video renditions, the initial one first. If burn is not empty, that bitmap
// subtitle track is burned in.
func (p *plan) qualities(burn string) []quality {
	film, ok := p.info.Video()
	if !ok || len(p.film) == 0 {
		return nil
	}
	var all []quality
	if p.copied && burn == "" {
		all = append(all, quality{copyName, transcode.View{}})
	}
	views := transcode.Views(film)
	if i := slices.IndexFunc(views, func(v transcode.View) bool { return v.Short <= 720 }); i > 0 { // start with what a typical connection can carry
		views = slices.Concat(views[i:i+1], views[:i], views[i+1:])
	}
	for _, v := range views {
		q := quality{fmt.Sprint("v", v.Short), v}
		if burn != "" {
			q.name += "s" + burn
			q.view.Burn, _ = strconv.Atoi(burn)
			q.view.Burned = true
		}
		all = append(all, q)
	}
	return all
}

// quality finds a rendition by name.
func (p *plan) quality(name string) (quality, bool) {
	_, burn, _ := strings.Cut(strings.TrimPrefix(name, "v"), "s")
	if name == copyName {
		burn = ""
	}
	if burn != "" && !slices.ContainsFunc(p.bitmapSubtitles(), func(s media.Stream) bool { return strconv.Itoa(s.Index) == burn }) {
		return quality{}, false
	}
	all := p.qualities(burn)
	i := slices.IndexFunc(all, func(q quality) bool { return q.name == name })
	if i < 0 {
		return quality{}, false
	}
	return all[i], true
}

// audioTracks returns the decodable audio tracks, the default one first.
func (p *plan) audioTracks() []media.Stream {
	first, _ := p.info.Audio()
	all := p.streams(func(s media.Stream) bool { return s.Type == "audio" && s.IsAudio() })
	slices.SortStableFunc(all, func(a, b media.Stream) int { return rank(b.Index == first.Index) - rank(a.Index == first.Index) })
	return all
}

func rank(first bool) int {
	if first {
		return 1
	}
	return 0
}

// textSubtitles returns the text subtitle tracks.
func (p *plan) textSubtitles() []media.Stream { return p.info.TextTracks() }

// bitmapSubtitles returns the bitmap subtitle tracks.
func (p *plan) bitmapSubtitles() []media.Stream { return p.streams(media.Stream.IsBitmap) }

func (p *plan) streams(fits func(media.Stream) bool) []media.Stream {
	var all []media.Stream
	for _, s := range p.info.Streams {
		if fits(s) {
			all = append(all, s)
		}
	}
	return all
}

// end returns the end of the video in clock units. The last frame is held for as long as the audio
// continues.
func (p *plan) end() int64 {
	const little = 0.1 // seconds by which audio usually outlasts the video
	end := p.index.PresentationTime(len(p.index.Pictures))
	if len(p.audioTracks()) == 0 {
		return end
	}
	heard := (p.info.StartTime() + p.info.Duration - p.begins()) * float64(p.index.Clock())
	if heard < float64(end)+little*float64(p.index.Clock()) {
		return end
	}
	return int64(min(heard, float64(end)+math.MaxInt32)) // limit of an MP4 sample's duration
}

// due returns the presentation times of a clip's frames, and the end of the last one.
func (p *plan) due(clip int) []int64 {
	s := p.film[clip]
	all := make([]int64, 0, s.To-s.From+1)
	for i := s.From; i <= s.To; i++ {
		all = append(all, p.index.PresentationTime(i))
	}
	if clip == len(p.film)-1 {
		all[len(all)-1] = p.end()
	}
	return all
}
