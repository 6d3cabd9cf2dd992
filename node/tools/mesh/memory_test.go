package mesh

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestNodesObeyTheirBoundOfMemory(t *testing.T) {
	const most = 512 << 20
	try, err := newRoom(fmt.Sprint("malla-try-", os.Getpid()), most)
	if err != nil {
		t.Skip(err)
	}
	if err := try.close(); err != nil {
		t.Fatal(err)
	}
	m := startTwo(t, Config{Memory: most})
	group := m.nodes[1].room.dir
	groups, err := os.ReadFile(fmt.Sprintf("/proc/%d/cgroup", m.PID(1)))
	if err != nil || !strings.Contains(string(groups), "/"+filepath.Base(group)+"\n") {
		t.Errorf("not in %s: %v\n%s", group, err, groups)
	}
	used, err := m.Memory(1)
	if err != nil || used.Own < 1<<20 || used.Own > most || used.Most < 1<<20 || used.Most > most || used.Killed != 0 {
		t.Errorf("%+v, %v", used, err)
	}
	if err := m.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(group); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("%s after Close: %v, want %v", group, err, os.ErrNotExist)
	}
}

func TestMemoryOfBothVersions(t *testing.T) {
	for name, files := range map[string]map[string]string{
		"first":  {"memory.stat": "cache 9\nrss 1\ntotal_cache 9\ntotal_rss 7\n", "memory.max_usage_in_bytes": "8\n", "memory.oom_control": "oom_kill_disable 0\nunder_oom 0\noom_kill 2\n"},
		"second": {"memory.stat": "anon 7\nfile 9\n", "memory.peak": "8\n", "memory.events": "low 0\noom 3\noom_kill 2\noom_group_kill 0\n"},
	} {
		dir := t.TempDir()
		for file, text := range files {
			if err := os.WriteFile(filepath.Join(dir, file), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		m := &Mesh{nodes: []*node{{room: &room{&cgroup{dir}}}, {name: "free"}}}
		if used, err := m.Memory(0); err != nil || used != (Memory{7, 8, 2}) {
			t.Errorf("%s version: %+v, %v", name, used, err)
		}
		if _, err := m.Memory(1); err == nil {
			t.Error("a node without a bound told what it used")
		}
	}
}
