package cli

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"malla/httpapi/api"
)

// A transcodeStatus is the progress of one file.
type transcodeStatus struct {
	transcodePair
	text     string
	fraction float64 // of the encode
	nodes    map[string]nodeWork
}

// A nodeWork is a node's share of an encode.
type nodeWork struct {
	done, running int     // segments, or whole files
	speed         float64 // seconds of media per second
}

// workByNode returns the share of each node that takes part in a job.
func workByNode(job api.Job) map[string]nodeWork {
	all := map[string]nodeWork{}
	for _, k := range job.Tasks {
		work := all[k.Node]
		switch {
		case k.State != "finished" && k.State != "assigned":
			continue
		case k.State == "assigned" && (k.Kind == "first_pass" || k.Kind == "sample"):
			work.running, work.speed = work.running+1, work.speed+k.Speed
		case k.Kind != "segment" && k.Kind != "convert":
		case k.State == "finished":
			work.done++
		default:
			work.running, work.speed = work.running+1, work.speed+k.Speed
		}
		all[k.Node] = work
	}
	return all
}

// update changes the status of a file, which it adds if necessary.
func (r *transcodeReport) update(pair transcodePair, change func(*transcodeStatus)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	at := slices.IndexFunc(r.active, func(s *transcodeStatus) bool { return s.from == pair.from })
	if at < 0 {
		at, r.active = len(r.active), append(r.active, &transcodeStatus{transcodePair: pair})
	}
	change(r.active[at])
}

func (r *transcodeReport) transferring(pair transcodePair, what string, at, total int64) {
	if total > 0 {
		what += ", " + size(at) + " of " + size(total)
	}
	r.update(pair, func(s *transcodeStatus) { s.text = what })
}

func (r *transcodeReport) encoding(pair transcodePair, job api.Job) {
	if job.Waiting != "" { // too long for the progress
		r.noticeOnce("Waiting. " + job.Waiting)
		job.Waiting = "waiting"
	}
	text := strings.Join(append([]string{fmt.Sprintf("%.0f%%", job.Progress)}, progressDetails(job)...), ", ")
	r.update(pair, func(s *transcodeStatus) { s.text, s.fraction, s.nodes = text, job.Progress/100, workByNode(job) })
}

// showProgress shows the progress until hide is called: redrawn on a terminal, otherwise now and then.
func (r *transcodeReport) showProgress() (hide func()) {
	if r.json {
		return func() {}
	}
	style, done := NewProgress(r.env.Stderr), make(chan struct{})
	var drawing sync.WaitGroup
	drawing.Go(func() {
		for tick := time.Tick(style.every); ; {
			select {
			case <-tick:
				r.draw(style.terminal)
			case <-done:
				return
			}
		}
	})
	return func() {
		close(done)
		drawing.Wait()
		r.erase()
	}
}

func (r *transcodeReport) draw(terminal bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	lines := r.progressLines(time.Since(r.began))
	text := ""
	for _, line := range lines {
		text += sanitize(line) + "\n"
	}
	if terminal {
		r.erase()
		text, r.drawn = "\x1b[?7l"+text+"\x1b[?7h", len(lines) // without wrapping, so that the lines can be counted
	}
	fmt.Fprint(r.env.Stderr, text)
}

// erase removes the progress from the terminal.
func (r *transcodeReport) erase() {
	if r.drawn > 0 {
		fmt.Fprintf(r.env.Stderr, "\r\x1b[%dA\x1b[J", r.drawn)
		r.drawn = 0
	}
}

// progressLines describes the folder, its oldest files in progress, and the nodes.
func (r *transcodeReport) progressLines(elapsed time.Duration) (lines []string) {
	const mostFiles, mostNodes = 3, 12
	nodes, encoded := map[string]nodeWork{}, float64(r.total.InputSize)
	for name, done := range r.total.Nodes {
		nodes[name] = nodeWork{done: done}
	}
	for i, s := range r.active {
		if encoded += s.fraction * float64(s.size); i < mostFiles {
			lines = append(lines, fmt.Sprintf("%.32s: %s", filepath.Base(s.from), s.text))
		}
		for name, w := range s.nodes {
			sum := nodes[name]
			nodes[name] = nodeWork{sum.done + w.done, sum.running + w.running, sum.speed + w.speed}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(nodes))[:min(len(nodes), mostNodes)] {
		line := fmt.Sprintf("  %-16s %3d done, %d running", name, nodes[name].done, nodes[name].running)
		if speed := nodes[name].speed; speed > 0 {
			line += fmt.Sprintf(", %.1fx", speed)
		}
		lines = append(lines, line)
	}
	if len(nodes) > mostNodes {
		lines = append(lines, fmt.Sprintf("  and %d more", len(nodes)-mostNodes))
	}
	if !r.folder {
		return lines
	}
	all := fmt.Sprintf("%d of %s", r.total.Converted+r.total.Skipped+r.total.Failed, fileCount(r.files))
	if r.total.Failed > 0 {
		all += fmt.Sprintf(", %d failed", r.total.Failed)
	}
	if encoded > 0 {
		all += ", " + formatDuration(max(1, elapsed.Seconds()*(float64(r.bytes-r.passed)-encoded)/encoded)) + " left"
	}
	return append([]string{all}, lines...)
}
