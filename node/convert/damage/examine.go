package damage

import (
	"cmp"
	"context"
	"errors"
	"io"
	"slices"
	"strconv"
	"strings"

	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/mediafile"
)

// A Report is what [Examine] has found in a file.
type Report struct {
	Spots     []Spot // in order, with the times that they had in the intact file
	Truncated bool   // the last spot is the end that is missing
	Unchecked []int  // indexes of the video and audio streams that malla does not decode
}

// Examine decodes every video and audio track of a file, with p.Threads threads. It reads a file in which nothing is
// suspicious only once. progress gets the share that is decoded, for each frame.
//
// The error is [ffmpeg.ErrDamaged] if nothing can be decoded, or [ffmpeg.ErrRefused] if FFmpeg is too old for that.
// All others are those of this node, of its disk, or of ctx.
func Examine(ctx context.Context, r *ffmpeg.Runner, p ffmpeg.Params, progress func(share float64)) (Report, error) {
	p = p.OrDefaults()
	e := examination{runner: r, Params: p, progress: func(second float64) { progress(min(1, second/p.Info.Duration)) }}
	if p.Info.IsSpliced() {
		return e.pieces(ctx)
	}
	return e.file(ctx)
}

// An examination is that of one file, or of one piece of it.
type examination struct {
	ffmpeg.Params
	runner   *ffmpeg.Runner
	progress func(second float64)
}

// pieces examines a spliced file, of which FFmpeg would misread all but the first piece.
func (e examination) pieces(ctx context.Context) (all Report, err error) {
	err = e.runner.WithPieces(ctx, e.Params, func(pieces []ffmpeg.Piece) error {
		for _, piece := range pieces {
			one := examination{runner: e.runner, Params: e.Params, progress: func(second float64) { e.progress(piece.Start + second) }}
			info, err := e.runner.ProbeWithFFmpeg(ctx, piece.Path)
			if err != nil {
				return err
			}

			one.Input, one.More, one.Info = piece.Path, nil, info
			found, err := one.file(ctx)
			if errors.Is(err, ffmpeg.ErrDamaged) {
				found.Spots = []Spot{{To: info.Duration, Missing: info.Duration}}
			} else if err != nil {
				return err
			}
			for _, s := range found.Spots {
				all.Spots = append(all.Spots, Spot{From: piece.Start + s.From, To: piece.Start + s.To, Missing: s.Missing})
			}
		}
		return nil
	})
	all.Spots = Merge(all.Spots)
	return all, err
}

func (e examination) file(ctx context.Context) (Report, error) {
	own, others, unchecked := e.sortTracks()
	log, err := e.decode(ctx, own)
	if errors.Is(err, ffmpeg.ErrDamaged) {
		_, refused := e.damagedStart(ctx, log)
		err = cmp.Or(refused, err)
	}
	if err != nil {
		return Report{}, err
	}
	found := log.findings()

	outage := log.paused["video"] && log.paused["audio"]
	suspect := len(log.failed) > 0 || outage || e.lacking(found) > MinOutage
	if suspect && e.Info.Container.IsMPEG() { // FFmpeg may have taken a pause for a jump of the clock
		if err := e.runner.ScanInput(ctx, &e.Params); err != nil {
			return Report{}, err
		}
		if !slices.Equal(e.options(own), log.scope.Options) {
			if log, err = e.decode(ctx, own); err != nil {
				return Report{}, err
			}
			found = log.findings()
		}
	}

	unchecked = append(unchecked, log.silentTracks()...)
	start, err := e.damagedStart(ctx, log)
	if err != nil {
		return Report{}, err
	}
	found.Spots = append(found.Spots, start...)
	for _, track := range others { // each station has its own clock
		other, err := e.decode(ctx, []media.Stream{track})
		if err != nil && !errors.Is(err, ffmpeg.ErrDamaged) {
			return Report{}, err
		}
		found.Spots = append(found.Spots, other.findings().Spots...)
	}

	end := ending{Findings: found, info: e.Info, suspect: suspect, cutOff: log.cutOff, allTracks: len(unchecked) == 0}
	if err := e.readBytes(ctx, &end); err != nil {
		return Report{}, err
	}
	report := end.report()
	report.Unchecked = unchecked
	return report, nil
}

// readBytes adds what the decoders cannot show. That takes a few reads, or all packets of a suspect film.
func (e examination) readBytes(ctx context.Context, end *ending) (err error) {
	defer e.runner.FailOnPanic(&err)
	in, err := ffmpeg.OpenMultiFile(ctx, e.Paths())
	if err != nil {
		return err
	}
	defer in.Close()
	file := io.NewSectionReader(in, 0, in.Size)

	if end.suspect && e.Info.Kind == media.Video {
		outages, err := Outages(ctx, e.runner, e.Params, file)
		if err != nil {
			return err
		}
		end.Spots = append(end.Spots, outages...)
	}
	if end.unwritten, err = Unwritten(ctx, e.runner, e.Params, file); err != nil {
		return err
	}
	if end.missingShare, err = mediafile.MissingShare(file, in.Size, e.Info.Container); err != nil {
		return err
	}
	cut, err := mediafile.IsCutOff(file, in.Size, e.Info.Container)
	end.EndsBadly = end.EndsBadly || cut
	return err
}

// sortTracks returns the tracks of the recording, those of other stations, and the indexes of those that cannot be decoded.
func (e *examination) sortTracks() (own, others []media.Stream, unchecked []int) {
	e.Info.Streams = slices.Clone(e.Info.Streams)
	for i := range e.Info.Streams {
		s := &e.Info.Streams[i]
		s.Merged = 0
		if s.Unused == media.Channel { // channels are decoded one by one
			s.Unused = ""
		}

		plain := *s
		plain.Unused = ""
		switch {
		case s.IsVideo() || s.IsAudio():
			own = append(own, *s)
		case s.Unused == media.OtherProgramme && (plain.IsVideo() || plain.IsAudio()):
			others = append(others, plain)
		case s.Unused == "" && !s.Cover && (s.Type == "video" || s.Type == "audio"):
			unchecked = append(unchecked, s.Index)
		}
	}
	return own, others, unchecked
}

// lacking returns by how many seconds the frames end before the duration.
func (e examination) lacking(found Findings) float64 { return e.Info.Duration - found.End }

// checksummed lists the codecs whose decoders verify a checksum only when asked. That of MP3 is often wrong.
var checksummed = []string{"flac", "ac3", "eac3", "wavpack", "tta"}

func (e examination) options(tracks []media.Stream) []string {
	options := e.DiscontinuityArgs()
	for _, s := range tracks {
		if slices.Contains(checksummed, s.Codec) {
			options = append(options, "-err_detect:"+strconv.Itoa(s.Index), "crccheck")
		}
	}
	return options
}

// decode decodes tracks. FFmpeg has the same words for some damage and for a failing disk, so that is ruled out.
func (e examination) decode(ctx context.Context, tracks []media.Stream) (*fileLog, error) {
	log, err := e.decodeOnce(ctx, tracks)
	if !log.unread || ctx.Err() != nil {
		return log, err
	}
	for _, path := range e.Paths() {
		if err := ffmpeg.DiskError(ctx, path); err != nil {
			return log, err
		}
	}
	return e.decodeOnce(ctx, tracks) // a share may have been away for a moment
}

func (e examination) decodeOnce(ctx context.Context, tracks []media.Stream) (*fileLog, error) {
	scope := Scope{Params: e.Params, Tracks: tracks, Options: e.options(tracks)}
	log := newFileLog(scope, e.progress)
	m := e.runner.NewInvocation(e.Params, scope.args(min(e.Threads, ffmpeg.MaxDecoderThreads)))
	m.Output, m.Stderr, m.Alive = "", &ffmpeg.RowWriter{Take: log.take}, log.frames.Load
	_, _, err := e.runner.Run(ctx, m, nil)

	blamed := errors.Is(err, ffmpeg.ErrDamaged) || (mayBlameFile(err) && len(log.failed) > 0)
	switch {
	case err != nil && !blamed:
		return log, err
	case log.frames.Load() == 0 && slices.ContainsFunc(tracks, is32BitFLAC):
		return log, &ffmpeg.Error{Kind: ffmpeg.Refused, Msg: "This version of FFmpeg does not decode FLAC with 32 bits."}
	case log.frames.Load() == 0:
		return log, &ffmpeg.Error{Kind: ffmpeg.Damaged, Msg: "Nothing in the file could be decoded."}
	case blamed:
		log.fail(ffmpeg.Demuxer) // the file has stopped FFmpeg here
	}
	return log, nil
}

// is32BitFLAC reports whether a track is one of which FFmpeg 5 decodes no frame.
func is32BitFLAC(s media.Stream) bool { return s.Codec == "flac" && s.Samples == "32" }

// damagedStart returns the damage before the first frames, unless the file begins between keyframes.
func (e examination) damagedStart(ctx context.Context, log *fileLog) ([]Spot, error) {
	audio, video := log.lateStarts(ffmpeg.AudioDecoder), slices.Concat(log.leadIn, log.lateStarts(ffmpeg.VideoDecoder))
	noVideo := log.videoEnd() == 0
	switch {
	case noVideo && isStream(e.Info):
		return append(audio, video...), nil
	case len(video) == 0 || isStream(e.Info):
		return audio, nil
	}

	// A parser would find no keyframe in a damaged packet, so only the container is asked.
	film, _ := e.Info.Video()
	flags := ""
	args := []string{"-fflags", "+noparse+nofillin", "-select_streams", strconv.Itoa(film.Index), "-read_intervals", "%+#1", "-show_entries", "packet=flags"}
	_, err := e.runner.ProbeRows(ctx, e.Params, args, func() func([]string) error {
		return func(f []string) error {
			if len(f) > 1 && f[0] == "packet" {
				flags = cmp.Or(flags, f[1])
			}
			return nil
		}
	})
	switch betweenKeyframes := flags != "" && !strings.HasPrefix(flags, "K"); {
	case err != nil || !betweenKeyframes:
		return append(audio, video...), err
	case noVideo: // as with VP9 in FFmpeg 5
		return nil, &ffmpeg.Error{Kind: ffmpeg.Refused, Msg: "This version of FFmpeg cannot decode the video, which begins between keyframes."}
	}
	return audio, nil
}
