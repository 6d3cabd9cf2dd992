package proof

import (
	"context"
	"fmt"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"

	"malla/node/ffmpeg"
	"malla/node/media"
)

// A content is what a track holds, in a form that its container does not change.
type content struct {
	hash  string
	times []float64 // start and end of each text, in seconds
}

func (p pair) isText() bool { return slices.Contains(media.TextCodecs, p.in.Codec) }

// codecArgs returns how both tracks are written for their hash, as output stream n. They are decoded if their codecs differ.
func (p pair) codecArgs(n int) []string {
	codec := "-c:" + strconv.Itoa(n)
	switch {
	case p.in.Type == "audio" && p.in.Codec != p.out.Codec:
		return []string{codec, "pcm_f64le"}
	case p.isText() && (p.in.Codec != p.out.Codec || p.in.Codec == "mov_text"):
		return []string{codec, "webvtt"}
	case p.in.Codec == "aac":
		return []string{codec, "copy", "-bsf:" + strconv.Itoa(n), "aac_adtstoasc"}
	}
	return []string{codec, "copy"}
}

// compareContents compares all tracks but the video bit for bit. Attachments are part of the headers.
func (c *comparison) compareContents(ctx context.Context) error {
	pairs := slices.DeleteFunc(slices.Clone(c.pairs), func(p pair) bool { return p.in.kind() == "video" || p.in.kind() == "attachment" })
	if len(pairs) == 0 {
		return nil
	}
	in, err := c.contentsOf(ctx, c.original, pairs, func(p pair) track { return p.in })
	if err != nil {
		return err
	}
	out, err := c.contentsOf(ctx, c.result, pairs, func(p pair) track { return p.out })
	if err != nil {
		return err
	}
	near := func(a, b float64) bool { return math.Abs(a-b) <= maxShift }
	for i, p := range pairs {
		if in[i].hash == "" || in[i].hash != out[i].hash || !slices.EqualFunc(in[i].times, out[i].times, near) {
			return differs("%s is not identical in the result", p.name)
		}
	}
	return nil
}

func (c *comparison) contentsOf(ctx context.Context, f file, pairs []pair, side func(pair) track) ([]content, error) {
	hashFile, timeFile := c.scratch+".hashes", c.scratch+".times"
	defer c.runner.Discard(hashFile)
	defer c.runner.Discard(timeFile)
	all := make([]content, len(pairs))
	var texts []*content
	var hashArgs, timeArgs []string
	for i, p := range pairs {
		selected := []string{"-map", "0:" + strconv.Itoa(side(p).Index)}
		hashArgs = slices.Concat(hashArgs, selected, p.codecArgs(i))
		if p.isText() {
			timeArgs, texts = slices.Concat(timeArgs, selected, p.codecArgs(len(texts))), append(texts, &all[i])
		}
	}
	m := c.runner.NewInvocation(f.Params, nil)
	m.Args = slices.Concat(ffmpeg.GlobalArgs(1), f.GuardArgs(), []string{"-i", f.Source()}, hashArgs,
		[]string{"-copyinkf", "-f", "streamhash", "file:" + hashFile})
	if texts != nil {
		m.Args = slices.Concat(m.Args, timeArgs, []string{"-f", "framecrc", "file:" + timeFile})
	}
	if _, _, err := c.runner.Run(ctx, m, c.progress); err != nil {
		return nil, err
	}
	hashes, err := os.ReadFile(hashFile)
	if lines := strings.Fields(string(hashes)); len(lines) == len(all) {
		for i, line := range lines {
			all[i].hash = line
		}
	}
	if err != nil || texts == nil {
		return all, err
	}
	return all, readTimes(timeFile, texts)
}

// readTimes adds the times in a framecrc file to the content of each of its streams.
func readTimes(path string, to []*content) error {
	text, err := os.ReadFile(path)
	ticks := map[uint]float64{} // stream -> seconds
	for line := range strings.Lines(string(text)) {
		var stream uint
		var a, b, duration float64
		if _, err := fmt.Sscanf(line, "#tb %d: %f/%f", &stream, &a, &b); err == nil {
			ticks[stream] = a / b
		} else if _, err := fmt.Sscanf(line, "%d, %f, %f, %f,", &stream, &a, &b, &duration); err == nil && stream < uint(len(to)) {
			to[stream].times = append(to[stream].times, b*ticks[stream], (b+duration)*ticks[stream])
		} else if line[0] != '#' {
			return differs("the times of its subtitles cannot be read")
		}
	}
	return err
}
