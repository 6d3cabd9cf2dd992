package mesh

import (
	"errors"
	"fmt"
	"net/netip"

	"malla/node/process"
)

// PID returns the node's process id, or 0 if it is not running.
func (m *Mesh) PID(i int) int {
	n := m.nodes[i]
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.proc == nil || n.proc.Exited() {
		return 0
	}
	return n.proc.PID()
}

// Pause freezes the node and its children, as if the machine were suspended. It does nothing if the
// node is not running.
func (m *Mesh) Pause(i int) {
	if pid := m.PID(i); pid != 0 {
		process.Pause(pid)
	}
}

// Continue resumes a paused node.
func (m *Mesh) Continue(i int) {
	if pid := m.PID(i); pid != 0 {
		process.Resume(pid)
	}
}

// Move kills the node and starts it with other ports for the mesh. Its API stays where it is. It
// requires [Config.Wired].
func (m *Mesh) Move(i int) error {
	if m.wires == nil {
		return fmt.Errorf("move %s: %w", m.Name(i), ErrTogether)
	}
	addrs, err := m.reserved.Addrs(2)
	if err = errors.Join(err, m.Kill(i)); err != nil {
		return err
	}
	at := nodePorts{netip.MustParseAddrPort(addrs[0]).Port(), netip.MustParseAddrPort(addrs[1]).Port()}
	if err := m.wires.listen(i, at); err != nil {
		return err
	}
	n := m.nodes[i]
	m.seeds.Lock()
	n.seed, n.gossip, n.peer = addrs[0], inner(at.gossip).String(), inner(at.peer).String()
	m.seeds.Unlock()
	return m.Restart(i)
}

// A cable is what carries messages between nodes, and can lose them.
type cable interface {
	cut(i int) error         // nothing arrives that the node sends, or is sent
	heal(i int) error        // ends that
	lose(from, to int) error // nothing arrives in that direction
	find() error             // ends all of that
}

// cable returns [ErrTogether] where the nodes talk without us.
func (m *Mesh) cable() (cable, error) {
	switch {
	case m.network != nil:
		return m.network, nil
	case m.wires != nil:
		return m.wires, nil
	}
	return nil, ErrTogether
}

// Partition silently drops all traffic between the node and the others. With [Config.Apart], this
// process cannot reach the node either. It also works with [Config.Wired].
func (m *Mesh) Partition(i int) error {
	c, err := m.cable()
	if err != nil {
		return fmt.Errorf("cut off %s: %w", m.Name(i), err)
	}
	return c.cut(i)
}

// Heal ends a partition.
func (m *Mesh) Heal(i int) error {
	c, err := m.cable()
	if err != nil {
		return fmt.Errorf("heal %s: %w", m.Name(i), err)
	}
	return c.heal(i)
}

// Cut silently drops all traffic from the nodes in from to the nodes in to. Clients can still reach
// all nodes. It requires [Config.Apart] or [Config.Wired].
func (m *Mesh) Cut(from, to []int) error {
	c, err := m.cable()
	if err != nil {
		return fmt.Errorf("cut nodes apart: %w", err)
	}
	for _, a := range from {
		for _, b := range to {
			if err := c.lose(a, b); err != nil {
				return err
			}
		}
	}
	return nil
}

// Worsen applies l to the traffic from each node in from to each node in to. It requires
// [Config.Wired].
func (m *Mesh) Worsen(from, to []int, l Line) error {
	if m.wires == nil {
		return fmt.Errorf("worsen the network: %w", ErrTogether)
	}
	m.wires.set(from, to, l)
	return nil
}

// Mend undoes all calls of Cut and Worsen.
func (m *Mesh) Mend() error {
	c, err := m.cable()
	if err != nil {
		return fmt.Errorf("mend the network: %w", err)
	}
	return c.find()
}
