package plan

import (
	"errors"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"malla/node/convert/note"
	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// simulateBudget encodes an imaginary film on four slots. Each segment reacts differently to the CRF, and
// the first pass and the samples misjudge it. It returns the size, and the share that was encoded twice.
func simulateBudget(t *testing.T, s spec.Request, seconds int, halving float64, random *rand.Rand) (size int64, repeated float64) {
	info, x := plantest.Feature720(seconds)
	cuts, _ := New(s.AtCRF(20), info).Splitter(0, []int{1, 1, 1, 1}).Split(x)
	noise := func(spread float64) float64 { return math.Exp(spread * random.NormFloat64()) }
	b := Budget{Plan: New(s, info), Rest: int64(16_000 * seconds)}
	first, film := New(s, info).FirstPass().CRF(), noise(0.4)
	var bytesAt []func(crf float64) int64
	for _, segment := range cuts.Segments {
		complexity := 6000 * float64(segment.To-segment.From) * film * noise(0.5)
		really, own := 0.8*complexity*noise(0.08), halving*noise(0.15)
		b.Segments = append(b.Segments, Share{Complexity: int64(complexity)})
		bytesAt = append(bytesAt, func(crf float64) int64 { return int64(really * math.Exp2((first-crf)/own)) })
	}
	b.Rounds = []Measurement{{CRF: first, Bytes: int64(1e6 * noise(0.06))}}
	for range SearchRounds - 1 {
		if crf, settled := b.SampleCRF(); !settled {
			b.Rounds = append(b.Rounds, Measurement{CRF: crf, Bytes: int64(0.8e6 * math.Exp2((first-crf)/halving))})
		}
	}
	for i := range b.Segments {
		if done := i - 4; done >= 0 {
			b.Segments[done].Bytes = bytesAt[done](b.Segments[done].CRF)
		}
		b.Segments[i].CRF = b.SegmentCRF()
	}
	for refits := 0; ; refits++ {
		size = b.Rest
		for i := range b.Segments {
			b.Segments[i].Bytes = bytesAt[i](b.Segments[i].CRF)
			size += b.Segments[i].Bytes
		}
		again, err := b.Refit(size, refits)
		if err != nil {
			t.Fatal(err)
		}
		if len(again) == 0 {
			return size, repeated
		}
		for i, crf := range again {
			b.Segments[i].CRF, repeated = crf, repeated+cuts.Segments[i].Cost/cuts.Cost
		}
	}
}

func TestBudgetFillsASizeWithLittleRepeatedWork(t *testing.T) {
	const films = 20
	for format, halving := range map[string]float64{"mp4": 6, "webm": 12} {
		for seconds, most := range map[int]float64{30: 0.15, 1200: 0.01} {
			limit, sum := 200_000*int64(seconds), 0.0
			for seed := range uint64(films) {
				size, repeated := simulateBudget(t, spectest.To(format, spec.Options{SizeMB: float64(limit) / 1e6}),
					seconds, halving, rand.New(rand.NewPCG(seed, 1)))
				if sum += repeated; size > limit || size < limit*95/100 {
					t.Errorf("%s, %d s, seed %d: got %d of %d bytes", format, seconds, seed, size, limit)
				}
			}
			if t.Logf("%s, %d s: %.3f encoded twice", format, seconds, sum/films); sum/films > most {
				t.Errorf("want at most %v", most)
			}
		}
	}
}

func TestBudgetNeverKeepsAFileAboveItsLimit(t *testing.T) {
	info, _ := plantest.Feature720(10)
	for _, row := range []struct {
		name          string
		crf           float64
		size          int64
		refits, again int
		want          error
	}{
		{"it is exactly full", 23, 1e6, 0, 0, nil},
		{"one byte too many", 23, 1e6 + 1, 0, 1, nil},
		{"less than 95 %", 23, 949_000, 0, 1, nil},
		{"the best quality is smaller", 1, 500_000, 0, 0, nil},
		{"the worst quality is too large", 51, 1e6 + 1, 0, 0, ffmpeg.ErrMismatch},
		{"it stays too large", 23, 1e6 + 1, 5, 0, ffmpeg.ErrMismatch},
		{"it stays too small", 23, 900_000, 4, 0, nil},
	} {
		b := Budget{Plan: New(spectest.To("mp4", spec.Options{SizeMB: 1}), info), Segments: slices.Repeat([]Share{{1, row.crf, row.size / 4}}, 4)}
		if again, err := b.Refit(row.size, row.refits); len(again) != row.again || !errors.Is(err, row.want) {
			t.Errorf("%s: got %v, %v, want length %v and %v", row.name, again, err, row.again, row.want)
		}
	}
}

func TestCRFSearchFindsTheSSIM(t *testing.T) {
	info, _ := plantest.Feature720(60)
	for _, want := range []float64{-20, 12, 21.5, 25, 38, 90} {
		s := spectest.To("mp4", spec.Options{TargetSSIM: 0.98})
		var rounds []Measurement
		for range SearchRounds {
			if crf, settled := New(s, info).Sampler().NextCRF(rounds); !settled {
				rounds = append(rounds, Measurement{CRF: crf, SSIM: 1 - 0.02*math.Exp2((crf-want)/10), Frames: 1})
			}
		}
		if got, _ := New(s, info).Sampler().NextCRF(rounds); math.Abs(got-min(max(want, 1), 51)) > 0.2 {
			t.Errorf("got %v after %v, want %v", got, rounds, want)
		}
	}
}

func TestSamplesAreSpreadAndCheap(t *testing.T) {
	s := spectest.To("mp4", spec.Options{TargetSSIM: 0.98})
	for _, seconds := range []int{1, 5, 60, 1200} {
		info, x := plantest.Feature720(seconds)
		end, cost := 0, 0.0
		for _, sample := range New(s, info).Sampler().Samples(x, media.Segment{To: len(x.Pictures)}, 0) {
			if sample.From < end || sample.To <= sample.From || sample.To > len(x.Pictures) || sample.Start+sample.Seconds > info.Duration {
				t.Errorf("%d s: got %+v after frame %d", seconds, sample, end)
			}
			end, cost = sample.To, cost+SearchRounds*sample.Cost
		}
		if end < len(x.Pictures)*3/4 || seconds == 1200 && cost > 0.12*New(s, info).Cost(0) {
			t.Errorf("%d s: the samples end at frame %d, and cost %v of %v", seconds, end, cost, New(s, info).Cost(0))
		}
	}
}

func TestEstimateIgnoresAWrongFrameRate(t *testing.T) {
	info, _ := plantest.Feature720(40)
	for _, frames := range []int64{100, 20} { // in four samples of a second
		got := New(spectest.To("mp4", spec.Options{}), info).Sampler().estimateVideo([]Measurement{{CRF: 23, Bytes: 1000, Frames: frames}})
		if got.Bytes != 10_000 {
			t.Errorf("%d frames: got %d bytes, want 10,000", frames, got.Bytes)
		}
	}
}

func TestTargetSSIMThatIsMissedGetsANote(t *testing.T) {
	for ssim, want := range map[float64]int{0.99: 0, 0.968: 0, 0.959: 1, 0: 0} {
		if got := note.Texts(New(spectest.To("mp4", spec.Options{TargetSSIM: 0.97}),
			plantest.Film).Video.Quality().Notes(Measurement{CRF: 30, SSIM: ssim})); len(got) != want {
			t.Errorf("%v: got %q, want length %v", ssim, got, want)
		}
	}
}
