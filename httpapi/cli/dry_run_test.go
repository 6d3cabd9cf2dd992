package cli

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/httpapi/cli/exit"
	"malla/httpapi/cli/outcome"
	"malla/node/nodetest/suite"
	"malla/node/tools/testmedia"
)

func TestDryRunShowsWhatTheJobDoes(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		if err := testmedia.BluRay.Scaled(144).Write(t.Context(), r.at("a.mkv"), 1); err != nil {
			t.Fatal(err)
		}
		var shown outcome.DryRun
		out := r.ok("transcode", "--json", "--dry-run", r.at("a.mkv"), r.at("new/a.mp4"), "--crop", "8:8:0:0")
		if err := json.NewDecoder(strings.NewReader(out)).Decode(&shown); err != nil || len(shown.Tracks) < 3 || len(shown.Notes) == 0 {
			t.Fatalf("got %s: %v", out, err)
		}
		if v := shown.Tracks[0]; v.Action != "encode" || v.Output.Height != v.Source.Height-16 || !slices.Equal(v.Filters, []string{"crop"}) {
			t.Errorf("got %+v, want a cropped video", v)
		}
		r.wantFiles(".", "a.mkv")
		r.wantEmptyMesh()
		r.ok("put", r.at("a.mkv"))
		out = r.ok("convert", "a.mkv", "mkv", "--also", "mp3", "--dry-run")
		for _, want := range []string{"a.mkv to mkv, in one piece", "Not split: The video is copied", "encode to mp3 2 ch", "the format is for audio"} {
			if !strings.Contains(out, want) {
				t.Errorf("got %s, want %q in it", out, want)
			}
		}
		r.fails(exit.Failed, "choose an earlier time", "convert", "a.mkv", "mp4", "--dry-run", "--from", "9")
		if jobs := r.ok("jobs"); strings.Contains(jobs, "a.mkv") {
			t.Errorf("got %s, want no job", jobs)
		}
		job := r.transcodeJob("a.mkv", "a.mp4", "--crop", "8:8:0:0")
		for _, want := range shown.Notes {
			if want.Code == "" || !slices.ContainsFunc(job.NoteDetails, func(n api.JobNote) bool { return fmt.Sprint(n) == fmt.Sprint(want) }) {
				t.Errorf("got %+v, want %+v in it", job.NoteDetails, want)
			}
		}
		if job.Whole != shown.Whole || len(job.Notes) != len(job.NoteDetails) {
			t.Errorf("got %+v, want details for all notes, and %q", job, shown.Whole)
		}
	})
}
