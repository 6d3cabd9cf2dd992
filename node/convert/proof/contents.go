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

// compareContents compares all tracks but the video bit for bit, and notes their times. Attachments are part of the headers.
func (c *comparison) compareContents(ctx context.Context) error {
	var pairs []*pair
	for i, p := range c.pairs {
		if p.in.kind() != "video" && p.in.kind() != "attachment" {
			pairs = append(pairs, &c.pairs[i])
		}
	}
	return c.compareContentsWith(ctx, c.result, pairs)
}

func (c *comparison) compareContentsWith(ctx context.Context, result file, pairs []*pair, inputArgs ...string) error {
	if len(pairs) == 0 {
		return nil
	}
	in, err := c.contentsOf(ctx, c.original, inputArgs, pairs, func(p *pair) track { return p.in })
	if err != nil {
		return err
	}
	out, err := c.contentsOf(ctx, result, inputArgs, pairs, func(p *pair) track { return p.out })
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

func (c *comparison) contentsOf(ctx context.Context, f file, inputArgs []string, pairs []*pair, side func(*pair) track) ([]content, error) {
	hashFile, timeFile := c.scratch+".hashes", c.scratch+".times"
	defer c.runner.Discard(hashFile)
	defer c.runner.Discard(timeFile)
	var tracks []string
	for i, p := range pairs {
		tracks = slices.Concat(tracks, []string{"-map", "0:" + strconv.Itoa(side(p).Index)}, p.codecArgs(i))
	}
	m := c.runner.NewInvocation(f.Params, nil)
	m.Args = slices.Concat(ffmpeg.GlobalArgs(1), f.GuardArgs(), inputArgs, []string{"-copyts", "-i", f.Source()},
		tracks, []string{"-copyinkf", "-f", "streamhash", "file:" + hashFile},
		tracks, []string{"-copyinkf", "-f", "framecrc", "file:" + timeFile})
	if _, _, err := c.runner.Run(ctx, m, c.progress); err != nil {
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
