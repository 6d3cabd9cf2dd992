package cuesheet

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/library/sidecar"
	"malla/node/media"
)

// sheetOf writes one whose files have so many songs, a minute each.
func sheetOf(files ...any) string {
	text, track := "", 0
	for i := 0; i < len(files); i += 2 {
		text += fmt.Sprintf("FILE %q WAVE\n", files[i])
		for n := range files[i+1].(int) {
			track++
			text += fmt.Sprintf("TRACK %02d AUDIO\nTITLE \"Song %d\"\nINDEX 01 %02d:00:00\n", track, track, n)
		}
	}
	return text
}

func put(name, text string) *state.Media {
	ref := blobs.RefOf([]byte(name + text))
	return &state.Media{ID: state.MediaID(name), Name: name, Content: state.Content{Blob: blobs.Blob{Ref: ref, Size: 1}, Kind: "audio", Duration: 1200, Container: "wav"}}
}

// inFolder is a folder as it is after its sheets were read: name of a sound -> seconds, and name
// of a sheet -> text.
func inFolder(lengths map[string]float64, sheets map[string]string) *folder {
	f := &folder{owner: "u"}
	for name, seconds := range lengths {
		m := put(name, "")
		m.Content.Duration = seconds
		f.audioFiles = append(f.audioFiles, &audioFile{Media: m, alone: len(lengths) == 1})
	}
	for name, text := range sheets {
		one := &sheet{file: put(name, text)}
		one.Sheet, one.err = sidecar.ParseCueSheet([]byte(text))
		f.sheets = append(f.sheets, one)
	}
	slices.SortFunc(f.audioFiles, func(a, b *audioFile) int { return strings.Compare(a.Name, b.Name) })
	slices.SortFunc(f.sheets, func(a, b *sheet) int { return strings.Compare(a.file.Name, b.file.Name) })
	return f
}

// told are commands in a few words.
func told(all []state.Command) string {
	var words []string
	for _, cmd := range all {
		switch c := cmd.(type) {
		case state.CutMedia:
			words = append(words, fmt.Sprintf("%s by %q: %d", c.ID, c.Cut.By, len(c.Songs)))
		case state.NoteProblem:
			words = append(words, fmt.Sprintf("%s: %s", c.ID, c.Problem))
		}
	}
	return strings.Join(words, "\n")
}

func asItIs(c state.Content) (state.Content, string) { return c, "flac" }

func TestSheetIsMatchedToItsFile(t *testing.T) {
	for name, row := range map[string]struct {
		sounds map[string]float64
		sheets map[string]string
		want   string
	}{
		"by its name":                  {map[string]float64{"a.flac": 900, "b.flac": 900}, map[string]string{"x.cue": sheetOf("b.flac", 3)}, `b.flac by "x.cue": 3`},
		"it was a WAV once":            {map[string]float64{"a.flac": 900, "b.flac": 900}, map[string]string{"x.cue": sheetOf("B.WAV", 3)}, `b.flac by "x.cue": 3`},
		"the sheet is called like it":  {map[string]float64{"a.flac": 900, "b.flac": 900}, map[string]string{"a.flac.cue": sheetOf("CDImage.wav", 3)}, `a.flac by "a.flac.cue": 3`},
		"the only one":                 {map[string]float64{"a.flac": 900}, map[string]string{"x.cue": sheetOf("CDImage.wav", 3)}, `a.flac by "x.cue": 3`},
		"two sides of a record":        {map[string]float64{"A.flac": 900, "B.flac": 900}, map[string]string{"x.cue": sheetOf("A.wav", 3, "B.wav", 4)}, "A.flac by \"x.cue\": 3\nB.flac by \"x.cue\": 4"},
		"a file for each song":         {map[string]float64{"1.flac": 60, "2.flac": 60}, map[string]string{"x.cue": sheetOf("1.wav", 1, "2.wav", 1), "y.cue": sheetOf("CDImage.wav", 2)}, ""},
		"the better one of two sheets": {map[string]float64{"a.flac": 900}, map[string]string{"a.cue": sheetOf("CDImage.wav", 2), "z.cue": sheetOf("a.flac", 3)}, `a.flac by "z.cue": 3`},
		"of a file that is not there":  {map[string]float64{"a.flac": 900, "b.flac": 900}, map[string]string{"x.cue": sheetOf("c.flac", 3)}, `x.cue: The cue sheet "x.cue" cannot be used: it refers to "c.flac", which is not in this folder.`},
		"of a longer file": {map[string]float64{"a.flac": 100}, map[string]string{"x.cue": sheetOf("a.flac", 3)},
			"a.flac: The cue sheet \"x.cue\" cannot be used: song 3 begins at 2:00, but \"a.flac\" ends at 1:40. The cue sheet belongs to another file.\n" +
				"x.cue: The cue sheet \"x.cue\" cannot be used: song 3 begins at 2:00, but \"a.flac\" ends at 1:40. The cue sheet belongs to another file."},
		"one that is broken": {map[string]float64{"a.flac": 900, "b.flac": 900}, map[string]string{"a.cue": "TRACK 01 AUDIO"}, `a.cue: The cue sheet "a.cue" cannot be used: song 1 has no INDEX 01 line to mark its start.`},
	} {
		if got := told(inFolder(row.sounds, row.sheets).commands(asItIs)); got != row.want {
			t.Errorf("%s:\n%s\nwant:\n%s", name, got, row.want)
		}
	}
}

func TestSheetInTags(t *testing.T) {
	for format, want := range map[media.Container]bool{media.FLAC: true, media.Ogg: true, media.WavPack: true, media.APE: true, media.TTA: true, media.MPC8: true, media.MP3: false, media.WAV: false} {
		for _, length := range []float64{60, 1200} { // a song beside others, and what may be an album
			m := put("a", "")
			m.Content.Container, m.Content.Duration = string(format), length
			if got := (&audioFile{Media: m}).mayHaveEmbedded(); got != (want && length > 600) {
				t.Errorf("%s of %.0f seconds: %v, want %v", format, length, got, (want && length > 600))
			}
		}
	}
}

func TestSheetNamesItsSongs(t *testing.T) {
	file := put("Best of (CD 2).flac", "")
	file.Content.Tags = state.TagsOf(map[string]string{"title": "Best of", "genre": "Pop", "comment": "ripped"})
	sheet, err := sidecar.ParseCueSheet([]byte("FILE x WAVE\nTRACK 01 AUDIO\nTITLE \"A/B: ?\"\nPERFORMER Ana\nINDEX 01 00:00:00\nTRACK 02 AUDIO\nPERFORMER Bob\nINDEX 01 01:00:00\nTRACK 03 MODE1/2352\nINDEX 01 02:00:00"))
	if err != nil {
		t.Fatal(err)
	}
	_, songs := tracksOf(file, sheet, sheet.Files[0].Songs, asItIs)
	if len(songs) != 2 || songs[0].Name != "01 A_B_ _.flac" || songs[1].Name != "Track 02.flac" || songs[1].To != 2*60*75 {
		t.Fatalf("the songs are %+v", songs)
	}
	want := state.TagsOf(map[string]string{"album": "Best of", "album_artist": state.VariousArtists, "artist": "Bob", "genre": "Pop", "track": "2"})
	if songs[1].Tags != want {
		t.Errorf("the tags are %s, want %s", songs[1].Tags, want)
	}
}
