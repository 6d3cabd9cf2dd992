package ffmpeg

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"malla/node/media"
)

// WithJoinedInput returns p with an ordinary file in place of a spliced input. done removes that file,
// and must also be called after an error. Its video must not be copied, because the frame size may change.
func (r *Runner) WithJoinedInput(ctx context.Context, p Params) (_ Params, done func(), err error) {
	if !p.Info.IsSpliced() {
		return p, func() {}, nil
	}
	join := p
	join.Output, join.MaxBytes = p.Output+".joined", 0
	done = func() { r.Discard(join.Output) }
	if _, err = r.JoinSpliced(ctx, join); err != nil {
		return p, done, err
	}
	info, err := r.probeFile(ctx, join.Output)
	info.Tags = p.Info.Tags
	if want := FullLength(p.Info, media.Audio); err == nil && info.Kind == media.Audio && info.Duration < want*(1-SlackShare)-SlackSeconds {
		info.SetMeasuredDuration(want) // so that the check reports what could not be decoded
	}
	for _, s := range p.Info.Streams { // the notes must name what joining left out
		if s.IsFile() {
			s.Start = info.Main().Start
			info.Streams = append(info.Streams, s)
		} else if !s.IsVideo() && !s.IsAudio() && !s.IsBitmap() && !s.Cover {
			s.Index, s.Start = len(info.Streams), 0
			info.Streams = append(info.Streams, s)
		}
	}
	p.Input, p.More, p.Info = join.Output, nil, info
	return p, done, err
}

// JoinedFile is like [Runner.WithJoinedInput] for an [InputFile].
func (r *Runner) JoinedFile(ctx context.Context, v InputFile) (_ InputFile, done func(), err error) {
	if !v.Info.IsSpliced() {
		return v, func() {}, nil
	}
	paths := v.Paths()
	p, err := r.CheckPolicy(Params{Input: paths[0], More: paths[1:], Output: paths[0], Info: v.Info, Threads: 1, Urgency: v.Urgency})
	if err != nil {
		return v, func() {}, err
	}
	p, done, err = r.WithJoinedInput(ctx, p)
	v.Files, v.Info = []string{filepath.Base(p.Input)}, p.Info
	return v, done, err
}

// JoinSpliced writes a spliced input as an ordinary file: FLAC for a single audio track, or else
// Matroska. Audio becomes FLAC. Video is copied, unless it has several pieces.
func (r *Runner) JoinSpliced(ctx context.Context, p Params) (Result, error) {
	if err := cmp.Or(CheckPath(p.Input), CheckPath(p.Output)); err != nil {
		return Result{}, err
	}
	p = p.OrDefaults()
	f, err := r.splitFile(ctx, p.Paths(), filepath.Dir(p.Output), p.Info)
	defer os.RemoveAll(f.dir)
	if err != nil {
		return Result{}, err
	}
	for len(f.tracks) > 1 && f.tracks[1][0].IsVideo() {
		f.tracks = slices.Delete(f.tracks, 1, 2)
	}
	release, err := r.reserveSpace(f.spaceToJoin(p))
	if err != nil {
		return Result{}, err
	}
	defer release()
	args, outputs := append(GlobalArgs(1), "-copyts"), []string{"-c", "copy"}
	for n, t := range f.tracks {
		input, err := f.trackInput(ctx, p, n)
		if err != nil {
			return Result{}, err
		}
		args, outputs = append(args, input...), append(outputs, t.outputArgs(n)...)
	}
	muxer := "matroska"
	if len(f.tracks) == 1 && p.Info.Kind == media.Audio {
		muxer = "flac"
	}
	if p.Info.Container == media.Ogg { // the first readable link has the tags and the cover
		first := strconv.Itoa(len(f.tracks))
		args = append(append(args, guardArgs(media.Ogg, probeList)...), "-i", "file:"+f.tracks[0][0].path)
		outputs = append(outputs, "-map_metadata:g", first+":s:"+strconv.Itoa(f.tracks[0][0].Index))
		if cover, ok := p.Info.Cover(); ok && muxer == "flac" {
			outputs = append(outputs, "-map", first+":"+strconv.Itoa(cover.Index)+"?")
		}
	}
	m := r.NewInvocation(p,
		slices.Concat(args, outputs, []string{"-fs", strconv.FormatInt(p.MaxBytes, 10), "-t", Number(p.MaxSeconds), "-f", muxer, "file:" + p.Output}))
	m.Dir, m.Inputs = f.dir, []string{f.dir}
	report, err := r.Produce(ctx, m, nil)
	if err == nil && p.Info.Kind == media.Video {
		err = ClearAspectRatio(p.Output)
	}
	return report, err
}

// isCopied reports whether a track goes into the joined file without encoding.
func (t splicedTrack) isCopied(from media.Container) bool {
	return len(t) == 1 && !t[0].IsAudio() && from == media.MPEGTS
}

// spaceToJoin estimates how many bytes joining writes. Encoded tracks are written twice.
func (f splicedFile) spaceToJoin(p Params) int64 {
	const perPixel, perSample, perDeepSample = 0.06, 1.5, 2.5 // bytes
	total := float64(p.Info.Size)
	for _, t := range f.tracks {
		s, perSecond := t.joined(), 0.0
		switch {
		case t.isCopied(p.Info.Container):
		case s.IsVideo():
			perSecond = perPixel * float64(s.Width*s.Height) * cmp.Or(s.FPS, media.DefaultFPS)
		case s.Samples > media.Samples16:
			perSecond = perDeepSample * float64(s.Channels*s.SampleRate)
		default:
			perSecond = perSample * float64(s.Channels*s.SampleRate)
		}
		total += 2 * min(perSecond*min(s.Duration, p.MaxSeconds), float64(p.MaxBytes))
	}
	return int64(total)
}

// trackInput returns the arguments of an input that has all of the n-th track. If needed, it first
// encodes the pieces in one format.
func (f splicedFile) trackInput(ctx context.Context, p Params, n int) ([]string, error) {
	t := f.tracks[n]
	if t.isCopied(p.Info.Container) {
		return append(guardArgs(media.MPEGTS, MediaDecoders), "-threads", "1", "-fflags",
			"+genpts", "-itsoffset", Number(-f.origin), "-i", "file:"+t[0].path), nil
	}
	list, whole := "", t.joined()
	for i, piece := range t {
		length := 0.0 // its own; the links of a song follow each other without a gap
		if i+1 < len(t) && (p.Info.Kind == media.Video || p.Info.Container != media.Ogg) {
			length = Micro(t[i+1].Start - piece.Start)
			if length < 0.001 {
				continue
			}
		}
		name := fmt.Sprintf("track%d-%d", n, i)
		p.Input, p.More, p.Output = piece.path, nil, filepath.Join(f.dir, name)
		if _, err := f.runner.Produce(ctx, f.runner.NewInvocation(p, piece.encodeArgs(p, whole, length)), nil); err != nil {
			return nil, err
		}
		list += "file " + name + "\n"
		if length > 0 {
			list += "duration " + Number(length) + "\n"
		}
	}
	name := fmt.Sprint("track", n)
	if err := os.WriteFile(filepath.Join(f.dir, name), []byte(list), 0o600); err != nil {
		return nil, fmt.Errorf("list the pieces of a track: %w", err)
	}
	return append(OwnGuardArgs("concat", "concat", DemuxerNames[media.Matroska]), "-threads", "1", "-itsoffset", Number(whole.Start), "-i", "file:"+name), nil
}

// encodeArgs returns the arguments that encode a piece in the format of the whole track. If length
// is not 0, the piece is cut or padded to that many seconds.
func (t trackPiece) encodeArgs(p Params, whole media.Stream, length float64) []string {
	threads := strconv.Itoa(p.Threads)
	args := slices.Concat(GlobalArgs(1), p.GuardArgs(), []string{"-threads", threads, "-i", p.Source(), "-map", StreamSpec(t.Stream), "-threads", threads})
	if t.IsVideo() {
		args = append(args, "-vf", t.fitFilter(whole), "-c:v", "mpeg4", "-q:v", "2", FPSModeFlag, "vfr", TimeBaseFlag, "1/1000")
	} else {
		filter, samples := "asetpts=N/SR/TB", "s16"
		if p.Info.Container == media.MPEGTS {
			filter = "aresample=async=1:min_hard_comp=" + Number(MaxDrift)
		}
		if LayoutSpeakers[whole.Layout] != "" {
			filter += ",aformat=channel_layouts=" + whole.Layout
		}
		if length > 0 {
			filter += ",apad"
		}
		if whole.Samples > media.Samples16 {
			samples = "s32"
		}
		args = append(args, "-af", filter, "-ac", strconv.Itoa(whole.Channels), "-ar", strconv.Itoa(whole.SampleRate),
			"-c:a", "flac", "-sample_fmt", samples, "-compression_level", "0", "-frame_size", "4096") // one decoder reads all pieces
	}
	return append(args, "-map_metadata", "-1", "-map_chapters", "-1", "-t", Number(min(p.MaxSeconds, cmp.Or(length, p.MaxSeconds))),
		"-fs", strconv.FormatInt(p.MaxBytes, 10), "-f", "matroska", "file:"+p.Output)
}

// fitFilter returns the filters that fit a piece's frames into those of the whole track.
func (t trackPiece) fitFilter(whole media.Stream) string {
	shape := func(s media.Stream) float64 { return float64(s.Width) * cmp.Or(s.SampleAspect, 1) / float64(s.Height) }
	wider := shape(t.Stream) / shape(whole)
	even := func(pixels int, share float64) int { return max(2, int(float64(pixels)*min(1, share)+0.5)&^1) }
	return PlainColorFilter(t.Stream) + fmt.Sprintf("yadif=deint=interlaced,scale=%d:%d,pad=%d:%d:-1:-1,setsar=%s",
		even(whole.Width, wider), even(whole.Height, 1/wider),
		whole.Width, whole.Height, Number(cmp.Or(whole.SampleAspect, 1)))
}

// outputArgs returns the arguments that make the n-th input the n-th track of the joined file.
func (t splicedTrack) outputArgs(n int) []string {
	at, s := ":"+strconv.Itoa(n), t.joined()
	args := []string{"-map", strconv.Itoa(n) + ":0", "-disposition" + at, Disposition(s)}
	if s.IsAudio() {
		filter := "asetpts=N/SR/TB"
		if late := int64(t[0].Start * float64(s.SampleRate)); late > 0 {
			filter = fmt.Sprintf("adelay=%dS:all=1,", late) + filter
		}
		args = append(args, "-filter"+at, filter, "-c"+at, "flac")
	}
	if LanguageName.MatchString(s.Language) {
		args = append(args, "-metadata:s"+at, "language="+s.Language)
	}
	if s.Title != "" {
		args = append(args, "-metadata:s"+at, "title="+s.Title)
	}
	return args
}

// ClearAspectRatio clears the aspect ratio in a Matroska header by setting DisplayUnit (RFC 9559) to
// "unknown". In broadcasts the ratio changes, and each frame carries its own.
func ClearAspectRatio(path string) error {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return fmt.Errorf("check the remuxed video: %w", err)
	}
	head := make([]byte, 8<<10)
	n, _ := f.ReadAt(head, 0) // the file may be shorter
	if at := bytes.Index(head[:n], []byte{0x54, 0xb2, 0x81, 3}); at >= 0 {
		_, err = f.WriteAt([]byte{4}, int64(at+3))
	}
	return errors.Join(err, f.Close())
}
