package transcode

import (
	"context"
	"slices"
	"strconv"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// Remux remuxes the video, audio and subtitles of a file that is not seekable into a seekable
// Matroska file at p.Output. It takes about as long as copying the file. Errors
// are as for [encode.Encoder.Convert]. A spliced file is joined, even if it has no video.
func (t *Transcoder) Remux(ctx context.Context, p ffmpeg.Params) (ffmpeg.Result, error) {
	p, err := t.runner.CheckPolicy(p)
	if err != nil {
		return ffmpeg.Result{}, err
	}
	p.Threads = 1
	if p.Info.IsSpliced() {
		return t.runner.JoinSpliced(ctx, p)
	}
	if err := t.runner.ScanInput(ctx, &p); err != nil {
		return ffmpeg.Result{}, err
	}
	args, err := remuxArgs(p)
	if err != nil {
		return ffmpeg.Result{}, err
	}
	report, err := t.runner.Produce(ctx, t.runner.NewInvocation(p.OrDefaults(), args), nil)
	if err == nil && (p.Info.Container == media.MPEGTS || p.Info.Container == media.MPEGPS) {
		err = ffmpeg.ClearAspectRatio(p.Output)
	}
	return report, err
}

func remuxArgs(p ffmpeg.Params) ([]string, error) {
	p = p.OrDefaults()
	if err := p.CheckPaths(); err != nil {
		return nil, err
	}
	film, ok := p.Info.Video()
	if !ok {
		return nil, &ffmpeg.Error{Kind: ffmpeg.Unfit, Msg: "The file has no video."}
	}
	args := append(ffmpeg.GlobalArgs(1), "-fflags", "+genpts")
	args = append(args, p.DiscontinuityArgs()...)
	args = append(args, p.GuardArgs()...)
	args = append(args, "-i", p.Source())
	decoded := "0:" // the input of the tracks that are decoded
	if p.Scan.AACChanges && p.Scan.FalseJumps {
		args, decoded = slices.Concat(args, ffmpeg.OwnTimestampsArgs, p.DiscontinuityArgs(), p.GuardArgs(), []string{"-i", p.Source()}), "1:"
	}
	args = append(args, "-map", ffmpeg.StreamSpec(film), "-c", "copy")
	if film.Codec == "rv10" || film.Codec == "rv20" { // Matroska cannot store these, and they are small
		args = append(args, "-c:0", "mpeg4", "-q:v", "2")
	}
	n := 1 // output streams so far
	for _, s := range p.Info.Streams {
		if !s.IsAudio() && !s.IsText() && !s.IsBitmap() {
			continue
		}
		args = append(args, "-map", ffmpeg.StreamSpec(s))
		if codec := matroskaLacks[s.Codec]; codec != "" {
			args = append(args, "-c:"+strconv.Itoa(n), codec)
		} else if s.Merged > 0 {
			args = append(args, "-c:"+strconv.Itoa(n), spec.FLAC.Encoder)
		}
		if rate, channels := s.StreamingFormat(); s.Codec == spec.AAC.ID && p.Scan.AACChanges {
			args[len(args)-1] = decoded + strconv.Itoa(s.Index)
			args = append(args, "-c:"+strconv.Itoa(n), spec.PCM.Encoder, "-filter:"+strconv.Itoa(n), ffmpeg.FormatFilter(rate, ffmpeg.LayoutOf[channels]))
		}
		if ffmpeg.LanguageName.MatchString(s.Language) {
			args = append(args, "-metadata:s:"+strconv.Itoa(n), "language="+s.Language)
		}
		n++
	}
	return append(args, "-dn", "-map_metadata", "-1", "-map_chapters", "-1",
		"-fs", strconv.FormatInt(p.MaxBytes, 10), "-t", ffmpeg.Number(p.MaxSeconds), "-write_crc32", "0", "-f", "matroska", "file:"+p.Output), nil
}

// matroskaLacks maps codecs that Matroska cannot store to lossless replacements.
var matroskaLacks = map[string]string{
	"pcm_bluray": "pcm_s24le", "pcm_dvd": "pcm_s24le", "s302m": "pcm_s24le", "mov_text": "srt",
	"cook": "flac", "sipr": "flac", "ra_288": "flac", "atrac3": "flac",
}
