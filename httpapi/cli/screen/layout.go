package screen

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"malla/httpapi/api"
)

const (
	narrow    = 64 // columns below which bars are left out
	mostLanes = 12
	mostFiles = 5
	stale     = 10 * time.Second // age from which the numbers of a job are no longer shown as current
)

// Lines returns the board for a terminal, in at most height lines. In a small one, the totals and the nodes come first.
func (b *Board) Lines(now time.Time, width, height int) []string {
	var head, brief, rows, segments []string
	switch {
	case b.Step != "":
		head = []string{b.Step}
	case b.Checks != nil:
		return b.Checks.lines(now, width, height)
	case b.isBatch():
		head, rows = b.batchHead(now, width), b.fileRows(now, width)
		brief = rows[:min(1, len(rows))]
	case len(b.files) > 0:
		f := b.files[0]
		head, rows, brief = b.fileHead(f, now, width), stageRows(b.stages(f), width), []string{b.activity(f)}
	default:
		return nil
	}
	if up, all := b.voters.up, b.voters.all; all > 0 && up <= all/2 {
		head = slices.Insert(head, 1, Styled(Red, fmt.Sprintf("No majority: %d of %s online, %d needed.", up, Count(all, "voter"), all/2+1)))
	}
	if at := slices.IndexFunc(b.files, func(f *File) bool { return f.job.Segments > 0 }); at >= 0 {
		segments = b.segmentLines(b.files[at], width)
	}
	lanes := b.laneTable(now, width, min(1+mostLanes, height-len(head)-len(brief)))
	legend, gap := []string{Legend()}, []string{""}
	if len(segments) == 0 || widthOf(legend[0]) > width {
		legend = nil
	}
	var lines []string
	for _, parts := range [][][]string{
		{head, segments, legend, gap, rows, gap[:min(1, len(rows), len(lanes))], lanes},
		{head, segments, rows, lanes},
		{head, rows, lanes},
		{head, segments, brief, lanes},
		{head, brief, lanes},
	} {
		if lines = slices.Concat(parts...); len(lines) <= height {
			break
		}
	}
	lines = lines[:min(len(lines), max(0, height))]
	for i, line := range lines {
		lines[i] = strings.TrimRight(Clip(line, width), " ")
	}
	return lines
}

// Summary returns the board as a few lines for a log, without styles.
func (b *Board) Summary(now time.Time) (lines []string) {
	if b.Checks != nil {
		return b.Checks.summary(now)
	}
	if b.isBatch() {
		lines = append(lines, list(b.batchCount(), b.batchTimeLeft(now), b.batchForecast(now)))
	}
	if b.Step != "" {
		return []string{b.Step}
	}
	for _, f := range b.files[:min(len(b.files), 3)] {
		details := list(b.activity(f), b.timeLeft(f, now), f.forecast(now))
		lines = append(lines, fmt.Sprintf("%s: %.0f%%, %s", Printable(f.name), f.job.Progress, unstyled(details)))
	}
	return lines
}

// headline fits a title, a bar and a text into a line. The bar shrinks first.
func headline(title string, percent float64, text string, width int) string {
	const timeWidth = len("at least 1:00:00 left") // so that the bar does not change its length with the text
	title = shorten(title, min(32, max(8, width-timeWidth-12)))
	return Headline(title, percent, min(20, max(4, width-widthOf(title)-timeWidth-9))) + "  " + text
}

func (b *Board) fileHead(f *File, now time.Time, width int) []string {
	return []string{headline(f.name, f.job.Progress, b.timeLeft(f, now), width), cmp.Or(f.forecast(now), size(f.size))}
}

// isStale reports whether the mesh has stopped answering about a job.
func (f *File) isStale(now time.Time) bool {
	return f.job.ID != "" && !f.job.Ended() && now.Sub(f.updated) > stale && now.Sub(f.Upload.last) > stale
}

func (b *Board) timeLeft(f *File, now time.Time) string {
	switch seconds, complete := b.secondsLeft(f); {
	case f.isStale(now):
		return Styled(Red, "no update for "+Clock(now.Sub(f.updated).Seconds()))
	case f.job.QueuePosition > 0 && !f.Upload.running():
		return fmt.Sprintf("number %d in the queue", f.job.QueuePosition)
	case seconds <= 0:
		return ""
	case complete:
		return Clock(seconds) + " left"
	default:
		return "at least " + Clock(seconds) + " left"
	}
}

// forecast returns a text such as "52 fps, 2.1x, 1.2 GB to about 340 MB".
func (f *File) forecast(now time.Time) string {
	var fps, speed, sizes string
	if f.job.Speed > 0 && !f.isStale(now) {
		fps, speed = frameRate(f.job.FPS), fmt.Sprintf("%.1fx", f.job.Speed)
	}
	if f.job.OutputSize > 0 {
		sizes = size(f.size) + " to " + size(f.job.OutputSize)
	} else if f.job.ExpectedSize > 0 {
		sizes = size(f.size) + " to about " + size(f.job.ExpectedSize)
	}
	return list(fps, speed, sizes)
}

// activity names the running stages of a file, such as "upload 80%, video 42%".
func (b *Board) activity(f *File) string {
	var phrases []string
	for _, s := range b.stages(f) {
		switch {
		case s.state != running:
		case s.name == "Video":
			phrases = append(phrases, list(fmt.Sprintf("%d of %s", f.job.SegmentsDone, Count(f.job.Segments, "segment")), s.phase))
		case s.name == "Convert":
			phrases = append(phrases, cmp.Or(s.phase, "converting")+" "+s.detail)
		case s.phase != "":
			phrases = append(phrases, strings.ToLower(s.name)+": "+s.phase)
		default:
			phrases = append(phrases, strings.ToLower(s.name)+" "+s.status())
		}
	}
	switch {
	case len(phrases) > 0:
		return list(phrases...)
	case f.isBeingRead():
		return "reading" + f.readText()
	case f.job.Status == api.Completed:
		return "saving"
	}
	return "waiting"
}

// segmentLines returns the segment map of a file, in a batch after its name.
func (b *Board) segmentLines(f *File, width int) []string {
	lines := SegmentMap(f.job, width, b.markOf)
	if b.isBatch() && len(lines) > 0 {
		return append([]string{Styled(Dim, shorten(f.name, width-1)+":")}, lines...)
	}
	return lines
}

// fileRows returns a line for each of the oldest files.
func (b *Board) fileRows(now time.Time, width int) (lines []string) {
	shown, nameWidth := b.files[:min(len(b.files), mostFiles)], 0
	for _, f := range shown {
		nameWidth = max(nameWidth, widthOf(shorten(f.name, min(32, max(width/4, width-52)))))
	}
	for _, f := range shown {
		bar := Bar(f.job.Progress, 10) + " "
		if width < narrow {
			bar = ""
		}
		lines = append(lines, fmt.Sprintf("  %s  %s%3.0f%%  %s", pad(shorten(f.name, nameWidth), nameWidth), bar, f.job.Progress,
			list(b.activity(f), b.timeLeft(f, now))))
	}
	if more := len(b.files) - len(shown); more > 0 {
		lines = append(lines, Styled(Dim, fmt.Sprintf("  and %d more", more)))
	}
	return lines
}
