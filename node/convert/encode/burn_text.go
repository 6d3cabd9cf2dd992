package encode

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

	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// fontConfig replaces the system's configuration, which the sandbox hides. malla brings its own
// font, so that segments from all nodes look alike. Those of the system supply other scripts.
const fontConfig = `<fontconfig>
<dir prefix="cwd">` + plan.FontDir + `</dir><dir>/usr/share/fonts</dir><dir>/usr/local/share/fonts</dir>
<cachedir>.</cachedir>
<alias binding="same"><family>sans-serif</family><prefer><family>Go</family></prefer></alias>
</fontconfig>
`

// maxBurnText is the size limit of subtitles with their fonts, in bytes.
const maxBurnText = 128 << 20

// ReadBurnText returns the text subtitles to burn in and the attached fonts, as a Matroska file. It
// reads all of the input. Errors are as for [Encoder.Convert].
func (e *Encoder) ReadBurnText(ctx context.Context, t Task) ([]byte, error) {
	a := newAttempt(t)
	path := a.Output + ".mks"
	if err := errors.Join(a.CheckInput(), ffmpeg.CheckPath(path)); err != nil {
		return nil, err
	}
	defer os.Remove(path)
	// FFmpeg cannot open a Matroska file without packets, so a second track makes up for an empty one.
	filler := path + ".srt"
	defer os.Remove(filler)
	if err := os.WriteFile(filler, []byte("1\n00:00:00,000 --> 00:00:00,100\n.\n"), 0o600); err != nil {
		return nil, err
	}
	track := a.plan.Video.Burned
	encoder := "ass"
	if track.Codec == encoder {
		encoder = "copy"
	}
	args := slices.Concat(ffmpeg.QuietArgs("error", 1), []string{"-threads", "1"}, a.GuardArgs(), []string{"-i", a.Source()},
		ffmpeg.OwnGuardArgs("srt", "srt"), []string{"-i", "file:" + filler, "-map", ffmpeg.StreamSpec(track), "-map", "1:0"})
	for _, st := range a.Info.Streams {
		if st.Type == "attachment" && (st.Codec == media.TrueType || st.Codec == media.OpenType) {
			args = append(args, "-map", ffmpeg.StreamSpec(st))
		}
	}
	args = append(args, "-c:s", encoder, "-c:t", "copy", "-map_chapters", "-1", "-f", "matroska", "file:"+path)
	limits := e.runner.ReadLimits(a.Info.Size, a.Urgency)
	limits.FileBytes = maxBurnText
	if _, err := e.runner.Exec(ctx, ffmpeg.Command{Args: args, Paths: append(a.Inputs(), path), Limits: limits}); err != nil {
		return nil, err
	}
	return os.ReadFile(path)
}

// withBurnText fills in a.BurnText if it is needed and missing.
func (e *Encoder) withBurnText(ctx context.Context, a attempt) (_ attempt, err error) {
	if a.BurnText == nil && !a.skipVideo && a.plan.Video.BurnsText() {
		a.BurnText, err = e.ReadBurnText(ctx, a.Task)
	}
	return a, err
}

// writeBurnText puts what [plan.Video.burnTextFilter] reads into a working directory.
func (a attempt) writeBurnText(dir string) error {
	if a.BurnText == nil {
		return nil
	}
	err := os.Mkdir(filepath.Join(dir, plan.FontDir), 0o700)
	for name, data := range map[string][]byte{
		plan.BurnFile:                 a.BurnText,
		ffmpeg.FontConfigFile:         []byte(fontConfig),
		plan.FontDir + "/regular.ttf": goregular.TTF,
		plan.FontDir + "/italic.ttf":  goitalic.TTF,
		plan.FontDir + "/bold.ttf":    gobold.TTF,
		plan.FontDir + "/both.ttf":    gobolditalic.TTF,
	} {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), data, 0o600))
	}
	return err
}
