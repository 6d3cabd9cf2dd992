package mesh

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
)

// Client is the index of the client's machine, which exists with [Config.Rate] and runs no node.
func (m *Mesh) Client() int { return len(m.nodes) }

// OnClient returns the command line that runs a program on the client's machine. The process keeps its ID.
// Without [Config.Rate] that machine is this one.
func (m *Mesh) OnClient(program string, args []string) (string, []string) {
	if m.network == nil || m.cfg.Rate == 0 {
		return program, args
	}
	return m.network.command(m.Client(), program, args)
}

// machines is the number of network namespaces that the mesh needs.
func (m *Mesh) machines() int {
	if m.cfg.Rate > 0 {
		return len(m.nodes) + 1
	}
	return len(m.nodes)
}

// limitLines gives every machine a full-duplex line of [Config.Rate].
func (m *Mesh) limitLines() error {
	if m.cfg.Rate == 0 {
		return nil
	}
	const frame, payload = 1514, 1448 // tc counts the headers of Ethernet, IP and TCP too
	// A smaller burst would make the kernel cut large packets, which costs much CPU time.
	bucket := fmt.Sprintf(" root tbf rate %.0fbit burst 192k latency 50ms", 8*m.cfg.Rate*frame/payload)
	for i := range m.machines() {
		if err := run("tc", "-n "+m.network.space(i)+" qdisc add dev eth0"+bucket); err != nil {
			return err
		}
		if err := run("tc", "qdisc add dev "+m.network.link(i)+bucket); err != nil {
			return err
		}
	}
	return nil
}

// Traffic is what has passed a machine's line, in bytes, with headers and retransmissions.
type Traffic struct{ Sent, Received int64 }

// Traffic returns the totals of a node or of [Mesh.Client]. It requires [Config.Apart].
func (m *Mesh) Traffic(i int) (Traffic, error) {
	if m.network == nil {
		return Traffic{}, ErrTogether
	}
	count := func(name string) (int64, error) {
		text, errRead := os.ReadFile("/sys/class/net/" + m.network.link(i) + "/statistics/" + name)
		n, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64)
		return n, cmp.Or(errRead, err)
	}
	sent, errSent := count("rx_bytes") // counted at the bridge
	received, errReceived := count("tx_bytes")
	return Traffic{sent, received}, errors.Join(errSent, errReceived)
}
