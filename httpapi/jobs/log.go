package jobs

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"
	"unicode"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
)

// jobLog responds with a job's log as text: the request, the outcome, why each attempt ended, and
// FFmpeg's last lines.
func (c call) jobLog() error {
	j, err := c.findJobForLog()
	if err != nil {
		return err
	}
	look := c.NewPresenter(c.R().Context(), c.View(), []*state.Job{&j})
	var text strings.Builder
	look.writeLog(&text, &j)
	h := c.W().Header()
	h.Set("Content-Type", "text/plain; charset=utf-8")
	h.Set("Cache-Control", "no-store")
	io.WriteString(c.W(), text.String()) // fails only if the client is gone
	return nil
}

// findJobForLog returns the job if the caller may read its log. Administrators may read any log, since
// users ask them about failures. With a token they need full access: a read token is meant for
// their own files.
func (c call) findJobForLog() (state.Job, error) {
	j, err := c.findJob()
	if !errors.Is(err, state.ErrNotFound) || auth.Authorize(c.Caller(), auth.Admin) != nil || c.Caller().CheckScope(auth.All) != nil {
		return j, err
	}
	return c.Library().AnyJob(c.Param("id"))
}

// writeLog writes the log of a job.
func (l Presenter) writeLog(w *strings.Builder, j *state.Job) {
	wire := l.Job(j)
	line := func(name, format string, args ...any) {
		fmt.Fprintf(w, "%-10s %s\n", name, printable(fmt.Sprintf(format, args...)))
	}
	fmt.Fprintf(w, "%s to %s\n\n", printable(j.Input.Name), printable(j.Format))
	line("Job", "%s of %s", j.ID, wire.Owner)
	line("Created", "%s, priority %s", logTime(j.CreatedAt), wire.Priority)
	line("Options", "%s", wire.Options)
	if j.Recipe != "" {
		line("Recipe", "%s", strings.Join(strings.Fields(j.Recipe), " "))
	}
	line("Input", "%d bytes, %s, sha256 %s", j.Input.Content.Blob.Size, seconds(j.Input.Content.Duration),
		cmp.Or(j.Input.Content.Blob.Checksum(), "not known yet"))
	line("State", "%s", stateText(wire, l.now))
	if !j.RetriedAt.IsZero() {
		line("Retried", "%s", logTime(j.RetriedAt))
	}
	if wire.Encoder != "" {
		line("Encoder", "%s", wire.Encoder)
	}
	for _, c := range j.EncoderChanges {
		line("Changed", "%s, %s", logTime(c.At), changeText(c))
		writeIndented(w, c.Log)
	}
	line("Cut", "%s", segmentsText(wire))
	if wire.TimeSaved > 0 {
		line("Saved", "about %s against the fastest node alone", seconds(wire.TimeSaved))
	}
	for _, note := range j.Notes {
		line("Note", "%s", note)
	}
	fmt.Fprintln(w)
	for number, k := range l.numbered(j) {
		l.writeTask(w, number, k)
	}
}

// stateText describes the state of a job.
func stateText(j api.Job, now time.Time) string {
	j.OutputFile = cmp.Or(j.OutputFile, "the result")
	switch {
	case j.Expected != nil:
		return fmt.Sprintf("estimated %s: about %d bytes", logTime(j.CompletedAt), j.Expected.Size)
	case j.Reused:
		return fmt.Sprintf("done immediately: the mesh already had %s", j.OutputFile)
	case j.Status == api.Completed:
		return fmt.Sprintf("done %s, after %s: %s, %d bytes", logTime(j.CompletedAt), seconds(*j.Duration), j.OutputFile, j.OutputSize)
	case j.Canceled:
		return "canceled " + logTime(j.CompletedAt)
	case j.Status == api.Failed:
		return fmt.Sprintf("failed %s: %s", logTime(j.CompletedAt), j.Error)
	case j.Waiting != "":
		return "waiting: " + j.Waiting
	case j.Status == api.Pending && j.QueuePosition > 0:
		return fmt.Sprintf("waiting, number %d in the queue", j.QueuePosition)
	case j.Status == api.Pending:
		return "waiting"
	}
	text := fmt.Sprintf("%.0f %% done, running for %s", j.Progress, seconds(now.Sub(j.StartedAt).Seconds()))
	if j.Speed > 0 {
		text += fmt.Sprintf(", %.1f times real time", j.Speed)
	}
	if j.ETA != nil {
		text += fmt.Sprintf(", about %s left", seconds(*j.ETA))
	}
	return text
}

// segmentsText describes whether the video was split into segments, or why not.
func segmentsText(j api.Job) string {
	switch {
	case j.Redone != "":
		return "converted again in one piece, because its segments did not fit together: " + j.Redone
	case j.Segments > 0:
		return fmt.Sprintf("into %d segments, %d of them done", j.Segments, j.SegmentsDone)
	case j.Whole != "":
		return "not cut: " + j.Whole
	}
	return "not cut"
}

// writeTask writes one line for a task, followed by its earlier attempts and their output.
func (l Presenter) writeTask(w *strings.Builder, number int, k *state.Task) {
	wire := l.task(number, k)
	fmt.Fprintf(w, "%4d %-9s %s\n", number, wire.KindName(), taskText(wire, l.now))
	for i, try := range k.Tries {
		told := wire.Attempts[i]
		fmt.Fprintf(w, "     attempt %d on %s: %s %s, after %s: %s\n", told.Number, printable(told.Node), told.Cause, logTime(told.Ended),
			seconds(told.Ended.Sub(told.Began).Seconds()), printable(told.Reason))
		writeIndented(w, try.Log)
	}
	writeIndented(w, k.Log)
}

// taskText describes the state of a task.
func taskText(k api.Task, now time.Time) string {
	node := printable(k.Node)
	switch state.TaskState(k.State) {
	case state.Finished:
		text := fmt.Sprintf("done on %s, attempt %d, in %s", node, k.Attempt, seconds(k.Took))
		if k.CPU > 0 {
			text += fmt.Sprintf(", %s of CPU time", seconds(k.CPU))
		}
		if k.Memory > 0 {
			text += fmt.Sprintf(", %d MB of memory", (k.Memory+1e6-1)/1e6)
		}
		return text
	case state.Assigned:
		return fmt.Sprintf("on %s, attempt %d, %.0f %% done, running for %s", node, k.Attempt, k.Progress, seconds(now.Sub(k.AssignedAt).Seconds()))
	case state.Blocked:
		return "waiting for other tasks"
	case state.Waiting:
		return "waiting for a node"
	case state.Dropped:
		return "discarded"
	}
	return "abandoned"
}

// writeIndented writes FFmpeg's last lines with a prefix.
func writeIndented(w *strings.Builder, log string) {
	for line := range strings.Lines(log) {
		if line = strings.TrimRight(printable(line), " "); line != "" {
			fmt.Fprintf(w, "       | %s\n", line)
		}
	}
}

// printable removes terminal control characters and bidirectional overrides.
func printable(line string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == '\t':
			return ' '
		case unicode.IsControl(r), unicode.Is(unicode.Bidi_Control, r):
			return -1
		}
		return r
	}, strings.ToValidUTF8(line, "?"))
}

// seconds formats a duration briefly.
func seconds(s float64) string {
	if s < 60 {
		return fmt.Sprintf("%.1f s", max(0, s))
	}
	return time.Duration(s * float64(time.Second)).Round(time.Second).String()
}

func logTime(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05Z") }
