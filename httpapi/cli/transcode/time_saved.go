package transcode

import (
	"cmp"
	"slices"
	"time"

	"malla/httpapi/api"
)

// A meshWork adds up completed jobs, to tell how much time several machines have saved. The sum of what each job
// reports would be wrong: jobs overlap, and a song is converted on one node while the others convert other songs.
type meshWork struct {
	jobs  int
	first float64 // seconds that the first job reports
	busy  periods // of all nodes
	nodes map[string]*nodeWork
}

// A nodeWork is what one node has converted.
type nodeWork struct {
	bytes float64 // of the sources
	busy  periods

	took, computed float64 // seconds of its tasks, and those in which they had a processor
}

func (w *meshWork) add(job api.Job) {
	w.jobs++
	if w.jobs == 1 {
		w.first, w.nodes = job.TimeSaved, map[string]*nodeWork{}
	}
	tasks := slices.DeleteFunc(slices.Clone(job.Tasks), func(t api.Task) bool {
		return t.State != "finished" || (t.Kind != "segment" && t.Kind != "convert")
	})
	var length float64
	for _, t := range tasks {
		length += cmp.Or(t.Length, 1)
	}
	for _, t := range tasks {
		node := cmp.Or(w.nodes[t.Node], &nodeWork{})
		node.bytes += float64(job.InputSize) * cmp.Or(t.Length, 1) / length
		node.took, node.computed = node.took+t.Took, node.computed+min(t.Took, cmp.Or(t.CPU, t.Took))
		node.busy.add(t.AssignedAt, t.FinishedAt)
		w.busy.add(t.AssignedAt, t.FinishedAt)
		w.nodes[t.Node] = node
	}
}

// saved returns how many seconds longer the node that converted most would have needed alone. It leaves out the time
// that its tasks waited, because nodes on one machine take the processors from each other.
func (w *meshWork) saved() float64 {
	if w.jobs < 2 {
		return w.first
	}
	var most nodeWork
	var bytes float64
	for _, node := range w.nodes {
		bytes += node.bytes
		if node.bytes > most.bytes {
			most = *node
		}
	}
	if most.bytes == 0 || most.took == 0 {
		return 0
	}
	return max(0, most.busy.seconds()*most.computed/most.took*bytes/most.bytes-w.busy.seconds())
}

// periods are sorted times that do not overlap.
type periods []period

type period struct{ from, to time.Time }

func (p *periods) add(from, to time.Time) {
	first, _ := slices.BinarySearchFunc(*p, from, func(p period, t time.Time) int { return p.to.Compare(t) })
	end := first
	for ; end < len(*p) && !(*p)[end].from.After(to); end++ {
		from = slices.MinFunc([]time.Time{from, (*p)[end].from}, time.Time.Compare)
		to = slices.MaxFunc([]time.Time{to, (*p)[end].to}, time.Time.Compare)
	}
	*p = slices.Replace(*p, first, end, period{from, to})
}

func (p periods) seconds() (sum float64) {
	for _, one := range p {
		sum += one.to.Sub(one.from).Seconds()
	}
	return sum
}
