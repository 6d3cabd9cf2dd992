package cli

import (
	"fmt"
	"io"
	"math"
	"strings"
	"text/tabwriter"

	"malla/httpapi/api"
	"malla/httpapi/cli/outcome"
	"malla/httpapi/cli/screen"
)

// JobCmd shows one conversion.
type JobCmd struct {
	Remote
	Job   string `arg:"" help:"Job id, from malla jobs."`
	Watch bool   `short:"w" help:"Watch the job until it ends. The exit code reports the result. With --json, print a line for every change."`
}

// Help is shown by --help.
func (JobCmd) Help() string {
	return `Shows the status of a conversion and its reason, and each task with its node, attempt
and time. --watch shows what each node does, the time left and the expected size.

    malla job 4KZ7QJ
    malla job 4KZ7QJ --watch
    malla job 4KZ7QJ --json | jq '.tasks[] | select(.attempt > 1)'`
}

// Run prints the job once or, with --watch, until it ends.
func (c JobCmd) Run(env *Env, s *session) error {
	if c.Watch {
		return c.watch(env, s)
	}
	job, err := s.Job(env.ctx, c.Job)
	if err != nil {
		return err
	}
	if c.JSON {
		return env.printJSON(job)
	}
	return printJob(env.Stdout, s.withRefs(env.ctx, job)[0])
}

// jobLine returns a one-line summary of a job.
func jobLine(j api.Job) string {
	words := append([]string{statusText(j), fmt.Sprintf("%.0f%%", j.Progress)}, progressDetails(j)...)
	words = append(words, screen.Forecast(j)...)
	if j.Error != "" && !j.Canceled {
		words = append(words, j.Error)
	}
	return strings.Join(words, ", ")
}

// printJob prints a job and its tasks.
func printJob(w io.Writer, j api.Job) error {
	if err := aligned(w, jobFacts(j)); err != nil || len(j.Tasks) == 0 {
		return err
	}
	fmt.Fprintln(w)
	rows := [][]string{{"SEGMENT", "KIND", "STATE", "DONE", "NODE", "ATTEMPT", "DURATION", "NOTES"}}
	for _, k := range j.Tasks {
		rows = append(rows, taskRow(j, k))
	}
	if err := table(w, rows); err != nil || len(j.Scenes) == 0 || !j.Ended() {
		return err
	}
	fmt.Fprintln(w)
	rows = [][]string{{"SCENE", "START", "FRAMES", "CRF", "SIZE", strings.ToUpper(j.Metric)}}
	for i, s := range j.Scenes {
		start := fmt.Sprintf("%d:%05.2f", int(s.Start)/60, math.Mod(s.Start, 60))
		rows = append(rows, []string{fmt.Sprint(i + 1), start, fmt.Sprint(s.Frames), fmt.Sprint(s.CRF), size(s.Size), fmt.Sprintf("%.4g", s.Score)})
	}
	return table(w, rows)
}

// jobFacts returns the details of a job as name-value rows.
func jobFacts(j api.Job) [][]string {
	facts := [][]string{
		{"Job", j.ID},
		{"File", j.InputFile + " to " + j.OutputFormat},
		{"Options", string(j.Options)},
		{"Status", jobLine(j)},
		{"Priority", j.Priority},
	}
	add := func(name, value string) {
		if value != "" {
			facts = append(facts, []string{name, value})
		}
	}
	if j.Segments > 0 {
		add("Segments", fmt.Sprintf("%d of %d done", j.SegmentsDone, j.Segments))
	}
	for _, n := range j.IdleNodes {
		add("Idle", n.String())
	}
	add("Encoder", j.Encoder)
	add("Not split", j.Whole)
	add("Redone", j.Redone)
	if j.Reused {
		add("Reused", "the output already existed")
	}
	for _, note := range outcome.NotesOf(j) {
		add("Note", note.Text)
	}
	add("Incomplete", outcome.FlawsOf(j).Text())
	add("Created", formatTime(j.CreatedAt))
	if j.Duration != nil {
		add("Took", formatSeconds(*j.Duration))
	}
	if j.TimeSaved >= 1 {
		add("Saved", "about "+formatDuration(j.TimeSaved)+", by the other machines")
	}
	if j.Expected == nil {
		add("Quality", outcome.QualityText(j))
	}
	add("Estimate", outcome.EstimateText(j))
	add("Output", j.OutputFile)
	return facts
}

// aligned prints name-value rows in two columns.
func aligned(w io.Writer, rows [][]string) error {
	out := tabwriter.NewWriter(w, 0, 4, 2, ' ', 0)
	for _, row := range rows {
		fmt.Fprintf(out, "%s\t%s\n", row[0], sanitize(row[1]))
	}
	return out.Flush()
}

// taskRow returns the table row for a task.
func taskRow(j api.Job, k api.Task) []string {
	segment := ""
	if n := screen.SegmentNumber(j, k); n > 0 {
		segment = fmt.Sprint(n)
	}
	var remarks []string
	if k.Speed > 0 {
		remarks = append(remarks, fmt.Sprintf("%.1fx", k.Speed))
	}
	if k.CRF != 0 {
		remarks = append(remarks, fmt.Sprintf("CRF %.3g", k.CRF), size(k.Size))
	}
	if k.Score != 0 {
		remarks = append(remarks, fmt.Sprintf("score %.4g", k.Score))
	}
	for _, try := range k.Attempts {
		remarks = append(remarks, fmt.Sprintf("attempt %d on %s %s: %s", try.Number, try.Node, try.Cause, try.Reason))
	}
	return []string{
		segment, k.KindName(), k.State, fmt.Sprintf("%.0f%%", k.Progress), k.Node, fmt.Sprint(k.Attempt),
		formatSeconds(k.Took), strings.Join(remarks, "; "),
	}
}

// LogCmd prints the log of a conversion.
type LogCmd struct {
	Remote
	Job string `arg:"" help:"Job id, from malla jobs."`
}

// Help is shown by --help.
func (LogCmd) Help() string {
	return `Shows what was requested, how it was done and why, every attempt, and FFmpeg's last
output if something failed. Administrators can read the logs of all users' jobs; the
node's own log contains the job ids.

    malla log 4KZ7QJ`
}

// Run prints the log.
func (c LogCmd) Run(env *Env, s *session) error {
	text, err := s.JobLog(env.ctx, c.Job)
	if err != nil {
		return err
	}
	if c.JSON {
		return env.printJSON(map[string]string{"job_id": c.Job, "log": text})
	}
	for line := range strings.Lines(text) {
		fmt.Fprintln(env.Stdout, sanitize(strings.TrimRight(line, "\n")))
	}
	return nil
}
