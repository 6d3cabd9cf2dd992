package proof

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"malla/node/convert/visual"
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
	if c.Visual && (c.Copied || len(c.Segments) > 0) {
		shortcut := c.compareSealed
		if c.Copied {
			shortcut = c.compareCopied
		}
		doubt, err := shortcut(ctx, videos[0])
		if doubt == "" || err != nil {
			return err
		}
		c.runner.Logger().InfoContext(ctx, "decoding all of a result and its original", "reason", doubt)
	}
	return c.decodeBoth(ctx, videos[0], 0)
}

// decodeBoth compares that many frames from the start, or all if that is 0.
func (c *comparison) decodeBoth(ctx context.Context, video pair, frames int) error {
	source, _ := c.original.Info.Video()
	log, meter := &frameLog{hidesDynamic: isHiddenBy(video.in.Codec, video.out.Codec)}, meterFor(source)
	m := c.runner.NewInvocation(c.original.Params, nil)
	m.Args, m.Stderr, m.Duration = c.pictureArgs(video, meter, frames), log, c.original.Info.Duration
	if c.Visual {
		m.Frames = rawFrames(meter)
	}
	_, stderr, err := c.runner.Run(ctx, m, c.progress)
	if log.in.traits[frameSize] == changing || strings.Contains(stderr, "Width and height of input videos must be same") {
		return differs("its frame size changes, or the result has another")
	}
	if err := cmp.Or(err, log.findings(), log.compare(max(len(log.scores), meter.Frames()))); err != nil {
		return err
	}
	if hidden := video.in.Stored - len(log.in.times); hidden > 0 && frames == 0 && c.original.Info.Container == media.MOV {
		return differs("its edit list hides %d frames, which the result lacks", hidden)
	}
	for _, p := range c.pairs {
		if err := p.compareTimes(log.out.times[0] - log.in.times[0]); err != nil {
			return err
		}
	}

	if c.Visual {
		left := ShownSeconds(c.original.Info)
		if frames != 0 {
			left = 0
		}
		score, frame := meter.Worst(log.in.timesWithEnd(left))
		c.evidence = Evidence{Score: score, WorstAt: log.in.times[frame]}
	} else {
		c.evidence = quality(log.in.times, log.scores)
	}
	c.evidence.WorstAt = max(0, c.evidence.WorstAt-log.in.times[0])
	return nil
}

// ShownSeconds returns how long the video of a file is on the screen, as its header has it. The last frame stays if another
// track continues for long.
func ShownSeconds(info media.Info) float64 {
	const usualOverhang = 1.5
	film := info.Main()
	return max(film.Duration, info.Duration-(film.Start-info.StartTime())-usualOverhang)
}

func meterFor(original media.Stream) *visual.Meter {
	width, height := original.Size()
	return visual.NewMeter(visual.Video{Width: width, Height: height, FPS: original.FPS, Transfer: original.Color.Transfer})
}

func rawFrames(meter *visual.Meter) ffmpeg.RawFrames {
	return ffmpeg.RawFrames{Bytes: meter.FrameBytes(), Rate: meter.FPS, Take: meter.Add}
}

// logged returns the filters that describe each frame to a [frameLog].
func logged(name string) string { return "settb=1/1000000,showinfo@" + name + "=checksum=0" }

// pictureArgs returns the arguments that log frames of both videos, and measure them. For the SSIM only the result is filtered: it gets
// the original's range and depth back.
func (c *comparison) pictureArgs(video pair, meter *visual.Meter, frames int) []string {
	const numbered = "settb=1/25,setpts=N,setparams=range=tv:colorspace=unknown"
	source, _ := c.original.Info.Video()
	plain, head := ffmpeg.PlainColorFilter(source), ""
	if frames != 0 {
		head = "trim=end_frame=" + strconv.Itoa(frames) + ","
	}
	in := fmt.Sprintf("[0:%d]%smetadata@tags=print,%s,%s", video.in.Index, head, logged("original"), plain)
	out := fmt.Sprintf("[1:%d]%s%s,%s", video.out.Index, head, logged("result"), plain)

	threads := strconv.Itoa(min(c.original.Threads, ffmpeg.MaxDecoderThreads))
	inputs := append([]string{"-copyts", "-filter_complex_threads", threads}, c.runner.PlainMatrixArgs(source)...)
	for _, f := range []file{c.original, c.result} {
		inputs = slices.Concat(inputs, []string{"-threads", threads}, f.GuardArgs(), []string{"-i", f.Source()})
	}
	if c.Visual {
		graph := in + "null[in];" + out + "null[out];" + meter.Filter("[out]", "[in]", visual.Longest) + "[scored]"
		return slices.Concat(ffmpeg.QuietArgs(ffmpeg.VerboseLevel, c.original.Threads), inputs,
			[]string{"-filter_complex", graph}, ffmpeg.RawFramesArgs("[scored]"))
	}

	back := "scale=out_range=tv,"
	if source.Color.Range == "pc" || strings.HasPrefix(source.PixFmt, "yuvj") {
		back = "scale=out_range=pc,"
	}
	graph := in + numbered + "[in];" + out + back + numbered + "[out];[in][out]ssim,metadata=print:lavfi.ssim.All[scored]"
	return slices.Concat(ffmpeg.GlobalArgsAt(ffmpeg.VerboseLevel, c.original.Threads), inputs,
		[]string{"-filter_complex", graph, "-map", "[scored]", ffmpeg.FPSModeFlag, "passthrough", ffmpeg.TimeBaseFlag, "1/25", "-f", "null", "-"})
}

// findings returns what the log shows of the original that no result can keep.
func (l *frameLog) findings() error {
	switch {
	case l.late:
		return differs("it has a track that begins too late for FFmpeg to convert it")
	case l.tag != "":
		return differs("the result lacks the tag %s of its frames", quoted(l.tag))
	case l.damaged:
		return differs("its video has errors, which other players may hide better")
	}
	return nil
}

const maxJitter = 0.005 // seconds; Matroska counts milliseconds

// compare compares everything about the frames but their pixels. measured is the number of pairs whose pixels were compared.
func (l *frameLog) compare(measured int) error {
	in, out := &l.in, &l.out
	if len(in.times) == 0 || len(in.times) != len(out.times) || measured != len(in.times) {
		return differs("it has %d frames and the result %d, of which %d could be compared", len(in.times), len(out.times), measured)
	}
	for i, at := range in.times {
		if math.Abs(at-in.times[0]-(out.times[i]-out.times[0])) > maxJitter {
			return differs("the frame at %.1f s has another time in the result", at-in.times[0])
		}
	}
	if err := l.lostInFrames(); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(in.traits)) {
		if was, is := in.traits[name], out.traits[name]; !keeps(name, was, is) {
			return differs("its %s is %s, and that of the result %s", name, quoted(was), quoted(is))
		}
	}
	return l.lostSideData(func(string) bool { return true })
}

// ofEachFrame matches the side data that no container can give to frames.
var ofEachFrame = regexp.MustCompile(`(?i)closed captions|dynamic|hdr10\+|dolby vision|^of the camera`)

// lostInFrames is the part of [frameLog.compare] on which the result's container has no effect. Both videos must have as many frames.
func (l *frameLog) lostInFrames() error {
	for i, field := range l.in.fields {
		if field != progressive && field != l.out.fields[i] {
			return differs("it is interlaced, and the result is not, or in another order")
		}
	}
	for _, name := range slices.Sorted(maps.Keys(l.in.traits)) {
		if l.in.traits[name] == changing {
			return differs("its %s changes midway", name)
		}
	}
	return l.lostSideData(ofEachFrame.MatchString)
}

func (l *frameLog) lostSideData(counts func(name string) bool) error {
	for _, name := range slices.Sorted(maps.Keys(l.in.sideData)) {
		isHidden := l.hidesDynamic && dynamicSideData.MatchString(name)
		if !l.out.sideData[name] && !isHidden && counts(name) {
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
