package ffmpeg

import "testing"

func TestLowPriorityKeepsSongsAheadOfFilms(t *testing.T) {
	for urgency, want := range map[Urgency]Urgency{Background: Background, Film: Background, Quick: Film, Watched: Film} {
		c := child{launch: launch{lowPriority: true}, limits: ProcessLimits{urgency: urgency}}
		if got := c.priority(); got != want {
			t.Errorf("urgency %d: got %d, want %d", urgency, got, want)
		}
	}
}

func TestWhoeverWaitsGoesAheadOfWhoDoesNot(t *testing.T) {
	if (Params{}).Urgency != Film {
		t.Error("what nobody says anything of is not taken for a film")
	}
	last := 20 // behind all others
	for _, u := range []Urgency{Background, Film, Quick, Watched} {
		if n := u.niceness(); n >= last || n < 1 {
			t.Errorf("urgency %d has niceness %d, after %d", u, n, last)
		} else {
			last = n
		}
	}
}
