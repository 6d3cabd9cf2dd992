package schedule

import (
	"cmp"
	"container/heap"
	"math"
	"time"

	"malla/cluster/state"
)

// saturated is the share of memory in use above which a node gets no new task.
const saturated = 0.95

// MemoryShare is the share of a node's memory that the estimates of its tasks may add up to.
const MemoryShare = 0.85

// reportDelay is how long it takes for a new task to show up in its node's load reports.
const reportDelay = 15 * time.Second

// Limits on the quick tasks queued on a node, per slot.
const (
	aheadSeconds = 2 // of expected work
	aheadTasks   = 8
)

// A candidate is the state of a node during planning.
type candidate struct {
	Node
	excluded      bool
	ending        int                            // segments of a helper that are almost done
	tasks         [len(state.TaskQueues)]int     // assigned tasks, per queue
	queuedSeconds [len(state.TaskQueues)]float64 // their expected CPU seconds
	freeMemory    float64                        // bytes of memory not yet reserved
	promised      float64                        // bytes that its tasks are expected to need at their peak
	score         float64                        // base score in the queue being filled
	heapIndex     int                            // index in the heap, or -1

	onCards  map[cardQueue]int                    // assigned tasks that need a card
	running  [len(state.TaskQueues)][]*state.Task // assigned before this plan
	measured bool                                 // its Pace is no guess
	slowness float64                              // its Pace, divided by that of the fastest node
	free     []float64                            // see [planner.slotsFree]; nil until it is needed
	lineBusy float64                              // seconds until a helper has fetched the inputs of its tasks
}

// accepts reports whether the node accepts another task in that queue.
func (c *candidate) accepts(lane state.TaskQueue) bool {
	if c.Slots <= 0 || c.Memory >= saturated {
		return false
	}
	n := c.tasks[lane]
	if n < c.Slots || lane == state.LongQueue && n < c.Slots+min(c.ending, c.Slots) {
		return true
	}
	return lane == state.QuickQueue && n < aheadTasks*c.Slots && c.queuedSeconds[lane]*c.slowness < aheadSeconds*float64(c.Slots)
}

// canRun reports whether the node can run tasks with these needs at all.
func (c *candidate) canRun(needs uint64) bool {
	return c.Slots > 0 && c.Memory < saturated && c.hasEncoders(needs)
}

func (c *candidate) hasEncoders(needs uint64) bool { return c.Encoders == 0 || needs&^c.Encoders == 0 }

// totalMemory returns the node's memory in bytes.
func (c *candidate) totalMemory() float64 {
	if c.MemoryFree == 0 {
		return math.Inf(1)
	}
	return float64(c.MemoryFree) / (1 - min(c.Memory, 0.99))
}

// add accounts for a task assigned to the node. Only running tasks use memory.
func (c *candidate) add(k *state.Task, memory float64) {
	lane := k.Queue()
	c.tasks[lane]++
	c.queuedSeconds[lane] += cost(k)
	if c.tasks[lane] <= c.Slots {
		c.freeMemory -= memory
		c.promised += float64(k.Memory)
	}
}

// hasMemory reports whether another task fits. Free memory alone does not tell, because tasks may take minutes
// to fetch their input and reach their peak.
func (c *candidate) hasMemory(bytes float64) bool {
	return c.freeMemory >= bytes && c.promised+bytes <= MemoryShare*c.totalMemory()
}

// Weights for scoring a node. Free slots matter most: an idle slot far from the data beats waiting
// near it.
const (
	otherLoadWeight   = 0.2
	memoryWeight      = 0.1
	otherQueuesWeight = 0.25 // tasks in the other queues
	localWeight       = 0.4

	lowMemoryPenalty = 4 // an idle node whose memory is used by other programs
	movedPenalty     = 6 // the task was moved off this node
	failedPenalty    = 10
)

// updateScore computes the node's base score for a queue. It is based on the share of free slots
// or, for quick tasks, which may wait on the node, on the seconds until one would start.
func (c *candidate) updateScore(lane state.TaskQueue) {
	slots := float64(max(1, c.Slots))
	own, beside := 0.0, 0.0
	for other := range c.tasks {
		taken := min(1, float64(c.tasks[other])/slots)
		own += taken
		if state.TaskQueue(other) != state.LongQueue {
			taken = min(1, c.queuedSeconds[other]/slots) // these tasks finish soon
		}
		if state.TaskQueue(other) != lane {
			beside += taken
		}
	}
	// CPU load from the node's own tasks is not penalized: they run at low priority and are already
	// counted.
	c.score = memoryWeight*(1-c.Memory) - otherLoadWeight*max(0, c.CPU-min(1, own)) - otherQueuesWeight*min(1, beside)
	if lane == state.QuickQueue {
		c.score -= c.queuedSeconds[lane] * c.slowness / slots
	} else {
		c.score += 1 - float64(c.tasks[lane])/slots
	}
}

// nodeHeap is a heap of the nodes that accept tasks, best first.
type nodeHeap struct{ nodes []*candidate }

func (f *nodeHeap) Len() int { return len(f.nodes) }
func (f *nodeHeap) Less(i, j int) bool {
	a, b := f.nodes[i], f.nodes[j]
	return cmp.Or(cmp.Compare(b.score, a.score), cmp.Compare(a.ID, b.ID)) < 0
}
func (f *nodeHeap) Swap(i, j int) {
	f.nodes[i], f.nodes[j] = f.nodes[j], f.nodes[i]
	f.nodes[i].heapIndex, f.nodes[j].heapIndex = i, j
}
func (f *nodeHeap) Push(x any) {
	c := x.(*candidate)
	c.heapIndex = len(f.nodes)
	f.nodes = append(f.nodes, c)
}
func (f *nodeHeap) Pop() any {
	last := f.nodes[len(f.nodes)-1]
	f.nodes = f.nodes[:len(f.nodes)-1]
	last.heapIndex = -1
	return last
}

// update restores the heap order after c got a task, or removes c if it is full.
func (f *nodeHeap) update(c *candidate, lane state.TaskQueue) {
	if c.heapIndex < 0 {
		return
	}
	if !c.accepts(lane) {
		heap.Remove(f, c.heapIndex)
		return
	}
	c.updateScore(lane)
	heap.Fix(f, c.heapIndex)
}
