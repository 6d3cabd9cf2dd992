package convert

import (
	"errors"
	"testing"

	"malla/cluster/state"
	"malla/node/ingest/ingesttest"
	"malla/node/nodetest/suite"
)

func TestStagesArePlannedOnceAllNodesKnowThem(t *testing.T) {
	suite.Slow(t)
	r := newRig(t)
	film, _, err := r.importer(t).Import(t.Context(), "u1", "film.mp4", r.Blob(ingesttest.Film(t, "film.mp4")), false)
	if err != nil {
		t.Fatal(err)
	}
	for _, upgraded := range []bool{false, true} {
		for _, row := range []struct {
			format, options string
			estimate        bool
			kinds           [2]string // before and after the upgrade; empty: refused
		}{
			{"webm", `{"size_mb": 1}`, false, [2]string{"convert", "audio segment+ assembly first_pass sample"}},
			{"avi", `{"video_bitrate": "1M"}`, false, [2]string{"convert", "convert"}},
			{"webm", `{"target_ssim": 0.9}`, false, [2]string{"", "audio segment+ assembly sample"}},
			{"webm", `{}`, true, [2]string{"", "sample estimate"}},
			{"mp3", `{}`, true, [2]string{"", "estimate"}},
		} {
			want := row.kinds[0]
			if upgraded {
				want = row.kinds[1]
			}
			job, _, err := r.Convert(t.Context(), film, state.Conversion{Format: row.format, Options: []byte(row.options), Estimate: row.estimate})
			if got := r.kinds(job.ID); got != want || errors.Is(err, &state.Error{Kind: state.Invalid}) != (want == "") {
				t.Errorf("%+v: got %q, %v, want %q", row, got, err, want)
			}
		}
		if upgraded {
			break
		}
		for _, cmd := range []state.Command{state.RegisterNode{ID: "n1", Name: "n1", Level: state.Level}, state.RaiseLevel{To: state.Level}} {
			if _, err := r.Propose(t.Context(), cmd); err != nil {
				t.Fatal(err)
			}
		}
	}
}
