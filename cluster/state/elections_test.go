package state

import "testing"

func TestElectionsKeepTheNewestAndCountAll(t *testing.T) {
	st := upgraded(t)
	for term := range uint64(recentElections + 2) {
		won := RecordElection{Election{Term: term, Leader: "one", Cause: LeaderSilent}}
		st.ok(won)
		st.ok(won) // a leader repeats it if the outcome is unknown
	}
	got := st.s.View().Elections()
	if len(got.Recent) != recentElections || got.Recent[0].Term != recentElections+1 || got.Counts[LeaderSilent] != recentElections+2 {
		t.Errorf("got %+v", got)
	}
}
