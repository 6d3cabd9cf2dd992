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
	"malla/node/convert/spec"
)

// The state has its own copy of these options. If a release changes one of the presets, its rules need another upgrade.
func TestBuiltInPresetsOfRulesSuitEachLevel(t *testing.T) {
	for _, level := range []int{state.AutomationLevel, state.FilmLevel, state.Level} {
		v := statetest.NewAt(t, level).View()
		for _, purpose := range spec.Purposes() {
			want := presetFor(t, state.Conversion{Purpose: purpose.Name})
			stored := v.StorablePreset(want)
			request, err := spec.NewRequest(stored.Format, stored.Options)
			if field, _ := request.FieldAbove(level); err != nil || field != "" {
				t.Errorf("%s: got %s and %v, want options of level %d", purpose.Name, stored.Options, err, level)
			}
			if got := v.UpgradedPreset(&state.ConversionRule{Preset: stored}); string(got.Options) != string(want.Options) {
				t.Errorf("%s from level %d: got %s, want %s", purpose.Name, level, got.Options, want.Options)
			}
		}
	}
}

// withOldVersion returns a state below the level of preserve, in which the save-space rule r has made a version of the film m.
func withOldVersion(t *testing.T, film, version state.Content) statetest.Log {
	log := statetest.NewAt(t, state.PreserveLevel-1)
	film.Blob, version.Blob = blobs.Blob{Ref: blobs.RefOf([]byte("a")), Size: 2}, blobs.Blob{Ref: blobs.RefOf([]byte("b")), Size: 1}
	preset := log.View().StorablePreset(presetFor(t, state.Conversion{Purpose: spec.SaveSpace}))
	log.Must(t, state.AddMedia{ID: "m", Owner: "u1", Name: "a.mkv", Place: "a.mkv", Content: film, At: time.Now()},
		state.AddRule{Rule: state.ConversionRule{ID: "r", Owner: "u1", Folder: state.Root, Preset: preset}},
		state.AddJob{ID: "j", Owner: "u1", Media: "m", Format: "mkv", Rule: "r", Tasks: []state.NewTask{{ID: "t", Kind: state.Convert}}},
		state.AssignTasks{Assignments: []state.Assignment{{Task: "t", Node: "n1"}}, At: time.Now()},
		state.FinishTask{Task: "t", Attempt: 1, Output: version, Media: "version", At: time.Now()})
	return log
}

func TestSaveSpaceVersionIsOutdatedOnlyIfItLostSomething(t *testing.T) {
	plain, deep, hdr := videoIn("hevc", "yuv420p", ""), videoIn("hevc", "yuv420p10le", ""), videoIn("hevc", "yuv420p10le", "smpte2084")
	aac, ac3 := audioIn("aac"), audioIn("ac3")
	aac.Profile = "LC"
	mkv := func(streams ...state.Stream) state.Content { return filmIn("matroska", streams...) }
	for name, row := range map[string]struct {
		film, version state.Content
		want          bool
	}{
		"an ordinary film":          {mkv(plain, ac3, aac), mkv(plain, ac3, aac), false},
		"a silent one":              {mkv(plain), mkv(plain), false},
		"AAC from MP4":              {filmIn("mov", plain, aac), mkv(plain, aac), false},
		"HDR as SDR":                {mkv(hdr), mkv(deep), true},
		"10 bits as 8":              {mkv(deep), mkv(plain), true},
		"AC-3 as AAC":               {filmIn("mov", plain, ac3), mkv(plain, aac), true},
		"AAC that was encoded":      {filmIn("mpegts", plain, aac), mkv(plain, aac), true},
		"a missing track":           {mkv(plain, ac3, ac3), mkv(plain, ac3), true},
		"audio that MKV can't hold": {filmIn("mov", plain, audioIn("qdm2")), mkv(plain, aac), false},
		"all kept by a newer node":  {filmIn("mov", hdr, ac3), mkv(hdr, ac3), false},
	} {
		log := withOldVersion(t, row.film, row.version)
		outdated := func(began int) bool {
			v := log.View()
			r, _ := v.Rule("r")
			f, _ := v.RuleFile("m", r.Target)
			f.Level = began
			return isOutdated(v, &r, &f, v.Item("m"))
		}
		if outdated(state.FilmLevel) {
			t.Errorf("%s: it is outdated during the upgrade, want it kept until that is finished", name)
		}
		log.Must(t, state.RaiseLevel{To: state.PreserveLevel})
		if old, again := outdated(state.FilmLevel), outdated(state.PreserveLevel); old != row.want || again {
			t.Errorf("%s: got %v, and %v for the next version, want %v and false", name, old, again, row.want)
		}
	}
}

func TestSaveSpaceVersionPassesToAnotherRuleOnlyIfItLostNothing(t *testing.T) {
	for pixFmt, passes := range map[string]bool{"yuv420p": true, "yuv420p10le": false} {
		synctest.Test(t, func(t *testing.T) {
			log := withOldVersion(t, filmIn("matroska", videoIn("h264", pixFmt, "")), filmIn("matroska", videoIn("hevc", "yuv420p", "")))
			other := state.ConversionRule{ID: "other", Owner: "u1", Folder: state.Root, Paused: true, MaxBytes: 1 << 30}
			other.Preset = presetFor(t, state.Conversion{Purpose: spec.SaveSpace})
			log.Must(t, state.RaiseLevel{To: state.PreserveLevel}, state.AddRule{Rule: other}, state.RemoveRule{ID: "r", Owner: "u1"})

			ctx, stop := context.WithTimeout(t.Context(), time.Minute)
			defer stop()
			Run(ctx, Config{State: log, Proposer: log, Now: time.Now, Logger: slog.New(slog.DiscardHandler)})
			if got := log.View().CountRuleFiles("other", state.HasVersion) == 1; got != passes {
				t.Errorf("%s: the other rule has the version: %v, want %v", pixFmt, got, passes)
			}
		})
	}
}
