package screen

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/httpapi/api"
)

func at(seconds int) time.Time { return time.Unix(int64(1000+seconds), 0) }

// mesh returns the nodes attic, desk and laptop in these states.
func mesh(states ...string) (nodes []api.NodeStatus) {
	for i, name := range []string{"attic", "desk", "laptop"} {
		nodes = append(nodes, api.NodeStatus{Name: name, State: states[i], Role: "voter", Slots: 1})
	}
	return nodes
}

// film returns a running job of an older node, which does not number segments. desk has the second one.
func film() api.Job {
	return api.Job{
		ID: "j", Status: "processing", Progress: 40, Segments: 3, SegmentsDone: 1, Speed: 2, FPS: 48, ExpectedSize: 20e6, ETA: new(30.0),
		Tasks: []api.Task{
			{ID: "a", Kind: "audio", State: "assigned", Node: "attic", Attempt: 1, Progress: 50, AssignedAt: at(10)},
			{ID: "1", Kind: "segment", State: "finished", Node: "laptop", Attempt: 1, Progress: 100, AssignedAt: at(10)},
			{ID: "2", Kind: "segment", State: "assigned", Node: "desk", Attempt: 1, Progress: 20, AssignedAt: at(12)},
			{ID: "3", Kind: "segment", State: "waiting"},
			{ID: "z", Kind: "assembly", State: "blocked"},
		},
	}
}

// filmWithoutDesk returns that job after desk has died. An empty successor means that the segment waits.
func filmWithoutDesk(successor string) api.Job {
	job := film()
	task := &job.Tasks[2]
	task.State, task.Progress, task.Attempts = "waiting", 0, []api.Attempt{{Number: 1, Node: "desk", Cause: "lost", Ended: at(18)}}
	if successor != "" {
		task.State, task.Node, task.Attempt, task.AssignedAt = "assigned", successor, 2, at(19)
	}
	return job
}

// filmBoard returns a board 20 seconds after the start, with a film that was uploaded at 10 MB/s.
func filmBoard() (*Board, *File) {
	b := &Board{Transfers: true, Batch: Batch{Began: at(0), Files: 1, Bytes: 100e6}}
	f := b.File("in/film.mkv", "film.mkv", 100e6)
	f.Upload.Advance(0, 100e6, at(0))
	f.Upload.Advance(100e6, 100e6, at(10))
	b.SetNodes(mesh("alive", "alive", "alive"))
	b.SetJob(f, film(), at(20))
	return b, f
}

func shown(b *Board, width, height int) string {
	return unstyled(strings.Join(b.Lines(at(20), width, height), "\n"))
}

func TestBoardLayout(t *testing.T) {
	for _, tc := range []struct {
		name          string
		width, height int
		files         int
		want          string
	}{
		{"a usual terminal", 79, 23, 1, `
film.mkv  ━━━━━━━━────────────  40%  0:32 left
48 fps, 2.0x, 100 MB to about 20 MB
3 2 ·
Node of each segment: done  redone  running  node down  · waiting

  Upload    ━━━━━━━━━━ done     100 MB
  Video     ━━━━────── 40%      1 of 3 segments, on desk
  Audio     ━━━━━───── 50%      on attic
  Merge     ────────── waiting
  Download  ────────── waiting

  NODE    STATE    DONE  WORKING ON
1 attic   online      0  the audio     ━━━━━───── 10 s
2 desk    online      0  segment 2     ━━──────── 8 s
3 laptop  online      1`},
		{"a small one keeps the busy nodes", 39, 6, 1, `
film.mkv  ━───  40%  0:32 left
48 fps, 2.0x, 100 MB to about 20 MB
1 of 3 segments, audio 50%
  NODE  STATE    WORKING ON (+1 node)
1 attic online   the audio
2 desk  online   segment 2`},
		{"a folder", 79, 23, 4, `
0 of 4 files  ━━──────────────────  10%  3:00 left
48 fps, 400 MB to about 80 MB
film.mkv:
3 2 ·
Node of each segment: done  redone  running  node down  · waiting

  film.mkv  ━━━━──────  40%  1 of 3 segments, audio 50%, 0:32 left

  NODE    STATE    DONE  WORKING ON
1 attic   online      0  the audio of film.mkv ━━━━━───── 10 s
2 desk    online      0  segment 2 of film.mkv ━━──────── 8 s
3 laptop  online      1`},
	} {
		b, _ := filmBoard()
		b.Batch.Files, b.Batch.Bytes = tc.files, int64(tc.files)*100e6
		if got := shown(b, tc.width, tc.height); got != tc.want[1:] {
			t.Errorf("%s: got\n%s\nwant%s", tc.name, got, tc.want)
		}
	}
}

func TestBoardFollowsTheMesh(t *testing.T) {
	for name, tc := range map[string]struct {
		change func(*Board, *File)
		want   string // in the lines, with single spaces
		events []string
	}{
		"a node dies": {func(b *Board, f *File) { b.SetNodes(mesh("alive", "dead", "alive")) },
			"2 desk offline 0 segment 2 interrupted", []string{"desk is offline."}},
		"a node is suspected": {func(b *Board, f *File) { b.SetNodes(mesh("alive", "suspect", "alive")) }, "2 desk no reply", nil},
		"a node is removed": {func(b *Board, f *File) { b.SetNodes(mesh("alive", "alive", "alive")[:2]) },
			"3 laptop offline 1", []string{"laptop is offline."}},
		"a node joins": {func(b *Board, f *File) {
			b.SetNodes(append(mesh("alive", "alive", "alive"), api.NodeStatus{Name: "aaa", State: "alive", Slots: 1, Tasks: 1}))
		}, "3 laptop online 1 4 aaa online 0 other jobs", nil},
		"its segment waits": {func(b *Board, f *File) { b.SetJob(f, filmWithoutDesk(""), at(20)) }, "0 segment 2 waits for another node", nil},
		"another takes over, and the nodes cannot be listed": {func(b *Board, f *File) {
			b.forgetNodes()
			b.SetJob(f, filmWithoutDesk(""), at(19))
			b.SetJob(f, filmWithoutDesk("laptop"), at(20))
			b.SetJob(f, filmWithoutDesk("laptop"), at(20))
		}, "2 desk offline 0 laptop took over segment 2", []string{"laptop takes over segment 2 from desk."}},
		"a segment has only waited for the upload": {func(b *Board, f *File) {
			job := filmWithoutDesk("laptop")
			job.Tasks[2].Attempts[0].Reason = api.AwaitedUpload
			b.SetJob(f, job, at(20))
		}, "laptop online 1 segment 2", nil},
		"the audio is checked": {func(b *Board, f *File) {
			job := film()
			job.Tasks[0].Phase, job.Tasks[0].PhaseProgress = api.PhaseCheck, 40
			b.SetJob(f, job, at(20))
		}, "checking 40%, on attic", nil},
		"the file is read before its job exists": {func(b *Board, f *File) { *f = File{name: "film.mkv", Read: 30} }, "reading the file 30%", nil},
		"the lane outlasts its file": {func(b *Board, f *File) {
			job := filmWithoutDesk("laptop")
			job.ID, job.Status, job.Tasks[2].State = "other", api.Completed, "finished"
			b.SetJob(f, job, at(20))
			b.Remove("in/film.mkv")
			b.File("in/next.mkv", "next.mkv", 1)
		}, "0 laptop took over segment 2 3 laptop online 2", nil},
		"a node returns and works again": {func(b *Board, f *File) {
			b.SetNodes(mesh("alive", "dead", "alive"))
			b.SetNodes(mesh("alive", "alive", "alive"))
			job := filmWithoutDesk("")
			job.Tasks[3] = api.Task{ID: "3", Kind: "segment", State: "finished", Node: "desk", AssignedAt: at(19)}
			b.SetJob(f, job, at(20))
		}, "2 desk online 1 3 laptop", []string{"desk is offline.", "desk is back online."}},
		"the majority is lost": {func(b *Board, f *File) { b.SetNodes(mesh("alive", "suspect", "suspect")) },
			"No majority: 1 of 3 voters online, 2 needed.", nil},
		"the mesh is silent": {func(b *Board, f *File) { f.Upload = Transfer{}; b.SetJob(f, film(), at(5)) },
			"40% no update for 0:15 100 MB to about 20 MB", nil},
		"the job is queued": {func(b *Board, f *File) { b.SetJob(f, api.Job{ID: "k", QueuePosition: 2}, at(20)) }, "0% number 2 in the queue", nil},
		"the job starts over": {func(b *Board, f *File) {
			b.SetJob(f, api.Job{ID: "j", Redone: "Why.", Tasks: []api.Task{{Kind: "segment", State: "dropped"}, {Kind: "convert", State: "waiting"}}}, at(20))
		}, "100 MB Convert ────────── waiting Download", []string{"Starting film.mkv again: Why."}},
	} {
		b, f := filmBoard()
		tc.change(b, f)
		if got := shown(b, 79, 23); !strings.Contains(strings.Join(strings.Fields(got), " "), tc.want) {
			t.Errorf("%s: got\n%s\nwant %q in it", name, got, tc.want)
		}
		if got := b.TakeEvents(); !slices.Equal(got, tc.events) {
			t.Errorf("%s: got the events %q, want %q", name, got, tc.events)
		}
	}
}

func TestBoardCountsTransfersInTheTimeLeft(t *testing.T) {
	transfer := func(from, to int64) (t Transfer) {
		t.Advance(from, 100e6, at(10))
		t.Advance(to, 100e6, at(20))
		return t
	}
	completed := api.Job{ID: "j", Status: api.Completed, Progress: 100, OutputSize: 100e6}
	for name, tc := range map[string]struct {
		upload, download Transfer
		job              api.Job
		want             string
	}{
		"nothing is known": {want: "0%, reading"},
		"a resumed upload": {upload: transfer(50e6, 60e6), want: "0%, upload 60%, at least 0:40 left"},
		"the upload is slower than the conversion": {upload: transfer(0, 10e6), job: film(),
			want: "40%, upload 10%, 1 of 3 segments, audio 50%, 1:50 left, 48 fps, 2.0x, 100 MB to about 20 MB"},
		"the mesh had the file": {job: film(), want: "40%, 1 of 3 segments, audio 50%, 0:30 left, 48 fps, 2.0x, 100 MB to about 20 MB"},
		"the download":          {download: transfer(0, 25e6), job: completed, want: "100%, download 25%, 0:30 left, 100 MB to 100 MB"},
	} {
		b := Board{Transfers: true}
		f := b.File("", "a.mkv", 100e6)
		b.SetJob(f, tc.job, at(20))
		f.Upload, f.Download = tc.upload, tc.download
		if got := strings.Join(b.Summary(at(20)), "\n"); got != "a.mkv: "+tc.want {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}

func TestBoardFitsAnyTerminal(t *testing.T) {
	const hostile = "千と千尋の神隠し 🎬\x1b[2J\n\u202e\u009b\xff and a very long rest of the name, longer than a terminal is wide.mkv"
	job := filmWithoutDesk("attic")
	for i := range 500 {
		job.Tasks = append(job.Tasks, api.Task{ID: fmt.Sprint("s", i), Kind: "segment", State: "assigned", Node: fmt.Sprint(hostile, i%50)})
	}
	for _, files := range []int{1, 9} {
		b := Board{Transfers: true, Batch: Batch{Files: files}}
		for i := range files {
			b.SetJob(b.File(fmt.Sprint(i), hostile, 0), job, at(20))
		}
		for _, size := range [][2]int{{0, 0}, {1, 1}, {10, 2}, {39, 5}, {79, 23}, {300, 90}} {
			lines := b.Lines(at(20), size[0], size[1])
			text := unstyled(strings.Join(lines, "\n"))
			wrong := func(line string) bool { return widthOf(line) > size[0] || unstyled(line) != Printable(unstyled(line)) }
			if len(lines) > size[1] || slices.ContainsFunc(lines, wrong) {
				t.Errorf("%d files do not fit %v:\n%s", files, size, text)
			}
			if size[0] >= 39 && !strings.Contains(text, "attic took over") {
				t.Errorf("%d files in %v lack the lane of the dead node:\n%s", files, size, text)
			}
		}
		for _, line := range b.Summary(at(20)) {
			if line != Printable(line) {
				t.Errorf("the plain line %q has control characters", line)
			}
		}
	}
}

func TestSegmentsAreNumberedFromOne(t *testing.T) {
	job := film()
	job.Tasks[3].Segment = 7
	var got []int
	for _, task := range job.Tasks {
		got = append(got, SegmentNumber(job, task))
	}
	if want := []int{0, 1, 2, 7, 0}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
