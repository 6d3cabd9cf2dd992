package cgroup

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"malla/node/nodetest/suite"
)

// TestMain is also the process that is put into a cgroup.
func TestMain(m *testing.M) {
	if os.Getenv("MALLA_TEST_QUOTA") != "" {
		bufio.NewReader(os.Stdin).ReadString('\n') // it is in by now
		_, total, err := Memory(context.Background())
		fmt.Println(Processors(), total, err)
		return
	}
	os.Exit(m.Run())
}

// tree writes files under a root of their own: the path of each, a space, and its
// text, one a line; "\n" in it ends a line.
func tree(t *testing.T, files string) string {
	t.Helper()
	root := t.TempDir()
	for line := range strings.Lines(files) {
		path, text, ok := strings.Cut(strings.TrimSpace(line), " ")
		if !ok {
			continue
		}
		write(t, filepath.Join(root, path), strings.ReplaceAll(text, `\n`, "\n")+"\n")
	}
	return root
}

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

const (
	giga = 1 << 30

	v1 = `proc/self/mountinfo 31 22 0:28 / /sys/fs/cgroup rw - tmpfs tmpfs rw\n32 31 0:29 / /sys/fs/cgroup/cpu,cpuacct rw,relatime shared:9 - cgroup cgroup rw,cpu,cpuacct\n35 31 0:32 / /sys/fs/cgroup/memory rw - cgroup cgroup rw,memory
`
	v2 = `proc/self/mountinfo 22 1 254:0 / / rw - ext4 /dev/vda rw\n31 22 0:28 / /sys/fs/cgroup rw,nosuid - cgroup2 cgroup2 rw,nsdelegate
`
)

func TestCgroupLimits(t *testing.T) {
	for _, c := range []struct {
		name, files string
		processors  int // of 8
		used, total uint64
	}{
		{"no cgroups", "", 8, 6 * giga, 16 * giga},
		{"the second version", v2 + `
			proc/self/cgroup 0::/app
			sys/fs/cgroup/app/cpu.max 150000 100000
			sys/fs/cgroup/app/memory.max 4294967296
			sys/fs/cgroup/app/memory.high max
			sys/fs/cgroup/app/memory.current 3221225472
			sys/fs/cgroup/app/memory.stat anon 1073741824\nfile 2147483648\ninactive_file 1073741824\nactive_file 1073741824\nslab_reclaimable 0`, 2, giga, 4 * giga},
		{"nothing is bounded", v2 + `
			proc/self/cgroup 0::/app
			sys/fs/cgroup/app/cpu.max max 100000
			sys/fs/cgroup/app/memory.max max
			sys/fs/cgroup/app/memory.current 1073741824`, 8, 6 * giga, 16 * giga},
		{"less than one processor", v2 + `
			proc/self/cgroup 0::/
			sys/fs/cgroup/cpu.max 25000 100000`, 1, 6 * giga, 16 * giga},
		{"more than there are", v2 + `
			proc/self/cgroup 0::/
			sys/fs/cgroup/cpu.max 6400000 100000
			sys/fs/cgroup/memory.max 1099511627776`, 8, 6 * giga, 16 * giga},
		{"a cgroup around it has the tighter bounds", v2 + `
			proc/self/cgroup 0::/some.slice/app.scope/inner
			sys/fs/cgroup/some.slice/cpu.max 300000 100000
			sys/fs/cgroup/some.slice/memory.high 8589934592
			sys/fs/cgroup/some.slice/memory.max max
			sys/fs/cgroup/some.slice/memory.current 8053063680
			sys/fs/cgroup/some.slice/app.scope/cpu.max 500000 100000
			sys/fs/cgroup/some.slice/app.scope/inner/cpu.max max 100000
			sys/fs/cgroup/some.slice/app.scope/inner/memory.max 12884901888
			sys/fs/cgroup/some.slice/app.scope/inner/memory.current 1073741824`, 3, 8053063680, 8 * giga},
		{"the machine has less left than the cgroup", v2 + `
			proc/self/cgroup 0::/
			sys/fs/cgroup/memory.max 12884901888
			sys/fs/cgroup/memory.current 1073741824`, 8, 2 * giga, 12 * giga},
		{"the first version", v1 + `
			proc/self/cgroup 9:name=systemd:/\n4:memory:/app\n1:cpu,cpuacct:/app\n0::/elsewhere
			sys/fs/cgroup/cpu,cpuacct/app/cpu.cfs_quota_us 400000
			sys/fs/cgroup/cpu,cpuacct/app/cpu.cfs_period_us 100000
			sys/fs/cgroup/memory/app/memory.limit_in_bytes 2147483648
			sys/fs/cgroup/memory/app/memory.usage_in_bytes 1610612736
			sys/fs/cgroup/memory/app/memory.stat inactive_file 1\nhierarchical_memory_limit 1610612736\ntotal_inactive_file 536870912\ntotal_active_file 0`, 4, giga, 3 * giga / 2},
		{"the first version, without bounds", v1 + `
			proc/self/cgroup 4:memory:/\n1:cpu,cpuacct:/
			sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us -1
			sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us 100000
			sys/fs/cgroup/memory/memory.limit_in_bytes 9223372036854771712
			sys/fs/cgroup/memory/memory.usage_in_bytes 1`, 8, 6 * giga, 16 * giga},
		{"a container that sees its own cgroup only, with the path of outside", `
			proc/self/mountinfo 32 31 0:29 /docker/0af /sys/fs/cgroup/cpu ro - cgroup cgroup rw,cpu,cpuacct
			proc/self/cgroup 1:cpu,cpuacct:/docker/0af
			sys/fs/cgroup/cpu/cpu.cfs_quota_us 200000
			sys/fs/cgroup/cpu/cpu.cfs_period_us 100000`, 2, 6 * giga, 16 * giga},
		{"a mount of another cgroup's folder comes first", `
			proc/self/mountinfo 32 31 0:29 /other /mnt/one\040more rw - cgroup2 cgroup2 rw\n33 31 0:29 / /sys/fs/cgroup rw - cgroup2 cgroup2 rw
			proc/self/cgroup 0::/app
			mnt/one\040more/cpu.max 100000 100000
			sys/fs/cgroup/app/cpu.max 500000 100000`, 5, 6 * giga, 16 * giga},
		{"a path from outside of what is seen", v2 + `
			proc/self/cgroup 0::/../../elsewhere
			sys/fs/cgroup/cpu.max 200000 100000`, 2, 6 * giga, 16 * giga},
		{"what makes no sense", v2 + `
			proc/self/cgroup 0::/app\nx\n:::
			sys/fs/cgroup/app/cpu.max 0 0
			sys/fs/cgroup/app/memory.max NaN
			sys/fs/cgroup/app/memory.stat inactive_file`, 8, 6 * giga, 16 * giga},
	} {
		t.Run(c.name, func(t *testing.T) {
			g := findGroups(tree(t, c.files))
			if n := g.processors(8); n != c.processors {
				t.Errorf("%d processors, want %d", n, c.processors)
			}
			if used, total := g.memory(10*giga, 16*giga); used != c.used || total != c.total {
				t.Errorf("%d of %d bytes, want %d of %d", used, total, c.used, c.total)
			}
		})
	}
}

// TestCgroupShareOfALimitedCPU measures for a second on a machine of eight.
func TestCgroupShareOfALimitedCPU(t *testing.T) {
	begin := time.Unix(1e9, 0)
	for _, c := range []struct {
		name  string
		bound string // of the cgroup, of the one around it
		outer string
		used  float64 // seconds, in the cgroup
		free  float64 // of the machine's processors
		want  float64
	}{
		{"half of two", "200000 100000", "max 100000", 1, 7, 0.5},
		{"idle, on a machine that is nearly idle", "200000 100000", "max 100000", 0, 7, 0},
		{"idle, on a machine where others leave it one", "200000 100000", "max 100000", 0, 1, 0.5},
		{"all of one and a half", "150000 100000", "max 100000", 1.6, 6, 1},
		{"not bounded", "max 100000", "max 100000", 2, 6, 0.25},
		{"its neighbours use what they share", "400000 100000", "400000 100000", 1, 6, 0.75},
	} {
		t.Run(c.name, func(t *testing.T) {
			root := tree(t, v2+`
				proc/self/cgroup 0::/pod/app
				sys/fs/cgroup/pod/cpu.max `+c.outer+`
				sys/fs/cgroup/pod/cpu.stat usage_usec 5000000
				sys/fs/cgroup/pod/app/cpu.max `+c.bound+`
				sys/fs/cgroup/pod/app/cpu.stat usage_usec 1000000`)
			g, m := findGroups(root), Meter{}
			if busy := m.share(g, begin, c.free, 8); busy != 0 {
				t.Errorf("at first %g, want 0", busy)
			}
			write(t, filepath.Join(root, "sys/fs/cgroup/pod/app/cpu.stat"), fmt.Sprintf("usage_usec %.0f\nuser_usec 1\n", 1e6+c.used*1e6))
			write(t, filepath.Join(root, "sys/fs/cgroup/pod/cpu.stat"), fmt.Sprintf("usage_usec %.0f\n", 5e6+c.used*1e6+2e6))
			if busy := m.share(g, begin.Add(time.Second), c.free, 8); busy < c.want-0.001 || busy > c.want+0.001 {
				t.Errorf("%g, want %g", busy, c.want)
			}
		})
	}
}

// TestCgroupOfTheSystem has another process look from inside one whose parent is bounded.
func TestCgroupOfTheSystem(t *testing.T) {
	suite.Slow(t)
	if runtime.NumCPU() < 2 {
		t.Skip("needs a second processor that can be taken away")
	}
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), "MALLA_TEST_QUOTA=1")
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	cmd.Stdout = &out
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	defer cmd.Wait()
	defer in.Close()
	name := fmt.Sprintf("malla-test-%d", os.Getpid())
	bounded := func(controller, parent string, bounds map[string]string) bool {
		outer := filepath.Join(parent, name)
		inner := filepath.Join(outer, "inner")
		if os.Mkdir(outer, 0o755) != nil {
			return false
		}
		t.Cleanup(func() { os.Remove(outer) })
		for file, text := range bounds {
			if os.WriteFile(filepath.Join(outer, file), []byte(text), 0) != nil {
				return false
			}
		}
		if os.Mkdir(inner, 0o755) != nil {
			return false
		}
		t.Cleanup(func() { os.Remove(inner) })
		return os.WriteFile(filepath.Join(inner, "cgroup.procs"), fmt.Append(nil, cmd.Process.Pid), 0) == nil
	}
	const memory = 512 << 20
	processors := bounded("cpu", "/sys/fs/cgroup/cpu", map[string]string{"cpu.cfs_quota_us": "100000"})
	mem := bounded("memory", "/sys/fs/cgroup/memory", map[string]string{"memory.limit_in_bytes": fmt.Sprint(memory)})
	if !processors && !mem {
		processors = bounded("", "/sys/fs/cgroup", map[string]string{"cpu.max": "100000 100000", "memory.max": fmt.Sprint(memory)})
		mem = processors
	}
	if !processors && !mem {
		t.Skip("no cgroup can be bounded here: it needs to be root, and a controller")
	}
	fmt.Fprintln(in)
	if err := cmd.Wait(); err != nil {
		t.Fatal(err)
	}
	var n int
	var total uint64
	if _, err := fmt.Sscan(out.String(), &n, &total); err != nil {
		t.Fatalf("%q: %v", out.String(), err)
	}
	if processors && n != 1 {
		t.Errorf("%d processors, want 1", n)
	}
	if mem && total != memory {
		t.Errorf("%d bytes, want %d", total, memory)
	}
}
