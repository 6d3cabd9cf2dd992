package stream

import (
	"os"
	"path/filepath"
	"testing"

	"malla/cluster/state"
	"malla/node/media"
	"malla/node/nodetest/suite"
)

func TestSubtitlesAndChaptersAreOfTheFilmsTime(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	dir := t.TempDir()
	texts, chapters := filepath.Join(dir, "a.srt"), filepath.Join(dir, "chapters")
	for path, text := range map[string]string{
		texts:    "1\n00:00:02,500 --> 00:00:03,000\nUno & dos\n\n2\n00:00:03,000 --> 00:00:04,000\n{\\an8}Arriba\n",
		chapters: ";FFMETADATA1\n[CHAPTER]\nTIMEBASE=1/1000\nSTART=1500\nEND=4000\ntitle=Fin\n",
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	film, item, p := film(t, "late.mkv", "-i", texts, "-f", "lavfi", "-i", "testsrc2=size=64x48:rate=10:duration=4", "-i", chapters, "-i", texts,
		"-map", "1", "-map", "0", "-map", "3", "-map_chapters", "2", "-output_ts_offset", "1.5", "-c:v", "mpeg4")
	m := &textMaker{Blobs: film.Blobs, FFmpeg: film.FFmpeg.(SubtitleExtractor), Plan: film.Plan, Scratch: film.Scratch,
		Recall: func(state.Content) media.Info { return p.info }}
	made, first := map[string]string{}, ""
	keep := func(part string, data []byte) error {
		if first == "" {
			first = part
		}
		made[part] = string(data)
		return nil
	}
	for _, part := range []string{"s2/captions.vtt", "chapters.vtt"} {
		if err := m.make(t.Context(), item, part, keep); err != nil {
			t.Fatalf("%s: %v", part, err)
		}
	}
	const head = "WEBVTT\nX-TIMESTAMP-MAP=LOCAL:00:00:00.000,MPEGTS:0\n\n"
	want := head + "00:00:02.500 --> 00:00:03.000\nUno &amp; dos\n\n00:00:03.000 --> 00:00:04.000 line:0\nArriba\n"
	if made["s1/captions.vtt"] != want || made["s2/captions.vtt"] != want || first != "s2/captions.vtt" {
		t.Errorf("%s first: %q, want made[\"s1/captions.vtt\"] %q and made[\"s2/captions.vtt\"] %q and first \"s2/captions.vtt\"", first, made, want, want)
	}
	if got := made["chapters.vtt"]; got != head+"00:00:00.000 --> 00:00:02.500\nFin\n" {
		t.Errorf("got %q, want %q", got, head+"00:00:00.000 --> 00:00:02.500\nFin\n")
	}
	if err := m.make(t.Context(), item, "s0/captions.vtt", keep); err != errNoPart {
		t.Error(err)
	}
}
