package mesh

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"malla/node/process"
	"malla/node/tools/faultinject"
)

// ErrSound means that the nodes run the normal binary, which does not support clock and disk
// faults.
var ErrSound = errors.New("the program has no hooks for ailments")

// Ails reports whether the nodes run a binary with fault injection hooks.
func (m *Mesh) Ails() bool { return m.cfg.Ailing }

// Data is the node's data directory.
func (m *Mesh) Data(i int) string { return filepath.Join(m.cfg.Dir, m.nodes[i].name) }

// ailment is the file from which the node learns what is wrong with its machine.
func (m *Mesh) ailment(i int) string { return m.Data(i) + ".ailment" }

// Ail sets the node's clock and disk faults. They persist across restarts. It requires
// [Config.Ailing].
func (m *Mesh) Ail(i int, a faultinject.Ailment) error {
	if !m.cfg.Ailing {
		return fmt.Errorf("ail %s: %w", m.Name(i), ErrSound)
	}
	return a.Write(m.ailment(i))
}

// CutPower kills the node and discards its unsynced writes. It does nothing if the node is not
// running. It requires [Config.Ailing].
func (m *Mesh) CutPower(i int) error {
	if err := m.Ail(i, faultinject.Ailment{Disk: faultinject.LosesAll}); err != nil {
		return err
	}
	n := m.nodes[i]
	n.mu.Lock()
	p := n.proc
	n.mu.Unlock()
	if p != nil {
		select {
		case <-p.Done():
		case <-time.After(10 * time.Second):
			return fmt.Errorf("%s goes on without power", m.Name(i))
		}
	}
	return errors.Join(m.Kill(i), m.Ail(i, faultinject.Ailment{}))
}

// NewDisk kills the node and gives it an empty data directory.
func (m *Mesh) NewDisk(i int) error {
	return errors.Join(m.Kill(i), os.RemoveAll(m.Data(i)))
}

// Namesake starts a second node with the name of node i and an empty data directory. It waits for
// that node to exit, which it must do while node i is running.
func (m *Mesh) Namesake(ctx context.Context, i int) error {
	if err := m.Ready(ctx, i); err != nil { // the place of a dead one is free
		return err
	}
	addrs, err := m.reserved.Addrs(3)
	if err != nil {
		return err
	}
	name := m.Name(i)
	data, err := os.MkdirTemp(m.cfg.Dir, name+"-namesake-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(data)
	args := append([]string{"serve", "--name", name, "--data", data, "--http", addrs[0], "--gossip", addrs[1], "--peer", addrs[2], "--advertise", "127.0.0.1"},
		append(m.joining(i), m.cfg.Flags...)...)
	p, err := process.Start(m.nodes[i].program, args, m.environment(i), data+".log")
	if err != nil {
		return err
	}
	select {
	case <-p.Done():
		return os.Remove(data + ".log")
	case <-ctx.Done():
		p.Kill()
		return fmt.Errorf("a second %s goes on; its log: %s", name, data+".log")
	}
}
