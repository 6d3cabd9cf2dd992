package demo

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"malla/httpapi/api"
	"malla/httpapi/cli/screen"
	"malla/node/ffmpeg"
	"malla/node/nodetest/suite"
)

func TestDemoCosts(t *testing.T) {
	at := func(s int) time.Time { return time.Unix(int64(1000+s), 0) }
	fail := func(kind condition, from, to int) *failure {
		return &failure{node: "node1", kind: kind, began: at(from), ended: at(to)}
	}
	kept := api.Task{Node: "node1", AssignedAt: at(0), FinishedAt: at(20)}
	moved := api.Task{Node: "node2", AssignedAt: at(11), FinishedAt: at(20), Attempts: []api.Attempt{{Node: "node1", Began: at(0), Ended: at(10)}}}
	for name, tc := range map[string]struct {
		task     api.Task
		failures []*failure
		want     []cost
		others   int
	}{
		"another node takes over":        {moved, []*failure{fail(killed, 3, 15)}, []cost{{1, 3 * time.Second, at(10)}}, 0},
		"each quick restart loses work":  {kept, []*failure{fail(killed, 3, 4), fail(killed, 6, 7)}, []cost{{tasks: 1, work: 3 * time.Second}, {tasks: 1, work: 2 * time.Second}}, 0},
		"a short pause loses nothing":    {kept, []*failure{fail(paused, 3, 4)}, []cost{{}}, 0},
		"a pause does not count as work": {moved, []*failure{fail(paused, 1, 3), fail(paused, 4, 15)}, []cost{{}, {1, 2 * time.Second, at(10)}}, 0},
		"a later failure is not blamed":  {moved, []*failure{fail(killed, 12, 15)}, []cost{{}}, 1},
	} {
		got, others := costs(api.Job{Tasks: []api.Task{tc.task}}, tc.failures)
		if !slices.Equal(got, tc.want) || others != tc.others {
			t.Errorf("%s: got %v and %d others, want %v and %d", name, got, others, tc.want, tc.others)
		}
	}
}

func TestDemoFilmGrowsWithTheProcessorsThatNodesUse(t *testing.T) {
	for processors, want := range map[int]int{1: 80, 2: 160, 32: 400} {
		if got := filmSeconds(Config{Nodes: 5, Duration: 40 * time.Second}, processors, time.Second/2); got != want {
			t.Errorf("%d processors: got %d s, want %d", processors, got, want)
		}
	}
}

func TestDemoScreenFitsAnyTerminal(t *testing.T) {
	s := state{token: "t", selected: 8, job: api.Job{ID: "j", InputFile: "a\x1b[2J\nb.mp4"}, report: make([]string, 30), events: make([]string, 50)}
	for i := range maxNodes {
		s.nodes = append(s.nodes, &node{name: fmt.Sprint("node", i+1), is: running})
	}
	for i := range 500 {
		s.job.Tasks = append(s.job.Tasks, api.Task{ID: fmt.Sprint(i), Kind: "segment", State: "assigned", Node: "node9"})
	}
	styles := regexp.MustCompile("\x1b\\[\\d*m")
	for _, size := range [][2]int{{1, 1}, {10, 2}, {40, 6}, {80, 24}, {300, 90}} {
		for _, s.idle = range []bool{false, true} {
			text := styles.ReplaceAllString(strings.Join(s.screen(size[0], size[1]), "\n"), "")
			lines := strings.Split(text, "\n")
			wrong := func(l string) bool { return utf8.RuneCountInString(l) > size[0] || l != screen.Printable(l) }
			if len(lines) != size[1] || slices.ContainsFunc(lines, wrong) {
				t.Errorf("%v does not fit:\n%s", size, text)
			}
			if size[0] >= 40 && !(strings.Contains(text, "> node9") && strings.Contains(text, "q quit")) {
				t.Errorf("%v lacks the selected node or the keys:\n%s", size, text)
			}
		}
	}
}

func TestDemoScreenShowsAllOfALongEvent(t *testing.T) {
	s := state{nodes: []*node{{name: "node1"}}, began: time.Now()}
	s.updateJob(api.Job{Whole: "The film is converted in one piece. Some of its pictures have no time."})
	if text, want := strings.Join(s.screen(80, 24), "\n"), "have no time."; !strings.Contains(text, want) {
		t.Errorf("the reason is cut off:\n%s\nwant %q in it", text, want)
	}
}

func TestDemoCountsNodesThatTheUserAdded(t *testing.T) {
	s := state{nodes: []*node{{name: "node1", is: running}, {name: "node2", is: killed}}}
	for added, want := range map[string]bool{"alive": false, "dead": true} {
		s.updateNodes([]api.NodeStatus{{Name: "node1", Role: "leader"}, {Name: "node2", Role: "voter"}, {Name: "mine", Role: "voter", State: added}})
		if s.lacksMajority() != want {
			t.Errorf("the third voter is %s: got %q", added, s.statusLine())
		}
	}
	if got := s.markOf("mine").Symbol; got != "+" {
		t.Errorf("its segment is shown as %q", got)
	}
}

func TestDemoRefusesAWrongOutput(t *testing.T) {
	suite.Long(t)
	r, err := ffmpeg.New(t.Context(), ffmpeg.Config{})
	must(t, err)
	generate := func(fps, seconds int) string {
		path := filepath.Join(t.TempDir(), "film.mp4")
		_, err := r.Render(t.Context(), path, ffmpeg.Pattern{Width: 160, Height: 90, FPS: fps, Seconds: seconds, Preset: "ultrafast"})
		must(t, err)
		return path
	}
	in, err := openFilm(t.Context(), r, generate(20, 2))
	must(t, err)
	if lines, err := compare(t.Context(), r, in, in.path); err != nil || !strings.Contains(lines[0], " 40 frames") {
		t.Errorf("the film itself: got %q, %v, want \" 40 frames\" in lines[0]", lines, err)
	}
	data, err := os.ReadFile(in.path)
	must(t, err)
	clear(data[len(data)/2:][:3000])
	damaged := filepath.Join(t.TempDir(), "damaged.mp4")
	must(t, os.WriteFile(damaged, data, 0o600))
	for want, path := range map[string]string{"has 38 frames": generate(19, 2), "lasts 4.0 s": generate(10, 4), "does not decode": damaged} {
		if _, err := compare(t.Context(), r, in, path); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
