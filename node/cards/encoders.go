package cards

import (
	"cmp"
	"context"
	"fmt"
	"hash/crc32"
	"math"
	"os"
	"slices"
	"time"

	"malla/httpapi/api"
	"malla/node/convert/encode"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
)

// leastSSIM is far below what any working encoder reaches with the test film.
const leastSSIM = 0.9

// testEncoders finds an encoder for each codec and bit depth.
func (e *exam) testEncoders(ctx context.Context) {
	if len(e.ffmpeg.EncodersOf(e.Card)) == 0 {
		const why = "This FFmpeg has no encoder for it."
		e.Tests = []api.CardTest{{Step: api.TestEncode, Reason: why, CureCode: api.CureFFmpeg, Cure: api.Cures[api.CureFFmpeg]}}
	}
	for _, h := range e.ffmpeg.EncodersOf(e.Card) {
		if e.testEncoder(ctx, ffmpeg.Proven{HardwareEncoder: h}) && h.Codec != spec.X264.ID {
			e.testEncoder(ctx, ffmpeg.Proven{HardwareEncoder: h, TenBit: true})
		}
	}
}

// testEncoder tests one, unless a better one has passed for the same. It returns false if it is of no use to try it with more bits.
func (e *exam) testEncoder(ctx context.Context, h ffmpeg.Proven) bool {
	isLike := func(other ffmpeg.Proven) bool { return other.Codec == h.Codec && other.TenBit == h.TenBit }
	needed := !slices.ContainsFunc(e.Encoders, isLike)
	if e.hangs || ctx.Err() != nil || (!needed && e.depth < Diagnosis) {
		return !needed
	}
	if i := slices.IndexFunc(e.before.Encoders, isLike); i >= 0 {
		h.Header = e.before.Encoders[i].Header
	}

	passed := e.try(api.CardTest{Step: api.TestEncode, Encoder: h.Name, Codec: h.Codec, BitDepth: depthOf(h)}, func(test *api.CardTest) error {
		height, err := e.fittingHeight(ctx, h, test)
		if err != nil {
			return err
		}
		h.Header, err = e.encodeSegment(ctx, h, height)
		return err
	})
	if passed && needed {
		e.Encoders = append(e.Encoders, h)
	}
	return passed
}

func depthOf(h ffmpeg.Proven) int {
	if h.TenBit {
		return 10
	}
	return 8
}

// alignedHeight returns a height that no card pads.
func (b *Bench) alignedHeight() int { return (b.height + 63) / 64 * 64 }

// assuming returns a runner that takes an encoder for proven.
func (e *exam) assuming(h ffmpeg.Proven) *ffmpeg.Runner {
	return e.ffmpeg.Assuming(ffmpeg.Abilities{Card: e.Card, Encoders: []ffmpeg.Proven{h}, Playback: h})
}

// fittingHeight encodes two frames, and returns the height at which an encoder can be tested. It notes in the test if that is not the usual one.
func (e *exam) fittingHeight(ctx context.Context, h ffmpeg.Proven, test *api.CardTest) (int, error) {
	work := ffmpeg.CardWork{Codec: h.Codec, TenBit: h.TenBit, Width: widthOf(e.height), Height: e.height, Scratch: e.tempPath()}
	err := e.assuming(h).Hardware().CheckSize(ctx, work)
	switch {
	case causeOf(err) == ffmpeg.Padded:
		explain(test, e.Card, err)
		return e.alignedHeight(), nil
	case err != nil && e.depth == Diagnosis && e.ffmpeg.SandboxError() == nil && causeOf(err) != ffmpeg.Stalled:
		if e.assuming(h).WithoutSandbox().Hardware().CheckSize(ctx, work) == nil {
			return 0, sandboxError{err}
		}
	}
	return e.height, err
}

// A sandboxError is a failure that does not happen without the sandbox.
type sandboxError struct{ error }

func (e sandboxError) Unwrap() error { return e.error }

// taskFor returns the conversion of a film with an encoder of a card.
func (e *exam) taskFor(h ffmpeg.Proven, f film) (t encode.Task, err error) {
	t = encode.Task{Params: f.Params, InsistsOnCard: true}
	t.Output = e.tempPath()
	format := "mp4"
	if h.Codec == spec.VP9.ID {
		format = "webm"
	}
	t.Request, err = spec.Resolve(format, spec.Options{VideoCodec: h.Codec, Encoder: spec.Hardware, VideoBitDepth: depthOf(h)})
	t.Request = t.Request.On(h.Name)
	return t, err
}

// encodeSegment makes a segment, and returns a hash of its codec header.
func (e *exam) encodeSegment(ctx context.Context, h ffmpeg.Proven, height int) (header uint32, err error) {
	f, err := e.film(ctx, recipe{height: height, frames: someFrames, encoding: plainEncoding})
	if err != nil {
		return 0, err
	}
	t, err := e.taskFor(h, f)
	if err != nil {
		return 0, err
	}
	defer os.Remove(t.Output)
	t.Score = true
	report, err := encode.New(e.assuming(h)).Segment(ctx, t, f.index, f.all(), nil)
	if err == nil && report.SSIM < leastSSIM {
		err = unlike("Its pictures have an SSIM of %.2f, and need %.2f.", report.SSIM, leastSSIM)
	}
	return crc32.ChecksumIEEE(ffmpeg.CodecHeader(t.Output)), err
}

func unlike(format string, args ...any) error {
	return &ffmpeg.Error{Kind: ffmpeg.WrongPictures, Msg: fmt.Sprintf(format, args...)}
}

// measureSpeeds converts a longer film in one piece with each encoder that has passed. One that fails now has not.
func (e *exam) measureSpeeds(ctx context.Context) {
	for _, h := range e.ffmpeg.EncodersOf(e.Card) {
		i := slices.IndexFunc(e.Tests, func(t api.CardTest) bool { return t.Step == api.TestEncode && t.Encoder == h.Name && t.BitDepth == 8 })
		if i < 0 || !e.Tests[i].Passed || e.Tests[i].FPS != 0 {
			continue
		}
		test, height := &e.Tests[i], e.height
		if test.CureCode == api.CurePadding {
			height = e.alignedHeight()
		}

		var err error
		test.FPS, err = e.speedOf(ctx, ffmpeg.Proven{HardwareEncoder: h}, height)
		if err != nil {
			explain(test, e.Card, err)
			e.withdraw(h.Name)
		}
	}
}

// withdraw takes back all that an encoder has passed.
func (e *exam) withdraw(encoder string) {
	e.Encoders = slices.DeleteFunc(slices.Clone(e.Encoders), func(h ffmpeg.Proven) bool { return h.Name == encoder })
	if e.Playback.Name == encoder {
		e.Playback = ffmpeg.Proven{}
	}
	for i := range e.Tests {
		e.Tests[i].Passed = e.Tests[i].Passed && e.Tests[i].Encoder != encoder
	}
}

// speedOf returns the frames per second of an encoder, without the time in which its driver starts.
func (e *exam) speedOf(ctx context.Context, h ffmpeg.Proven, height int) (float64, error) {
	const frames = speedLoops * someFrames
	f, err := e.film(ctx, recipe{height: height, frames: frames, encoding: plainEncoding})
	if err != nil {
		return 0, err
	}
	t, err := e.taskFor(h, f)
	if err != nil {
		return 0, err
	}
	defer os.Remove(t.Output)
	t.Threads = 0
	encoder := encode.New(e.assuming(h))
	long, err := encoder.Convert(ctx, t, nil)
	if err != nil {
		return 0, err
	}
	start, err := encoder.Sample(ctx, t, plan.Sample{Seconds: 0.1}, nil)
	return framesPerSecond(frames, max(long.Wall-start.Wall, long.Wall/4)), err
}

func framesPerSecond(frames int, took time.Duration) float64 {
	return math.Round(10*float64(frames)/cmp.Or(took, time.Millisecond).Seconds()) / 10
}

// TestSoftware converts a short film with a software encoder at its default speed.
func (b *Bench) TestSoftware(ctx context.Context, codec spec.VideoCodec) api.CardTest {
	test := api.CardTest{Step: api.TestEncode, Encoder: codec.Name, Codec: codec.ID, BitDepth: 8}
	f, err := b.film(ctx, recipe{height: b.height, frames: 2 * someFrames, encoding: plainEncoding})
	t := encode.Task{Params: f.Params}
	if err == nil {
		t.Request, err = spec.Resolve("mkv", spec.Options{VideoCodec: codec.Name, Copy: spec.CopyNever})
	}
	if err == nil {
		t.Request = plan.New(t.Request, t.Info).ForEncoders([]uint64{ffmpeg.EncoderBits(b.ffmpeg.Encoders())})
	}
	t.Output, t.Threads = b.tempPath(), 0
	defer os.Remove(t.Output)

	var report encode.Report
	if err == nil {
		report, err = encode.New(b.ffmpeg).Convert(ctx, t, nil)
	}
	if err != nil {
		test.Reason = reasonOf(err)
		return test
	}
	test.Passed, test.FPS = true, framesPerSecond(2*someFrames, report.Wall)
	return test
}
