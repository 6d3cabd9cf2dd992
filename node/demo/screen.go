package demo

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"malla/httpapi/api"
)

// screen returns the lines of a terminal of the given size. In a small one, the nodes and the keys
// come first.
func (s *state) screen(width, height int) []string {
	room := height - 1
	fit := func(lines ...string) []string {
		lines = lines[:min(len(lines), max(0, room))]
		room -= len(lines)
		return lines
	}
	status := fit(s.statusLine())
	table := s.nodeTable()
	table = fit(table[max(0, min(s.selected+2-room, len(table))):]...)
	details := s.segmentMap(width)
	if s.idle {
		details = slices.Clone(s.report[1:])
		for i, line := range details {
			if strings.HasPrefix(line, "Verified") {
				details[i] = styled(green, line)
			}
		}
	}
	access := fit(s.access()...)
	details = fit(last(details, room)...)
	gap1, gap2, gap3 := fit(""), fit(""), fit("")
	events := fit(last(wrap(last(s.events, room), width), room-1)...)
	lines := slices.Concat(access, gap1, status, details, gap2, table, gap3, events, make([]string, max(0, room)), []string{s.keyLine(width)})
	for i := range lines {
		lines[i] = clip(lines[i], width)
	}
	return lines
}

// access says how to use the mesh, through a node that is running.
func (s *state) access() []string {
	if s.token == "" {
		return []string{styled(bold, "malla demo"), "A temporary mesh on this machine. Quitting deletes it.", ""}
	}
	n := cmp.Or(s.first(running), s.nodes[0])
	return []string{
		fmt.Sprintf("Browser  %s/#demo=%s  user %s, password %s", n.url(), s.password, user, s.password),
		fmt.Sprintf("Shell    . %s; malla status", printable(shellQuote(s.envFile))),
		fmt.Sprintf(`         curl -H "Authorization: Bearer $MALLA_TOKEN" $%s/jobs`, strings.ToUpper(n.name)),
	}
}

func (s *state) statusLine() string {
	switch {
	case s.signedOut:
		return styled(bold, styled(red, "The demo's token was revoked, so this screen is out of date. Start it again."))
	case s.lacksMajority():
		up, all := s.voters()
		return styled(bold, styled(red, fmt.Sprintf("No majority: %d of %s up, %d needed. Select a node and press r.", up, count(all, "voter"), all/2+1)))
	case s.idle:
		return styled(bold, s.report[0])
	case s.step != "" || s.job.ID == "":
		return styled(bold, printable(s.step)) + strings.Repeat(".", 1+int(time.Since(s.began)/(2*tick))%3)
	}
	line := fmt.Sprintf("%s  %s %3.0f%%", styled(bold, clip(printable(s.job.InputFile), 18)), bar(s.job.Progress, 20), s.job.Progress)
	if s.job.Segments > 0 {
		line += fmt.Sprintf("  %d of %d segments", s.job.SegmentsDone, s.job.Segments)
	}
	if s.job.ETA != nil {
		line += fmt.Sprintf(", %.0f s left", *s.job.ETA)
	}
	return line
}

// segmentMap shows the film from left to right, with the number of the node that has each segment.
func (s *state) segmentMap(width int) []string {
	var cells []string
	for _, t := range s.segments() {
		cells = append(cells, s.segmentCell(t))
	}
	if len(cells) == 0 {
		return []string{"", ""}
	}
	var lines []string
	gap := strings.Repeat(" ", min(1, width/(2*len(cells))))
	for row := range slices.Chunk(cells, max(1, width)) {
		lines = append(lines, strings.Join(row, gap))
	}
	return append(lines, styled(dim, "Node of each segment: ")+styled(green, "done")+"  "+styled(yellow, "redone")+"  "+
		styled(inverse, styled(cyan, "running"))+"  "+styled(inverse, styled(red, "node down"))+styled(dim, "  · waiting"))
}

func (s *state) segmentCell(t api.Task) string {
	i := slices.IndexFunc(s.nodes, func(n *node) bool { return n.name == t.Node })
	digit := fmt.Sprint(i + 1)
	if i < 0 {
		digit = "+" // a node that the user added
	}
	switch {
	case t.State == "finished" && len(t.Attempts) > 0:
		return styled(yellow, digit)
	case t.State == "finished":
		return styled(green, digit)
	case t.State != "assigned":
		return styled(dim, "·")
	case i >= 0 && s.nodes[i].down():
		return styled(inverse, styled(red, digit))
	}
	return styled(inverse, styled(cyan, digit))
}

var conditionStyles = map[condition]string{starting: yellow, running: green, paused: yellow, killed: red, exited: red}

func (s *state) nodeTable() []string {
	lines := []string{styled(dim, "  NODE   PORT   PROCESS   GOSSIP   RAFT     DONE  WORKING ON")}
	for i, n := range s.nodes {
		name := "  " + n.name
		if i == s.selected {
			name = "> " + styled(inverse, n.name)
		}
		done := 0
		for _, t := range s.segments() {
			if t.State == "finished" && t.Node == n.name {
				done++
			}
		}
		status := n.status
		if s.first(running) == nil { // there is no node to ask
			status = api.NodeStatus{}
		}
		_, port, _ := strings.Cut(n.http, ":")
		lines = append(lines, fmt.Sprintf("%s  %-5s  %s  %-7s  %-8s %4d  %s", name, port, styled(conditionStyles[n.is], fmt.Sprintf("%-8s", n.is)),
			cmp.Or(status.State, "-"), cmp.Or(strings.Replace(status.Role, "nonvoter", "standby", 1), "-"), done, s.work(n)))
	}
	return lines
}

func (s *state) work(n *node) string {
	tasks := s.tasksOf(n)
	if len(tasks) == 0 {
		return ""
	}
	name := s.taskName(tasks[0])
	if len(tasks) > 1 {
		name += fmt.Sprint(" +", len(tasks)-1)
	}
	if n.down() {
		return fmt.Sprintf("%-13s %s", name, styled(red, "interrupted"))
	}
	return fmt.Sprintf("%-13s %s %.0f s", name, bar(tasks[0].Progress, 10), time.Since(tasks[0].AssignedAt).Seconds())
}

func (s *state) keyLine(width int) string {
	var keys []string
	add := func(key, what string) { keys = append(keys, styled(bold, key)+" "+what) }
	if len(s.nodes) > 1 && width >= 72 {
		add(fmt.Sprintf("↑↓ 1-%d", len(s.nodes)), "select")
	}
	if s.job.ID != "" {
		add("k", "kill")
		if s.nodes[s.selected].is == paused {
			add("p", "resume")
		} else {
			add("p", "pause")
		}
		add("r", "restart")
	}
	add("q", "quit")
	if s.idle && !s.signedOut {
		add("c", "convert again")
	}
	return strings.Join(keys, "  ")
}
