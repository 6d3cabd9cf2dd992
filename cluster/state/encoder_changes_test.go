package state

import "testing"

func TestEncoderChangeStartsAJobOverOnce(t *testing.T) {
	st := agreed(t)
	st.ok(song("m1", "a.mp3", "one"))
	job := convert("j1")
	job.Encoder, job.Tasks = "hevc_nvenc", []NewTask{{ID: "done", Kind: Segment}, {ID: "running", Kind: Segment}, {ID: "join", Kind: Assembly}}
	st.ok(job)
	st.ok(FinishTask{Task: "done", Attempt: st.startAttempt("done"), At: now})
	st.startAttempt("running")

	change := ChangeEncoder{Job: "j1", To: "software", Change: EncoderChange{From: "hevc_nvenc", Failed: true, At: now},
		Tasks: []NewTask{{ID: "again", Kind: Segment}, {ID: "rejoin", Kind: Assembly}}}
	st.ok(change)
	st.wantTaskStates(Waiting, Blocked)
	st.refused(change, Stale)
	st.refused(FinishTask{Task: "running", Attempt: 1, At: now}, NotFound)
	if j, _ := st.s.View().Job("j1"); j.Encoder != "software" || !j.FailedOn("hevc_nvenc") || j.FailedOn("hevc_vaapi") {
		t.Errorf("got %+v, want it in software, after a failure of NVENC", j)
	}

	st.ok(convert("j2"))
	change.Job = "j2"
	st.refused(change, Invalid)
}

func TestEncoderChangesNeedTheirLevel(t *testing.T) {
	for _, c := range []Command{ChangeEncoder{}, AddJob{Encoder: "software"}, SetSettings{Settings: Settings{SoftwarePlayback: true}}} {
		if got := c.(interface{ level() int }).level(); got != PreserveLevel {
			t.Errorf("%T: got level %d", c, got)
		}
	}
}
