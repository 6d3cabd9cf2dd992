package transcode

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"sync/atomic"

	"malla/node/convert/encode"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/mpegaudio"
)

// An AudioSegment is a range of an audio track to encode for streaming, as AAC-LC or AC-3. It is counted in
// packets of [Surround.PacketSamples] samples from the start of the video. Separately encoded ranges join
// seamlessly.
type AudioSegment struct {
	Track    int     // [media.Stream.Index]
	From, To int64   // packets; To is exclusive
	Begin    float64 // start of the video on the file's timeline, in seconds
	Surround Surround
}

// Listen encodes or copies a range of audio. The file may be sparse, with only the bytes that
// [media.Index.AudioSpans] lists. It calls take from one goroutine with every packet of the range as
// soon as it is ready. Where the file has no audio, the packets are silent. An error from take
// stops it. Other errors are as for [encode.Encoder.Convert].
func (t *Transcoder) Listen(ctx context.Context, v ffmpeg.InputFile, h AudioSegment, take func(packet []byte) error) error {
	if err := v.Check(); err != nil {
		return err
	}
	j, err := packetsJob(v, h)
	if err != nil {
		return err
	}
	if j.seconds(h.To) < j.Start-j.Begin-1 { // the track starts later, and FFmpeg would read on until then
		return t.padSilence(ctx, v, j, take)
	}
	if h.Surround == "" && j.copies() {
		packets, err := t.copyAudio(ctx, v, j)
		if err == nil {
			for _, packet := range packets {
				if err := take(packet); err != nil {
					return err
				}
			}
			return nil
		}
		if ctx.Err() != nil {
			return err
		}
	}
	return t.encodeAudio(ctx, v, j, take)
}

// An audioJob is an [AudioSegment] together with its track and output format.
type audioJob struct {
	AudioSegment
	media.Stream
	container media.Container
	rate      int  // output sample rate
	channels  int  // output channels
	fed       bool // the audio comes from a feeder; see [ffmpeg.runFed]
}

func packetsJob(v ffmpeg.InputFile, h AudioSegment) (audioJob, error) {
	for _, s := range v.Info.Streams {
		if s.Index == h.Track && s.IsAudio() && 0 <= h.From && h.From < h.To && h.To < media.MaxTicks/h.Surround.PacketSamples() {
			j := audioJob{AudioSegment: h, Stream: s, container: v.Info.Container}
			j.rate, j.channels = h.Surround.Format(s)
			return j, nil
		}
	}
	return audioJob{}, &ffmpeg.Error{Kind: ffmpeg.Unfit, Msg: "The file has no such audio track."}
}

// padSilence delivers silent packets for the range.
func (t *Transcoder) padSilence(ctx context.Context, v ffmpeg.InputFile, j audioJob, take func([]byte) error) error {
	if j.From == j.To {
		return nil
	}
	silent, err := t.silence(ctx, v, j)
	if err != nil {
		return err
	}
	for range j.To - j.From {
		if err := take(silent); err != nil {
			return err
		}
	}
	return nil
}

// silentPacket maps a channel count to the shortest silent AAC packet: windows without bands, then
// the end marker (ISO/IEC 14496-3, section 4.4.2.1).
var silentPacket = map[int][]byte{
	1: {0, 0, 0, 0x07},
	2: {0x21, 0, 0, 0, 0, 0x1c},
}

const (
	// leadIn is how many extra packets are encoded before a range, so that the encoder reaches a
	// steady state.
	leadIn = 4

	// preRoll is how many seconds earlier reading begins. Decoders need a few packets before they are
	// exact; Opus needs 80 ms.
	preRoll = 0.6

	// aacQuality selects constant quality, about 170 kbit/s for stereo. With a target bitrate,
	// the encoder's state would depend on where it started.
	aacQuality = "1"

	// timestampError is the largest error, in seconds, of a millisecond timestamp that was rounded twice.
	timestampError = 0.0012
)

// seconds returns the time of a packet from the start of the video.
func (j audioJob) seconds(packet int64) float64 {
	return float64(packet*j.Surround.PacketSamples()) / float64(j.rate)
}

// audioSeekArgs returns the input options that start reading shortly before a time. The file's
// timestamps are kept, because FFmpeg would shift them by whole container ticks, which may be long.
func audioSeekArgs(seconds float64) []string {
	args := []string{"-copyts", "-noaccurate_seek"}
	if at := seconds - preRoll; at > 0 {
		args = append(args, "-ss", ffmpeg.TimeText(int64(at*1e6)))
	}
	return args
}

// encodeAudio implements [Transcoder.Listen] for audio that cannot be copied.
func (t *Transcoder) encodeAudio(ctx context.Context, v ffmpeg.InputFile, j audioJob, take func([]byte) error) error {
	if encoder := cmp.Or(string(j.Surround), spec.AAC.Encoder); !t.runner.Has(encoder) {
		return &ffmpeg.Error{Kind: ffmpeg.NoEncoder, Msg: "FFmpeg on this node has no encoder " + encoder + "."}
	}
	due := j.From
	err := j.withFeeder(func(j audioJob) error {
		j.From = due
		run, extra := j.encodeArgs(v)
		out, taken := j.Surround.splitter(func(packet []byte) error {
			extra--
			if extra >= 0 || due == j.To {
				return nil
			}
			due++
			return take(packet)
		})
		return t.runAudio(ctx, v, run, out, taken)
	})
	if err != nil {
		return err
	}
	j.From = due
	return t.padSilence(ctx, v, j, take)
}

// An audioRun holds the arguments of an ffmpeg that writes audio, and of its feeder if it has one.
type audioRun struct{ args, feeder []string }

// runAudio runs an ffmpeg that writes audio to out. taken counts its progress, to detect stalls.
func (t *Transcoder) runAudio(ctx context.Context, v ffmpeg.InputFile, run audioRun, out io.Writer, taken *atomic.Int64) error {
	_, err := t.runner.Exec(ctx, ffmpeg.Command{
		Args: ffmpeg.MergeChannels(v.Info, run.args), Feeder: run.feeder, Dir: v.Dir, Stdout: out, Alive: taken.Load,
		Limits: t.runner.DecodeLimits(v.Info, ffmpeg.Watched),
	})
	return err
}

// encodeArgs returns the arguments that encode a range, and the number of leading packets to
// discard.
func (j audioJob) encodeArgs(v ffmpeg.InputFile) (run audioRun, extra int64) {
	lead := min(leadIn, j.From)
	size, delay, extra := j.Surround.PacketSamples(), int64(0), lead+1 // AAC is late by a whole packet
	if j.Surround == SurroundAC3 {
		delay, extra = ac3Delay, lead
	}
	run = j.rangeArgs(v, (j.From-lead)*size+delay, (j.To+1)*size+delay)
	run.args = append(run.args, j.Surround.encoderArgs()...)
	return run, extra
}

// rangeArgs returns the arguments that decode a range of output samples. The caller appends those of
// the encoder and the muxer.
func (j audioJob) rangeArgs(v ffmpeg.InputFile, from, to int64) (run audioRun) {
	before, source := v.Input(ffmpeg.DecodersFor(v.Info))
	input := slices.Concat(ffmpeg.ErrorToleranceArgs(j.Stream), []string{"-threads", "1", "-flags2", "+skip_manual"},
		audioSeekArgs(float64(from)/float64(j.rate)), before, []string{"-i", source})
	if j.container == media.MPEGTS && j.Codec == spec.AAC.ID {
		input = slices.Concat(ffmpeg.OwnTimestampsArgs, input)
	}
	filter, start := "", j.Begin+float64(from)/float64(j.rate)
	if j.fed {
		sound := j.Stream
		sound.Layout = ffmpeg.LayoutOf[j.channels]
		mistimed := func(sound media.Stream) string { return ffmpeg.MistimedFilter(sound, start) }
		run.feeder = slices.Concat(ffmpeg.QuietArgs("error", 1), input, ffmpeg.FeederArgs([]media.Stream{sound}, mistimed))
		run.args = slices.Concat(ffmpeg.QuietArgs("error", 1), []string{"-copyts"}, ffmpeg.FeedInput, []string{"-map", "0:a"})
	} else {
		run.args = slices.Concat(ffmpeg.QuietArgs("error", 1), ffmpeg.OneFormatArgs, input, []string{"-map", ffmpeg.StreamSpec(j.Stream)})
		_, filter = spec.AAC.InputLayout(j.Stream)
		filter += ffmpeg.MistimedFilter(j.Stream, start)
	}
	// The range may have another format than the start of the track.
	filter += j.timestampFilter() + "," + ffmpeg.FormatFilter(j.SampleRate, ffmpeg.LayoutOf[j.channels]) + "," + j.resampleFilter(from)
	if j.SampleFormat() == media.SamplesFloat {
		filter += "," + encode.PeakLimiter
	}
	filter += fmt.Sprintf(",atrim=start_pts=%d:end_pts=%d,asetpts=PTS-STARTPTS", from, to)
	run.args = append(run.args, "-af", filter, "-vn", "-sn", "-dn", "-map_metadata", "-1", "-map_chapters", "-1", "-threads", "1",
		"-t", ffmpeg.Number(math.Ceil(float64(to-from)/float64(j.rate)+1)))
	return run
}

// timestampFilter returns the filter that timestamps decoded samples, relative to the start of the video, by
// counting them. A container's millisecond timestamps are inexact, and differently so for each seek
// position. Most codecs have a fixed number of samples per packet, so the first packet is snapped
// to a multiple of that. The file's timestamps apply again only after a gap.
func (j audioJob) timestampFilter() string {
	due := "(PTS*TB-" + ffmpeg.ExprSeconds(j.Begin) + ")*SR"
	if j.Codec != spec.Vorbis.ID && !strings.HasPrefix(j.Codec, "pcm_") {
		first := ffmpeg.ExprSeconds(j.Start-j.Begin) + "*SR"
		due = fmt.Sprintf("st(1,%s);st(2,%s+S*round((ld(1)-%s)/S));if(lt(abs(ld(1)-ld(2)),%s*SR),ld(2),ld(1))",
			due, first, first, ffmpeg.Number(timestampError))
	}
	tolerance := ffmpeg.MaxDrift
	if j.container == media.Matroska && j.Codec == spec.ALAC.ID { // see [media.TrackTimes.Lace]
		tolerance = 1
	}
	return fmt.Sprintf("asetpts='st(3,%s);if(eq(N,0)+gt(abs(ld(3)-ld(0)),%s*SR),st(0,ld(3)));st(0,ld(0)+S);round((ld(0)-S)/SR/TB)'", due, ffmpeg.Number(tolerance))
}

// resampleFilter returns the filter that starts at or shortly before the given output sample, fills gaps with
// silence and resamples to the output rate.
func (j audioJob) resampleFilter(sample int64) string {
	common, rest := int64(j.SampleRate), int64(j.rate)
	for rest > 0 {
		common, rest = rest, common%rest
	}
	theirs, ours := int64(j.SampleRate)/common, int64(j.rate)/common
	// Start at an input sample that coincides with an output sample, so that the output does not
	// depend on where reading begins.
	from := sample / ours * theirs
	filter := fmt.Sprintf("atrim=start_pts=%d,aresample=%d:async=1:min_hard_comp=%s:first_pts=%d", from, j.SampleRate, ffmpeg.Number(ffmpeg.MaxDrift), from)
	if j.SampleRate != j.rate {
		filter += fmt.Sprintf(",aresample=%d", j.rate)
	}
	return filter
}

// An adtsReader splits ADTS into raw packets.
type adtsReader struct {
	take  func(packet []byte) error
	left  []byte       // an incomplete packet
	taken atomic.Int64 // packets
}

func (a *adtsReader) Write(b []byte) (int, error) {
	const header = 7 // bytes; FFmpeg writes no checksums
	a.left = append(a.left, b...)
	for len(a.left) >= header {
		length, _ := mpegaudio.ADTSFrame(a.left)
		if length == 0 {
			return 0, fmt.Errorf("encode audio: ffmpeg wrote no ADTS")
		}
		if len(a.left) < length {
			break
		}
		if err := a.take(append([]byte(nil), a.left[header:length]...)); err != nil {
			return 0, err
		}
		a.left = a.left[length:]
		a.taken.Add(1)
	}
	return len(b), nil
}

// withFeeder calls encode, and again with a feeder if the format changes. The second call must
// continue where the first has stopped.
func (j audioJob) withFeeder(encode func(audioJob) error) error {
	err := encode(j)
	if errors.Is(err, ffmpeg.ErrFormatChanged) {
		j.fed = true
		return encode(j)
	}
	return err
}
