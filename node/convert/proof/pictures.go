package proof

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"malla/node/ffmpeg"
	"malla/node/media"
)

// comparePictures decodes both videos as a player shows them, and compares them frame by frame.
func (c *comparison) comparePictures(ctx context.Context) error {
	videos := slices.DeleteFunc(slices.Clone(c.pairs), func(p pair) bool { return p.in.kind() != "video" })
	switch {
	case len(videos) == 0:
		return nil
	case len(videos) > 1:
		return differs("it has several video tracks")
	}
	log := &frameLog{}
	m := c.runner.NewInvocation(c.original.Params, nil)
	m.Args, m.Stderr, m.Duration = c.pictureArgs(videos[0]), log, c.original.Info.Duration
	_, stderr, err := c.runner.Run(ctx, m, c.progress)
	switch {
	case strings.Contains(stderr, "Width and height of input videos must be same"):
		return differs("its frame size changes, or the result has another")
	case err != nil:
		return err
	case log.late:
		return differs("it has a track that begins too late for FFmpeg to convert it")
	case log.tag != "":
		return differs("the result lacks the tag %s of its frames", quoted(log.tag))
	case log.damaged:
		return differs("its video has errors, which other players may hide better")
	}
	if err := log.compare(); err != nil {
		return err
	}
	if hidden := videos[0].in.Stored - len(log.in.times); hidden > 0 && c.original.Info.Container == media.MOV {
		return differs("its edit list hides %d frames, which the result lacks", hidden)
	}
	for _, p := range c.pairs {
		if err := p.compareTimes(log.out.times[0] - log.in.times[0]); err != nil {
			return err
		}
	}
	c.evidence = quality(log.in.times, log.scores)
	c.evidence.WorstAt = max(0, c.evidence.WorstAt-log.in.times[0])
	return nil
}

// pictureArgs returns the arguments that log every frame of both videos and its SSIM. Only the result is filtered: it gets
// the original's range and depth back.
func (c *comparison) pictureArgs(video pair) []string {
	const (
		logged   = "settb=1/1000000,showinfo@%s=checksum=0"
		numbered = "settb=1/25,setpts=N,setparams=range=tv:colorspace=unknown"
	)
	source, _ := c.original.Info.Video()
	back := "scale=out_range=tv"
	if source.Color.Range == "pc" || strings.HasPrefix(source.PixFmt, "yuvj") {
		back = "scale=out_range=pc"
	}
	plain := ffmpeg.PlainColorFilter(source)
	graph := fmt.Sprintf("[0:%d]metadata@tags=print,"+logged+",%s[in];[1:%d]"+logged+",%s,%s[out];[in][out]ssim,metadata=print:lavfi.ssim.All[scored]",
		video.in.Index, "original", plain+numbered, video.out.Index, "result", plain+back, numbered)
	threads := strconv.Itoa(min(c.original.Threads, ffmpeg.MaxDecoderThreads))
	args := append(ffmpeg.GlobalArgsAt(ffmpeg.VerboseLevel, c.original.Threads), "-copyts", "-filter_complex_threads", threads)
	args = append(args, c.runner.PlainMatrixArgs(source)...)
	for _, f := range []file{c.original, c.result} {
		args = slices.Concat(args, []string{"-threads", threads}, f.GuardArgs(), []string{"-i", f.Source()})
	}
	return append(args, "-filter_complex", graph, "-map", "[scored]", ffmpeg.FPSModeFlag, "passthrough", ffmpeg.TimeBaseFlag, "1/25", "-f", "null", "-")
}

// compare compares everything about the frames but their pixels.
func (l *frameLog) compare() error {
	const maxJitter = 0.005 // seconds; Matroska counts milliseconds
	in, out := &l.in, &l.out
	if len(in.times) == 0 || len(in.times) != len(out.times) || len(l.scores) != len(in.times) {
		return differs("it has %d frames and the result %d, of which %d could be compared", len(in.times), len(out.times), len(l.scores))
	}
	for i, at := range in.times {
		if math.Abs(at-in.times[0]-(out.times[i]-out.times[0])) > maxJitter {
			return differs("the frame at %.1f s has another time in the result", at-in.times[0])
		}
		if in.fields[i] != progressive && in.fields[i] != out.fields[i] {
			return differs("it is interlaced, and the result is not, or in another order")
		}
	}
	for _, name := range slices.Sorted(maps.Keys(in.traits)) {
		if was, is := in.traits[name], out.traits[name]; was == changing {
			return differs("its %s changes midway", name)
		} else if !keeps(name, was, is) {
			return differs("its %s is %s, and that of the result %s", name, quoted(was), quoted(is))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(in.sideData)) {
		if !out.sideData[name] {
			return differs("the frames of the result lack the data %s", quoted(name))
		}
	}
	return nil
}

// keeps reports whether a trait of the result's frames is as good as that of the original's.
func keeps(name, was, is string) bool {
	switch name {
	case pixelFormat:
		was, is = strings.Replace(was, "yuvj", "yuv", 1), strings.Replace(is, "yuvj", "yuv", 1)
		return is == was || is == was+"10le"
	case pixelShape:
		return is != changing && math.Abs(ratio(is)/ratio(was)-1) < 0.005
	}
	return is == was || was == "unknown" || was == "reserved"
}

// ratio parses a fraction. An unknown one is 1.
func ratio(text string) float64 {
	var a, b float64
	if _, err := fmt.Sscanf(text, "%f/%f", &a, &b); err != nil || a == 0 || b == 0 {
		return 1
	}
	return a / b
}

// quality finds the worst second, wherever it begins.
func quality(times, scores []float64) Evidence {
	e := Evidence{WorstSSIM: 1}
	for _, score := range scores {
		e.SSIM += score / float64(len(scores))
	}
	sum := 0.0
	for from, to := 0, 0; to < len(times); from++ {
		for ; to < len(times) && times[to] < times[from]+1; to++ {
			sum += scores[to]
		}
		if mean := sum / float64(to-from); mean < e.WorstSSIM {
			e.WorstSSIM, e.WorstAt = mean, times[from]
		}
		sum -= scores[from]
	}
	return e
}
