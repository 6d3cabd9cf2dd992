package wire

import (
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/convert/encode"
	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// An Attempt is one attempt at a task.
type Attempt struct {
	Task   state.TaskID `json:"task"`
	Number int          `json:"number"`
}

// A Board is the answer to GET /orders?after=VERSION, which waits until there is another version.
type Board struct {
	Version  uint64    `json:"version"`
	Attempts []Attempt `json:"attempts,omitempty"` // all that are assigned to the helper; it drops the work of any other
	Orders   []Listing `json:"orders,omitempty"`
}

// A Listing says that a host waits for the result of an [Order].
type Listing struct {
	Attempt
	Key    string `json:"key"`    // the same on every host for the same work, so that a helper keeps it when its host changes
	Ticket string `json:"ticket"` // another one whenever the result is wanted again
}

// An Order is the answer to GET /orders/KEY: one run of the encoder. Below that path are its input, its index and its text.
type Order struct {
	Request    spec.Portable  `json:"request"`
	Info       media.Info     `json:"info"`
	Created    string         `json:"created,omitempty"` // of Info
	Input      string         `json:"input"`             // the same for orders with the same input
	Spans      []media.Span   `json:"spans"`             // of the input that may be read
	Segment    *media.Segment `json:"segment,omitempty"` // nil: the whole file is converted
	Index      string         `json:"index,omitempty"`   // hash of the segment's index
	BurnsText  bool           `json:"burns_text,omitempty"`
	LongLeadIn bool           `json:"long_lead_in,omitempty"`
	Measures   bool           `json:"measures,omitempty"` // the output is not wanted
	Score      bool           `json:"score,omitempty"`
	Replaces   bool           `json:"replaces,omitempty"`
	MaxBytes   int64          `json:"max_bytes"` // of the output

	// These may differ for the same key.
	Threads int            `json:"threads"`
	Urgency ffmpeg.Urgency `json:"urgency"`

	NeedsFonts bool `json:"needs_fonts,omitempty"`
}

// Limits in bytes.
const (
	MaxOrder  = 8 << 20
	MaxResult = 256 << 10 // without the output
	MaxText   = 256 << 20 // of the subtitles to burn in, with their fonts
)

// Task validates an order, and returns it without paths. Nothing in the result can become an argument or a filter of
// FFmpeg that a user could not have chosen.
func (o Order) Task() (encode.Task, error) {
	request, err := o.Request.Request()
	if err != nil {
		return encode.Task{}, err
	}
	if !slices.Contains(media.Containers(), o.Info.Container) || o.Info.Size <= 0 || o.Info.Size > blobs.MaxBlobSize || len(o.Spans) > media.MaxSpans+8 {
		return encode.Task{}, errors.New("the input is not of a known kind and size")
	}
	if err := checkWords(reflect.ValueOf(o.Info), "info"); err != nil {
		return encode.Task{}, err
	}
	if o.Replaces && request.Video.Card != "" {
		request = plan.New(request, o.Info).Cards(o.Replaces).On(request.Video.Card).Request
	}
	t := encode.Task{Request: request, Score: o.Score, Replaces: o.Replaces, NeedsFonts: o.NeedsFonts}
	t.Info, t.MaxBytes, t.Threads, t.Urgency = o.Info, min(o.MaxBytes, ffmpeg.DefaultMaxBytes), o.Threads, min(max(o.Urgency, ffmpeg.Background), ffmpeg.Quick)
	t.Info.Created, t.Findings.LongLeadIn = o.Created, o.LongLeadIn
	return t, nil
}

// freeText lists the fields of a [media.Info] into which any uploaded file can put any text. They stay text.
var freeText = []string{"info.Type", "info.Tags", "info.Streams.Title", "info.Streams.Language", "info.Streams.Profile"}

// word matches FFmpeg's names for codecs, colours and layouts. It has none of the characters that separate filters or
// their options.
var word = regexp.MustCompile(`^(\w[\w .()+-]{0,99})?$`)

// checkWords returns an error if any text in v, except for freeText, is not a word.
func checkWords(v reflect.Value, path string) (err error) {
	switch kind := v.Kind(); {
	case slices.Contains(freeText, path):
	case kind == reflect.String && !word.MatchString(v.String()):
		return fmt.Errorf("%s is not a plain word", path)
	case kind == reflect.Struct:
		for i := 0; i < v.NumField() && err == nil; i++ {
			err = checkWords(v.Field(i), path+"."+v.Type().Field(i).Name)
		}
	case kind == reflect.Slice || kind == reflect.Array:
		for i := 0; i < v.Len() && err == nil; i++ {
			err = checkWords(v.Index(i), path)
		}
	case kind == reflect.Map || kind == reflect.Pointer || kind == reflect.Interface:
		return fmt.Errorf("%s cannot be checked", path)
	}
	return err
}

// A Result begins the body of PUT /orders/KEY/result, as [Send] writes it. The output follows, if there is one.
type Result struct {
	Failure *Failure `json:"failure,omitempty"`
	Hole    bool     `json:"hole,omitempty"` // FFmpeg has read bytes of the input that are not in the spans

	Run      ffmpeg.Result `json:"run"` // its Bytes is the size of the output
	Notes    []note.Note   `json:"notes,omitempty"`
	SSIM     float64       `json:"ssim,omitempty"`
	Scoring  time.Duration `json:"scoring,omitempty"`
	KeyBytes int64         `json:"key_bytes,omitempty"`
	Score    float64       `json:"score,omitempty"`
	Scenes   []plan.Scene  `json:"scenes,omitempty"`
	Rungs    []int64       `json:"rungs,omitempty"`
}

// A Failure is an [ffmpeg.Error].
type Failure struct {
	Kind    ffmpeg.Kind `json:"kind"`
	Msg     string      `json:"msg"`
	Log     string      `json:"log,omitempty"`
	Crashed bool        `json:"crashed,omitempty"`
}

// ResultOf returns what is sent of a report.
func ResultOf(r encode.Report) Result {
	return Result{Run: r.Result, Notes: r.Notes, SSIM: r.SSIM, Scoring: r.Scoring, KeyBytes: r.KeyBytes, Score: r.Score, Scenes: r.Scenes, Rungs: r.Rungs}
}

// Report returns the result with every number within its range, and only text that is safe to store and show.
func (r Result) Report(maxBytes int64) (encode.Report, error) {
	const longest, mostFrames, mostMemory, mostNotes = 10_000 * time.Hour, 1 << 32, 1 << 40, 50
	report := encode.Report{SSIM: within(r.SSIM, 1), Scoring: within(r.Scoring, longest), KeyBytes: within(r.KeyBytes, maxBytes)}
	report.Result = ffmpeg.Result{
		OutTime: within(r.Run.OutTime, longest.Seconds()), Frames: within(r.Run.Frames, mostFrames), Bytes: within(r.Run.Bytes, maxBytes),
		Wall: within(r.Run.Wall, longest), CPU: within(r.Run.CPU, longest), PeakRSS: within(r.Run.PeakRSS, mostMemory), Log: ffmpeg.LogText(r.Run.Log),
		Complained: r.Run.Complained,
	}
	report.Score = within(r.Score, ffmpeg.MaxScore)
	const worstCRF, mostScenes = 63, 2000
	for _, s := range r.Scenes[:min(len(r.Scenes), mostScenes)] {
		report.Scenes = append(report.Scenes, plan.Scene{Start: within(s.Start, longest.Seconds()), Frames: within(s.Frames, mostFrames),
			CRF: within(s.CRF, worstCRF), Bytes: within(s.Bytes, maxBytes), Score: within(s.Score, ffmpeg.MaxScore)})
	}
	for _, bytes := range r.Rungs[:min(len(r.Rungs), spec.MaxRungs)] {
		report.Rungs = append(report.Rungs, within(bytes, maxBytes))
	}
	for _, foreign := range r.Notes[:min(len(r.Notes), mostNotes)] {
		n, ok := note.Rebuild(foreign)
		if !ok { // leaving it out could hide a loss
			return report, &ffmpeg.Error{Kind: ffmpeg.Unexpected, Msg: "The convert-only node made a note that this version of malla does not know."}
		}
		report.Notes = note.Add(report.Notes, n)
	}
	switch f := r.Failure; {
	case f != nil:
		told := &ffmpeg.Error{Kind: ffmpeg.Unexpected, Msg: Line(f.Msg), Log: ffmpeg.LogText(f.Log), Crashed: f.Crashed}
		decisive := []ffmpeg.Kind{ffmpeg.Starved, ffmpeg.Mismatch, ffmpeg.Stalled, ffmpeg.NoFont, ffmpeg.CardFailed} // no other changes what happens next
		if slices.Contains(decisive, f.Kind) {
			told.Kind = f.Kind
		}
		if told.Msg == "" {
			told.Msg = "The conversion failed on a convert-only node."
		}
		return report, told
	case r.Run.Bytes != report.Bytes:
		return report, &ffmpeg.Error{Kind: ffmpeg.TooLarge, Msg: "The output of the convert-only node is larger than this conversion can be."}
	}
	return report, nil
}

// Line returns text from the other side as one short line that is safe to show.
func Line(text string) string {
	const longest = 300 // bytes
	text = strings.ReplaceAll(ffmpeg.LogText(text), "\n", " ")
	return strings.ToValidUTF8(text[:min(len(text), longest)], "")
}

func within[T ~int64 | ~float64](value, most T) T { return min(max(value, 0), most) }

// Valid returns the progress with every number within its range.
func (p Progress) Valid() ffmpeg.Progress {
	const large = 1e9
	return ffmpeg.Progress{
		OutTime: within(p.OutTime, large), Fraction: within(p.Fraction, 1), Speed: within(p.Speed, large),
		Frame: within(p.Frame, large), Bytes: within(p.Bytes, ffmpeg.DefaultMaxBytes),
	}
}

// Valid returns the load with every number within its range.
func (l Load) Valid() Load {
	const mostBytes = 1 << 52
	l.CPU, l.Line, l.MemoryTotal, l.DiskTotal = within(l.CPU, 1), within(l.Line, MaxLine), min(l.MemoryTotal, mostBytes), min(l.DiskTotal, mostBytes)
	l.MemoryUsed, l.DiskFree = min(l.MemoryUsed, l.MemoryTotal), min(l.DiskFree, mostBytes)
	return l
}
