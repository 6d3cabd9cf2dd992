package worker

import (
	"testing"
	"time"

	"malla/cluster/state"
	"malla/node/ffmpeg"
)

func TestBudgetKeepsAThousandSongsFromDelayingFilms(t *testing.T) {
	song := func(owner state.UserID) *state.Task { return &state.Task{Kind: state.Convert, Owner: owner, Cost: 2} }
	var c cpuBudgets
	at := time.Date(2026, 5, 6, 7, 8, 9, 0, time.UTC)
	for _, row := range []struct {
		name  string
		after time.Duration // of the row before
		spent time.Duration // by ana, before the question
		task  *state.Task
		want  ffmpeg.Urgency
	}{
		{"the first song goes ahead", 0, 0, song("ana"), ffmpeg.Quick},
		{"so does one behind an album", 0, cpuBudget - time.Second, song("ana"), ffmpeg.Quick},
		{"one behind a collection takes its turn", 0, time.Second, song("ana"), ffmpeg.Film},
		{"that of somebody else goes ahead", 0, 0, song("bob"), ffmpeg.Quick},
		{"a little later a little is forgotten", time.Minute, 0, song("ana"), ffmpeg.Quick},
		{"and used again", 0, 10 * time.Second, song("ana"), ffmpeg.Film},
		{"in the end all is", budgetRefill, cpuBudget - time.Second, song("ana"), ffmpeg.Quick},
		{"the sound of a film belongs to it", 0, 0, &state.Task{Kind: state.Audio, Owner: "eva", Cost: 2}, ffmpeg.Film},
		{"that of a rule gets what is left", 0, 0, &state.Task{Kind: state.Convert, Owner: "eva", Cost: 2, Priority: state.Idle}, ffmpeg.Background},
		{"what takes long goes as films do", 0, 0, &state.Task{Kind: state.Convert, Owner: "eva", Cost: 100}, ffmpeg.Film},
	} {
		at = at.Add(row.after)
		if row.spent > 0 {
			c.spend(song("ana"), row.spent, at)
		}
		if got := c.urgency(row.task, at); got != row.want {
			t.Errorf("%s: urgency %d, want %d", row.name, got, row.want)
		}
	}
	c.spend(song("bob"), time.Second, at.Add(2*budgetRefill))
	if len(c.used) != 1 {
		t.Errorf("whoever used nothing of late is remembered: %v, want length 1", c.used)
	}
}
