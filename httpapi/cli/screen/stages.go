package screen

import (
	"cmp"
	"fmt"
	"slices"

	"malla/httpapi/api"
)

// A stage is one part of a conversion. Stages may overlap.
type stage struct {
	name    string
	state   stageState
	percent float64
	detail  string
	phase   string // such as "checking 40%", while no task of it encodes
}

type stageState int

const (
	waiting stageState = iota
	running
	done
)

// taskStages lists the stages of a job, with the kinds of their tasks.
var taskStages = []struct {
	name  string
	kinds []string
}{
	{"Analysis", []string{"sample", "first_pass", "estimate"}},
	{"Convert", []string{"convert"}},
	{"Video", []string{"segment"}},
	{"Audio", []string{"extract", "audio_piece", "audio"}},
	{"Merge", []string{"assembly"}},
}

// stages returns the stages of a file, as far as they are known.
func (b *Board) stages(f *File) []stage {
	var all []stage
	for _, s := range taskStages {
		tasks := slices.DeleteFunc(slices.Clone(f.job.Tasks), func(t api.Task) bool { return t.State == "dropped" || !slices.Contains(s.kinds, t.Kind) })
		if len(tasks) > 0 {
			all = append(all, taskStage(s.name, tasks))
		}
	}
	if len(all) == 0 && f.job.Status != api.Completed {
		all = []stage{{name: "Convert"}}
	}
	if b.Transfers {
		upload := f.Upload.stage("Upload")
		if !f.Upload.begun() && f.job.ID != "" {
			upload = stage{name: "Upload", state: done, percent: 100, detail: "already in the mesh"}
		}
		all = slices.Insert(all, 0, upload)
	}
	if b.Transfers && !f.job.Estimate {
		all = append(all, f.Download.stage("Download"))
	}
	if f.isBeingRead() {
		all[0].detail = "reading the file" + f.readText()
	}
	return all
}

// isBeingRead reports whether the command still compares the file with those of the mesh, or examines it.
func (f *File) isBeingRead() bool { return f.job.ID == "" && !f.Upload.begun() }

// readText returns a text such as " 40%", or "" if it is not known how much of the file is read.
func (f *File) readText() string {
	if f.Read == 0 {
		return ""
	}
	return fmt.Sprintf(" %.0f%%", f.Read)
}

var phaseVerbs = map[string]string{api.PhaseRead: "reading", api.PhaseCheck: "checking", api.PhaseStore: "storing"}

// phaseText returns a text such as "checking 40%" for the running tasks of a stage, or "" if one of them encodes.
func phaseText(tasks []api.Task) (text string) {
	for _, t := range tasks {
		switch verb := phaseVerbs[t.Phase]; {
		case t.State != "assigned":
		case verb == "":
			return ""
		default:
			text = cmp.Or(text, fmt.Sprintf("%s %.0f%%", verb, t.PhaseProgress))
		}
	}
	return text
}

func taskStage(name string, tasks []api.Task) stage {
	s := stage{name: name, phase: phaseText(tasks)}
	var nodes []string // that work on it
	var finished int
	var weight float64
	for _, t := range tasks {
		switch {
		case t.State == "finished":
			finished++
		case t.State == "assigned" && !slices.Contains(nodes, t.Node):
			nodes = append(nodes, t.Node)
		}
		length := cmp.Or(t.Length, 1)
		s.percent, weight = s.percent+length*t.Progress, weight+length
	}
	switch s.percent = min(99, s.percent/weight); {
	case finished == len(tasks):
		s.state, s.percent = done, 100
	case len(nodes) == 1:
		s.state, s.detail = running, "on "+Printable(nodes[0])
	case len(nodes) > 1:
		s.state, s.detail = running, "on "+Count(len(nodes), "node")
	}
	if tasks[0].Kind == "segment" {
		s.detail = list(fmt.Sprintf("%d of %s", finished, Count(len(tasks), "segment")), s.detail)
	}
	return s
}

func (t Transfer) stage(name string) stage {
	switch {
	case !t.begun():
		return stage{name: name}
	case !t.running():
		return stage{name: name, state: done, percent: 100, detail: size(t.total)}
	}
	s := stage{name: name, state: running, percent: min(99, 100*float64(t.done)/float64(t.total)), detail: size(t.done) + " of " + size(t.total)}
	if speed := t.speed(); speed > 0 {
		s.detail += ", " + size(int64(speed)) + "/s"
	}
	return s
}

func (s stage) status() string {
	switch {
	case s.state == done:
		return Styled(Green, "done")
	case s.state == running:
		return fmt.Sprintf("%.0f%%", s.percent)
	}
	return Styled(Dim, "waiting")
}

// stageRows returns a line for each stage.
func stageRows(stages []stage, width int) (lines []string) {
	for _, s := range stages {
		bar := Bar(s.percent, 10) + " "
		if width < narrow {
			bar = ""
		}
		lines = append(lines, "  "+pad(s.name, 9)+" "+bar+pad(s.status(), 8)+" "+list(s.phase, s.detail))
	}
	return lines
}
