package convert

import (
	"testing"

	"malla/cluster/state"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/ingest"
	"malla/node/ingest/ingesttest"
	"malla/node/probe"
)

// songContent describes a song as the newest format level does.
func (r *rig) songContent(t *testing.T) state.Content {
	path := ingesttest.Song(t, "song.flac")
	return probe.Describe(r.Blob(path), ffmpegtest.Probe(t, ffmpegtest.Runner(t), path))
}

func TestReprobeCorrectsAnOldItemOnce(t *testing.T) {
	r := newRig(t)
	propose := func(cmd state.Command) {
		t.Helper()
		if _, err := r.Propose(t.Context(), cmd); err != nil {
			t.Fatal(err)
		}
	}
	propose(state.RaiseLevel{To: state.DurableLevel - 1})
	right := r.songContent(t)
	wrong := right.ForLevel(state.DurableLevel - 1)
	wrong.Duration, wrong.Tags = 602, state.TagsOf(map[string]string{"album": "Kept"})
	propose(state.AddMedia{ID: "m1", Owner: "u1", Name: "song.flac", Content: wrong})
	propose(state.SetIndex{ID: "m1", Blob: wrong.Blob.Ref, Index: wrong.Blob})
	item, _ := r.View().Media("m1")
	unread := func(when string) {
		t.Helper()
		r.BytesRead = 0
		if r.cfg.Inputs.Reprobe(t.Context(), item); r.BytesRead != 0 {
			t.Errorf("%s: %d bytes were read, want none", when, r.BytesRead)
		}
	}
	unread("at the old level")
	before, _, err := r.Convert(t.Context(), item, state.Conversion{Format: "wav"})
	if err != nil {
		t.Fatal(err)
	}
	propose(state.RaiseLevel{To: state.DurableLevel})
	job, _, err := r.Convert(t.Context(), item, state.Conversion{Format: "mp3"})
	if err != nil {
		t.Fatal(err)
	}
	item, _ = r.View().Media("m1")
	if c := item.Content; c.Duration != right.Duration || c.Tags != wrong.Tags || !c.Index.Ref.IsZero() {
		t.Errorf("got %+v, want %.1f s, the same tags and no index", c, right.Duration)
	}
	if before, _ = r.View().Job(before.ID); before.Input.Content.Duration != 602 || job.Input.Content.Duration != right.Duration {
		t.Errorf("the jobs got %.1f s and %.1f s, want the old and the new duration", before.Input.Content.Duration, job.Input.Content.Duration)
	}
	unread("the second time")
}

func TestReprobeLeavesOlderLevelsTheirOwnContentAndOutputs(t *testing.T) {
	r := newRig(t)
	file := r.songContent(t)
	var recipes []string
	for _, content := range []state.Content{file, file.ForLevel(state.DurableLevel - 1)} {
		if track, _ := ingest.CueTrackContent(content); track.Detailed != content.Detailed {
			t.Errorf("a cue track is detailed: %t, and its file: %t", track.Detailed, content.Detailed)
		}
		c, err := newDraft(state.Media{Content: content}, state.Conversion{Format: "mp3"})
		if err != nil {
			t.Fatal(err)
		}
		recipes = append(recipes, c.recipe)
	}
	if recipes[0] == recipes[1] {
		t.Errorf("got the recipe %q at both levels, so the output of an older node would be reused", recipes[0])
	}
}
