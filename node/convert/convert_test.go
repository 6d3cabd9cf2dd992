package convert

import (
	"encoding/json"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/convert/encode"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/ingest"
	"malla/node/ingest/ingesttest"
	"malla/node/nodetest/suite"
	"malla/node/probe"
)

// A rig is a planner and its importer, with real FFmpeg.
type rig struct {
	*Planner
	*ingesttest.Mesh
}

func newRig(t *testing.T) *rig {
	t.Helper()
	m, ff, log := ingesttest.New(t), ffmpegtest.Runner(t), slog.New(slog.DiscardHandler)
	inputs, err := probe.New(probe.Config{State: m, Proposer: m, Blobs: m, Intake: m, FFmpeg: ff, Scratch: t.TempDir(), Logger: log})
	if err != nil {
		t.Fatal(err)
	}
	return &rig{New(Config{State: m, Proposer: m, Inputs: inputs, Encoder: encode.New(ff), Now: time.Now, Logger: log}), m}
}

func (r *rig) importer(t *testing.T) *ingest.Importer {
	t.Helper()
	l, err := ingest.New(ingest.Config{State: r.Mesh, Proposer: r.Mesh, Probe: r.cfg.Inputs, Now: time.Now, Scratch: t.TempDir(), Logger: r.cfg.Logger})
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// kinds are those of the job's tasks in their order.
func (r *rig) kinds(id state.JobID) string {
	var kinds []string
	for k := range r.View().TasksOf(id) {
		kind := string(k.Kind)
		if k.Kind == state.Segment {
			kind += "+"
		}
		if n := len(kinds); n == 0 || kinds[n-1] != kind {
			kinds = append(kinds, kind)
		}
	}
	return strings.Join(kinds, " ")
}

func TestConvertQueuesTasksOrSaysWhyNot(t *testing.T) {
	suite.Slow(t)
	r := newRig(t)
	film, _, err := r.importer(t).Import(t.Context(), "u1", "film.mp4", r.Blob(ingesttest.Film(t, "film.mp4")), false)
	if err != nil {
		t.Fatal(err)
	}
	silent, _, err := r.importer(t).Import(t.Context(), "u1", "silent.mp4", r.Blob(ingesttest.Film(t, "silent.mp4", "-an", "-t", "4")), false)
	if err != nil {
		t.Fatal(err)
	}
	job, index, err := r.Convert(t.Context(), film, state.Conversion{Format: "WebM", Options: json.RawMessage(`{"crf":"30"}`)})
	if err != nil {
		t.Fatal(err)
	}
	if job.Format != "webm" || job.State != state.Queued || index == 0 || !strings.Contains(job.Recipe, "crf=30") {
		t.Errorf("job: %+v", job)
	}
	if kinds := r.kinds(job.ID); kinds != "audio segment+ assembly" || job.Whole != "" {
		t.Errorf("tasks of a film: %s; %s, want kinds \"audio segment+ assembly\" and job.Whole empty", kinds, job.Whole)
	}
	if m, _ := r.View().Media(film.ID); m.Content.Index.Ref.IsZero() {
		t.Error("the index was not noted")
	}
	for _, row := range []struct {
		ask   state.Conversion
		whole bool // says why it is not cut
	}{
		{state.Conversion{Format: "avi"}, true},
		{state.Conversion{Format: "mp3"}, false},
		{state.Conversion{Purpose: "podcast"}, false},
		{state.Conversion{Format: "webm", Options: json.RawMessage(`{"size_mb": 1}`)}, true},
	} {
		row.ask.Priority = state.Low
		job, _, err := r.Convert(t.Context(), film, row.ask)
		if err != nil {
			t.Errorf("%+v: %v", row.ask, err)
			continue
		}
		if kinds := r.kinds(job.ID); kinds != "convert" || (job.Whole != "") != row.whole || job.Priority != state.Low {
			t.Errorf("%+v: tasks %s, whole: %q, priority %d", row.ask, kinds, job.Whole, job.Priority)
		}
	}
	for _, row := range []struct {
		item            state.Media
		format, options string
		field           string
	}{
		{film, "exe", ``, "output_format"},
		{film, "webm", `{"crf":99}`, "options.crf"},
		{film, "webm", `{"bitrate":"192k"}`, "options.bitrate"},
		{silent, "mp3", ``, "output_format"},
	} {
		_, _, err := r.Convert(t.Context(), row.item, state.Conversion{Format: row.format, Options: json.RawMessage(row.options)})
		var refused *state.Error
		if !errors.As(err, &refused) || refused.Kind != state.Invalid || refused.Field != row.field {
			t.Errorf("%s to %s with %s: %v", row.item.Name, row.format, row.options, err)
		}
	}
}

func TestImportOnAFullDiskKeepsAFilmWhole(t *testing.T) {
	suite.Slow(t)
	r := newRig(t)
	film, _, err := r.importer(t).Import(t.Context(), "u1", "film.mkv", r.Blob(ingesttest.Film(t, "film.mkv")), false)
	if err != nil {
		t.Fatal(err)
	}
	r.Full = true
	job, _, err := r.Convert(t.Context(), film, state.Conversion{Format: "webm"})
	if err != nil {
		t.Fatal(err)
	}
	if kinds := r.kinds(job.ID); kinds != "convert" || job.Whole == "" {
		t.Errorf("tasks without room for a look at the film: %s, %q, want kinds \"convert\" and job.Whole not empty", kinds, job.Whole)
	}
	if _, _, err := r.importer(t).Import(t.Context(), "u1", "recording.mkv",
		r.Blob(ingesttest.Film(t, "recording.mkv", "-t", "4", "-live", "1")), false); !errors.Is(err, blobs.ErrFull) {
		t.Errorf("an upload that must be read whole: %v, want %v", err, blobs.ErrFull)
	}
	r.Full = false
	if job, _, err = r.Convert(t.Context(), film, state.Conversion{Format: "webm"}); err != nil || r.kinds(job.ID) == "convert" {
		t.Errorf("with room: %s, %q, %v, want a split job", r.kinds(job.ID), job.Whole, err)
	}
	if n := r.Taken.Load(); n != 0 {
		t.Errorf("%d reservations are kept, want 0", n)
	}
}

func TestConvertOnALaggingNodeMayHaveAddedItsJob(t *testing.T) {
	r := newRig(t)
	item, _, err := r.importer(t).Import(t.Context(), "u1", "song.wav", r.Blob(ingesttest.Song(t, "song.wav")), false)
	if err != nil {
		t.Fatal(err)
	}
	r.cfg.Proposer = ingesttest.Ahead{}
	_, _, err = r.Convert(t.Context(), item, state.Conversion{Format: "mp3"})
	if refusal := (*state.Error)(nil); !errors.As(err, &refusal) || refusal.Kind != state.NoLeader || !refusal.Unsure {
		t.Errorf("got %v, want that it may have been done", err)
	}
}
