package network_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/node/nodetest"
	"malla/node/nodetest/netns"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/suite"
	"malla/node/process"
	"malla/node/tools/testmedia"
)

// hide lets the machine dial only these ports, and answer nobody, as behind NAT.
func (m *machine) hide(ports string) *machine {
	m.run("-n %s route add blackhole default table 7", m.space)
	m.run("-n %s rule add priority 20 ipproto tcp lookup 7", m.space)
	m.run("-n %s rule add priority 10 ipproto tcp dport %s lookup main", m.space, ports)
	return m
}

// encoders returns the processes that encode segments on the machine.
func (m *machine) encoders() (pids []int) {
	all, _ := filepath.Glob("/proc/[0-9]*/cmdline")
	for _, file := range all {
		if args, _ := os.ReadFile(file); bytes.Contains(args, []byte("libx264")) && bytes.Contains(args, []byte(m.dir+"/")) {
			pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(file)))
			pids = append(pids, pid)
		}
	}
	return pids
}

// ownProcessors returns a function that gives new encoders the normal priority. Real machines do not have to give way to all
// the other tests.
func (h *house) ownProcessors() func() {
	seen := map[int]bool{}
	return func() {
		for _, m := range h.all {
			for _, pid := range m.encoders() {
				if !seen[pid] {
					seen[pid] = true
					exec.Command("renice", "0", "-g", strconv.Itoa(pid)).Run() // it may have ended
				}
			}
		}
	}
}

func TestNetworkLendsALaptopWithTwoCommands(t *testing.T) {
	suite.Slow(t)
	if err := netns.Home(); err != nil {
		t.Skip(err)
	}
	h := newHouse(t, nodetest.Program(t), 80)
	desktop, laptop := h.machine("desktop"), h.machine("laptop").hide("7948")
	film := filepath.Join(desktop.dir, "film.mkv")
	h.check(testmedia.Numbered(t.Context(), film, 32, "-g", "24", "-preset", "ultrafast"))
	want, err := testmedia.Numbers(t.Context(), film)
	h.check(err)

	speedUp := h.ownProcessors()
	transcode := func(t *testing.T, name string, join func(code string)) {
		result, before := filepath.Join(desktop.dir, name), strings.Count(laptop.log(), "task finished")
		os.Remove(filepath.Join(desktop.dir, "log"))
		code := desktop.start("transcode", film, result, "--preset", "veryslow", "--copy", "never", "--invite").says(`malla serve --join (\w+)\n`)[1]
		join(code)
		poll.UntilTrue(t, "the laptop finishes a segment", func() bool {
			speedUp()
			for _, pid := range desktop.encoders() { // so that it cannot finish the film alone
				process.Pause(pid)
			}
			return strings.Count(laptop.log(), "task finished") > before
		})
		process.Resume(desktop.proc.PID())
		poll.UntilTrue(t, "the command ends", func() bool {
			speedUp()
			return desktop.proc.Exited()
		})
		got, err := testmedia.Numbers(t.Context(), result)
		if err != nil || !slices.Equal(got, want) {
			t.Fatalf("%s: got %d of %d frames, %v", name, len(got), len(want), err)
		}
	}
	transcode(t, "first.mkv", func(code string) {
		laptop.start("serve", "--join", code, "--data", filepath.Join(laptop.dir, "data"), "--reserve", "10MB")
	})
	t.Run("it helps the next command too, at another address", func(t *testing.T) {
		suite.Long(t)
		desktop.lease(60)
		transcode(t, "second.mkv", func(string) {})
	})

	h.run("-n %s route flush table 7", laptop.space)
	neighbour := &api.Client{Base: "http://" + laptop.ip + ":8000"}
	_, err = neighbour.Nodes(t.Context())
	if err == nil || !strings.Contains(err.Error(), "serves only its own computer") || neighbour.Health(t.Context()) != nil {
		t.Errorf("a request from another machine: got %v, want only /health answered", err)
	}
}
