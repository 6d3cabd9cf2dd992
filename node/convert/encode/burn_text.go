package encode

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"golang.org/x/image/font/gofont/gobold"
	"golang.org/x/image/font/gofont/gobolditalic"
	"golang.org/x/image/font/gofont/goitalic"
	"golang.org/x/image/font/gofont/goregular"

	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/tonemap"
	"malla/node/media"
	"malla/node/media/charset"
	"malla/node/media/subtitle"
	"malla/node/subtitles"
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

// ReadBurnText returns the text subtitles to burn in and the attached fonts, for [Task.BurnText]. It reads all of the
// input, unless they are in a subtitle file. Errors are as for [Encoder.Convert].
func (e *Encoder) ReadBurnText(ctx context.Context, t Task) ([]byte, error) {
	a := newAttempt(t)
	if err := ffmpeg.CheckPath(a.Output); err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp(filepath.Dir(a.Output), "text-")
	if err != nil {
		return nil, fmt.Errorf("read subtitles: %w", err)
	}
	defer os.RemoveAll(dir)
	args, fonts, err := e.burnTextArgs(ctx, a, dir)
	if err != nil {
		return nil, err
	}
	limits := e.runner.ReadLimits(a.Info.Size, a.Urgency)
	limits.FileBytes = maxBurnText
	if _, err := e.runner.Exec(ctx, ffmpeg.Command{Args: args, Dir: dir, Paths: append(a.Inputs(), dir), Limits: limits}); err != nil {
		return nil, err
	}
	script, err := os.ReadFile(filepath.Join(dir, plan.BurnFile))
	if err != nil {
		return nil, fmt.Errorf("read subtitles: %w", err)
	}
	v := a.plan.Video
	text := subtitle.FitASS(charset.ToUTF8(script, v.Burned.Language), v.Overlay().CroppedShares())
	if v.Overlay().IsDimmed() {
		text = subtitle.RecolorASS(text, func(rgb [3]uint8) [3]uint8 { return tonemap.TextColor(v.Source.Color, rgb) })
	}
	packed := packFile(nil, []byte(text))
	for _, name := range fonts {
		font, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // an empty one is not written
			return nil, fmt.Errorf("read a font: %w", err)
		}
		if packed = packFile(packed, font); len(packed) > maxBurnText {
			return nil, &ffmpeg.Error{Kind: ffmpeg.Unfit, Msg: fmt.Sprintf("The subtitles and their fonts have more than %d MiB.", maxBurnText>>20)}
		}
	}
	return packed, nil
}

// burnTextArgs returns the arguments that write the subtitles as ASS into dir, and the names of the fonts that they write.
func (e *Encoder) burnTextArgs(ctx context.Context, a attempt, dir string) (args, fonts []string, err error) {
	track, encoder := a.plan.Video.Burned, "ass"
	if track.Codec == encoder {
		encoder = "copy"
	}
	args = append(ffmpeg.QuietArgs("error", 1), "-threads", "1", "-sub_charenc_mode", "ignore")
	output := []string{"-c:s", encoder, "-map_chapters", "-1", "-f", "ass", "file:" + plan.BurnFile}
	if track.IsOwnText() {
		text, err := e.ownText(ctx, a, track)
		path := filepath.Join(dir, "text")
		return slices.Concat(args, textInput(path, subtitles.Format(track)), output), nil, cmp.Or(err, os.WriteFile(path, []byte(text), 0o600))
	}
	for _, st := range a.Info.Streams {
		if st.Type == "attachment" && (st.Codec == media.TrueType || st.Codec == media.OpenType) {
			fonts = append(fonts, "font"+strconv.Itoa(st.Index))
			args = append(args, "-dump_attachment:"+strconv.Itoa(st.Index), "file:"+fonts[len(fonts)-1])
		}
	}
	return slices.Concat(args, a.GuardArgs(), []string{"-i", a.Source(), "-map", ffmpeg.StreamSpec(track)}, output), fonts, a.CheckInput()
}

// packFile appends a file, after its length.
func packFile(packed, file []byte) []byte {
	return append(binary.BigEndian.AppendUint32(packed, uint32(len(file))), file...)
}

// unpackBurnText returns the script and the fonts in [Task].BurnText.
func unpackBurnText(packed []byte) (script []byte, fonts [][]byte) {
	for rest := packed; len(rest) >= 4; {
		n := 4 + min(int(binary.BigEndian.Uint32(rest)), len(rest)-4)
		fonts, rest = append(fonts, rest[4:n]), rest[n:]
	}
	if fonts == nil {
		return nil, nil
	}
	return fonts[0], fonts[1:]
}

// withBurnText fills in a.BurnText if it is needed and missing.
func (e *Encoder) withBurnText(ctx context.Context, a attempt) (_ attempt, err error) {
	if a.BurnText == nil && !a.skipVideo && a.plan.Video.BurnsText() {
		a.BurnText, err = e.ReadBurnText(ctx, a.Task)
		a = a.planned()
	}
	return a, err
}

// writeBurnText puts what [plan.Overlay.textFilters] reads into a working directory.
func writeBurnText(dir string, packed []byte) error {
	if packed == nil {
		return nil
	}
	script, fonts := unpackBurnText(packed)
	err := errors.Join(os.Mkdir(filepath.Join(dir, plan.FontDir), 0o700), os.WriteFile(filepath.Join(dir, plan.BurnFile), script, 0o600),
		os.WriteFile(filepath.Join(dir, ffmpeg.FontConfigFile), []byte(fontConfig), 0o600))
	for i, font := range append(fonts, goregular.TTF, goitalic.TTF, gobold.TTF, gobolditalic.TTF) {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, plan.FontDir, strconv.Itoa(i)+".ttf"), font, 0o600))
	}
	return err
}
