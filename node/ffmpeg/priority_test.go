package ffmpeg

import "testing"

func TestLowPriorityKeepsSongsAheadOfFilms(t *testing.T) {
	for urgency, want := range map[Urgency]Urgency{Background: Background, Film: Background, Quick: Film, Watched: Film} {
		c := child{launch: launch{lowPriority: true}, limits: childLimits{urgency: urgency}}
		if got := c.priority(); got != want {
			t.Errorf("urgency %d: got %d, want %d", urgency, got, want)
		}
	}
}
