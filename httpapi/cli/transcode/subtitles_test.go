package transcode

import (
	"strings"
	"testing"
)

func TestSubtitleFilesAreFoundBesideTheirFilm(t *testing.T) {
	dir := t.TempDir() + "/"
	for _, name := range []string{"Film.mkv", "Film.srt", "film.EN.forced.ass", "Film 2.mkv", "Film 2.srt", "Filmed.srt", "Film.de.sub", "Film.de.idx",
		"Film III.srt", "Film.4.1985.en.srt",
		"Film.fr.sub", "Film.sup", "._Film.srt", "Film.nfo", "Subs/Film.es.vtt", "Subs/English.srt", "Subs/Film/2_Italian.srt"} {
		lays(t, dir+name, nil)
	}
	texts, images := (&subtitleFinder{extensions: []string{"mkv"}}).beside(dir + "Film.mkv")
	got := strings.ReplaceAll(strings.Join(texts, ",")+" | "+strings.Join(images, ","), dir, "")
	if want := "Film.fr.sub,Film.srt,film.EN.forced.ass,Subs/Film.es.vtt,Subs/Film/2_Italian.srt | Film.de.sub,Film.sup"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
