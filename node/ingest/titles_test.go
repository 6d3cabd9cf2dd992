package ingest

import (
	"os"
	"path"
	"path/filepath"
	"testing"

	"malla/cluster/state"
	"malla/node/ingest/ingesttest"
	"malla/node/library/catalog"
	"malla/node/nodetest/suite"
)

// TestSeriesTitles: a file beside an episode tells it, and what people correct counts
// for the episodes that come later too.
func TestSeriesTitles(t *testing.T) {
	suite.Slow(t)
	r := newRig(t)
	for _, cmd := range []state.Command{state.RegisterNode{ID: "n1", Name: "n1", Level: state.Level}, state.RaiseLevel{To: state.Level}} {
		if _, err := r.Propose(t.Context(), cmd); err != nil {
			t.Fatal(err)
		}
	}

	film := ingesttest.Film(t, "film.mp4", "-t", "1")
	arrive := func(where, file string, beside bool) state.Media {
		t.Helper()
		m, _, err := r.ImportUpload(t.Context(), state.Arrival{Owner: "u1", Name: path.Base(where), Path: where, Beside: beside, Blob: r.Blob(file)})
		if err != nil {
			t.Fatal(err)
		}
		return m
	}
	title := func(m state.Media) string {
		now, _ := r.View().Media(m.ID)
		told := catalog.TitleOf(r.View(), &now)
		return told.Title + ": " + told.Name
	}
	first := arrive("TV/Drak/Season 1/S01E01.mp4", film, false)
	if got, want := title(first), "Drak: "; got != want {
		t.Errorf("by its folder it is %q, want %q", got, want)
	}
	nfo := filepath.Join(t.TempDir(), "nfo")
	if err := os.WriteFile(nfo, []byte("<episodedetails><title>Secrets</title><season>9</season></episodedetails>"), 0o600); err != nil {
		t.Fatal(err)
	}
	arrive("TV/Drak/Season 1/S01E01.nfo", nfo, true)
	if got, want := title(first), "Drak: Secrets"; got != want {
		t.Errorf("with a file beside it it is %q, want %q", got, want)
	}
	if _, err := r.Propose(t.Context(), state.EditMedia{ID: first.ID, Owner: "u1", Tags: map[string]*string{"show": new("Dark")}}); err != nil {
		t.Fatal(err)
	}
	for _, later := range []string{"TV/Drak/Season 1/S01E02.mp4", "TV/Drak/Season 2/S02E01.mp4"} {
		if got, want := title(arrive(later, film, false)), "Dark: "; got != want {
			t.Errorf("%s is %q, want %q", later, got, want)
		}
	}
	if got, want := title(arrive("TV/Lost/Season 1/S01E02.mp4", film, false)), "Lost: "; got != want {
		t.Errorf("one of another series is %q, want %q", got, want)
	}
}
