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
)

func TestJobOnTheWire(t *testing.T) {
	r := apitest.New(t)
	job := r.Queue("ana", "take <b>one.wav")
	keys := func() map[string]any {
		return apitest.Read[struct{ Jobs []map[string]any }](r.Do(apitest.Request{Method: "GET", Path: "/jobs", As: "ana"}).Want(200)).Jobs[0]
	}
	pending := keys()
	if pending["status"] != "pending" || pending["progress"] != 0.0 || pending["assigned_worker"] != nil ||
		pending["owner"] != "ana" || pending["created_at"] != "2026-11-23T12:00:00Z" {
		t.Errorf("pending: %v", pending)
	}
	if o, ok := pending["options"].(map[string]any); !ok || len(o) != 0 {
		t.Errorf("options: %v", pending["options"])
	}
	r.Clock.Advance(2 * time.Second)
	r.Assign(job)
	r.Progress.Set(0.42424)
	running := keys()
	if running["status"] != "processing" || running["progress"] != 42.42 || running["assigned_worker"] != "worker_a" ||
		running["worker_id"] != "worker_a" || running["started_at"] != "2026-11-23T12:00:02Z" {
		t.Errorf("running: %v", running)
	}
	r.Clock.Advance(1234 * time.Millisecond)
	r.Finish(job, "out")
	ended := keys()
	in := float64(len("sound of take <b>one.wav"))
	if ended["status"] != "completed" || ended["progress"] != 100.0 || ended["duration_seconds"] != 1.23 ||
		ended["output_file"] != "take <b>one_converted.mp3" ||
		ended["input_size_bytes"] != in || ended["output_size_bytes"] != 3.0 || ended["size_reduction_percent"] != api.Round2(100*(in-3)/in) {
		t.Errorf("ended: %v", ended)
	}
	one := apitest.Read[api.Job](r.Do(apitest.Request{Method: "GET", Path: "/jobs/" + job, As: "ana"}).Want(200))
	if len(one.Tasks) != 1 || one.Tasks[0].Node != "worker_a" || one.Tasks[0].State != "finished" || one.Tasks[0].Progress != 100 || one.Attempt != 1 {
		t.Errorf("tasks: %+v", one.Tasks)
	}
	r.Do(apitest.Request{Method: "DELETE", Path: "/jobs/" + job, As: "ana"}).Want(409)

	other := r.Queue("ana", "two.wav")
	r.Do(apitest.Request{Method: "GET", Path: "/jobs/" + other, As: "bob"}).Want(404)
	r.Do(apitest.Request{Method: "DELETE", Path: "/jobs/" + other, As: "bob"}).Want(404)
	r.Do(apitest.Request{Method: "DELETE", Path: "/jobs/" + other, As: "ana"}).Want(200)
	canceled := keys()
	if canceled["status"] != "failed" || canceled["canceled"] != true || canceled["error"] == "" || canceled["error_code"] != "canceled" {
		t.Errorf("canceled: %v, want canceled[\"status\"] \"failed\" and canceled[\"canceled\"] %v and canceled[\"error\"] not empty", canceled, true)
	}
	if failed := r.Do(apitest.Request{Method: "GET", Path: "/jobs?status=failed&limit=1", As: "ana"}); !strings.Contains(string(failed.Body), other) {
		t.Errorf("failed jobs: %s, want %q in it", failed.Body, other)
	}
	if asked := r.Progress.Asked; asked != 1 {
		t.Errorf("the nodes were asked %d times for progress, want 1", asked)
	}
}

func TestJobsInParts(t *testing.T) {
	r := apitest.New(t)
	var all []string
	for _, name := range []string{"one.wav", "two.wav", "three.wav", "four.wav", "five.wav"} {
		all = append([]string{r.Queue("ana", name)}, all...)
	}
	type part struct {
		Jobs []api.Job
		Next string
	}
	for _, query := range []string{"", "&status=pending"} {
		var got []string
		for cursor := ""; len(got) < len(all); {
			list := apitest.Read[part](r.Do(apitest.Request{Method: "GET", Path: "/jobs?limit=2" + query + "&cursor=" + cursor, As: "ana"}).Want(200))
			for _, j := range list.Jobs {
				got = append(got, j.ID)
			}
			if cursor = list.Next; cursor == "" {
				break
			}
		}
		if !slices.Equal(got, all) {
			t.Errorf("%q: %v, want %v", query, got, all)
		}
	}
	if whole := apitest.Read[part](r.Do(apitest.Request{Method: "GET", Path: "/jobs?limit=5", As: "ana"}).Want(200)); len(whole.Jobs) != 5 || whole.Next != "" {
		t.Errorf("the whole: %d, then %q, want 5 Jobs and whole.Next empty", len(whole.Jobs), whole.Next)
	}
	r.Do(apitest.Request{Method: "GET", Path: "/jobs?cursor=x", As: "ana"}).Refused(400, "cursor")
}

func TestMaskedJobs(t *testing.T) {
	r := apitest.New(t)
	job := r.Queue("ana", `"><img src=x onerror=alert(1)>.wav`)
	r.Queue("ana", "x.<script>")
	r.Assign(job)
	r.Log.Must(t, failTask(job, "the file "+quoted("private.wav")+" is broken", r.Clock.Now()))
	for _, h := range [][]string{nil, {"Authorization", "Bearer nonsense"}} {
		body := string(r.Do(apitest.Request{Method: "GET", Path: "/jobs", Header: h}).Want(200).Body)
		for _, private := range []string{"ana", "img", "script", "private", "onerror", "<", "take"} {
			if strings.Contains(body, private) {
				t.Errorf("%q is shown to anybody: %s", private, body)
			}
		}
		if !strings.Contains(body, `"input_file":"•••.wav"`) || !strings.Contains(body, `"error":"the conversion failed"`) || !strings.Contains(body, job) {
			t.Errorf("masked jobs are %s", body)
		}
	}
	if body := string(r.Do(apitest.Request{Method: "GET", Path: "/jobs", As: "bob"}).Want(200).Body); body != `{"jobs":[]}`+"\n" {
		t.Errorf("another user sees %s, want %q", body, `{"jobs":[]}`+"\n")
	}
}

func quoted(s string) string { return fmt.Sprintf("%q", s) }

func failTask(job, reason string, at time.Time) state.Command {
	return state.FailTask{Task: state.TaskID(job + "-t"), Attempt: 1, Reason: reason, Final: true, At: at}
}

func TestJobShowsNoIDOfARemovedNode(t *testing.T) {
	r := apitest.New(t)
	job := r.Queue("ana", "a.wav")
	r.Log.Must(t, state.AssignTasks{Assignments: []state.Assignment{{Task: state.TaskID(job + "-t"), Node: "n2"}}, At: r.Clock.Now()})
	r.Finish(job, "out")
	r.Log.Must(t, state.RemoveNode{ID: "n2", At: r.Clock.Now()})

	got := apitest.Read[api.Job](r.Do(apitest.Request{Method: "GET", Path: "/jobs/" + job, As: "ana"}).Want(200))
	if got.WorkerID != "removed node" || got.Tasks[0].Node != "removed node" {
		t.Errorf("got %q for the job and %q for its task, want removed node", got.WorkerID, got.Tasks[0].Node)
	}
}
