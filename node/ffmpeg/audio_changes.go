package ffmpeg

import (
	"cmp"
	"context"
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"malla/node/media"
)

// run writes the output. If the audio changes its format, it finds the best format of each track and
// starts again with a feeder.
func (c *passes) run(ctx context.Context, s Conversion) error {
	err := c.checkFirstFormat(ctx, s)
	if err == nil {
		err = c.write(ctx, s)
	}
	if !errors.Is(err, errFormatChanged) {
		return err
	}
	seen, err := c.survey(ctx, s)
	if err != nil {
		return err
	}
	c.p.Info.Streams, c.streams.Sounds = slices.Clone(c.p.Info.Streams), slices.Clone(c.streams.Sounds)
	var best []media.Stream
	for i, sound := range c.streams.Sounds {
		best = append(best, seen.best(sound))
		if c.streams.copies(sound) {
			continue
		}
		c.streams.Sounds[i] = s.asFed(best[i])
		if at := slices.Index(c.p.Info.Streams, sound); at >= 0 {
			c.p.Info.Streams[at] = c.streams.Sounds[i]
		}
	}
	s.fed = true
	err = c.write(ctx, s)
	c.streams.Sounds = best // with which the check compares the output
	return err
}

// changingCodecs lists the audio codecs in which every frame may have another format.
var changingCodecs = []string{"aac", "aac_latm", "ac3", "eac3", "dts", "mp2", "mp3"}

// checkFirstFormat returns [errFormatChanged] if a trimmed part starts with other channels than probing
// found, because that looked at another part of the recording.
func (c *passes) checkFirstFormat(ctx context.Context, s Conversion) error {
	mayChange := func(sound media.Stream) bool { return slices.Contains(changingCodecs, sound.Codec) }
	if !s.isTrimmed() || c.streams.Copied.Sound || !slices.ContainsFunc(c.streams.Sounds, mayChange) {
		return nil
	}
	if s.to == 0 || s.to > s.from+1 {
		s.to = micro(s.from + 1)
	}
	seen, err := c.survey(ctx, s)
	if err == nil && slices.ContainsFunc(c.streams.Sounds, func(sound media.Stream) bool { return seen.best(sound).Channels != sound.Channels }) {
		return errFormatChanged
	}
	return nil // the conversion reports a failure better
}

// survey decodes the audio, returns its formats, and sets c.leaps.
func (c *passes) survey(ctx context.Context, s Conversion) (audioFormats, error) {
	seen, last := audioFormats{}, map[string]float64{}
	m := c.runner.newInvocation(c.p, surveyArgs(c.p, s, c.streams))
	m.output, m.stderr = "", &rowWriter{take: func(line []string) error {
		if frame := frameTime.FindStringSubmatch(line[0]); frame != nil {
			at, _ := strconv.ParseFloat(frame[2], 64)
			c.leaps, last[frame[1]] = c.leaps || at-last[frame[1]] > minLeap, at
		}
		return seen.take(line)
	}}
	c.dir = ""
	_, err := c.pass(ctx, s, m, func(Progress) Progress { return Progress{} })
	return seen, err
}

var frameTime = regexp.MustCompile(`^\[ashowinfo@s(\d{1,3}) .* pts_time:(\S+)`)

// asFed returns a track as the feeder delivers it. A downmix is left to the feeder, so that it lowers
// only the parts that have more channels.
func (s Conversion) asFed(sound media.Stream) media.Stream {
	if s.channels != 0 || s.audio.maxChannels == 2 {
		sound.Channels = s.channelsOf(sound)
		sound.Layout = layoutOf[sound.Channels]
	}
	if layoutSpeakers[sound.Layout] == "" {
		sound.Layout = cmp.Or(usualLayouts[sound.Channels], "7.1")
	}
	sound.Channels = len(speakersOf(sound.Layout))
	return sound
}

// withAudioSource completes a run of a conversion with its feeder, if it has one, and keeps it on the
// timeline of the whole recording.
func (c *passes) withAudioSource(m invocation, s Conversion) invocation {
	if s.fed {
		sounds := c.streams.encodedSounds()
		m.feeder = slices.Concat(decodingArgs(quietArgs("error", 1), c.p, s), feederArgs(sounds, c.mistimedFilter), timelineArgs(c.p, s, c.streams))
		m.args = readFeed(m.args, sounds)
	}
	if s.fed || c.p.skipVideo || s.isTrimmed() && c.streams.Film == nil {
		m.args = slices.Concat(m.args, timelineArgs(c.p, s, c.streams))
	}
	return m
}

// mistimedFilter is like [mistimedFilter], but keeps all frames if the survey saw no leap.
func (c *passes) mistimedFilter(sound media.Stream) string {
	if !c.leaps {
		return ""
	}
	return mistimedFilter(sound, 0)
}

// timelineArgs returns an extra output that discards the video and audio of an MPEG stream. FFmpeg
// derives the start of such a stream, and the jumps of its clock, only from the tracks that it reads.
func timelineArgs(p Params, s Conversion, c StreamMap) []string {
	film, ok := p.Info.Video()
	if !ok || seeks(p.Info.Container) || p.scan.FalseJumps || s.format.Kind == media.Audio && !s.isTrimmed() {
		return nil
	}
	args := []string{"-map", streamSpec(film)}
	for _, sound := range c.Sounds {
		args = append(args, "-map", streamSpec(sound))
	}
	for _, sub := range c.Subtitles {
		if sub.file == "" {
			args = append(args, "-map", streamSpec(sub.Stream))
		}
	}
	return slices.Concat(args, []string{"-c", "copy", "-copyinkf"}, boundArgs(p, s), []string{"-f", "null", "-"})
}

// decodingArgs is like [inputArgs] for an ffmpeg that decodes only audio, in whatever formats.
func decodingArgs(args []string, p Params, s Conversion) []string {
	p.Threads, s.hwEncoder, s.fed = 1, hardwareEncoder{}, true
	if p.scan.FalseJumps {
		args = append(args, ownTimestampsArgs...)
	}
	return inputArgs(args, p, s)
}

// surveyArgs returns the arguments for an ffmpeg that logs the format of each audio frame.
func surveyArgs(p Params, s Conversion, c StreamMap) []string {
	args := decodingArgs(globalArgsAt(verboseLevel, 1), p, s)
	for i, sound := range c.encodedSounds() {
		args = append(args, "-map", streamSpec(sound), "-filter:a:"+strconv.Itoa(i), s.skipFilter(p.Info)+"ashowinfo@s"+strconv.Itoa(sound.Index))
	}
	return slices.Concat(args, []string{"-c:a", pcm.encoder, "-sn", "-dn"}, boundArgs(p, s), []string{"-f", "null", "-"})
}

// A trackFormat is one of the formats of the audio track with a stream index.
type trackFormat struct {
	index, channels, rate int
	layout                string // one of [layoutSpeakers], or empty
}

// audioFormats maps each format in the log of [surveyArgs] to its total seconds.
type audioFormats map[trackFormat]float64

var frameLine = regexp.MustCompile(`^\[ashowinfo@s(\d+) .* channels:(\d+) chlayout:(.*) rate:(\d+) nb_samples:(\d+)`)

func (seen audioFormats) take(line []string) error {
	const most = 1000
	m := frameLine.FindStringSubmatch(line[0])
	if m == nil || len(seen) > most {
		return nil
	}
	count := func(text string, limit int64) int { return int(media.Text(text).Count(limit)) }
	f := trackFormat{index: count(m[1], 1<<16), channels: count(m[2], maxChannels), rate: count(m[4], media.MaxSampleRate)}
	if layoutSpeakers[m[3]] != "" {
		f.layout = m[3]
	}
	if f.channels > 0 && f.rate > 0 {
		seen[f] += float64(count(m[5], 1<<20)) / float64(f.rate)
	}
	return nil
}

// best returns a track with the most channels and the highest sample rate that it has anywhere.
func (seen audioFormats) best(sound media.Stream) media.Stream {
	const shortest = 0.25 // seconds; damaged frames claim all kinds of formats
	var widest trackFormat
	rate := 0
	for f, seconds := range seen {
		if f.index != sound.Index || seconds < shortest {
			continue
		}
		if cmp.Or(cmp.Compare(f.channels, widest.channels), cmp.Compare(seconds, seen[widest]), cmp.Compare(f.layout, widest.layout)) > 0 {
			widest = f
		}
		rate = max(rate, f.rate)
	}
	if rate > 0 {
		sound.Channels, sound.Layout, sound.SampleRate = widest.channels, widest.layout, rate
	}
	return sound
}

// grownSounds returns the kept tracks with the channels that [Runner.Audio] must have found in them,
// if the joined output has more than their start explains. A trimmed part may also have fewer.
func (c comparison) grownSounds() []media.Stream {
	in, out := c.streams("audio")
	for i := range min(len(in), len(out)) {
		if want := c.to.channelsOf(in[i]); out[i].Channels > want || out[i].Channels < want && c.to.isTrimmed() {
			in[i].Channels, in[i].Layout = out[i].Channels, out[i].Layout
		}
	}
	return in
}

// trimmedSound returns a track as it must be in the part that was converted. If the encoder takes the
// layout that it gets, fewer channels mean that the recording changes outside that part. A survey
// cannot tell that for a very short part.
func (s Conversion) trimmedSound(in, out media.Stream) media.Stream {
	if !s.isTrimmed() || out.Channels == 0 || out.Channels >= in.Channels {
		return in
	}
	if layouts := s.layouts(in); layouts == "" || strings.Contains(layouts, "|") {
		in.Channels, in.Layout = out.Channels, out.Layout
	}
	return in
}
