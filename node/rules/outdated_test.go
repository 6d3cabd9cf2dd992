package rules

import (
	"testing"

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
