package schedule

import (
	"cmp"
	"container/heap"
	"fmt"
	"hash/fnv"
	"math"
	"slices"
	"testing"
	"time"

	"malla/blobs"
	"malla/cluster/state"
)

// Measured on small meshes of real nodes, and taken for constants here.
const (
	overhead  = 60 * time.Millisecond // of a task beside its encoding: input, output, report
	agreement = 10 * time.Millisecond // of a plan: planning, the log, and its worker noticing
	detection = 5 * time.Second       // of a death, by gossip; the grace time runs meanwhile
	spread    = 0.25                  // encoding takes so much more or less than expected
)

// A simulation runs a mesh of many nodes in no time: real state, real plans,
// and events in the order of a clock of its own.
type simulation struct {
	*mesh
	nodes   []*simNode
	turns   Usage
	events  events
	planned bool // a plan is on its way
	began   map[state.TaskID]time.Time
	inHand  int // tasks that a dead node had begun

	timer     Timer
	timing    *Timing
	ending    map[state.TaskID]bool
	pollEvery time.Duration
	bias      float64 // by which all costs are wrong; 0: none
	lookahead float64 // see [simNode.progress]

	duplicates int
}

// simNode is a node that keeps to the worker's part of the lanes.
type simNode struct {
	Node
	slow    float64 // takes so many times as long
	dead    bool
	known   bool // the leader has noticed its death
	running []*simTask
	queue   []*simTask                    // that wait for a slot
	at      time.Time                     // up to which its tasks have advanced
	changes int                           // tells outdated events
	claims  func(seconds float64) float64 // the progress that it reports; nil: the real one
}

type simTask struct {
	state.Task
	began      time.Time
	work, done float64 // seconds of a slot
	fetch      float64 // bytes that have yet to arrive
}

func newSimulation(t testing.TB, nodes, slots int) *simulation {
	s := &simulation{mesh: newMesh(t), began: map[state.TaskID]time.Time{}, pollEvery: 5 * time.Second}
	for i := range nodes {
		id := fmt.Sprintf("n%02d", i)
		s.do(state.RegisterNode{ID: state.NodeID(id), Name: id, Level: state.Level, At: now})
		s.nodes = append(s.nodes, &simNode{Node: Node{ID: state.NodeID(id), Slots: slots}, slow: 1})
	}
	s.do(state.RaiseLevel{To: state.Level})
	return s
}

type event struct {
	at    time.Time
	order int
	do    func()
}

type events []event

func (h events) Len() int      { return len(h) }
func (h events) Swap(i, j int) { h[i], h[j] = h[j], h[i] }
func (h events) Less(i, j int) bool {
	return cmp.Or(h[i].at.Compare(h[j].at), cmp.Compare(h[i].order, h[j].order)) < 0
}
func (h *events) Push(x any) { *h = append(*h, x.(event)) }
func (h *events) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}

func (s *simulation) after(d time.Duration, do func()) {
	s.index++ // orders what happens at the same time; the log may have gaps
	heap.Push(&s.events, event{s.at.Add(d), int(s.index), do})
}

// run goes on until nothing happens any more or the time is over, and returns
// how long that took on the mesh's clock.
func (s *simulation) run(most time.Duration) time.Duration {
	s.change()
	s.after(s.pollEvery, s.watch)
	for len(s.events) > 0 {
		e := heap.Pop(&s.events).(event)
		if e.at.Sub(now) > most {
			break
		}
		s.at = e.at
		e.do()
		if s.over() {
			break
		}
	}
	return s.at.Sub(now)
}

func (s *simulation) over() bool {
	for _, st := range []state.JobState{state.Queued, state.Running} {
		for range s.s.View().JobsIn(st) {
			return false
		}
	}
	return true
}

// fleet is the mesh as its leader sees it.
func (s *simulation) fleet() Mesh {
	m := Mesh{Turns: &s.turns, Timing: s.timing, Ending: s.ending, BuildMask: func(uint64, string) uint64 { return 0xf }}
	for _, n := range s.nodes {
		if record, _ := s.s.View().Worker(n.ID); !n.dead || n.Helper && !n.known {
			n.Pace = StoredPace(record, s.at)
			m.Nodes = append(m.Nodes, n.Node)
		}
	}
	return m
}

// change has the leader plan, as after every change of the state.
func (s *simulation) change() {
	if s.planned {
		return
	}
	s.planned = true
	s.after(agreement, func() {
		s.planned = false
		v := s.s.View()
		plan := Plan(v, s.fleet(), s.at)
		if len(plan) == 0 {
			return
		}
		s.do(state.AssignTasks{Assignments: plan, At: s.at})
		s.turns.Record(v, plan, s.at)
		for _, a := range plan {
			if a.Beside != 0 {
				s.duplicates++
			}
			s.follow(s.node(a.Node))
		}
		s.change()
	})
}

func (s *simulation) node(id state.NodeID) *simNode {
	i := slices.IndexFunc(s.nodes, func(n *simNode) bool { return n.ID == id })
	return s.nodes[i]
}

// follow is a worker that compares its tasks with the state.
func (s *simulation) follow(n *simNode) {
	if n.dead {
		return
	}
	n.advance(s.at)
	mine := slices.Collect(s.s.View().TasksOn(n.ID))
	gone := func(task *simTask) bool {
		return !slices.ContainsFunc(mine, func(k *state.Task) bool { return idOf(k) == idOf(&task.Task) })
	}
	n.running, n.queue = slices.DeleteFunc(n.running, gone), slices.DeleteFunc(n.queue, gone)
	for _, k := range mine {
		if !slices.ContainsFunc(slices.Concat(n.running, n.queue), func(task *simTask) bool { return idOf(k) == idOf(&task.Task) }) {
			n.queue = append(n.queue, s.receive(n, k))
		}
	}
	n.queue = slices.DeleteFunc(n.queue, func(task *simTask) bool { return n.count(task.Queue()) < n.Slots && s.begin(n, task) })
	for _, task := range n.queue {
		if task.Queue() != state.QuickQueue && !n.Helper {
			s.t.Errorf("%v: %s runs %d long tasks and gets %s", s.at.Sub(now), n.ID, n.Slots, task.ID)
		}
	}
	s.awaitNext(n)
}

func (s *simulation) receive(n *simNode, k *state.Task) *simTask {
	task := &simTask{Task: *k, work: overhead.Seconds() + encoding(k).Seconds()*n.slow*cmp.Or(s.bias, 1)}
	if job, _ := s.s.View().Job(k.Job); n.Helper {
		if task.fetch = float64(k.Reads); k.Kind == state.Convert {
			task.fetch = float64(job.Input.Content.Blob.Size)
		}
	}
	return task
}

func (n *simNode) count(lane state.TaskQueue) int {
	return len(slices.DeleteFunc(slices.Clone(n.running), func(k *simTask) bool { return k.Queue() != lane }))
}

// encoding is how long a task really takes: what it was expected to, more or
// less, and the same at every try.
func encoding(k *state.Task) time.Duration {
	h := fnv.New32a()
	h.Write([]byte(k.ID))
	r := float64(h.Sum32()%1000)/999*2 - 1
	return time.Duration(cost(k) * (1 + spread*r) * float64(time.Second))
}

func (s *simulation) begin(n *simNode, task *simTask) bool {
	task.began = s.at
	n.running = append(n.running, task)
	if _, again := s.began[task.ID]; !again {
		s.began[task.ID] = s.at
	}
	return true
}

// speed returns the bytes that a task fetches in a second or, once it has them, the work that it does. Tasks share the line, and
// whole videos the processors.
func (n *simNode) speed(task *simTask) float64 {
	fetching, encoding := 0.0, 0.0
	for _, k := range n.running {
		if k.fetch > 0 {
			fetching++
		} else {
			encoding++
		}
	}
	switch {
	case task.fetch > 0:
		return n.Line / fetching
	case task.Video:
		return math.Pow(min(float64(n.Slots)/encoding, 8), 0.8)
	}
	return 1
}

func (n *simNode) advance(to time.Time) {
	var speeds []float64
	for _, task := range n.running {
		speeds = append(speeds, n.speed(task))
	}
	for i, task := range n.running {
		if step := speeds[i] * to.Sub(n.at).Seconds(); task.fetch > 0 {
			task.fetch = max(0, task.fetch-step)
		} else {
			task.done += step
		}
	}
	n.at = to
}

// awaitNext lets a node run until one of its tasks has its input, or ends.
func (s *simulation) awaitNext(n *simNode) {
	n.changes++
	next, changes := math.Inf(1), n.changes
	for _, task := range n.running {
		next = min(next, cmp.Or(task.fetch, task.work-task.done)/n.speed(task))
	}
	if len(n.running) == 0 {
		return
	}
	s.after(time.Duration(max(0, next)*float64(time.Second))+time.Microsecond, func() {
		if n.dead || n.changes != changes {
			return
		}
		n.advance(s.at)
		if i := slices.IndexFunc(n.running, func(task *simTask) bool { return task.done >= task.work }); i >= 0 {
			s.finishTask(n.running[i])
		}
		s.follow(n)
	})
}

func (s *simulation) finishTask(task *simTask) {
	k, _ := s.s.View().Task(task.ID)
	sum := blobs.RefOf([]byte(task.ID))
	if odd := s.oddSegments(&k); len(odd) > 0 {
		s.do(state.RedoParts{Task: task.ID, Attempt: task.Attempt, Parts: odd, At: s.at})
	} else {
		s.do(state.FinishTask{Task: task.ID, Attempt: task.Attempt, Began: task.began, At: s.at, Media: "out-" + state.MediaID(task.ID),
			Output: state.Content{Blob: blobs.Blob{Ref: sum, Size: 3, SHA256: sum}}})
	}
	if k.IsDuplicated() {
		s.follow(s.node(k.AsAttempt(task.Attempt).Duplicate.Node))
	}
	s.change()
}

// oddSegments returns those that an assembly cannot join with the one that began last.
func (s *simulation) oddSegments(assembly *state.Task) (odd []state.TaskID) {
	if assembly.Kind != state.Assembly {
		return nil
	}
	segments := slices.DeleteFunc(slices.Collect(s.s.View().TasksOf(assembly.Job)), func(k *state.Task) bool { return k.Kind != state.Segment })
	last := slices.MaxFunc(segments, func(a, b *state.Task) int { return a.AssignedAt.Compare(b.AssignedAt) })
	for _, k := range segments {
		if s.node(k.Node).Builds != s.node(last.Node).Builds {
			odd = append(odd, k.ID)
		}
	}
	return odd
}

// kill ends a node without a word.
func (s *simulation) kill(n *simNode) {
	n.dead = true
	s.inHand += len(n.running)
	s.after(detection, func() {
		n.known = true
		var lost []state.Release
		for k := range s.s.View().TasksOn(n.ID) {
			lost = append(lost, state.Release{Task: k.ID, Attempt: k.Attempt, Cause: state.Lost, Forgive: true})
		}
		s.do(state.ReleaseTasks{Releases: lost, At: s.at})
		s.change()
	})
}

// watch is the leader's poll.
func (s *simulation) watch() {
	heard := Reports{}
	for _, n := range s.nodes {
		if !n.dead {
			s.follow(n)
			heard[n.ID] = n.progress(s.lookahead)
		}
	}
	s.ending = heard.Ending()
	s.timing = s.timer.Measure(s.s.View(), s.fleet(), heard, s.at)
	if paces := s.timing.Changes(s.s.View(), s.at); len(paces) > 0 {
		s.do(state.RecordPaces{Paces: paces, At: s.at})
	}
	if behind := Overtaken(s.s.View(), s.fleet(), s.at); len(behind) > 0 {
		s.do(state.ReleaseTasks{Releases: behind, At: s.at})
		for _, n := range s.nodes {
			s.follow(n)
		}
	}
	s.change()
	s.after(s.pollEvery, s.watch)
}

// progress returns what a node reports. An encoder shows nothing while it looks ahead for so many seconds of cost.
func (n *simNode) progress(lookahead float64) map[state.TaskID]Progress {
	all := map[state.TaskID]Progress{}
	for _, task := range n.queue {
		all[task.ID] = Progress{Waiting: true}
	}
	for _, task := range n.running {
		all[task.ID] = Progress{Fraction: max(0, task.done/task.work-lookahead/cost(&task.Task)), Moved: int64(1e6*task.done - task.fetch)}
		if n.claims != nil {
			all[task.ID] = Progress{Fraction: n.claims(n.at.Sub(task.began).Seconds()), Moved: n.at.Unix()}
		}
	}
	return all
}

// twoHours queues a film of two hours in 720p, VP9: 24,000 processor seconds in
// so many segments, the audio first, and the assembly.
func (s *simulation) twoHours(user, job string, segments int) {
	s.t.Helper()
	tasks := []state.NewTask{{ID: state.TaskID(job + "-audio"), Kind: state.Audio, Cost: 60}}
	for i := range segments {
		tasks = append(tasks, state.NewTask{ID: state.TaskID(fmt.Sprint(job, "-", i)), Kind: state.Segment, Cost: 24000 / float64(segments), Class: "vp9"})
	}
	tasks = append(tasks, state.NewTask{ID: state.TaskID(job + "-join"), Kind: state.Assembly, Cost: 20})
	s.add(user, job, tasks...)
}
