package convert

import (
	"testing"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/convert/note"
	"malla/node/media"
	"malla/node/probe"
)

// maxEntry is what the log takes as one entry (cluster.Propose), in bytes.
const maxEntry = 256 << 10

func TestJobOfTheLargestSizeFitsIntoTheLog(t *testing.T) {
	const hours, rate, every = 12, 60, 30 // a key each half second
	n := hours * 3600 * rate
	x := media.Index{TimeBase: media.Rational{Num: 1, Den: rate}, Rate: media.Rational{Num: rate, Den: 1}, Size: 1 << 40, Pictures: make([]int64, n)}
	for i := range x.Pictures {
		x.Pictures[i] = int64(i)
		if i%every == 0 {
			x.Keys = append(x.Keys, media.Key{Picture: i, Pos: int64(i) * 1000, Gap: every})
		}
	}
	info := media.Info{Container: media.Matroska, Kind: media.Video, Duration: hours * 3600, Size: x.Size, Streams: []media.Stream{
		{Type: "video", Codec: "h264", PixFmt: "yuv420p", Width: 3840, Height: 2160, FPS: rate, Duration: hours * 3600, Default: true},
	}}
	languages := "abcdefghijklmnopqrstuvwxyz"
	for i := 1; i < 64; i++ { // each is left out by a sentence of its own, as far as that goes
		info.Streams = append(info.Streams, media.Stream{Index: i, Type: "subtitle", Codec: "hdmv_pgs_subtitle",
			Language: "x" + languages[i%26:i%26+1] + languages[i/26:i/26+1]})
	}
	item := state.Media{Content: probe.Describe(blobs.Blob{Size: x.Size}, info)}
	c, err := newDraft(item, state.Conversion{Format: "webm", Options: []byte(`{"preset": "veryslow", "audio_bitrate": "128k"}`)})
	if err != nil {
		t.Fatal(err)
	}
	class := c.plan.CostClass()
	if c.splitIntoSegments(x, class, 0, []int{10_000}, state.FilmLevel); len(c.tasks) < 380 {
		t.Fatalf("%d tasks: %s, want at least 380 tasks", len(c.tasks), c.whole)
	}
	c.estimateMemory()
	for i := range c.tasks {
		c.tasks[i].Needs = 1<<64 - 1
	}
	entry, err := state.Encode("abcdefghijklmnopqrstuvwxyz",
		state.AddJob{ID: state.JobID(c.tasks[0].ID), Owner: "abcdefghijklmnopqrstuvwxyz", Media: "abcdefghijklmnopqrstuvwxyz",
			Format: c.plan.Format.Name, Recipe: c.recipe, Notes: note.Texts(c.notes), Tasks: c.tasks, Output: "abcdefghijklmnopqrstuvwxyz"})
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%d tasks are %d bytes", len(c.tasks), len(entry))
	if len(entry) > maxEntry/2 {
		t.Errorf("%d tasks are %d bytes, which is near the %d that an entry may have, want length at most %v", len(c.tasks), len(entry), maxEntry, maxEntry/2)
	}
}
