package network_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"malla/cluster/joincode"
	"malla/httpapi/api"
	"malla/node/nodetest"
	"malla/node/nodetest/netns"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/suite"
	"malla/node/process"
)

// A house is a switch with machines. The test has the address 1 on it.
type house struct {
	t       *testing.T
	program string
	number  int // third byte of its addresses
	admin   *api.Client
	all     []*machine
}

type machine struct {
	*house
	name, space, dir, ip string
	proc                 *process.Process
}

func (h *house) run(format string, args ...any) {
	h.t.Helper()
	line := fmt.Sprintf(format, args...)
	if said, err := exec.Command("ip", strings.Fields(line)...).CombinedOutput(); err != nil {
		h.t.Fatalf("ip %s: %v: %s", line, err, said)
	}
}

func (h *house) check(err error) {
	h.t.Helper()
	if err != nil {
		h.t.Fatal(err)
	}
}

func newHouse(t *testing.T, program string, number int) *house {
	t.Parallel()
	h := &house{t: t, program: program, number: number}
	h.run("link add lan%d type bridge", number)
	h.run("addr add 192.168.%d.1/24 dev lan%[1]d", number)
	h.run("link set lan%d up", number)
	t.Cleanup(func() { h.run("link del lan%d", number) })
	return h
}

func (h *house) machine(name string) *machine {
	m := &machine{house: h, name: name, space: fmt.Sprintf("malla-%d-%d-%s", os.Getpid(), h.number, name), dir: h.t.TempDir()}
	h.all = append(h.all, m)
	h.run("netns add %s", m.space)
	h.t.Cleanup(func() {
		m.kill()
		h.run("netns del %s", m.space)
		if h.t.Failed() {
			h.t.Logf("log of %s:\n%s", name, m.log())
		}
	})
	cable := fmt.Sprint(name, h.number)
	h.run("link add %s type veth peer name eth0 netns %s", cable, m.space)
	h.run("link set %s master lan%d up", cable, h.number)
	h.run("-n %s link set lo up", m.space)
	h.run("-n %s link set eth0 up", m.space)
	m.lease(9 + len(h.all))
	return m
}

func (m *machine) unplug() { m.run("-n %s addr flush dev eth0", m.space) }

func (m *machine) lease(number int) {
	m.unplug()
	m.ip = fmt.Sprintf("192.168.%d.%d", m.number, number)
	m.run("-n %s addr add %s/24 dev eth0", m.space, m.ip)
	m.run("-n %s route replace default via 192.168.%d.1", m.space, m.number)
}

// connectVPN gives the machine a default route that does not lead to the others.
func (m *machine) connectVPN() *machine {
	m.run("-n %s link add tun0 type veth peer name tun1", m.space)
	m.run("-n %s addr add 10.8.%d.2/24 dev tun0", m.space, len(m.all))
	m.run("-n %s link set tun1 up", m.space)
	m.run("-n %s link set tun0 up", m.space)
	m.run("-n %s route replace default dev tun0", m.space)
	return m
}

func (m *machine) serve(flags ...string) *machine {
	return m.start(append([]string{"serve", "--name", m.name, "--data", filepath.Join(m.dir, "data"),
		"--dlna", "none", "--reserve", "10MB", "--slots", "0"}, flags...)...)
}

func (m *machine) start(args ...string) *machine {
	args = append([]string{"netns", "exec", m.space, m.program}, args...)
	var err error
	m.proc, err = process.Start("ip", args, []string{"PATH=" + os.Getenv("PATH"), "HOME=" + m.dir, "MALLA_ALLOW_SLEEP=true"}, filepath.Join(m.dir, "log"))
	m.check(err)
	return m
}

func (m *machine) kill() {
	if m.proc != nil {
		m.proc.Kill()
	}
}

func (m *machine) log() string {
	text, _ := os.ReadFile(filepath.Join(m.dir, "log"))
	return string(text)
}

// says waits until the machine's output matches, and returns the match.
func (m *machine) says(pattern string) (found []string) {
	m.t.Helper()
	poll.UntilTrue(m.t, m.name+" says "+pattern, func() bool {
		found = regexp.MustCompile(pattern).FindStringSubmatch(m.log())
		return found != nil
	})
	return found
}

func (m *machine) client() *api.Client { return m.admin.At("http://" + m.ip + ":8000") }

// found starts the first node.
func (m *machine) found() *machine {
	token := m.serve().says(`#setup=([\w-]+)`)[1]
	m.admin = &api.Client{Base: "http://" + m.ip + ":8000"}
	_, err := m.admin.Setup(m.t.Context(), token, "ana", "seven quiet otters paddle")
	m.check(err)
	return m
}

func (m *machine) invite() string {
	made, err := m.client().CreateJoinCode(m.t.Context())
	m.check(err)
	return made.Code
}

// awaitWhole waits until every node saves changes, and lists all as alive at their addresses.
func (h *house) awaitWhole() {
	h.t.Helper()
	poll.Until(h.t, "the mesh is whole", func() error {
		ctx, cancel := context.WithTimeout(h.t.Context(), 5*time.Second)
		defer cancel()
		for _, m := range h.all {
			if _, err := m.client().AddPlaylist(ctx, api.NewPlaylist{Name: fmt.Sprint(time.Now().UnixNano())}); err != nil {
				return fmt.Errorf("%s: %w", m.name, err)
			}
			nodes, err := m.client().Nodes(ctx)
			if len(nodes) != len(h.all) {
				return errors.Join(fmt.Errorf("%s lists %d nodes", m.name, len(nodes)), err)
			}
			for _, n := range nodes {
				for _, other := range h.all {
					if other.name == n.Name && (n.State != "alive" || n.Role == "nonvoter" || n.URL != "http://"+other.ip+":8000") {
						return fmt.Errorf("%s lists %s as %s, %s, at %s", m.name, n.Name, n.Role, n.State, n.URL)
					}
				}
			}
		}
		return nil
	})
}

func TestNetworkOfAHome(t *testing.T) {
	suite.Slow(t)
	if err := netns.Home(); err != nil {
		t.Skip(err)
	}
	program := nodetest.Program(t)

	t.Run("after a power cut, the router comes up last and gives out new addresses", func(t *testing.T) {
		h := newHouse(t, program, 78)
		code := h.machine("desktop").found().invite()
		h.machine("nas").serve("--join", code)
		h.machine("laptop").serve("--join", code)
		h.awaitWhole()
		for _, m := range h.all {
			m.kill()
			m.unplug()
		}
		for _, m := range h.all {
			m.serve()
		}
		h.all[0].says("Waiting for the mesh: this machine has no network connection")
		for i, m := range h.all {
			m.lease(30 + i)
		}
		h.awaitWhole()
	})

	t.Run("machines have a VPN, a firewall and a new address", func(t *testing.T) {
		h := newHouse(t, program, 79)
		desktop := h.machine("desktop").connectVPN().found()
		laptop := h.machine("laptop").connectVPN()
		h.run("-n %s route add blackhole default table 7", laptop.space) // for the answers of its peer port
		h.run("-n %s rule add ipproto tcp sport 7947 lookup 7", laptop.space)
		laptop.serve("--join", desktop.invite()).says(`cannot reach this node at 192.168.79.11: open the port 7947 \(TCP\) in its firewall`)
		h.run("-n %s route flush table 7", laptop.space)
		h.awaitWhole()

		desktop.lease(50)
		h.awaitWhole()
		if code, err := joincode.Parse(desktop.invite()); err != nil || code.Addresses[0].String() != "192.168.79.50:7947" {
			t.Errorf("a new join code names %v, %v, want the new address first", code.Addresses, err)
		}
	})
}
