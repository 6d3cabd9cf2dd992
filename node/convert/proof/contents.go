package proof

import (
	"context"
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
	times []mark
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

// compareContents compares all tracks but the video bit for bit, and notes their times. Attachments are part of the headers. The same
// runs list the data that the frames of the video carry.
func (c *comparison) compareContents(ctx context.Context) error {
	var pairs []*pair
	for i, p := range c.pairs {
		if p.in.kind() != "video" && p.in.kind() != "attachment" {
			pairs = append(pairs, &c.pairs[i])
		}
	}
	in, out := c.frameData()
	defer in.Discard(c.runner)
	defer out.Discard(c.runner)
	original, result := reading{file: c.original}, reading{file: c.result}
	if in.Codec != "" {
		original.outputs = in.Args()
	}
	if out.Codec != "" {
		result.outputs = out.Args()
	}
	if err := c.compareContentsOf(ctx, original, result, pairs); err != nil {
		return err
	}
	return c.compareDynamicData(in, out)
}

// A reading is one run over a file.
type reading struct {
	file
	inputArgs []string
	outputs   []string // further ones
}

func (c *comparison) compareContentsOf(ctx context.Context, original, result reading, pairs []*pair) error {
	in, err := c.contentsOf(ctx, original, pairs, func(p *pair) track { return p.in })
	if err != nil {
		return err
	}
	out, err := c.contentsOf(ctx, result, pairs, func(p *pair) track { return p.out })
	if err != nil {
		return err
	}
	for i, p := range pairs {
		if in[i].hash == "" || in[i].hash != out[i].hash {
			return differs("%s is not identical in the result", p.name)
		}
		p.inTimes, p.outTimes = in[i].times, out[i].times
	}
	return nil
}

func (c *comparison) contentsOf(ctx context.Context, f reading, pairs []*pair, side func(*pair) track) ([]content, error) {
	if len(pairs)+len(f.outputs) == 0 {
		return nil, nil
	}
	hashFile, timeFile := c.scratch+".hashes", c.scratch+".times"
	defer c.runner.Discard(hashFile)
	defer c.runner.Discard(timeFile)
	var tracks []string
	for i, p := range pairs {
		tracks = slices.Concat(tracks, []string{"-map", "0:" + strconv.Itoa(side(p).Index)}, p.codecArgs(i))
	}
	m := c.runner.NewInvocation(f.Params, nil)
	m.Args = slices.Concat(ffmpeg.GlobalArgs(1), f.GuardArgs(), f.inputArgs, []string{"-copyts", "-i", f.Source()})
	if len(pairs) > 0 {
		m.Args = slices.Concat(m.Args, tracks, []string{"-copyinkf", "-f", "streamhash", "file:" + hashFile},
			tracks, []string{"-copyinkf", "-f", "framecrc", "file:" + timeFile})
	}
	m.Args = append(m.Args, f.outputs...)
	if _, _, err := c.runner.Run(ctx, m, c.progress); err != nil || len(pairs) == 0 {
		return nil, err
	}
	hashes, err := os.ReadFile(hashFile)
	if err != nil {
		return nil, err
	}
	packets, err := os.Open(timeFile)
	if err != nil {
		return nil, err
	}
	defer packets.Close()
	times, err := readTimes(packets, pairs)
	all := make([]content, len(pairs))
	if lines := strings.Fields(string(hashes)); len(lines) == len(all) && err == nil {
		for i, line := range lines {
			all[i] = content{line, times[i]}
		}
	}
	return all, err
}
