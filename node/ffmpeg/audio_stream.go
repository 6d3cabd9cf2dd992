package ffmpeg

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
	"time"

	"malla/node/media"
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

// AACPacketSamples is the number of samples in an AAC packet.
const AACPacketSamples = 1024

// Listen encodes or copies a range of audio. The file may be sparse, with only the bytes that
// [media.Index.AudioSpans] lists. It calls take from one goroutine with every packet of the range as
// soon as it is ready. Where the file has no audio, the packets are silent. An error from take
// stops it. Other errors are as for [Runner.Convert].
func (r *Runner) Listen(ctx context.Context, v InputFile, h AudioSegment, take func(packet []byte) error) error {
	if err := v.check(); err != nil {
		return err
	}
	l, err := v.packetsJob(h)
	if err != nil {
		return err
	}
	if l.seconds(h.To) < l.Start-l.Begin-1 { // the track starts later, and FFmpeg would read on until then
		return r.padSilence(ctx, v, l, take)
	}
	if h.Surround == "" && l.copies() {
		packets, err := r.copyAudio(ctx, v, l)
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
	return r.encodeAudio(ctx, v, l, take)
}

// A audioJob is an [AudioSegment] together with its track and output format.
type audioJob struct {
	AudioSegment
	media.Stream
	container media.Container
	rate      int  // output sample rate
	channels  int  // output channels
	fed       bool // the audio comes from a feeder; see [runFed]
}

func (v InputFile) packetsJob(h AudioSegment) (audioJob, error) {
	for _, s := range v.Info.Streams {
		if s.Index == h.Track && s.IsAudio() && 0 <= h.From && h.From < h.To && h.To < media.MaxTicks/h.Surround.PacketSamples() {
			l := audioJob{AudioSegment: h, Stream: s, container: v.Info.Container}
			l.rate, l.channels = h.Surround.Format(s)
			return l, nil
		}
	}
	return audioJob{}, &Error{Kind: Unfit, Msg: "The file has no such audio track."}
}

// padSilence delivers silent packets for the range.
func (r *Runner) padSilence(ctx context.Context, v InputFile, l audioJob, take func([]byte) error) error {
	if l.From == l.To {
		return nil
	}
	silent, err := r.silence(ctx, v, l)
	if err != nil {
		return err
	}
	for range l.To - l.From {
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

	// maxDrift is the drift in seconds above which audio is realigned by inserting silence or dropping
	// samples.
	maxDrift = 0.02
)

// seconds returns the time of a packet from the start of the video.
func (l audioJob) seconds(packet int64) float64 {
	return float64(packet*l.Surround.PacketSamples()) / float64(l.rate)
}

// audioSeekArgs returns the input options that start reading shortly before a time. The file's
// timestamps are kept, because FFmpeg would shift them by whole container ticks, which may be long.
func audioSeekArgs(seconds float64) []string {
	args := []string{"-copyts", "-noaccurate_seek"}
	if at := seconds - preRoll; at > 0 {
		args = append(args, "-ss", timeText(int64(at*1e6)))
	}
	return args
}

// encodeAudio implements [Runner.Listen] for audio that cannot be copied.
func (r *Runner) encodeAudio(ctx context.Context, v InputFile, l audioJob, take func([]byte) error) error {
	if encoder := cmp.Or(string(l.Surround), aac.encoder); !r.tools.Has(encoder) {
		return &Error{Kind: NoEncoder, Msg: "FFmpeg on this node has no encoder " + encoder + "."}
	}
	due := l.From
	err := l.withFeeder(func(l audioJob) error {
		l.From = due
		run, extra := l.encodeArgs(v)
		out, taken := l.Surround.splitter(func(packet []byte) error {
			if extra--; extra >= 0 || due == l.To {
				return nil
			}
			due++
			return take(packet)
		})
		return r.runAudio(ctx, v, run, out, taken)
	})
	if err != nil {
		return err
	}
	l.From = due
	return r.padSilence(ctx, v, l, take)
}

// An audioRun holds the arguments of an ffmpeg that writes audio, and of its feeder if it has one.
type audioRun struct{ args, feeder []string }

// runAudio runs an ffmpeg that writes audio to out. taken counts its progress, to detect stalls.
func (r *Runner) runAudio(ctx context.Context, v InputFile, run audioRun, out io.Writer, taken *atomic.Int64) error {
	const least, share = 60, 0.05
	limits := childLimits{
		wall:    r.limits.Wall,
		stall:   r.limits.Stall,
		memory:  r.limits.memoryFor(1),
		file:    headroom,
		files:   MaxInputFiles + maxOpenFiles,
		urgency: Watched,
		cpu:     time.Duration((least + share*v.Info.Duration) * float64(time.Second)),
	}
	res, err := runFed(ctx, run.feeder, child{path: r.tools.FFmpeg, launch: r.tools.launch(), dir: v.Dir,
		args: r.tools.dialect.translate(mergeChannels(v.Info, run.args)), stdout: out, alive: taken.Load, limits: limits})
	log := logText(res.stderr)
	switch {
	case err != nil && ctx.Err() == nil && !errors.Is(err, errWall) && !errors.Is(err, errStall):
		return err // from the writer
	case err != nil:
		return stopped(ctx, err, log)
	case formatChanged(res):
		return errFormatChanged
	case !res.ok:
		return failure(res, log, Progress{}, limits.cpu)
	}
	return nil
}

// encodeArgs returns the arguments that encode a range, and the number of leading packets to
// discard.
func (l audioJob) encodeArgs(v InputFile) (run audioRun, extra int64) {
	lead := min(leadIn, l.From)
	size, delay, extra := l.Surround.PacketSamples(), int64(0), lead+1 // AAC is late by a whole packet
	if l.Surround == SurroundAC3 {
		delay, extra = ac3Delay, lead
	}
	run = l.rangeArgs(v, (l.From-lead)*size+delay, (l.To+1)*size+delay)
	run.args = append(run.args, l.Surround.encoderArgs()...)
	return run, extra
}

// rangeArgs returns the arguments that decode a range of output samples. The caller appends those of
// the encoder and the muxer.
func (l audioJob) rangeArgs(v InputFile, from, to int64) (run audioRun) {
	before, source := v.input(decodersFor(v.Info))
	input := slices.Concat(errorToleranceArgs(l.Stream), []string{"-threads", "1", "-flags2", "+skip_manual"},
		audioSeekArgs(float64(from)/float64(l.rate)), before, []string{"-i", source})
	if l.container == media.MPEGTS && l.Codec == aac.codec {
		input = slices.Concat(ownTimestampsArgs, input)
	}
	filter, start := "", l.Begin+float64(from)/float64(l.rate)
	if l.fed {
		sound := l.Stream
		sound.Layout = layoutOf[l.channels]
		mistimed := func(sound media.Stream) string { return mistimedFilter(sound, start) }
		run.feeder = slices.Concat(quietArgs("error", 1), input, feederArgs([]media.Stream{sound}, mistimed))
		run.args = slices.Concat(quietArgs("error", 1), []string{"-copyts"}, feedInput, []string{"-map", "0:a"})
	} else {
		run.args = slices.Concat(quietArgs("error", 1), oneFormatArgs, input, []string{"-map", streamSpec(l.Stream)})
		_, filter = aac.inputLayout(l.Stream)
		filter += mistimedFilter(l.Stream, start)
	}
	// The range may have another format than the start of the track.
	filter += l.timestampFilter() + "," + formatFilter(l.SampleRate, layoutOf[l.channels]) + "," + l.resampleFilter(from)
	if l.SampleFormat() == media.SamplesFloat {
		filter += "," + peakLimiter
	}
	filter += fmt.Sprintf(",atrim=start_pts=%d:end_pts=%d,asetpts=PTS-STARTPTS", from, to)
	run.args = append(run.args, "-af", filter, "-vn", "-sn", "-dn", "-map_metadata", "-1", "-map_chapters", "-1", "-threads", "1",
		"-t", number(math.Ceil(float64(to-from)/float64(l.rate)+1)))
	return run
}

// timestampFilter returns the filter that timestamps decoded samples, relative to the start of the video, by
// counting them. A container's millisecond timestamps are inexact, and differently so for each seek
// position. Most codecs have a fixed number of samples per packet, so the first packet is snapped
// to a multiple of that. The file's timestamps apply again only after a gap.
func (l audioJob) timestampFilter() string {
	due := "(PTS*TB-" + exprSeconds(l.Begin) + ")*SR"
	if l.Codec != vorbis.codec && !strings.HasPrefix(l.Codec, "pcm_") {
		first := exprSeconds(l.Start-l.Begin) + "*SR"
		due = fmt.Sprintf("st(1,%s);st(2,%s+S*round((ld(1)-%s)/S));if(lt(abs(ld(1)-ld(2)),%s*SR),ld(2),ld(1))", due, first, first, number(timestampError))
	}
	return fmt.Sprintf("asetpts='st(3,%s);if(eq(N,0)+gt(abs(ld(3)-ld(0)),%s*SR),st(0,ld(3)));st(0,ld(0)+S);round((ld(0)-S)/SR/TB)'", due, number(maxDrift))
}

// resampleFilter returns the filter that starts at or shortly before the given output sample, fills gaps with
// silence and resamples to the output rate.
func (l audioJob) resampleFilter(sample int64) string {
	common, rest := int64(l.SampleRate), int64(l.rate)
	for rest > 0 {
		common, rest = rest, common%rest
	}
	theirs, ours := int64(l.SampleRate)/common, int64(l.rate)/common
	// Start at an input sample that coincides with an output sample, so that the output does not
	// depend on where reading begins.
	from := sample / ours * theirs
	filter := fmt.Sprintf("atrim=start_pts=%d,aresample=%d:async=1:min_hard_comp=%s:first_pts=%d", from, l.SampleRate, number(maxDrift), from)
	if l.SampleRate != l.rate {
		filter += fmt.Sprintf(",aresample=%d", l.rate)
	}
	return filter
}

// exprSeconds formats seconds with six decimals in parentheses, so that a negative value is valid in an
// expression.
func exprSeconds(seconds float64) string {
	return "(" + timeText(int64(math.Round(seconds*1e6))) + ")"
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
		length, _ := media.ADTSFrame(a.left)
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
