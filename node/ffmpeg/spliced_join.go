package ffmpeg

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"malla/node/media"
)

// withJoinedInput returns p with an ordinary file in place of a spliced input. done removes that file,
// and must also be called after an error.
func (r *Runner) withJoinedInput(ctx context.Context, p Params) (_ Params, done func(), err error) {
	if !p.Info.IsSpliced() {
		return p, func() {}, nil
	}
	join := p
	join.Output, join.MaxBytes = p.Output+".joined", 0
	done = func() { r.discard(join.Output) }
	if _, err = r.joinSpliced(ctx, join); err != nil {
		return p, done, err
	}
	info, err := r.probeFile(ctx, join.Output)
	info.Tags = p.Info.Tags
	if want := fullLength(p.Info, media.Audio); err == nil && info.Kind == media.Audio && info.Duration < want*(1-slackShare)-slackSeconds {
		info.SetMeasuredDuration(want) // so that the check reports what could not be decoded
	}
	for _, s := range p.Info.Streams { // the notes must name what joining left out
		if !s.IsVideo() && !s.IsAudio() && !s.IsBitmap() && !s.Cover {
			s.Index, s.Start = len(info.Streams), 0
			info.Streams = append(info.Streams, s)
		}
	}
	p.Input, p.More, p.Info = join.Output, nil, info
	p.To.copy, p.To.options.Copy = copyNever, copyNever // the frame size may change
	return p, done, err
}

// joinedFile is like [Runner.withJoinedInput] for an [InputFile].
func (r *Runner) joinedFile(ctx context.Context, v InputFile) (_ InputFile, done func(), err error) {
	if !v.Info.IsSpliced() {
		return v, func() {}, nil
	}
	var paths []string
	for _, name := range v.Files {
		paths = append(paths, filepath.Join(v.Dir, name))
	}
	p, err := r.checkPolicy(Params{Input: paths[0], More: paths[1:], Output: paths[0], Info: v.Info, Threads: 1, Urgency: v.Urgency})
	if err != nil {
		return v, func() {}, err
	}
	p, done, err = r.withJoinedInput(ctx, p)
	v.Files, v.Info = []string{filepath.Base(p.Input)}, p.Info
	return v, done, err
}

// joinSpliced writes a spliced input as an ordinary file: FLAC for a single audio track, or else
// Matroska. Audio becomes FLAC. Video is copied, unless it has several pieces.
func (r *Runner) joinSpliced(ctx context.Context, p Params) (Report, error) {
	if err := cmp.Or(checkPath(p.Input), checkPath(p.Output)); err != nil {
		return Report{}, err
	}
	p = p.orDefaults()
	f, err := r.splitFile(ctx, append([]string{p.Input}, p.More...), filepath.Dir(p.Output), p.Info)
	defer os.RemoveAll(f.dir)
	if err != nil {
		return Report{}, err
	}
	for len(f.tracks) > 1 && f.tracks[1][0].IsVideo() {
		f.tracks = slices.Delete(f.tracks, 1, 2)
	}
	release, err := r.reserveSpace(f.spaceToJoin(p))
	if err != nil {
		return Report{}, err
	}
	defer release()
	args, outputs := append(globalArgs(1), "-copyts"), []string{"-c", "copy"}
	for n, t := range f.tracks {
		input, err := r.trackInput(ctx, p, f, n)
		if err != nil {
			return Report{}, err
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
	m := r.newInvocation(p,
		slices.Concat(args, outputs, []string{"-fs", strconv.FormatInt(p.MaxBytes, 10), "-t", number(p.MaxSeconds), "-f", muxer, "file:" + p.Output}))
	m.dir, m.inputs = f.dir, []string{f.dir}
	report, err := r.produce(ctx, m, nil)
	if err == nil && p.Info.Kind == media.Video {
		err = clearAspectRatio(p.Output)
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
func (r *Runner) trackInput(ctx context.Context, p Params, f splicedFile, n int) ([]string, error) {
	t := f.tracks[n]
	if t.isCopied(p.Info.Container) {
		return append(guardArgs(media.MPEGTS, convertList), "-threads", "1", "-fflags",
			"+genpts", "-itsoffset", number(-f.origin), "-i", "file:"+t[0].path), nil
	}
	list, whole := "", t.joined()
	for i, piece := range t {
		length := 0.0 // its own; the links of a song follow each other without a gap
		if i+1 < len(t) && (p.Info.Kind == media.Video || p.Info.Container != media.Ogg) {
			if length = micro(t[i+1].Start - piece.Start); length < 0.001 {
				continue
			}
		}
		name := fmt.Sprintf("track%d-%d", n, i)
		p.Input, p.More, p.Output = piece.path, nil, filepath.Join(f.dir, name)
		if _, err := r.produce(ctx, r.newInvocation(p, piece.encodeArgs(p, whole, length)), nil); err != nil {
			return nil, err
		}
		if list += "file " + name + "\n"; length > 0 {
			list += "duration " + number(length) + "\n"
		}
	}
	name := fmt.Sprint("track", n)
	if err := os.WriteFile(filepath.Join(f.dir, name), []byte(list), 0o600); err != nil {
		return nil, fmt.Errorf("list the pieces of a track: %w", err)
	}
	return append(ownGuardArgs("concat", "concat", demuxerNames[media.Matroska]), "-threads", "1", "-itsoffset", number(whole.Start), "-i", "file:"+name), nil
}

// encodeArgs returns the arguments that encode a piece in the format of the whole track. If length
// is not 0, the piece is cut or padded to that many seconds.
func (t trackPiece) encodeArgs(p Params, whole media.Stream, length float64) []string {
	threads := strconv.Itoa(p.Threads)
	args := slices.Concat(globalArgs(1), p.guardArgs(), []string{"-threads", threads, "-i", p.source(), "-map", streamSpec(t.Stream), "-threads", threads})
	if t.IsVideo() {
		args = append(args, "-vf", t.fitFilter(whole), "-c:v", mpeg4.Name, "-q:v", "2", fpsModeFlag, "vfr", timeBaseFlag, "1/1000")
	} else {
		filter, samples := "asetpts=N/SR/TB", "s16"
		if p.Info.Container == media.MPEGTS {
			filter = "aresample=async=1:min_hard_comp=" + number(maxDrift)
		}
		if layoutSpeakers[whole.Layout] != "" {
			filter += ",aformat=channel_layouts=" + whole.Layout
		}
		if length > 0 {
			filter += ",apad"
		}
		if whole.Samples > media.Samples16 {
			samples = "s32"
		}
		args = append(args, "-af", filter, "-ac", strconv.Itoa(whole.Channels), "-ar", strconv.Itoa(whole.SampleRate),
			"-c:a", flac.encoder, "-sample_fmt", samples, "-compression_level", "0", "-frame_size", "4096") // one decoder reads all pieces
	}
	return append(args, "-map_metadata", "-1", "-map_chapters", "-1", "-t", number(min(p.MaxSeconds, cmp.Or(length, p.MaxSeconds))),
		"-fs", strconv.FormatInt(p.MaxBytes, 10), "-f", "matroska", "file:"+p.Output)
}

// fitFilter returns the filters that fit a piece's frames into those of the whole track.
func (t trackPiece) fitFilter(whole media.Stream) string {
	shape := func(s media.Stream) float64 { return float64(s.Width) * cmp.Or(s.SampleAspect, 1) / float64(s.Height) }
	wider := shape(t.Stream) / shape(whole)
	even := func(pixels int, share float64) int { return max(2, int(float64(pixels)*min(1, share)+0.5)&^1) }
	return fmt.Sprintf("yadif=deint=interlaced,%s,pad=%d:%d:-1:-1,setsar=%s", size(even(whole.Width, wider), even(whole.Height, 1/wider)),
		whole.Width, whole.Height, number(cmp.Or(whole.SampleAspect, 1)))
}

// outputArgs returns the arguments that make the n-th input the n-th track of the joined file.
func (t splicedTrack) outputArgs(n int) []string {
	at, s := ":"+strconv.Itoa(n), t.joined()
	args := []string{"-map", strconv.Itoa(n) + ":0", "-disposition" + at, disposition(s)}
	if s.IsAudio() {
		filter := "asetpts=N/SR/TB"
		if late := int64(t[0].Start * float64(s.SampleRate)); late > 0 {
			filter = fmt.Sprintf("adelay=%dS:all=1,", late) + filter
		}
		args = append(args, "-filter"+at, filter, "-c"+at, flac.encoder)
	}
	if languageName.MatchString(s.Language) {
		args = append(args, "-metadata:s"+at, "language="+s.Language)
	}
	if s.Title != "" {
		args = append(args, "-metadata:s"+at, "title="+s.Title)
	}
	return args
}
