package process

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"time"
)

// kernelTick is the unit of /proc's processor times, on every Linux.
const kernelTick = 10 * time.Millisecond

// Member is what /proc tells of a process.
type Member struct {
	pid, parent int
	used        time.Duration // processor time of all its threads
	reaped      time.Duration // of the children that it has waited for
}

// CPU returns the processor time of the process and of its children that have ended. It is 0 outside Linux.
func (m Member) CPU() time.Duration { return m.used + m.reaped }

// Family lists the process and all that descend from it, parents first. It is
// empty on systems other than Linux and macOS.
func Family(root int) []Member { return familyAmong(root, processes(nil)) }

// FollowFamily returns a function that is like [Family], but cheap enough for every tick: it does not
// read unrelated processes again.
func FollowFamily(root int) func() []Member {
	var unrelated map[int]Member
	return func() []Member {
		all := processes(unrelated)
		found := familyAmong(root, all)
		for _, m := range found {
			delete(all, m.pid)
		}
		unrelated = all
		return found
	}
}

func familyAmong(root int, all map[int]Member) []Member {
	children := map[int][]Member{} // parent -> processes
	var found []Member
	for _, m := range all {
		if m.pid == root {
			found = append(found, m)
			continue
		}
		children[m.parent] = append(children[m.parent], m)
	}
	for i := 0; i < len(found); i++ {
		found = append(found, children[found[i].pid]...)
	}
	return found
}

// processes returns all processes by their ID. It does not read those in known again.
func processes(known map[int]Member) map[int]Member {
	entries, err := os.ReadDir("/proc")
	if err != nil {
		return withoutProc()
	}
	all := make(map[int]Member, len(known))
	for _, entry := range entries {
		pid, err := strconv.Atoi(entry.Name())
		if err != nil {
			continue
		}
		if m, ok := known[pid]; ok {
			all[pid] = m
			continue
		}
		text, err := os.ReadFile(filepath.Join("/proc", entry.Name(), "stat"))
		if err != nil {
			continue // it ended
		}
		if m, err := parseStat(text); err == nil {
			all[pid] = m
		}
	}
	return all
}

// parseStat reads /proc/PID/stat, see proc(5). The name in it may hold anything,
// so what follows is found from its last parenthesis.
func parseStat(text []byte) (Member, error) {
	number, _, _ := bytes.Cut(text, []byte(" "))
	fields := bytes.Fields(text[bytes.LastIndexByte(text, ')')+1:])
	if len(fields) < 15 {
		return Member{}, fmt.Errorf("a stat of %d fields", len(fields))
	}
	var values [6]int
	for i, field := range [][]byte{number, fields[1], fields[11], fields[12], fields[13], fields[14]} {
		n, err := strconv.Atoi(string(field))
		if err != nil {
			return Member{}, err
		}
		values[i] = n
	}
	return Member{
		pid: values[0], parent: values[1],
		used:   time.Duration(values[2]+values[3]) * kernelTick,
		reaped: time.Duration(values[4]+values[5]) * kernelTick,
	}, nil
}

// Pause halts the process and all that descend from it. Who is halted makes no
// children, so that it ends when a look finds nobody new.
func Pause(root int) {
	halted := map[int]bool{}
	for fresh := true; fresh; {
		fresh = false
		for _, m := range Family(root) {
			if !halted[m.pid] {
				PauseAll([]Member{m})
				m.awaitHalt()
				halted[m.pid], fresh = true, true
			}
		}
	}
}

// awaitHalt waits until a process has acted on SIGSTOP. On a busy machine, its threads run on until one of them gets to that.
func (m Member) awaitHalt() {
	const patience = 5 * time.Second
	for began := time.Now(); m.runs() && time.Since(began) < patience; {
		time.Sleep(time.Millisecond)
	}
}

// runs reports whether a thread of the process runs or may be woken. It is false outside Linux.
func (m Member) runs() bool {
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", m.pid))
	for _, path := range threads {
		text, _ := os.ReadFile(path) // it may have ended
		if state := text[bytes.LastIndexByte(text, ')')+1:]; bytes.HasPrefix(state, []byte(" R")) || bytes.HasPrefix(state, []byte(" S")) {
			return true
		}
	}
	return false
}

// Resume lets them go on.
func Resume(root int) { ResumeAll(Family(root)) }
