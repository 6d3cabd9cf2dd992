package rules

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/cluster/state/statetest"
)

func TestRuleGetsItsShareWhileOtherJobsAreStuck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := statetest.NewAt(t, state.FilmLevel)
		log.Must(t, state.AddUser{ID: "u2", Name: "ben", Password: "phc", At: time.Now()})
		owners := []state.UserID{"u1", "u2"}
		for _, owner := range owners {
			for n := range 5 {
				name := fmt.Sprint(owner, "-", n, ".wav")
				song := state.Content{Blob: blobs.Blob{Ref: blobs.RefOf([]byte(name)), Size: 1}, Kind: "audio", Container: "wav", Duration: 1,
					Streams: state.StreamsOf(state.Stream{Type: "audio", Codec: "pcm_s16le", Channels: 2, SampleRate: 48000})}
				log.Must(t, state.AddMedia{ID: state.MediaID(name), Owner: owner, Name: name, Place: name, Content: song, At: time.Now()})
			}
		}
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		var oneEntry sync.Mutex
		go Run(ctx, Config{State: log, Proposer: log, Slots: func() []int { return []int{3} }, Now: time.Now, Logger: slog.New(slog.DiscardHandler),
			Convert: func(ctx context.Context, m state.Media, c state.Conversion) (state.Job, uint64, error) {
				oneEntry.Lock()
				defer oneEntry.Unlock()
				tasks := []state.NewTask{{ID: state.TaskID(m.ID), Kind: state.Convert}}
				_, err := log.Propose(ctx, state.AddJob{ID: state.JobID(m.ID), Owner: m.Owner, Media: m.ID, Format: c.Format, Rule: c.Rule, Tasks: tasks})
				return state.Job{}, 0, err
			}})
		for n, want := range []int{4, 2} {
			owner := owners[n]
			preset := state.Preset{Name: "car", Kind: "audio", Format: "mp3", Options: []byte("{}")}
			log.Must(t, state.AddRule{Rule: state.ConversionRule{ID: state.RuleID(owner), Owner: owner, Folder: state.Root, Preset: preset}})
			<-time.After(time.Minute) // of the bubble's clock
			if got := log.View().CountRuleFiles(state.RuleID(owner), state.Converting); got != want {
				t.Errorf("the rule of %s has %d jobs, want %d", owner, got, want)
			}
		}
	})
}
