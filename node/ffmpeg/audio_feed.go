package ffmpeg

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"

	"malla/node/media"
)

// Broadcasts change their channels or sample rate between programmes. FFmpeg then rebuilds its
// filters, which forget their position, their measurements and the samples that they hold. So it is
// told to fail instead, and runs again with a feeder: a second FFmpeg that decodes the audio to one
// format, keeps its timestamps, and pipes it to the first.

// OneFormatArgs holds the input options that make ffmpeg fail when the audio format changes.
var OneFormatArgs = []string{"-reinit_filter:a", "0"}

// OwnTimestampsArgs holds the input options that leave it to the decoder to time the frames between
// the timestamps of a transport stream. Recent demuxers assume that AAC keeps its first sample rate.
var OwnTimestampsArgs = []string{"-fflags", "+nofillin"}

// ErrFormatChanged is the failure that [OneFormatArgs] causes.
var ErrFormatChanged = &Error{Kind: "format_changed", Msg: "The audio changes its format in a way that FFmpeg cannot convert."}

// formatChanged reports whether an ffmpeg with [OneFormatArgs] met a change.
func formatChanged(res outcome) bool {
	return strings.Contains(res.stderr, "Changing audio frame properties on the fly is not supported")
}

// feedOffset is added to the timestamps in the pipe, where none may be negative, in seconds.
const feedOffset = "10"

// FeederArgs returns the output options of a feeder that converts each track to its Layout and
// SampleRate. first returns the filters that come before that.
func FeederArgs(sounds []media.Stream, first func(media.Stream) string) []string {
	var args []string
	for i, sound := range sounds {
		args = append(args, "-map", StreamSpec(sound), "-filter:a:"+strconv.Itoa(i), first(sound)+FormatFilter(sound.SampleRate, sound.Layout))
	}
	return append(args, "-c:a", "pcm_f32le", "-vn", "-sn", "-dn", "-map_chapters", "-1", "-output_ts_offset", feedOffset,
		"-cluster_time_limit", "200", "-write_crc32", "0", "-f", "matroska", "pipe:1")
}

// MinLeap is the seconds from one audio frame to the next beyond which the second may be mistimed.
const MinLeap = 0.25

// MistimedFilter returns the filter, ending with a comma, that drops a frame of MPEG audio whose
// timestamp leaps ahead. The decoder labels the first frame of a new sample rate with the old one,
// which scales its timestamp and looks like a long gap. A real gap grows by that one frame.
// The first frame that the filter sees, also after a change of channels, is compared with start.
func MistimedFilter(sound media.Stream, start float64) string {
	if !MayBeMistimed(sound) {
		return ""
	}
	return "aselect='not(gt(t-if(isnan(prev_t)," + ExprSeconds(start) + ",prev_t)," + Number(MinLeap) + "))',"
}

// MayBeMistimed reports whether a track needs [MistimedFilter].
func MayBeMistimed(sound media.Stream) bool { return sound.Codec == "mp2" || sound.Codec == "mp3" }

// FormatFilter returns the filters that convert any audio to a sample rate and a layout.
func FormatFilter(rate int, layout string) string {
	return fmt.Sprintf("aresample=%d:%s,aformat=channel_layouts=%s", rate, SafeMix, layout)
}

// FeedInput holds the input that reads from a feeder.
var FeedInput = []string{"-threads", "1", "-seek_timestamp", "1", "-itsoffset", "-" + feedOffset,
	"-protocol_whitelist", "pipe", "-format_whitelist", "matroska,webm", "-codec_whitelist", "pcm_f32le", "-f", "matroska", "-i", "pipe:0"}

// runFed is like [runChild], but pipes the output of a feeder with the given arguments into c, if
// there are any. If the feeder fails first, the result is the feeder's.
func runFed(ctx context.Context, feederArgs []string, c child) (outcome, error) {
	if feederArgs == nil {
		return runChild(ctx, c)
	}
	from, to, err := os.Pipe()
	if err != nil {
		return outcome{}, fmt.Errorf("%w %s: %w", errStart, c.path, err)
	}
	feeder := c
	feeder.args, feeder.stdout, feeder.stderr, feeder.alive, feeder.usesGPU = feederArgs, to, nil, nil, false
	c.stdin = from
	feeding, stop := context.WithCancel(ctx)
	var fed outcome
	var fedErr error
	failed := make(chan bool)
	go func() {
		fed, fedErr = runChild(feeding, feeder)
		early := (fedErr != nil || !fed.ok) && feeding.Err() == nil
		to.Close()
		failed <- early
	}()
	res, err := runChild(ctx, c)
	stop() // c may not need the rest
	from.Close()
	if <-failed {
		return fed, fedErr
	}
	res.cpu, res.peakRSS = res.cpu+fed.cpu, res.peakRSS+fed.peakRSS
	if !isVerbose(c.args) {
		res.stderr = fed.stderr + res.stderr
	}
	return res, err
}

// HasSilencePackets reports whether s uses a telephony codec that sends nothing during silence. FFmpeg counts
// each such packet as an error.
func HasSilencePackets(s media.Stream) bool { return s.Codec == "amr_nb" || s.Codec == "amr_wb" }

// ErrorToleranceArgs returns the arguments that let FFmpeg succeed despite any number of silence packets; see
// [HasSilencePackets].
func ErrorToleranceArgs(sound media.Stream) []string {
	if !HasSilencePackets(sound) {
		return nil
	}
	return []string{"-max_error_rate", "1"}
}
