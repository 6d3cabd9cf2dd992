package ffmpeg

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/image/font/gofont/gobold"
	"golang.org/x/image/font/gofont/gobolditalic"
	"golang.org/x/image/font/gofont/goitalic"
	"golang.org/x/image/font/gofont/goregular"

	"malla/node/media"
)

// libass is the pseudo encoder name of the library that draws text subtitles. Some builds lack it.
const libass = "libass"

// Files in the working directory of a child that draws text.
const (
	burnFile       = "subtitles.mks"
	fontDir        = "fonts"
	fontConfigFile = "fonts.conf"
)

// fontConfig replaces the system's configuration, which the sandbox hides. malla brings its own
// font, so that segments from all nodes look alike. Those of the system supply other scripts.
const fontConfig = `<fontconfig>
<dir prefix="cwd">` + fontDir + `</dir><dir>/usr/share/fonts</dir><dir>/usr/local/share/fonts</dir>
<cachedir>.</cachedir>
<alias binding="same"><family>sans-serif</family><prefer><family>Go</family></prefer></alias>
</fontconfig>
`

// maxBurnText is the size limit of subtitles with their fonts, in bytes.
const maxBurnText = 128 << 20

// BurnsText reports whether the segments of a file need [Params.BurnText].
func (s Conversion) BurnsText(info media.Info) bool {
	track, _ := s.burnedTrack(info)
	return track.IsText()
}

// ReadBurnText returns the text subtitles to burn in and the attached fonts, as a Matroska file. It
// reads all of p.Input. Errors are as for [Runner.Convert].
func (r *Runner) ReadBurnText(ctx context.Context, p Params) ([]byte, error) {
	path := p.Output + ".mks"
	if err := errors.Join(p.checkInput(), checkPath(path)); err != nil {
		return nil, err
	}
	defer os.Remove(path)
	// FFmpeg cannot open a Matroska file without packets, so a second track makes up for an empty one.
	filler := path + ".srt"
	defer os.Remove(filler)
	if err := os.WriteFile(filler, []byte("1\n00:00:00,000 --> 00:00:00,100\n.\n"), 0o600); err != nil {
		return nil, err
	}
	track, _ := p.To.burnedTrack(p.Info)
	encoder := "ass"
	if track.Codec == encoder {
		encoder = "copy"
	}
	args := slices.Concat(quietArgs("error", 1), []string{"-threads", "1"}, p.guardArgs(), []string{"-i", p.source()},
		ownGuardArgs("srt", "srt"), []string{"-i", "file:" + filler, "-map", streamSpec(track), "-map", "1:0"})
	for _, st := range p.Info.Streams {
		if st.Type == "attachment" && (st.Codec == media.TrueType || st.Codec == media.OpenType) {
			args = append(args, "-map", streamSpec(st))
		}
	}
	args = append(args, "-c:s", encoder, "-c:t", "copy", "-map_chapters", "-1", "-f", "matroska", "file:"+path)
	limits := r.readLimits(p.Info.Size, p.Urgency)
	limits.file = maxBurnText
	res, err := runChild(ctx, child{path: r.tools.FFmpeg, launch: r.tools.launch(), args: args, limits: limits})
	switch log := logText(res.stderr, append(p.inputs(), path)...); {
	case err != nil:
		return nil, stopped(ctx, err, log)
	case !res.ok:
		return nil, failure(res, log, Progress{}, limits.cpu)
	}
	return os.ReadFile(path)
}

// withBurnText fills in p.BurnText if it is needed and missing.
func (r *Runner) withBurnText(ctx context.Context, p Params) (_ Params, err error) {
	if p.BurnText == nil && !p.skipVideo && p.To.BurnsText(p.Info) {
		p.BurnText, err = r.ReadBurnText(ctx, p)
	}
	return p, err
}

// writeBurnText puts what [Conversion.burnTextFilter] reads into a working directory.
func (p Params) writeBurnText(dir string) error {
	if p.BurnText == nil {
		return nil
	}
	err := os.Mkdir(filepath.Join(dir, fontDir), 0o700)
	for name, data := range map[string][]byte{
		burnFile:                 p.BurnText,
		fontConfigFile:           []byte(fontConfig),
		fontDir + "/regular.ttf": goregular.TTF,
		fontDir + "/italic.ttf":  goitalic.TTF,
		fontDir + "/bold.ttf":    gobold.TTF,
		fontDir + "/both.ttf":    gobolditalic.TTF,
	} {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), data, 0o600))
	}
	return err
}

// burnTextFilter returns the filters that draw text. For that, the frames get their times in the input.
func (s Conversion) burnTextFilter() string {
	filter := ",subtitles=f=" + burnFile + ":si=0:fontsdir=" + fontDir
	if s.burned.Codec != "ass" && s.burned.Codec != "ssa" {
		filter += `:force_style=FontName\\=Go`
	}
	if s.filterStart == 0 {
		return filter
	}
	shift := "round(" + timeText(s.filterStart) + "/TB)"
	return ",setpts=PTS+" + shift + filter + ",setpts=PTS-" + shift
}
