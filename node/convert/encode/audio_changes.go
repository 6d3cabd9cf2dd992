package encode

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// run writes the output. If the audio changes its format, it finds the best format of each track and
// starts again with a feeder. It returns the tracks with those formats, for the check.
func (p *passes) run(ctx context.Context, a attempt) (plan.Tracks, error) {
	err := p.checkFirstFormat(ctx, a)
	if err == nil {
		err = p.write(ctx, a)
	}
	if !errors.Is(err, ffmpeg.ErrFormatChanged) {
		return a.tracks, err
	}
	a.joined = nil // the feeder decodes all tracks
	seen, err := p.survey(ctx, a)
	if err != nil {
		return a.tracks, err
	}
	a.Info.Streams = slices.Clone(a.Info.Streams)
	best, fed := a.tracks.Sounds(), a.tracks.Sounds()
	for i, sound := range a.tracks.Sounds() {
		if a.tracks.Copies(sound) {
			continue
		}
		best[i] = seen.best(sound)
		fed[i] = asFed(a.plan.Audio.For(sound), best[i])
		if at := slices.Index(a.Info.Streams, sound); at >= 0 {
			a.Info.Streams[at] = fed[i]
		}
	}
	a.plan.Input, a.plan.Tracks = a.Info, a.plan.Tracks.WithSounds(fed) // planning again would forget the range of a sample
	a.fed, a.tracks = true, a.tracks.WithSounds(fed)
	return a.tracks.WithSounds(best), p.write(ctx, a)
}

// changingCodecs lists the audio codecs in which every frame may have another format.
var changingCodecs = []string{"aac", "aac_latm", "ac3", "eac3", "dts", "mp2", "mp3"}

// checkFirstFormat returns [ffmpeg.ErrFormatChanged] if a trimmed part starts with other channels than probing
// found, because that looked at another part of the recording.
func (p *passes) checkFirstFormat(ctx context.Context, a attempt) error {
	mayChange := func(sound media.Stream) bool { return slices.Contains(changingCodecs, sound.Codec) }
	if !a.plan.IsTrimmed() || a.tracks.Copied().Sound || !slices.ContainsFunc(a.tracks.Sounds(), mayChange) {
		return nil
	}
	if a.plan.To == 0 || a.plan.To > a.plan.From+1 {
		a.plan.To = ffmpeg.Micro(a.plan.From + 1)
	}
	seen, err := p.survey(ctx, a)
	if err == nil && slices.ContainsFunc(a.tracks.Sounds(), func(sound media.Stream) bool { return seen.best(sound).Channels != sound.Channels }) {
		return ffmpeg.ErrFormatChanged
	}
	return nil // the conversion reports a failure better
}

// survey decodes the audio, returns its formats, and sets p.surveyed.
func (p *passes) survey(ctx context.Context, a attempt) (audioFormats, error) {
	seen := audioFormats{}
	p.surveyed = surveyedTimes{}
	m := p.encoder.invocation(a, surveyArgs(a))
	m.Output, m.Stderr = "", &ffmpeg.RowWriter{Take: func(line []string) error {
		p.surveyed.take(line[0])
		return seen.take(line)
	}}
	p.dir = ""
	a.skipVideo = true // so it gets the timeline of the feeder
	_, err := p.pass(ctx, a, m, func(ffmpeg.Progress) ffmpeg.Progress { return ffmpeg.Progress{} })
	return seen, err
}

// asFed returns a track as the feeder delivers it. A downmix is left to the feeder, so that it lowers
// only the parts that have more channels.
func asFed(a plan.Audio, sound media.Stream) media.Stream {
	if a.Channels != 0 || a.Codec.MaxChannels == 2 {
		sound.Channels = a.ChannelsOf(sound)
		sound.Layout = ffmpeg.LayoutOf[sound.Channels]
	}
	if ffmpeg.LayoutSpeakers[sound.Layout] == "" {
		sound.Layout = cmp.Or(ffmpeg.UsualLayouts[sound.Channels], "7.1")
	}
	sound.Channels = len(ffmpeg.SpeakersOf(sound.Layout))
	return sound
}

// withAudioSource completes a run of a conversion with its feeder, if it has one, and keeps it on the
// timeline of the whole recording.
func (p *passes) withAudioSource(m ffmpeg.Invocation, a attempt) ffmpeg.Invocation {
	if a.fed {
		sounds := a.tracks.EncodedSounds()
		mistimed := func(sound media.Stream) string { return p.surveyed.mistimedFilter(a, sound) }
		m.Feeder = slices.Concat(decodingArgs(ffmpeg.QuietArgs("error", 1), a), ffmpeg.FeederArgs(sounds, mistimed), timelineArgs(a))
		m.Args = readFeed(m.Args)
	}
	if a.fed || a.skipVideo || a.plan.IsTrimmed() && a.tracks.Film() == nil {
		m.Args = slices.Concat(m.Args, timelineArgs(a))
	}
	return m
}

// timelineArgs returns an extra output that discards the video and audio of an MPEG stream. FFmpeg
// derives the start of such a stream, and the jumps of its clock, only from the tracks that it reads.
func timelineArgs(a attempt) []string {
	film, ok := a.Info.Video()
	if !ok || !a.Info.Container.IsMPEG() || a.Scan.FalseJumps || a.plan.Format.Kind == media.Audio && !a.plan.IsTrimmed() {
		return nil
	}
	args := []string{"-map", ffmpeg.StreamSpec(film)}
	for _, sound := range a.tracks.Sounds() {
		args = append(args, "-map", ffmpeg.StreamSpec(sound))
	}
	for _, sub := range a.tracks.Subtitles() {
		if a.subtitleFiles[sub.Index] == "" {
			args = append(args, "-map", ffmpeg.StreamSpec(sub.Stream))
		}
	}
	return slices.Concat(args, []string{"-c", "copy", "-copyinkf"}, boundArgs(a), []string{"-f", "null", "-"})
}

// decodingArgs is like [inputArgs] for an ffmpeg that decodes only audio, in whatever formats.
func decodingArgs(args []string, a attempt) []string {
	a.Threads, a.card, a.fed = 1, ffmpeg.CardUse{}, true
	if a.Scan.FalseJumps {
		args = append(args, ffmpeg.OwnTimestampsArgs...)
	}
	return inputArgs(args, a)
}

// surveyArgs returns the arguments for an ffmpeg that logs the format of each audio frame.
func surveyArgs(a attempt) []string {
	args := decodingArgs(ffmpeg.GlobalArgsAt(ffmpeg.VerboseLevel, 1), a)
	for i, sound := range a.tracks.EncodedSounds() {
		filter := a.skipFilter() + "ashowinfo@s" + strconv.Itoa(sound.Index) + "," + falseEndFilter(a, sound) + "anull"
		args = append(args, "-map", ffmpeg.StreamSpec(sound), "-filter:a:"+strconv.Itoa(i), filter)
	}
	return slices.Concat(args, []string{"-c:a", spec.PCM.Encoder, "-sn", "-dn"}, boundArgs(a), []string{"-f", "null", "-"})
}

// A trackFormat is one of the formats of the audio track with a stream index.
type trackFormat struct {
	index, channels, rate int
	layout                string // one of [ffmpeg.LayoutSpeakers], or empty
}

// audioFormats maps each format in the log of [surveyArgs] to its total seconds.
type audioFormats map[trackFormat]float64

// frameLine matches only the first frame of a line. From FFmpeg 7 on, those of other tracks may follow.
var frameLine = regexp.MustCompile(`^\[ashowinfo@s(\d+) .*? channels:(\d+) chlayout:(.*?) rate:(\d+) nb_samples:(\d+)`)

func (seen audioFormats) take(line []string) error {
	const most = 1000
	m := frameLine.FindStringSubmatch(line[0])
	if m == nil || len(seen) > most {
		return nil
	}
	count := func(text string, limit int64) int { return int(media.Text(text).Count(limit)) }
	f := trackFormat{index: count(m[1], 1<<16), channels: count(m[2], ffmpeg.MaxChannels), rate: count(m[4], media.MaxSampleRate)}
	if ffmpeg.LayoutSpeakers[m[3]] != "" {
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

// fedTrack begins the specifier of a track of the feeder, until [readFeed] knows the number of that input.
const fedTrack = "feed:"

// readFeed adds the input from a feeder to args.
func readFeed(args []string) []string {
	args = slices.Clone(args)
	inputs, end := 0, 0
	for i, arg := range args {
		switch arg {
		case "-i":
			inputs, end = inputs+1, i+2
		case "-map":
			if n, ok := strings.CutPrefix(args[i+1], fedTrack); ok {
				args[i+1] = fmt.Sprintf("%d:%s", inputs, n)
			}
		}
	}
	return slices.Insert(args, end, ffmpeg.FeedInput...)
}
