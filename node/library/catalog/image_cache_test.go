package catalog

import (
	"math/rand/v2"
	"path"
	"testing"

	"malla/cluster/state"
)

func TestImageCacheEqualsASearchAfterEveryChange(t *testing.T) {
	files := []string{
		"Up (2001)/Up (2001).mkv", "Up (2001)/Up (2001) - 720p.mkv", "Up (2001)/Heat (1995).mkv", "Up (2001)/Song.mp3",
		"Up (2001)/poster.jpg", "Up (2001)/Up (2001)-poster.jpg", "Up (2001)/Artwork/fanart.jpg",
		"Sea/Season 1/Sea S01E01.mkv", "Sea/Season 1/Sea S01E02.mkv", "Sea/Season 1/folder.jpg", "Sea/poster.jpg", "Sea/season01.jpg",
	}
	c, random, shown := collect(t), rand.New(rand.NewPCG(1, 2)), 0
	for step := range 400 {
		where := files[random.IntN(len(files))]
		switch m, ok := c.View().FileAt("u1", where); {
		case !ok:
			c.add(where)
		case path.Ext(where) == ".jpg" && m.Looks.Wanted():
			c.Must(t, state.SetLooks{ID: m.ID, Blob: m.Content.Blob.Ref, Looks: state.Previews{Pack: m.Content.Blob, Parts: []string{state.Poster}}})
		default:
			c.Must(t, state.RemoveMedia{ID: m.ID, Owner: m.Owner})
		}
		v := c.View()
		for m := range v.MediaSince("u1", 0) {
			cached := SidecarsOf(v, m)
			for _, q := range [][2]string{{"", Poster}, {"", Backdrop}, {OfSeries, Poster}, {OfSeason, Poster}} {
				got, want := cached.Image(q[0], q[1]), SidecarsOf(v, m).findImage(q[0], q[1])
				if got != want {
					t.Fatalf("step %d changed %s: got %v for %q of %s, want %v", step, where, got, q, m.Name, want)
				}
				if got != nil {
					shown++
				}
			}
		}
	}
	if shown == 0 {
		t.Error("got no image at any step, want some")
	}
}
