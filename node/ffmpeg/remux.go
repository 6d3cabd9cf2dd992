package ffmpeg

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"

	"malla/node/media"
)

// Remux remuxes the video, audio and subtitles of a file that is not seekable into a seekable
// Matroska file at p.Output. It takes about as long as copying the file, and ignores p.To. Errors
// are as for [Runner.Convert]. A spliced file is joined, even if it has no video.
func (r *Runner) Remux(ctx context.Context, p Params) (Report, error) {
	p, err := r.checkPolicy(p)
	if err != nil {
		return Report{}, err
	}
	if p.To, err = resolve("mkv", Options{}); err != nil {
		return Report{}, err
	}
	p.Threads = 1
	if p.Info.IsSpliced() {
		return r.joinSpliced(ctx, p)
	}
	if err := r.scanInput(ctx, &p); err != nil {
		return Report{}, err
	}
	args, err := remuxArgs(p)
	if err != nil {
		return Report{}, err
	}
	report, err := r.produce(ctx, r.newInvocation(p.orDefaults(), args), nil)
	if err == nil && (p.Info.Container == media.MPEGTS || p.Info.Container == media.MPEGPS) {
		err = clearAspectRatio(p.Output)
	}
	return report, err
}

// clearAspectRatio clears the aspect ratio in a Matroska header by setting DisplayUnit (RFC 9559) to
// "unknown". In broadcasts the ratio changes, and each frame carries its own.
func clearAspectRatio(path string) error {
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

func remuxArgs(p Params) ([]string, error) {
	p, _, err := prepare(p)
	if err != nil {
		return nil, err
	}
	film, ok := p.Info.Video()
	if !ok {
		return nil, &Error{Kind: Unfit, Msg: "The file has no video."}
	}
	args := append(globalArgs(1), "-fflags", "+genpts")
	args = append(args, p.discontinuityArgs()...)
	args = append(args, p.guardArgs()...)
	args = append(args, "-i", p.source())
	decoded := "0:" // the input of the tracks that are decoded
	if p.scan.AACChanges && p.scan.FalseJumps {
		args, decoded = slices.Concat(args, ownTimestampsArgs, p.discontinuityArgs(), p.guardArgs(), []string{"-i", p.source()}), "1:"
	}
	args = append(args, "-map", streamSpec(film), "-c", "copy")
	if film.Codec == "rv10" || film.Codec == "rv20" { // Matroska cannot store these, and they are small
		args = append(args, "-c:0", "mpeg4", "-q:v", "2")
	}
	n := 1 // output streams so far
	for _, s := range p.Info.Streams {
		if !s.IsAudio() && !s.IsText() && !s.IsBitmap() {
			continue
		}
		args = append(args, "-map", streamSpec(s))
		if codec := matroskaLacks[s.Codec]; codec != "" {
			args = append(args, "-c:"+strconv.Itoa(n), codec)
		} else if s.Merged > 0 {
			args = append(args, "-c:"+strconv.Itoa(n), flac.encoder)
		}
		if rate, channels := s.StreamingFormat(); s.Codec == aac.codec && p.scan.AACChanges {
			args[len(args)-1] = decoded + strconv.Itoa(s.Index)
			args = append(args, "-c:"+strconv.Itoa(n), pcm.encoder, "-filter:"+strconv.Itoa(n), formatFilter(rate, layoutOf[channels]))
		}
		if languageName.MatchString(s.Language) {
			args = append(args, "-metadata:s:"+strconv.Itoa(n), "language="+s.Language)
		}
		n++
	}
	return append(args, "-dn", "-map_metadata", "-1", "-map_chapters", "-1",
		"-fs", strconv.FormatInt(p.MaxBytes, 10), "-t", number(p.MaxSeconds), "-write_crc32", "0", "-f", "matroska", "file:"+p.Output), nil
}

// matroskaLacks maps codecs that Matroska cannot store to lossless replacements.
var matroskaLacks = map[string]string{
	"pcm_bluray": "pcm_s24le", "pcm_dvd": "pcm_s24le", "s302m": "pcm_s24le", "mov_text": "srt",
	"cook": "flac", "sipr": "flac", "ra_288": "flac", "atrac3": "flac",
}

var languageName = regexp.MustCompile(`^[A-Za-z]{2,8}(-[A-Za-z0-9]{1,8})*$`)
