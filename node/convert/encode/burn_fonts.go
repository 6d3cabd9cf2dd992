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
	if err := os.WriteFile(filepath.Join(dir, trialFile), []byte(trial), 0o600); err != nil {
		return fmt.Errorf("check the fonts: %w", err)
	}
	m := o.encoder.invocation(a, drawArgs(a.plan.Video.Overlay(), seconds))
	missing, err := drawsBoxes(ctx, o.encoder.runner, m, dir)
	if err == nil && missing && a.NeedsFonts {
		return ffmpeg.ErrNoFont
	}
	if missing {
		o.report.Notes = note.Add(o.report.Notes, note.FontMissing.With())
	}
	return err
}

// trialFile has the subtitles that [drawArgs] draw.
const trialFile = "characters.ass"

func drawArgs(o plan.Overlay, seconds int) []string {
	return slices.Concat(ffmpeg.GlobalArgsAt(ffmpeg.VerboseLevel, 1), ffmpeg.LavfiGuardArgs,
		[]string{"-f", "lavfi", "-i", "color=size=64x48:rate=1:duration=" + strconv.Itoa(seconds), "-vf", o.TextFilter(trialFile), "-f", "null", "-"})
}

// drawsBoxes runs an invocation with [drawArgs] in a working folder, and reports whether a character had no font.
func drawsBoxes(ctx context.Context, r *ffmpeg.Runner, m ffmpeg.Invocation, dir string) (missing bool, err error) {
	m.Dir, m.Output, m.Stderr = dir, "", &ffmpeg.RowWriter{Take: func(line []string) error {
		missing = missing || missingGlyph.MatchString(line[0])
		return nil
	}}
	_, _, err = r.Run(ctx, m, nil)
	return missing, err
}

// LettersWithoutFont returns those of the letters that this machine cannot burn in. dir is an empty folder.
func LettersWithoutFont(ctx context.Context, r *ffmpeg.Runner, dir string, letters []string) (all []string, _ error) {
	const script = "[Script Info]\nScriptType: v4.00+\n[Events]\nFormat: Start, End, Text\nDialogue: 0:00:00.00,0:00:01.00,"
	if err := writeBurnText(dir, packFile(nil, []byte(script))); err != nil {
		return nil, err
	}
	for _, letter := range letters {
		if err := os.WriteFile(filepath.Join(dir, trialFile), []byte(script+letter+"\n"), 0o600); err != nil {
			return nil, err
		}
		m := r.NewInvocation(ffmpeg.Params{Threads: 1}.OrDefaults(), drawArgs(plan.Overlay{}, 1))
		m.Inputs = nil
		missing, err := drawsBoxes(ctx, r, m, dir)
		if err != nil {
			return nil, err
		}
		if missing {
			all = append(all, letter)
		}
	}
	return all, nil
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
