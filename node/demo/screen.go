package demo

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"malla/httpapi/api"
	"malla/httpapi/cli/screen"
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
				details[i] = screen.Styled(screen.Green, line)
			}
		}
	}
	access := fit(s.access()...)
	details = fit(last(details, room)...)
	gap1, gap2, gap3 := fit(""), fit(""), fit("")
	events := fit(last(wrap(last(s.events, room), width), room-1)...)
	lines := slices.Concat(access, gap1, status, details, gap2, table, gap3, events, make([]string, max(0, room)), []string{s.keyLine(width)})
	for i := range lines {
		lines[i] = screen.Clip(lines[i], width)
	}
	return lines
}

// access says how to use the mesh, through a node that is running.
func (s *state) access() []string {
	if s.token == "" {
		return []string{screen.Styled(screen.Bold, "malla demo"), "A temporary mesh on this machine. Quitting deletes it.", ""}
	}
	n := cmp.Or(s.first(running), s.nodes[0])
	return []string{
		fmt.Sprintf("Browser  %s/#demo=%s  user %s, password %s", n.url(), s.password, user, s.password),
		fmt.Sprintf("Shell    . %s; malla status", screen.Printable(shellQuote(s.envFile))),
		fmt.Sprintf(`         curl -H "Authorization: Bearer $MALLA_TOKEN" $%s/jobs`, strings.ToUpper(n.name)),
	}
}

func (s *state) statusLine() string {
	switch {
	case s.signedOut:
		return alarm("The demo's token was revoked, so this screen is out of date. Start it again.")
	case s.lacksMajority():
		up, all := s.voters()
		return alarm(fmt.Sprintf("No majority: %d of %s up, %d needed. Select a node and press r.", up, screen.Count(all, "voter"), all/2+1))
	case s.idle:
		return screen.Styled(screen.Bold, s.report[0])
	case s.step != "" || s.job.ID == "":
		return screen.Styled(screen.Bold, screen.Printable(s.step)) + strings.Repeat(".", 1+int(time.Since(s.began)/(2*tick))%3)
	}
	line := screen.Headline(screen.Clip(screen.Printable(s.job.InputFile), 18), s.job.Progress, 20)
	if s.job.Segments > 0 {
		line += fmt.Sprintf("  %d of %d segments", s.job.SegmentsDone, s.job.Segments)
	}
	if s.job.ETA != nil {
		line += fmt.Sprintf(", %.0f s left", *s.job.ETA)
	}
	return line
}

func alarm(text string) string { return screen.Styled(screen.Bold, screen.Styled(screen.Red, text)) }

func (s *state) segmentMap(width int) []string {
	if lines := screen.SegmentMap(s.job, width, s.markOf); len(lines) > 0 {
		return append(lines, screen.Legend())
	}
	return []string{"", ""}
}

// markOf returns the number of a node, which is also its key.
func (s *state) markOf(name string) screen.Mark {
	i := slices.IndexFunc(s.nodes, func(n *node) bool { return n.name == name })
	if i < 0 {
		return screen.Mark{Symbol: "+"} // a node that the user added
	}
	return screen.Mark{Symbol: fmt.Sprint(i + 1), Down: s.nodes[i].down()}
}

var conditionStyles = map[condition]screen.Style{
	starting: screen.Yellow, running: screen.Green, paused: screen.Yellow, killed: screen.Red, exited: screen.Red,
}

func (s *state) nodeTable() []string {
	lines := []string{screen.Styled(screen.Dim, "  NODE   PORT   PROCESS   GOSSIP   RAFT     DONE  WORKING ON")}
	for i, n := range s.nodes {
		name := "  " + n.name
		if i == s.selected {
			name = "> " + screen.Styled(screen.Inverse, n.name)
		}
		done := 0
		for _, t := range screen.Segments(s.job) {
			if t.State == "finished" && t.Node == n.name {
				done++
			}
		}
		status := n.status
		if s.first(running) == nil { // there is no node to ask
			status = api.NodeStatus{}
		}
		_, port, _ := strings.Cut(n.http, ":")
		process := screen.Styled(conditionStyles[n.is], fmt.Sprintf("%-8s", n.is))
		lines = append(lines, fmt.Sprintf("%s  %-5s  %s  %-7s  %-8s %4d  %s", name, port, process,
			cmp.Or(status.State, "-"), cmp.Or(strings.Replace(status.Role, "nonvoter", "standby", 1), "-"), done, s.work(n)))
	}
	return lines
}

func (s *state) work(n *node) string {
	tasks := s.tasksOf(n)
	if len(tasks) == 0 {
		return ""
	}
	return screen.Work{Tasks: tasks, Name: s.taskName(tasks[0]), Down: n.down()}.Text(time.Now(), screen.TaskWidth)
}

func (s *state) keyLine(width int) string {
	var keys []string
	add := func(key, what string) { keys = append(keys, screen.Styled(screen.Bold, key)+" "+what) }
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
