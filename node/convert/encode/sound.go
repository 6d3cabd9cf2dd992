package encode

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/matroska"
)

// An audio track can be encoded in pieces. Each decodes and filters the track from its start, as
// [Encoder.Audio] would, so all count the same samples. It encodes some frames more on both sides, and drops them.

const (
	warmUpFrames = 50 // after which the encoder chooses the same windows as that of the piece before
	afterFrames  = 4  // that the encoder looks ahead
	soundShift   = 1  // seconds added to all timestamps of a piece, so that none is negative

	aacFrame = ffmpeg.AACPacketSamples
)

// errNoPiece means that a track cannot be encoded in pieces.
var errNoPiece = errors.New("the audio cannot be encoded in pieces")

// Sound encodes one piece of an audio track, for [Task.Sounds]. If the file does not allow that, the output says
// so and the error is nil; with a Stream as the input, it is an error. Progress and blocking are as for [Encoder.Convert].
func (e *Encoder) Sound(ctx context.Context, t Task, piece plan.SoundPiece, progress func(ffmpeg.Progress)) (Report, error) {
	t.Threads = 1
	a, err := e.begin(t)
	if err != nil {
		return Report{}, err
	}
	if err := a.CheckPaths(); err != nil {
		return Report{}, err
	}
	if err := e.checkAudioEncoders(a); err != nil {
		return Report{}, err
	}
	rising := &risingProgress{to: progress}
	var report Report
	report.Result, err = e.encodeSound(ctx, a.withoutVideo(), piece, rising.report)
	if ctx.Err() == nil && t.Stream == nil && rulesOutPieces(err) {
		e.runner.Logger().InfoContext(ctx, "leaving an audio track to a single task", "err", err)
		err = os.WriteFile(a.Output, []byte(noSoundFile), 0o600)
	}
	var made os.FileInfo
	if err == nil {
		made, err = os.Stat(a.Output)
	}
	if err != nil {
		e.runner.Discard(a.Output)
		return report, err
	}
	report.Bytes = made.Size()
	rising.report(ffmpeg.Progress{Fraction: 1, Bytes: report.Bytes})
	return report, nil
}

// rulesOutPieces reports whether an error may be due to the file, so that another node would fail too.
func rulesOutPieces(err error) bool {
	if told, ok := errors.AsType[*ffmpeg.Error](err); ok {
		return !told.Unstarted && !slices.Contains([]ffmpeg.Kind{ffmpeg.Busy, ffmpeg.DiskFull, ffmpeg.NoEncoder, ffmpeg.NoDecoder}, told.Kind)
	}
	return errors.Is(err, errNoPiece) || errors.Is(err, matroska.ErrNoAudioTrack)
}

// The files that FFmpeg writes for a piece. Matroska keeps the track's flags and tags, but rounds its timestamps.
const encodedName, timesName = "frames", "times"

func (e *Encoder) encodeSound(ctx context.Context, a attempt, piece plan.SoundPiece, progress func(ffmpeg.Progress)) (ffmpeg.Result, error) {
	if !a.plan.AllowsSoundPieces() || piece.From < 0 || piece.To != 0 && piece.To <= piece.From {
		return ffmpeg.Result{}, errNoPiece
	}
	if a.Stream == nil { // the times of a stream are not known yet; if they turn out to matter, the piece is not used
		in, _, err := e.describeInput(ctx, a)
		if err != nil {
			return ffmpeg.Result{}, err
		}
		a.Info, _ = withAudioTimes(a.plan, in)
		a.times = in.Times
		a = a.planned()
	}
	sounds := a.plan.Audio.PiecedSounds(a.tracks)
	at := slices.IndexFunc(sounds, func(sound media.Stream) bool { return sound.Index == piece.Track })
	if at < 0 {
		return ffmpeg.Result{}, errNoPiece
	}
	dir, err := os.MkdirTemp(filepath.Dir(a.Output), "work-")
	if err != nil {
		return ffmpeg.Result{}, fmt.Errorf("working folder: %w", err)
	}
	defer os.RemoveAll(dir)
	m := e.invocation(a, soundArgs(a, sounds[at], piece))
	m.Dir, m.Output = dir, filepath.Join(dir, encodedName)
	frameSeconds := aacFrame / float64(a.plan.Audio.SampleRateOf(sounds[at]))
	from, to := float64(piece.From)*frameSeconds, float64(piece.To)*frameSeconds
	if piece.To == 0 {
		to = a.plan.Duration()
	}
	result, _, err := e.runner.Run(ctx, m, func(now ffmpeg.Progress) {
		now.Fraction = min(max(0, (now.OutTime-from)/max(1, to-from)), 0.99)
		progress(now)
	})
	if err == nil {
		_, err = ffmpeg.OutputSize(m, result)
	}
	switch {
	case err != nil:
		return result, err
	case result.Complained: // the check of the whole track must know of damage
		return result, fmt.Errorf("%w: %s", errNoPiece, result.Log)
	}
	return result, writeSoundFile(a.Output, dir, piece, a.soundSettings(sounds[at]))
}

// firstEncoded returns the frame of the track at which the encoder of a piece starts.
func firstEncoded(piece plan.SoundPiece) int { return max(0, piece.From-warmUpFrames) }

// soundArgs returns the arguments for the ffmpeg that encodes a piece into its working folder.
func soundArgs(a attempt, sound media.Stream, piece plan.SoundPiece) []string {
	trim := ",atrim=start_sample=" + strconv.FormatInt(int64(firstEncoded(piece))*aacFrame, 10)
	if piece.To != 0 {
		trim += ":end_sample=" + strconv.FormatInt(int64(piece.To+afterFrames)*aacFrame, 10)
	}
	track := audioTrackArgs(a, ":a:0", sound)
	track[slices.Index(track, "-filter:a:0")+1] += trim // the filter that fills gaps has also resampled
	return slices.Concat(inputArgs(ffmpeg.GlobalArgs(1), a), []string{"-map", ffmpeg.StreamSpec(sound)}, track, boundArgs(a), []string{
		"-threads", "1", "-map_metadata:g", "-1", "-map_chapters", "-1", "-flags", "+global_header", "-output_ts_offset", strconv.Itoa(soundShift),
		"-f", "tee", "[f=matroska:default_mode=passthrough]file:" + encodedName + "|[f=framecrc]file:" + timesName,
	})
}

// soundTimes are the timestamps of frames that follow each other without a gap.
type soundTimes struct {
	rate, first, end int64 // in samples
	frames           int
}

// readSoundTimes reads the output of FFmpeg's muxer framecrc.
func readSoundTimes(path string) (t soundTimes, err error) {
	f, err := os.Open(path)
	if err != nil {
		return t, err
	}
	defer f.Close()
	lines := bufio.NewScanner(f)
	for lines.Scan() {
		if rate, ok := strings.CutPrefix(lines.Text(), "#tb 0: 1/"); ok {
			t.rate, _ = strconv.ParseInt(rate, 10, 64)
		}
		fields := strings.Split(lines.Text(), ",")
		if fields[0] != "0" || len(fields) < 4 {
			continue
		}
		at, err1 := strconv.ParseInt(strings.TrimSpace(fields[2]), 10, 64)
		length, err2 := strconv.ParseInt(strings.TrimSpace(fields[3]), 10, 64)
		if t.frames == 0 {
			t.first, t.end = at, at
		}
		if err1 != nil || err2 != nil || t.rate <= 0 || at < 0 || length <= 0 || at != t.end || at != t.first+int64(t.frames)*aacFrame {
			return t, fmt.Errorf("%w: frame %d has an uneven timestamp", errNoPiece, t.frames)
		}
		t.end, t.frames = at+length, t.frames+1
	}
	return t, lines.Err()
}
