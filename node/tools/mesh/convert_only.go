package mesh

import (
	"os"
	"regexp"
	"slices"
)

// ConvertOnly returns the index of one of the nodes of [Config.ConvertOnly], from 0. It runs once Restart or Replace starts it.
func (m *Mesh) ConvertOnly(number int) int { return m.cfg.Nodes + number }

// Invite sets the code with which the convert-only nodes join. They do not get the secret.
func (m *Mesh) Invite(code string) {
	m.seeds.Lock()
	defer m.seeds.Unlock()
	m.code = code
}

var hostLine = regexp.MustCompile(`converting for a mesh.* host=(\w+)`)

// Host returns the node that a running convert-only node has last connected to.
func (m *Mesh) Host(i int) (host int, found bool) {
	if i >= len(m.nodes) {
		return 0, false
	}
	log, _ := os.ReadFile(m.LogFile(i)) // it may never have run
	all := hostLine.FindAllSubmatch(log, -1)
	if len(all) == 0 || !m.Running(i) {
		return 0, false
	}
	host = slices.IndexFunc(m.nodes, func(n *node) bool { return n.name == string(all[len(all)-1][1]) })
	return host, host >= 0
}
