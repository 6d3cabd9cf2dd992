package encode

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"sync"

	"golang.org/x/image/font/gofont/goregular"
	"golang.org/x/image/font/sfnt"

	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/subtitle"
)

var ownFont = sync.OnceValues(func() (*sfnt.Font, error) { return sfnt.Parse(goregular.TTF) })

// missingGlyph matches the warning of libass about a character that it draws as a box.
var missingGlyph = regexp.MustCompile(`failed to find any fallback|Glyph 0x\w+ not found in font`)

// fonts adds a note to the report if this machine has no font for some of the text that is burned in during a period
// of the input. It draws the characters that malla's own font lacks, and reads the warnings. dir is the working folder.
func (o outputCheck) fonts(ctx context.Context, dir string, during media.Period) error {
	a := o.attempt
	font, err := ownFont()
	burns := a.BurnText != nil && !a.skipVideo
	if !burns || a.sample || err != nil {
		return err
	}
	script, _ := unpackBurnText(a.BurnText)
	trial, seconds := subtitle.SampleASS(string(script), during, func(r rune) bool {
		glyph, _ := font.GlyphIndex(nil, r)
		return glyph == 0
	})
	if seconds == 0 {
		return nil
	}
	const name = "characters.ass"
	if err := os.WriteFile(filepath.Join(dir, name), []byte(trial), 0o600); err != nil {
		return fmt.Errorf("check the fonts: %w", err)
	}
	draw := a.plan.Video.Overlay().TextFilter(name)
	m := o.encoder.invocation(a, slices.Concat(ffmpeg.GlobalArgsAt(ffmpeg.VerboseLevel, 1), ffmpeg.LavfiGuardArgs,
		[]string{"-f", "lavfi", "-i", "color=size=64x48:rate=1:duration=" + strconv.Itoa(seconds), "-vf", draw, "-f", "null", "-"}))
	missing := false
	m.Dir, m.Output, m.Stderr = dir, "", &ffmpeg.RowWriter{Take: func(line []string) error {
		missing = missing || missingGlyph.MatchString(line[0])
		return nil
	}}
	if _, _, err = o.encoder.runner.Run(ctx, m, nil); err == nil && missing && a.NeedsFonts {
		return ffmpeg.ErrNoFont
	}
	if missing {
		o.report.Notes = note.Add(o.report.Notes, note.FontMissing.With())
	}
	return err
}

// segmentFonts is [outputCheck.fonts] for a segment. It runs on the machine that encodes, and before that begins.
func (o outputCheck) segmentFonts(ctx context.Context, x media.Index, s media.Segment) error {
	if o.attempt.BurnText == nil || o.attempt.Trial || !plan.HasSegment(x, s) {
		return nil
	}
	dir, err := makeWorkDir(o.attempt)
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	return o.fonts(ctx, dir, media.Period{From: float64(x.Micros(s.From)-x.FileStart) / 1e6, To: float64(x.Micros(s.To-1)-x.FileStart) / 1e6})
}
