package jobs_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/httpapi/jobs"
	"malla/node/nodetest/suite"
)

// film queues a job of ana's that is cut into so many segments, of cost 2 each,
// with sound and an assembly of unknown cost.
func film(r *apitest.Rig, id string, segments int) {
	r.T.Helper()
	item := r.Put("ana", id+".mp4", "film of "+id)
	add := state.AddJob{
		ID: state.JobID(id), Owner: r.User("ana").ID, Media: state.MediaID(item.ID), Format: "webm", Recipe: "v1 webm",
		Notes: []string{"the cover is left out"}, At: r.Clock.Now(),
	}
	for i := range segments {
		add.Tasks = append(add.Tasks, state.NewTask{ID: state.TaskID(fmt.Sprint(id, "-", i)), Kind: state.Segment, From: 100 * i, To: 100*i + 100, Cost: 2})
	}
	add.Tasks = append(add.Tasks, state.NewTask{ID: state.TaskID(id + "-audio"), Kind: state.Audio},
		state.NewTask{ID: state.TaskID(id + "-join"), Kind: state.Assembly})
	r.Log.Must(r.T, add)
}

// begin gives tasks to the first node; end finishes them.
func begin(r *apitest.Rig, tasks ...string) {
	r.T.Helper()
	var all []state.Assignment
	for _, k := range tasks {
		all = append(all, state.Assignment{Task: state.TaskID(k), Node: "n1"})
	}
	r.Log.Must(r.T, state.AssignTasks{Assignments: all, At: r.Clock.Now()})
}

func end(r *apitest.Rig, tasks ...string) {
	r.T.Helper()
	for _, k := range tasks {
		task, _ := r.Log.View().Task(state.TaskID(k))
		r.Log.Must(r.T, state.FinishTask{Task: task.ID, Attempt: task.Attempt, Output: r.Disk.Content(r.T, k), Media: state.MediaID("made by " + k),
			Usage: state.Usage{CPU: int64(3 * time.Second), Memory: 200e6}, At: r.Clock.Now()})
	}
}

func job(r *apitest.Rig, id string) api.Job {
	r.T.Helper()
	return apitest.Read[api.Job](r.Do(apitest.Request{Method: "GET", Path: "/jobs/" + id, As: "ana"}).Want(200))
}

func jobLog(r *apitest.Rig, id string) string {
	r.T.Helper()
	p := r.Do(apitest.Request{Method: "GET", Path: "/jobs/" + id + "/log", As: "ana"}).Want(200)
	if kind, want := p.Header.Get("Content-Type"), "text/plain; charset=utf-8"; kind != want {
		r.T.Errorf("the log is %s, want %q", kind, want)
	}
	return string(p.Body)
}

func TestJobOfAFilmOnTheWire(t *testing.T) {
	r := apitest.New(t)
	film(r, "f", 4) // costs 4 × 2 and 2 × 1
	r.Clock.Advance(5 * time.Second)
	begin(r, "f-0", "f-1", "f-audio")
	if j := job(r, "f"); j.Segments != 4 || j.SegmentsDone != 0 || j.Progress != 0 || j.ETA != nil || j.Speed != 0 || j.QueuePosition != 0 {
		t.Errorf("begun: %+v", j)
	}
	r.Clock.Advance(10 * time.Second)
	end(r, "f-0")
	r.Progress.Set(0.5)
	r.Progress.Speed = 1.25
	j := job(r, "f")
	if j.SegmentsDone != 1 || j.Progress != 35 || j.Speed != 1.25 || j.ETA == nil ||
		*j.ETA != api.Round2(10*5.0/3+10.0/3) || j.FPS != 15 || j.Step != api.StepEncode || !slices.Equal(j.Notes, []string{"the cover is left out"}) {
		t.Errorf("running: %+v, %v", j, *j.ETA)
	}
	if k := j.Tasks[0]; k.Seq != 0 || k.Kind != "segment" || k.State != "finished" || k.Took != 10 ||
		k.CPU != 3 || k.Memory != 200e6 || k.Node != "worker_a" || k.Speed != 0 {
		t.Errorf("done: %+v", k)
	}
	if k := j.Tasks[1]; k.Seq != 1 || k.Segment != 2 || k.State != "assigned" || k.Progress != 50 || k.Speed != 1.25 || k.Took != 0 {
		t.Errorf("under way: %+v", k)
	}
	// A failure, a retry: what was done is not counted as done since then.
	r.Log.Must(t, state.FailTask{
		Task: "f-1", Attempt: 1, Cause: state.Crashed, Reason: "the decoder crashed",
		Log: "[mp4 @ 0x1] bad\x1b[2J\n\nSegmentation fault\n", Final: true, At: r.Clock.Now(),
	})
	failed := job(r, "f")
	if failed.Status != api.Failed || failed.ETA != nil || failed.Tasks[1].Attempts[0].Cause != "crashed" {
		t.Errorf("failed: %+v, want Status %q and ETA nil and Tasks[1].Attempts[0].Cause \"crashed\"", failed, api.Failed)
	}
	apitest.WantParts(t, jobLog(r, "f"), "f.mp4 to webm\n", "priority normal", "v1 webm",
		"failed 2026-11-23 12:00:15Z: the decoder crashed", "into 4 segments, 1 of them done", "Note       the cover is left out",
		"   1 segment   done on worker_a, attempt 1, in 10.0 s, 3.0 s of CPU time, 200 MB of memory\n",
		"     attempt 1 on worker_a: crashed 2026-11-23 12:00:15Z, after 10.0 s: the decoder crashed\n       | [mp4 @ 0x1] bad[2J\n       | Segmentation fault\n")
	r.Do(apitest.Request{Method: "POST", Path: "/jobs/f/retry", As: "ana"}).Want(200)
	if j := job(r, "f"); j.Status != api.Pending || j.QueuePosition != 1 || j.Progress != 20 || j.SegmentsDone != 1 || j.Error != "" {
		t.Errorf("again: %+v", j)
	}
	r.Do(apitest.Request{Method: "POST", Path: "/jobs/f/retry", As: "ana"}).Want(409)
	r.Clock.Advance(5 * time.Second)
	begin(r, "f-1")
	r.Clock.Advance(5 * time.Second)
	r.Progress.Set(0.5)
	if j := job(r, "f"); j.Progress != 30 || *j.ETA != 28.33 || j.Attempt != 2 {
		t.Errorf("under way again: %+v, %v, want Progress 30 and *ETA %v and Attempt 2", j, *j.ETA, 28.33)
	}
	end(r, "f-1")
	begin(r, "f-2", "f-3", "f-audio")
	end(r, "f-2", "f-3", "f-audio")
	begin(r, "f-join")
	r.Log.Must(t, state.ConvertWhole{
		Task: "f-join", Attempt: 1, Reason: "a picture is missing", New: state.NewTask{ID: "f-whole", Kind: state.Convert},
		At: r.Clock.Now(),
	})
	if j := job(r, "f"); j.Segments != 0 || j.Redone != "a picture is missing" || j.Progress != 0 || j.Whole == "" {
		t.Errorf("whole: %+v", j)
	}
	apitest.WantParts(t, jobLog(r, "f"), "converted again in one piece", "discarded", "   1 convert   waiting for a node")
	begin(r, "f-whole")
	end(r, "f-whole")
	if j := job(r, "f"); j.Status != api.Completed || j.Progress != 100 || j.OutputFile != "f_converted.webm" {
		t.Errorf("done: %+v, want Status %q and Progress 100 and OutputFile \"f_converted.webm\"", j, api.Completed)
	}
	r.Do(apitest.Request{Method: "PATCH", Path: "/jobs/f", As: "ana", Body: api.JobChange{Priority: "low"}}).Want(409)
}

func TestJobOfALongFilmListsItsParts(t *testing.T) {
	suite.Slow(t)
	r := apitest.New(t)
	e := r.OpenEvents("/events", "ana")
	e.Next("stats")
	film(r, "long", 700)
	_, told := e.Next("job")
	if apitest.WantParts(t, told, `"segments":700`); len(told) > 1500 {
		t.Errorf("an event of %d bytes, want at most 1500", len(told))
	}
	var tasks []string
	for i := range 600 {
		tasks = append(tasks, fmt.Sprint("long-", i))
	}
	begin(r, tasks...)
	end(r, tasks[:599]...)
	log := jobLog(r, "long")
	if lines := strings.Count(log, "\n"); lines != 702+11 {
		t.Errorf("%d lines in\n%.1500s\nwant lines %v", lines, log, 702+11)
	}
	if j := job(r, "long"); len(j.Tasks) != 702 || j.SegmentsDone != 599 {
		t.Errorf("%d tasks, %d done, want 702 Tasks and j.SegmentsDone 599", len(j.Tasks), j.SegmentsDone)
	}
}

func TestQueuePositions(t *testing.T) {
	r := apitest.New(t)
	first, second := r.Queue("ana", "one.mp3"), r.Queue("ana", "two.mp3")
	places := func() [2]int { return [2]int{job(r, first).QueuePosition, job(r, second).QueuePosition} }
	if got, want := places(), [2]int{1, 2}; got != want {
		t.Errorf("places %v, want %v", got, want)
	}
	e := r.OpenEvents("/events", "ana")
	_, told := e.Next("queue")
	apitest.WantParts(t, told, quoted(first)+":1", quoted(second)+":2")
	r.Do(apitest.Request{Method: "PATCH", Path: "/jobs/" + first, As: "ana", Body: api.JobChange{Priority: "high"}}).Refused(403, "priority")
	r.Do(apitest.Request{Method: "PATCH", Path: "/jobs/" + first, As: "ana", Body: `{}`}).Refused(400, "priority")
	r.Do(apitest.Request{Method: "PATCH", Path: "/jobs/" + first, As: "ana", Body: `{"priority":"soon"}`}).Refused(400, "priority")
	r.Do(apitest.Request{Method: "PATCH", Path: "/jobs/" + first, As: "ana", Body: api.JobChange{Priority: "low"}}).Want(200)
	r.Clock.Advance(jobs.PositionsTTL)
	if got := places(); got != [2]int{2, 1} || job(r, first).Priority != "low" {
		t.Errorf("places %v, priority %s", got, job(r, first).Priority)
	}
	_, told = e.Next("queue")
	apitest.WantParts(t, told, quoted(first)+":2", quoted(second)+":1")
	root := r.Queue("root", "mine.mp3")
	r.Do(apitest.Request{Method: "PATCH", Path: "/jobs/" + root, As: "root", Body: api.JobChange{Priority: "high"}}).Want(200)
	r.Clock.Advance(jobs.PositionsTTL)
	if got, want := places(), [2]int{3, 2}; got != want {
		t.Errorf("behind an administrator's: places %v, want %v", got, want)
	}
}

func TestJobOfAFilmIsMasked(t *testing.T) {
	r := apitest.New(t)
	film(r, "f", 2)
	body := string(r.Do(apitest.Request{Method: "GET", Path: "/jobs"}).Want(200).Body)
	apitest.WantParts(t, body, `"segments":2`, `"queue_position":1`)
	if strings.Contains(body, "cover") {
		t.Errorf("what is in the file is shown to anybody: %s", body)
	}
}

func TestSeveralFilesAtOnce(t *testing.T) {
	r := apitest.New(t)
	r.Put("ana", "one.mp3", "1")
	r.Put("ana", "two.mp3", "2")
	c := &api.Client{Base: r.URL, Token: r.Token("ana")}
	list, err := c.ConvertAll(t.Context(), []string{"one.mp3", "none", "two.mp3"}, api.ConvertRequest{OutputFormat: "mp3", Priority: "low"})
	if err != nil || len(list) != 3 || list[0].JobID == "" || list[1].Error == "" ||
		list[1].JobID != "" || list[2].InputFile != "two.mp3" || list[2].JobID == "" {
		t.Fatalf("%v %+v", err, list)
	}
	job, err := c.Job(t.Context(), list[2].JobID)
	if err != nil || job.Priority != "low" || job.InputFile != "two.mp3" {
		t.Errorf("%v %+v, want Priority \"low\" and InputFile \"two.mp3\"", err, job)
	}
	if err := c.Cancel(t.Context(), job.ID); err != nil {
		t.Error(err)
	}
	if err := c.Retry(t.Context(), job.ID); err != nil {
		t.Error(err)
	}
	if err := c.SetPriority(t.Context(), job.ID, "normal"); err != nil {
		t.Error(err)
	}
	if text, err := c.JobLog(t.Context(), job.ID); err != nil || !strings.HasPrefix(text, "two.mp3 to mp3\n") {
		t.Errorf("%v %s, want the prefix \"two.mp3 to mp3\\n\"", err, text)
	}
	if p, err := c.Purposes(t.Context()); err != nil || len(p) != 1 || p[0].Name != "phone" {
		t.Errorf("%v %+v, want length 1 and p[0].Name \"phone\"", err, p)
	}
	// Without a leader the first refusal stands for all.
	r.Log.SetLeader(false)
	p := r.Do(apitest.Request{
		Method: "POST", Path: "/convert", As: "ana",
		Body: api.ConvertRequest{InputFiles: []string{"one.mp3", "two.mp3"}, OutputFormat: "mp3"},
	}).Want(503)
	if p.Header.Get("Retry-After") == "" {
		t.Error("503 without Retry-After")
	}
}

func TestWorkerStatsShowASuspendedNode(t *testing.T) {
	r := apitest.New(t)
	until := r.Clock.Now().Add(time.Minute)
	nodes := r.Mesh.Nodes()
	nodes[0].AsideUntil = until
	r.Mesh.Set(nodes...)
	for _, path := range []string{"/nodes", "/workers/stats"} {
		apitest.WantParts(t, string(r.Do(apitest.Request{Method: "GET", Path: path, As: "ana"}).Want(200).Body), `"aside_until":"2026-11-23T12:01:00Z"`)
	}
	r.Clock.Advance(time.Minute)
	for _, path := range []string{"/nodes", "/workers/stats"} {
		if body := string(r.Do(apitest.Request{Method: "GET", Path: path, As: "ana"}).Want(200).Body); strings.Contains(body, "aside") {
			t.Errorf("%s: %s", path, body)
		}
	}
}

func TestJobHasNoTimeLeftWhileItCannotAdvance(t *testing.T) {
	r := apitest.New(t)
	film(r, "f", 4)
	begin(r, "f-0")
	r.Clock.Advance(10 * time.Second)
	end(r, "f-0")
	if j := job(r, "f"); j.ETA != nil {
		t.Errorf("got %v s left while no task runs, want none", *j.ETA)
	}
	begin(r, "f-1")
	r.Progress.Speed = 2
	if j := job(r, "f"); j.ETA == nil {
		t.Error("got no time left while a task runs")
	}
	r.Mesh.SetUnready(state.Errorf(state.NoLeader, "no leader"))
	if j := job(r, "f"); j.ETA != nil || j.Speed != 0 || j.Progress == 0 {
		t.Errorf("got %+v without a majority, want progress but no time left and no speed", j)
	}
}

func TestWorkerStatsCountARunningFilmOnce(t *testing.T) {
	r := apitest.New(t)
	film(r, "f", 4)
	begin(r, "f-0", "f-1", "f-2")
	end(r, "f-0")
	sum := apitest.Read[api.WorkerStats](r.Do(apitest.Request{Method: "GET", Path: "/workers/stats"}).Want(200)).Summary
	if sum.Processing != 1 || sum.Success != 0 || sum.Failed != 0 {
		t.Errorf("got %+v, want one running conversion", sum)
	}
}
