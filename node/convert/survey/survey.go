// Package survey predicts what replacing a film of this machine would save, without a node. Its answers only order and
// explain the work: the mesh plans and proves each conversion itself.
package survey

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"strings"

	"golang.org/x/sync/semaphore"

	"malla/cluster/cgroup"
	"malla/node/convert/plan"
	"malla/node/convert/replace"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/mediafile"
)

// ErrNoFFmpeg means that this machine has no usable FFmpeg.
var ErrNoFFmpeg = ffmpeg.ErrMissing

// ErrNoVideo is the objection to a file that has only audio.
const ErrNoVideo replace.Objection = "it has no video"

// An Unreadable is the error for a file that is no media, or too damaged. It is a sentence for users.
type Unreadable string

func (u Unreadable) Error() string { return string(u) }

// A Surveyor looks at films. It is safe for concurrent use.
type Surveyor struct {
	ffmpeg *ffmpeg.Standalone
	memory *semaphore.Weighted // of sampleMemory
}

// Open finds FFmpeg, or returns [ErrNoFFmpeg]. The caller must close the result.
func Open(ctx context.Context) (*Surveyor, error) {
	standalone, err := ffmpeg.NewStandalone(ctx)
	if err != nil {
		return nil, err
	}
	return &Surveyor{standalone, semaphore.NewWeighted(sampleMemory)}, nil
}

// Close removes the temporary files.
func (s *Surveyor) Close() error { return s.ffmpeg.Close() }

// Lanes returns how many films are worth looking at at once.
func Lanes() int { return cgroup.Processors() }

// Facts are what the headers of a film say. They are stored: do not rename their fields.
type Facts struct {
	Codec   string `json:"codec,omitempty"`
	Height  int    `json:"height,omitempty"`   // of a picture in 16:9 that is as large
	BitRate int64  `json:"bit_rate,omitempty"` // of the whole file, in bits per second

	Guess   int64    `json:"guess,omitempty"`   // bytes of the result, for typical content
	Copies  bool     `json:"copies,omitempty"`  // the video is not encoded
	Removes []string `json:"removes,omitempty"` // tracks, for users
}

// Look reads the headers of a film. The error is a [replace.Objection] or [Unreadable] if it is about the file. With an
// objection, some facts are known.
func (s *Surveyor) Look(ctx context.Context, file string, r spec.Request) (Facts, error) {
	input, release, err := s.ffmpeg.Input(file)
	if err != nil {
		return Facts{}, err
	}
	defer release()
	info, p, err := s.plan(ctx, input, r)

	film, _ := info.Video()
	width, height := film.Size()
	facts := Facts{Codec: film.Codec, Height: max(height, width*9/16), BitRate: info.BitRate}
	if err == nil {
		err = s.objectionToBoxes(input, p)
	}
	if err != nil {
		return facts, err
	}
	facts.Copies = !p.EncodesVideo()
	facts.Guess = p.Size().Guess()
	if facts.Copies {
		facts.Guess = max(0, info.Size-bytesOf(p.Tracks.Where(plan.Track.IsRemoved), info, nil))
	}
	for _, t := range p.Tracks.Where(plan.Track.IsRemoved) {
		facts.Removes = append(facts.Removes, describe(info, t))
	}
	return facts, nil
}

func (s *Surveyor) plan(ctx context.Context, input string, r spec.Request) (info media.Info, p plan.Plan, err error) {
	info, err = s.ffmpeg.Probe(ctx, input)
	if err == nil && info.Kind != media.Video {
		return info, p, ErrNoVideo
	}
	if err == nil {
		p, err = replace.Plan(r, info)
	}
	if err == nil && p.AllowsCard() { // only nodes test their cards
		p = p.With(p.On(spec.Software))
	}
	return info, p, aboutFile(err)
}

// objectionToBoxes finds the boxes that no result in an MP4 or MOV has. The proof would find them only after encoding.
func (s *Surveyor) objectionToBoxes(input string, p plan.Plan) error {
	if p.Input.Container != media.MOV || p.Format.Container != media.MOV {
		return nil
	}
	f, err := os.Open(input)
	if err != nil {
		return err
	}
	defer f.Close()
	defer s.ffmpeg.RecoverParser()
	extras, _ := mediafile.Extras(f, p.Input.Size, media.MOV) // the proof reads them again
	for _, x := range extras {
		if !x.Text && x.Track == "" && (x.Data == "" || path.Dir(x.Name) == "moov/udta" || x.Name == "uuid") {
			return replace.Objection(fmt.Sprintf("the result would lack the metadata %+.60q", x.Name))
		}
	}
	return nil
}

// aboutFile changes an error of FFmpeg for which the file is to blame.
func aboutFile(err error) error {
	switch told, ok := errors.AsType[*ffmpeg.Error](err); {
	case !ok || !told.Permanent():
		return err
	case told.Kind == ffmpeg.NotMedia || told.Kind == ffmpeg.Damaged:
		return Unreadable(told.Msg)
	default:
		return replace.Objection("malla cannot convert it. " + strings.TrimSuffix(told.Msg, "."))
	}
}

func describe(info media.Info, t plan.Track) string {
	language, _ := spec.BaseLanguage(t.Language)
	return fmt.Sprintf("%s (%s)", media.TrackLabel(t.Type, plan.TrackNumber(info, t)), strings.TrimSuffix(language+", "+t.Title, ", "))
}

// bytesOf returns the size of some audio and subtitle tracks. rates has bytes per second by stream index, where they were measured.
func bytesOf(tracks plan.Tracks, info media.Info, rates map[int]float64) int64 {
	const usualChannelRate = 64_000 // bits per second
	sum := 0.0
	for _, t := range tracks {
		sum += cmp.Or(rates[t.Index], float64(t.BitRate)/8, float64(t.Channels)*usualChannelRate/8) * info.Duration
	}
	return int64(sum)
}
