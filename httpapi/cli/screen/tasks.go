package screen

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"malla/httpapi/api"
)

// Segments returns the segments of a job, in playback order. A job that has started over without them has none.
func Segments(job api.Job) []api.Task {
	return slices.DeleteFunc(slices.Clone(job.Tasks), func(t api.Task) bool { return t.Kind != "segment" || t.State == "dropped" })
}

// SegmentNumber returns the number of a segment, starting at 1, or 0 for any other task.
func SegmentNumber(job api.Job, task api.Task) (number int) {
	if task.Kind != "segment" || task.Segment > 0 {
		return task.Segment
	}
	for _, t := range job.Tasks { // older nodes do not number them
		if t.Kind == "segment" {
			number++
		}
		if t.ID == task.ID {
			break
		}
	}
	return number
}

// TaskName returns a text such as "segment 3" or "the audio".
func TaskName(job api.Job, task api.Task) string {
	switch task.Kind {
	case "segment":
		return fmt.Sprint("segment ", SegmentNumber(job, task))
	case "convert":
		return "the whole file"
	case "extract", "audio_piece":
		return "the audio"
	case "sample":
		return "a sample"
	}
	return "the " + Printable(strings.ReplaceAll(task.KindName(), "_", " "))
}

// TasksOf returns the tasks that a node has, with its segments first.
func TasksOf(job api.Job, node string) []api.Task {
	var segments, others []api.Task
	for _, t := range job.Tasks {
		switch {
		case t.State != "assigned" || t.Node != node:
		case t.Kind == "segment":
			segments = append(segments, t)
		default:
			others = append(others, t)
		}
	}
	return append(segments, others...)
}

// NewAttempts returns the tasks that a node has got since an earlier state of the job.
func NewAttempts(old, job api.Job) []api.Task {
	attempts := map[string]int{} // task -> its attempt
	for _, t := range old.Tasks {
		attempts[t.ID] = t.Attempt
	}
	return slices.DeleteFunc(slices.Clone(job.Tasks), func(t api.Task) bool { return t.Node == "" || t.Attempt == attempts[t.ID] })
}

// Takeover says who runs a task again, such as "desk takes over segment 3 from laptop". It is empty for a first attempt, and for
// a task that has only waited for the rest of the upload.
func Takeover(task api.Task, name string) string {
	if len(task.Attempts) == 0 {
		return ""
	}
	last := task.Attempts[len(task.Attempts)-1]
	if last.Reason == api.AwaitedUpload {
		return ""
	}
	if from := last.Node; from != task.Node {
		return fmt.Sprintf("%s takes over %s from %s", task.Node, name, from)
	}
	return task.Node + " repeats " + name
}

// Work is what one node has to do now.
type Work struct {
	Tasks []api.Task // at least one
	Name  string     // of the first
	Down  bool       // the node is down, and the mesh has not given its tasks to others yet
}

// TaskWidth is the number of columns that the name of a task usually needs.
const TaskWidth = 13

// Text returns the first task with its progress, and the number of the others.
func (w Work) Text(now time.Time, nameWidth int) string {
	title := pad(w.title(), nameWidth)
	if w.Down {
		return title + " " + Styled(Red, "interrupted")
	}
	return fmt.Sprintf("%s %s %.0f s", title, Bar(w.Tasks[0].Progress, 10), max(0, now.Sub(w.Tasks[0].AssignedAt).Seconds()))
}

func (w Work) title() string {
	if len(w.Tasks) > 1 {
		return fmt.Sprint(w.Name, " +", len(w.Tasks)-1)
	}
	return w.Name
}

// A Mark stands for a node in a [SegmentMap].
type Mark struct {
	Symbol string // one column wide
	Down   bool
}

// SegmentMap shows a film from left to right, with the symbol of the node that has each segment.
func SegmentMap(job api.Job, width int, markOf func(node string) Mark) (lines []string) {
	var cells []string
	for _, t := range Segments(job) {
		cells = append(cells, segmentCell(t, markOf(t.Node)))
	}
	for row := range slices.Chunk(cells, max(1, width)) {
		lines = append(lines, strings.Join(row, strings.Repeat(" ", min(1, width/(2*len(cells))))))
	}
	return lines
}

func segmentCell(t api.Task, node Mark) string {
	switch {
	case t.State == "finished" && len(t.Attempts) > 0:
		return Styled(Yellow, node.Symbol)
	case t.State == "finished":
		return Styled(Green, node.Symbol)
	case t.State != "assigned":
		return Styled(Dim, "·")
	case node.Down:
		return Styled(Inverse, Styled(Red, node.Symbol))
	}
	return Styled(Inverse, Styled(Cyan, node.Symbol))
}

// Legend explains a [SegmentMap].
func Legend() string {
	return Styled(Dim, "Node of each segment: ") + Styled(Green, "done") + "  " + Styled(Yellow, "redone") + "  " +
		Styled(Inverse, Styled(Cyan, "running")) + "  " + Styled(Inverse, Styled(Red, "node down")) + Styled(Dim, "  · waiting")
}

// SharesOf returns the number of segments, or whole files, that each node has finished.
func SharesOf(job api.Job) map[string]int {
	shares := map[string]int{}
	for _, t := range job.Tasks {
		if t.State != "finished" {
			continue
		}
		if shares[t.Node] += 0; t.Kind == "segment" || t.Kind == "convert" { // a node that did only other tasks is listed with 0
			shares[t.Node]++
		}
	}
	return shares
}

// ShareLines returns the line of a summary with the sums of [SharesOf], if there are any.
func ShareLines(shares map[string]int) []string {
	if len(shares) == 0 {
		return nil
	}
	return []string{"Segments per node: " + ListCounts(shares) + "."}
}

// ListCounts returns a text such as "a (2), b (1)".
func ListCounts(counts map[string]int) string {
	var words []string
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		words = append(words, fmt.Sprintf("%s (%d)", name, counts[name]))
	}
	return strings.Join(words, ", ")
}

// Forecast returns the frames per second and the expected size of a running job, as far as they are known.
func Forecast(job api.Job) (phrases []string) {
	if job.FPS > 0 {
		phrases = append(phrases, frameRate(job.FPS))
	}
	if job.ExpectedSize > 0 {
		phrases = append(phrases, "about "+size(job.ExpectedSize))
	}
	return phrases
}

func frameRate(fps float64) string {
	switch {
	case fps <= 0:
		return ""
	case fps < 10:
		return fmt.Sprintf("%.1f fps", fps)
	}
	return fmt.Sprintf("%.0f fps", fps)
}
