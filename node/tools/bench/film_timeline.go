package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"malla/httpapi"
	"malla/node/tools/mesh"
)

// A lineSample has the totals of the client's line at one time.
type lineSample struct {
	at time.Time
	mesh.Traffic
}

// A span is a phase of a conversion, in seconds since the command started.
type span struct {
	name     string
	from, to float64
}

// bar draws the span's place among all seconds.
func (s span) bar(all float64) string {
	const width = 50
	from := min(max(0, int(width*s.from/all)), width-1)
	to := min(max(from+1, int(width*s.to/all+0.5)), width)
	return "`" + strings.Repeat(".", from) + strings.Repeat("#", to-from) + strings.Repeat(".", width-to) + "`"
}

// taskSpans returns a span for each kind of task, from the first assignment to the last end.
func taskSpans(tasks []httpapi.Task, began time.Time) (spans []span) {
	kinds := map[string][]httpapi.Task{}
	for _, t := range tasks {
		if !t.AssignedAt.IsZero() && !t.FinishedAt.IsZero() {
			kinds[t.Kind] = append(kinds[t.Kind], t)
		}
	}
	for kind, all := range kinds {
		var from, to []float64
		for _, t := range all {
			from, to = append(from, t.AssignedAt.Sub(began).Seconds()), append(to, t.FinishedAt.Sub(began).Seconds())
		}
		spans = append(spans, span{fmt.Sprintf("%s (%d)", kind, len(all)), slices.Min(from), slices.Max(to)})
	}
	slices.SortFunc(spans, func(a, b span) int { return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(a.name, b.name)) })
	return spans
}

// firstSample returns the seconds until the client's totals fit, or those of the whole run.
func (r meshRun) firstSample(fits func(mesh.Traffic) bool) float64 {
	for _, s := range r.client {
		if fits(s.Traffic) {
			return s.at.Sub(r.began).Seconds()
		}
	}
	return r.seconds
}

// uploadedAt returns the percentage of the film that the client had sent after some seconds.
func (r meshRun) uploadedAt(seconds float64) (percent float64) {
	for _, s := range r.client {
		if percent = min(100, 100*float64(s.Sent)/r.film.bytes); s.at.Sub(r.began).Seconds() >= seconds {
			break
		}
	}
	return percent
}

// timeline returns the phases. Upload and download are told from the bytes on the client's line.
func (r meshRun) timeline() []span {
	const begun = 1e6 // bytes; more than requests and acknowledgements
	others := float64(r.traffic[len(r.traffic)-1].Received) - r.result
	return slices.Concat([]span{
		{"upload", r.firstSample(func(t mesh.Traffic) bool { return t.Sent > begun }),
			r.firstSample(func(t mesh.Traffic) bool { return float64(t.Sent) >= r.film.bytes })},
		{fmt.Sprintf("first video encoder, %.1f %% uploaded", r.uploadedAt(r.firstVideo)), r.firstVideo, r.firstVideo},
	}, taskSpans(r.job.Tasks, r.began), []span{
		{"download", r.firstSample(func(t mesh.Traffic) bool { return float64(t.Received) > others+begun }), r.seconds},
	})
}

// printMeshRun prints the timeline and the bytes of each machine, and adds the goals.
func (b *filmBench) printMeshRun(r meshRun) {
	name, limit := r.title(), limitMinutes(r.nodes)*r.minute()
	b.out.title("%s: %s to %s, lines of %.1f MB/s", name, megabytes(r.film.bytes), megabytes(r.result), r.film.bytes/r.upload/1e6)
	fmt.Fprintf(b.out.to, "%.1f s stand for one minute with 30 GB. The limit is %.1f s. ", r.minute(), limit)
	if r.plain != nil {
		fmt.Fprintf(b.out.to, "Plain ffmpeg needs %.1f CPU seconds for the video; each node encodes with %.3f cores. ",
			r.plain.film, r.plain.film/videoMinutes*threads/r.minute())
	}
	fmt.Fprintf(b.out.to, "The nodes did %.2f times the video work and %.2f times the audio work, and used %.0f %% of this machine's CPU time.\n\n",
		r.work.video/videoMinutes, r.work.audio/audioMinutes, 100*r.busy)
	rows := [][]string{{"phase", "from", "to", "minutes with 30 GB", ""}}
	for _, s := range r.timeline() {
		rows = append(rows, []string{s.name, seconds(s.from), seconds(s.to), fmt.Sprintf("%.1f to %.1f", s.from/r.minute(), s.to/r.minute()), s.bar(r.seconds)})
	}
	b.out.table(rows)
	fmt.Fprintln(b.out.to)
	rows, most := [][]string{{"machine", "sent, times the source", "received", "tasks"}}, 0
	for i, t := range r.traffic {
		rows = append(rows, []string{r.names[i], ratio(float64(t.Sent) / r.film.bytes), ratio(float64(t.Received) / r.film.bytes), tasksOn(r.job, r.names[i])})
		if t.Sent > r.traffic[most].Sent {
			most = i
		}
	}
	b.out.table(rows)
	for _, setback := range setbacks(r.job) {
		fmt.Fprintf(b.out.to, "\n%s\n", setback)
	}
	basis := fmt.Sprintf("%.1f s / %.1f s; %.1f minutes with 30 GB", r.seconds, limit, r.seconds/r.minute())
	if r.goal == 0 {
		b.note(name+": divided by the limit", basis, r.seconds/limit)
		return
	}
	b.goal(name+": divided by the limit", basis, r.seconds/limit, r.goal)
	b.goal("  % uploaded when the first segment starts", "after "+seconds(r.firstVideo), r.uploadedAt(r.firstVideo), 5)
	b.goal("  most that a machine sends, times the source", r.names[most], float64(r.traffic[most].Sent)/r.film.bytes, 1.3)
}

// tasksOn counts a node's tasks by kind.
func tasksOn(job httpapi.Job, node string) string {
	var names []string
	for _, s := range taskSpans(slices.DeleteFunc(slices.Clone(job.Tasks), func(t httpapi.Task) bool { return t.Node != node }), job.CreatedAt) {
		names = append(names, s.name)
	}
	return strings.Join(names, ", ")
}

// setbacks returns why the job was not split, and why tasks were repeated.
func setbacks(job httpapi.Job) []string {
	all := []string{job.Whole, job.Redone}
	for _, t := range job.Tasks {
		for _, a := range t.Attempts {
			all = append(all, fmt.Sprintf("Task %d (%s) on %s: %s. %s", t.Seq, t.Kind, a.Node, a.Cause, a.Reason))
		}
	}
	return slices.DeleteFunc(all, func(s string) bool { return s == "" })
}
