package main

import (
	"bytes"
	"context"
	"fmt"
	"math"
	"os"
	"strconv"
	"strings"
	"time"
)

// processors limit the speed at which nodes encode. After FFmpeg has ended, a [filmEncoder] waits until its node's
// modelled threads would have done the work, and processors then release it.
//
// A cgroup would not do: it would slow down hashing and the start of FFmpeg too, which are not scaled down.
type processors struct {
	film   filmFile
	script string      // path of the encoder
	nodes  []int       // process IDs
	minute float64     // seconds that stand for one minute
	plain  *encodeCost // if set, the work of a video is its CPU time; otherwise its frames

	parents    map[int]int        // process -> parent, of all processes
	runs       map[int]*encodeRun // script -> its work
	firstVideo time.Time          // when the first video encoder started
	done       workload           // by the released runs
}

// Run returns when ctx is done. Only then may others read the fields.
func (p *processors) Run(ctx context.Context) {
	p.runs = map[int]*encodeRun{}
	for last, tick := time.Now(), time.Tick(40*time.Millisecond); ; {
		select {
		case <-ctx.Done():
			return
		case <-tick:
		}
		now, children := time.Now(), p.children()
		for _, node := range p.nodes {
			p.advance(node, children, now.Sub(last).Seconds()/p.minute)
		}
		last = now
	}
}

// children returns the children of every process, and forgets runs that have ended.
func (p *processors) children() map[int][]int {
	parents, children := map[int]int{}, map[int][]int{}
	for _, name := range numbers() {
		pid, _ := strconv.Atoi(name) // it has only digits
		parent, known := p.parents[pid]
		if !known {
			fields, err := statOf(name)
			if err != nil {
				continue // it has ended
			}
			parent, _ = strconv.Atoi(fields[1])
		}
		parents[pid], children[parent] = parent, append(children[parent], pid)
	}
	p.parents = parents
	for pid := range p.runs {
		if _, alive := parents[pid]; !alive {
			delete(p.runs, pid)
		}
	}
	return children
}

// advance lets some minutes pass on a node.
func (p *processors) advance(node int, children map[int][]int, minutes float64) {
	var running []*encodeRun
	for _, pid := range children[node] {
		if run := p.runs[pid]; run != nil {
			running = append(running, run)
		} else {
			p.admit(pid)
		}
	}
	shareMachine(running, minutes)
	for _, pid := range children[node] {
		if run := p.runs[pid]; run != nil && len(children[pid]) == 1 {
			p.release(run, pid, children[pid][0])
		}
	}
}

// admit begins to track a process if it is the script and encodes something.
func (p *processors) admit(pid int) {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid)) // empty if it has ended
	line := string(bytes.ReplaceAll(text, []byte{0}, []byte{' '}))
	if !strings.HasPrefix(line, "/bin/bash "+p.script+" ") || strings.Contains(line, " lavfi ") {
		return
	}
	needs := workloadOf(line, p.film)
	if needs.video > 0 && p.firstVideo.IsZero() {
		p.firstVideo = time.Now()
	}
	if needs.video > 0 && p.plain != nil {
		needs.video = math.Inf(1) // until FFmpeg has ended
	}
	p.runs[pid] = &encodeRun{needs: needs}
}

// release ends the script's child if that is its sleep, and its work is done.
func (p *processors) release(run *encodeRun, script, child int) {
	unknown := math.IsInf(run.needs.video, 1)
	if !unknown && !run.finished() {
		return
	}
	if name, _ := os.ReadFile(fmt.Sprintf("/proc/%d/comm", child)); string(name) != "sleep\n" {
		return
	}
	if unknown {
		run.needs.video = videoMinutes * max(0, childrenCPU(script)-p.plain.start) / p.plain.film
	}
	if sleep, err := os.FindProcess(child); err == nil {
		if run.finished() && sleep.Kill() == nil {
			p.done = workload{p.done.video + run.needs.video, p.done.audio + run.needs.audio}
			run.needs = workload{}
		}
		sleep.Release()
	}
}

// childrenCPU returns the CPU seconds of the ended children of a process, or 0 if it has ended too.
func childrenCPU(pid int) (sum float64) {
	if fields, err := statOf(strconv.Itoa(pid)); err == nil {
		for _, f := range fields[13:15] { // cutime and cstime, see proc(5)
			n, _ := strconv.ParseFloat(f, 64)
			sum += n * tick
		}
	}
	return sum
}
