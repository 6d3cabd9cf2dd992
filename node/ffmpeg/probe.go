package ffmpeg

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"malla/node/media"
	"malla/node/media/ffprobe"
	"malla/node/media/mediafile"
	"malla/node/media/mpeg"
)

// maxProbeOutput limits the size of ffprobe's output.
const maxProbeOutput = 1 << 20

// Messages for users about unreadable files.
const (
	msgEmpty     = "The file is empty."
	msgNotMedia  = "The file is not audio or video in a format that malla supports."
	msgPacked    = "The file is %s: unpack it first, and upload the songs and videos in it."
	msgUnread    = "The file looks like %s but cannot be read: it is damaged or incomplete."
	msgProtected = "The file is copy-protected (DRM): only the apps of the shop that sold it can play it."
	msgCrowded   = "The file has too much metadata."
	msgNoStreams = "The file has neither audio nor video."
)

// Probe describes the file at the absolute path. If the headers are not enough (see [Runner.Skim]),
// it blocks while ffprobe runs, for at most [Limits.Probe] per pass. The error is [ErrNotMedia],
// [ErrRefused] if the policy rejects the file, [ErrBusy] for a temporary problem of this node, or a
// system error. A damaged file that is partly readable is not an error.
func (r *Runner) Probe(ctx context.Context, path string) (media.Info, error) {
	info, err := r.probeFile(ctx, path)
	if err != nil {
		return media.Info{}, err
	}
	r.completeFile(path, &info)
	if err := r.policy.Load().Check(info); err != nil {
		return media.Info{}, err
	}
	return info, nil
}

// Peek is like [Runner.Probe] for a sparse file in which only the spans of its [media.Outline] are
// filled. unsure reports that the whole file must be read to find the duration.
func (r *Runner) Peek(ctx context.Context, path string) (info media.Info, unsure bool, err error) {
	if info, unsure, err = r.runProbe(ctx, path); err != nil || unsure {
		return media.Info{}, unsure, err
	}
	file := probing{r, path, &info}
	if spliced, shorter := file.needsReading(); spliced || shorter {
		return media.Info{}, true, nil
	}
	r.completeFile(path, &info)
	if err := r.policy.Load().Check(info); err != nil {
		return media.Info{}, false, err
	}
	return info, false, nil
}

// probeFile is like [Runner.Probe] without the policy check.
func (r *Runner) probeFile(ctx context.Context, path string) (media.Info, error) {
	if info, ok := r.skimFile(path); ok {
		return info, nil
	}
	return r.ProbeWithFFmpeg(ctx, path)
}

// ProbeWithFFmpeg is like [Runner.Probe], but does not skim, add the tags that FFmpeg misses, or check the policy.
func (r *Runner) ProbeWithFFmpeg(ctx context.Context, path string) (media.Info, error) {
	info, unsure, err := r.runProbe(ctx, path)
	if told := (*Error)(nil); errors.As(err, &told) && told.Kind == NotMedia && told.Log != "" { // ffprobe could not read it
		if broken := DiskError(ctx, path); broken != nil {
			return media.Info{}, broken
		}
	}
	if err != nil {
		return media.Info{}, err
	}
	file := probing{r, path, &info}
	spliced, shorter := file.needsReading()
	if spliced {
		if err := file.describeSpliced(ctx); err != nil || info.IsSpliced() {
			return info, err
		}
	}
	if unsure || shorter {
		if err := file.measure(ctx); err != nil {
			return media.Info{}, err
		}
	}
	return info, nil
}

// skimFile calls [Runner.skim] on the file at path. It leaves reporting errors to [Runner.runProbe].
func (r *Runner) skimFile(path string) (media.Info, bool) {
	if CheckPath(path) != nil {
		return media.Info{}, false
	}
	f, err := os.Open(path)
	if err != nil {
		return media.Info{}, false
	}
	defer f.Close()
	st, err := f.Stat()
	if err != nil || !st.Mode().IsRegular() {
		return media.Info{}, false
	}
	info, ok, err := r.skim(f, st.Size())
	return info, ok && err == nil
}

// A probing completes what ffprobe has said about the headers of a file.
type probing struct {
	runner *Runner
	path   string // absolute
	info   *media.Info
}

// runProbe runs ffprobe on the headers. unsure reports that they have no reliable duration.
func (r *Runner) runProbe(ctx context.Context, path string) (info media.Info, unsure bool, err error) {
	if err := CheckPath(path); err != nil {
		return media.Info{}, false, err
	}
	container, size, uncounted, err := sniffFile(path)
	if err != nil {
		return media.Info{}, false, err
	}
	out, res, err := r.probeHeaders(ctx, path, size, probeArgs(path, container))
	if err != nil {
		return media.Info{}, false, probeFailure(err, path, res)
	}
	if !res.ok {
		return media.Info{}, false, unreadable(container, path, res)
	}
	info, err = ffprobe.Parse(out, container, size)
	if err != nil {
		return media.Info{}, false, &Error{Kind: NotMedia, Msg: fmt.Sprintf(msgUnread, container.Name()), Log: err.Error() + "\n" + LogText(res.stderr, path)}
	}
	if mainTracks(info) == nil {
		return media.Info{}, false, noStreams(info, path, res)
	}
	file := probing{r, path, &info}
	unread := file.markEmptyTracks()
	if err := file.probeVideo(ctx); err != nil {
		return media.Info{}, false, err
	}
	if err := file.measureRate(ctx); err != nil {
		return media.Info{}, false, err
	}
	guessed := timedByPackets[container] && strings.Contains(res.stderr, "Estimating duration from bitrate")
	return info, info.Duration <= 0 || uncounted || unread || guessed || startsLate(info) || r.doubtsDuration(info), nil
}

// markEmptyTracks calls [mediafile.MarkEmptyTracks] on the file.
func (p probing) markEmptyTracks() (unsure bool) {
	defer p.runner.RecoverParser()
	f, err := os.Open(p.path)
	if err != nil {
		return false // a later read will report the error
	}
	defer f.Close()
	return mediafile.MarkEmptyTracks(f, p.info)
}

// timedByPackets lists the containers for which a duration estimated from the bitrate is
// meaningless. Live recordings in them have no other.
var timedByPackets = map[media.Container]bool{media.MOV: true, media.Matroska: true, media.WebM: true, media.FLV: true}

// probeHeaders runs an ffprobe that reads the headers of a file of that size, and returns what it prints. Errors are
// as for [examine]. CPU time depends on the file, but wall time also depends on the node's load.
func (r *Runner) probeHeaders(ctx context.Context, path string, size int64, args []string) ([]byte, outcome, error) {
	const each = 100 << 20 // bytes per additional second
	cpu := r.limits.Probe + time.Duration(size/each)*time.Second
	limits := ProcessLimits{wall: 6 * cpu, CPU: cpu, memory: r.limits.memoryFor(1), urgency: Quick}
	out := &CappedBuffer{Limit: maxProbeOutput}
	res, err := examine(ctx, path, limits, func() (outcome, error) {
		out.Reset()
		return runChild(ctx, r.tools.ffprobe(args, out, limits))
	})
	return out.Bytes(), res, err
}

// startsLate reports whether a Matroska file starts so late that it matters whether its duration counts
// from its start or from zero. Muxers disagree on that.
func startsLate(i media.Info) bool {
	const seconds = 0.5
	film, hasFilm := i.Video()
	sound, hasSound := i.Audio()
	first := film.Start
	if !hasFilm || hasSound && sound.Start < first {
		first = sound.Start
	}
	return (i.Container == media.Matroska || i.Container == media.WebM) && first > seconds
}

// sniffFile identifies the container of the file at path, which must be a regular file.
func sniffFile(path string) (c media.Container, size int64, uncounted bool, err error) {
	f, err := os.Open(path)
	if err != nil {
		return "", 0, false, fmt.Errorf("probe: %w", err)
	}
	defer f.Close()
	st, err := f.Stat()
	if err != nil {
		return "", 0, false, fmt.Errorf("probe: %w", err)
	}
	if !st.Mode().IsRegular() {
		return "", 0, false, fmt.Errorf("probe: %s is not a regular file", path)
	}
	if st.Size() == 0 {
		return "", 0, false, &Error{Kind: NotMedia, Msg: msgEmpty}
	}
	c, ok, uncounted, err := mediafile.SniffReader(f)
	if err != nil {
		return "", 0, false, fmt.Errorf("probe: %w", err)
	}
	if !ok {
		return "", 0, false, notKnown(f)
	}
	if mediafile.HasTooManyTags(f, st.Size()) {
		return "", 0, false, &Error{Kind: Refused, Msg: msgCrowded, exhausting: true}
	}
	return c, st.Size(), uncounted || mpeg.ClockRestarts(f, st.Size(), c), nil
}

// probeFailure returns the error for an ffprobe that had to be stopped.
func probeFailure(err error, path string, res outcome) error {
	switch {
	case errors.Is(err, errTooMuchOutput):
		return &Error{Kind: Refused, Msg: msgCrowded, Log: LogText(res.stderr, path), exhausting: true}
	case errors.Is(err, errWall):
		return &Error{Kind: Refused, Msg: "Checking the file takes too long.", Log: LogText(res.stderr, path), exhausting: true}
	}
	return err
}

// notOnList matches what libavcodec says when it refuses a decoder.
var notOnList = regexp.MustCompile(`Codec \(([a-z0-9_]{1,32})\) not on whitelist`)

// unreadable explains why ffprobe failed.
func unreadable(c media.Container, path string, res outcome) error {
	log := LogText(res.stderr, path)
	if res.signaled() && res.greedy {
		return &Error{Kind: Refused, Msg: "Checking the file takes too much memory.", Log: log, exhausting: true}
	}
	if m := notOnList.FindStringSubmatch(res.stderr); m != nil {
		return &Error{Kind: Refused, Msg: fmt.Sprintf("The file uses the codec %s, which malla does not decode.", m[1]), Log: log}
	}
	if strings.Contains(res.stderr, "moov atom not found") {
		return &Error{Kind: NotMedia, Msg: "The file is incomplete: the index at its end is missing.", Log: log}
	}
	return &Error{Kind: NotMedia, Msg: fmt.Sprintf(msgUnread, c.Name()), Log: log}
}

// noStreams explains a file without a stream that we can decode.
func noStreams(info media.Info, path string, res outcome) error {
	log := LogText(res.stderr, path)
	for _, s := range info.Streams {
		if s.Codec == media.Protected {
			return &Error{Kind: Refused, Msg: msgProtected, Log: log}
		}
		if (s.Type == "video" && !s.Cover || s.Type == "audio") && s.Codec != "" {
			if !media.Decodable(s.Codec) {
				return &Error{Kind: Refused, Msg: fmt.Sprintf("The file uses the codec %s, which malla does not decode.", codecName(s.Codec)), Log: log}
			}
			guessed := info.Container == media.MPEGTS && s.Codec == "mp3" // FFmpeg takes audio of an unknown type for that
			return &Error{Kind: NotMedia, Msg: fmt.Sprintf(msgUnread, info.Container.Name()), Log: log, Unknown: guessed}
		}
	}
	if len(info.Streams) == 0 {
		return &Error{Kind: NotMedia, Msg: fmt.Sprintf(msgUnread, info.Container.Name()), Log: log}
	}
	return &Error{Kind: NotMedia, Msg: msgNoStreams, Log: log, Unknown: true}
}

// notKnown returns the error for a file that [mediafile.Sniff] does not recognise.
func notKnown(r io.ReaderAt) error {
	what, err := mediafile.ArchiveType(r)
	if err != nil {
		return fmt.Errorf("probe: %w", err)
	}
	if what != "" {
		return &Error{Kind: NotMedia, Msg: fmt.Sprintf(msgPacked, what)}
	}
	return &Error{Kind: NotMedia, Msg: msgNotMedia}
}

// ProbeOutput probes p.Output, like [Runner.Probe]. An unreadable output is [ErrBadOutput], which does not
// blame the input: another node may convert it successfully.
func (r *Runner) ProbeOutput(ctx context.Context, p Params) (media.Info, error) {
	info, err := r.probeFile(ctx, p.Output)
	if told, ok := errors.AsType[*Error](err); ok && told.Kind == NotMedia {
		return media.Info{}, &Error{Kind: BadOutput, Msg: "The output cannot be read.", Log: told.Log}
	}
	if err != nil {
		return media.Info{}, err
	}
	r.completeFile(p.Output, &info)
	return info, r.policy.Load().ofAccepted(p.Info).Check(info)
}

// ProbeAll returns ffprobe's JSON with everything in the headers of p.Input.
func (r *Runner) ProbeAll(ctx context.Context, p Params) ([]byte, error) {
	args := slices.Concat(ffprobeArgs("error", "-print_format", "json=compact=1",
		"-show_format", "-show_streams", "-show_chapters", "-show_programs", "-show_data_hash", "sha256"), p.GuardArgs(), []string{"-i", p.Source()})
	args[slices.Index(args, "-codec_whitelist")+1] = probeList
	out, res, err := r.probeHeaders(ctx, p.Input, p.Info.Size, args)
	if err != nil {
		return nil, probeFailure(err, p.Input, res)
	}
	if !res.ok {
		return nil, unreadable(p.Info.Container, p.Input, res)
	}
	return out, nil
}
