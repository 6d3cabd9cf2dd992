package rules

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/cluster/state/statetest"
)

func TestRuleStartsAgainOnlyWhereOlderNodesHarmTheAudio(t *testing.T) {
	for _, row := range []struct {
		name                   string
		level, began, channels int
		replace                bool
		state                  state.RuleFileState
		want                   bool
	}{
		{"an old surround version", 10, 0, 6, false, state.HasVersion, true},
		{"the same during the upgrade", 9, 0, 6, false, state.HasVersion, false},
		{"a new one", 10, 10, 6, false, state.HasVersion, false},
		{"an old stereo version", 10, 0, 2, false, state.HasVersion, false},
		{"a job that was canceled", 10, 0, 6, false, state.ConversionSkipped, false},
		{"an old replacing job", 9, 0, 2, true, state.Converting, true},
		{"one that a new node refused", 10, 0, 2, true, state.ConversionFailed, true},
	} {
		r := state.ConversionRule{Preset: state.Preset{Format: "mp4"}, Replace: row.replace}
		m := state.Media{Content: state.Content{Streams: state.StreamsOf(state.Stream{Type: "audio", Codec: "ac3", Channels: row.channels, SampleRate: 48000})}}
		if got := isOutdated(statetest.NewAt(t, row.level).View(), &r, &state.RuleFile{State: row.state, Level: row.began}, &m); got != row.want {
			t.Errorf("%s: got %v, want %v", row.name, got, row.want)
		}
	}
}

func TestRuleRestartsAReplacingJobOfAnOlderNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := statetest.NewAt(t, state.FilmLevel-1)
		film := state.Content{Blob: blobs.Blob{Ref: blobs.RefOf([]byte("a")), Size: 1}, Kind: "video", Container: "matroska", Duration: 1,
			Streams: state.StreamsOf(state.Stream{Type: "video", Codec: "mpeg4", PixFmt: "yuv420p", Width: 64, Height: 48},
				state.Stream{Index: 1, Type: "audio", Codec: "ac3", Channels: 6, SampleRate: 48000})}
		preset := state.Preset{Name: "shrink", Kind: "video", Format: "mp4", Options: []byte("{}")}
		log.Must(t, state.AddMedia{ID: "m", Owner: "u1", Name: "a.mkv", Place: "a.mkv", Content: film, At: time.Now()},
			state.AddRule{Rule: state.ConversionRule{ID: "r", Owner: "u1", Folder: state.Root, Preset: preset, Replace: true}},
			state.AddJob{ID: "old", Owner: "u1", Media: "m", Format: "mp4", Rule: "r", Tasks: []state.NewTask{{ID: "t", Kind: state.Convert}}},
			state.RaiseLevel{To: state.FilmLevel})
		ctx, stop := context.WithTimeout(t.Context(), time.Minute)
		defer stop()
		Run(ctx, Config{State: log, Proposer: log, Slots: func() []int { return []int{2} }, Now: time.Now, Logger: slog.New(slog.DiscardHandler),
			Convert: func(context.Context, state.Media, state.Conversion) (state.Job, uint64, error) {
				stop()
				return state.Job{}, 0, nil
			}})
		if old, _ := log.View().Job("old"); old.State != state.Canceled || ctx.Err() != context.Canceled {
			t.Errorf("got the old job %s and %v, want it canceled and another one started", old.State, ctx.Err())
		}
	})
}
