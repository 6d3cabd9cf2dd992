package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"malla/cluster/state"
	"malla/cluster/transport"
)

// errSecretRotated means that the mesh rotated its secret without this node.
var errSecretRotated = state.Errorf(state.NoLeader, "the other nodes have a different secret: they replaced it, possibly while this node was offline. "+
	"Copy the file secret from another node's data directory, and start this node with --secret-file pointing to the copy, or with --join and a code from malla nodes invite")

// errUnreachable means that this node stepped down and the new leader cannot reach it.
var errUnreachable = state.Errorf(state.NoLeader,
	"the other nodes hear this one but cannot reach it, so it does not receive their changes: open its --peer port for them")

// noQuorumReason explains to the user why this node cannot commit changes, as far as it knows.
func (s *localNode) noQuorumReason() string {
	if err := s.Halted(); err != nil {
		return err.Error()
	}
	if why := s.notMemberReason.Load(); why != nil {
		return *why
	}
	_, led := s.Leader()
	if !led && s.cfg.Link.SecretMismatch() {
		return errSecretRotated.Msg
	}
	if why := s.networkProblem(); why != "" {
		return why
	}
	if !led && s.raft.steppedDown() {
		return errUnreachable.Msg
	}
	reached, voters := s.reachableVoters()
	switch needed := voters/2 + 1; {
	case voters == 0:
		return "this node has not joined the mesh yet"
	case reached < needed:
		if why := s.foreignMeshWarning(); why != "" {
			return why
		}
		return fmt.Sprintf("the mesh cannot save changes at the moment: this node reaches %d of the %d voting nodes, and %d are needed; "+
			"you can still read what is on this node, and changes work again automatically when enough nodes are back%s",
			reached, voters, needed, s.startAdvice())
	}
	return "the mesh cannot save changes at the moment: its nodes are choosing a leader, or the current leader does not answer"
}

// startAdvice returns the end of an error message that names the voters to start, if too few are running.
func (s *localNode) startAdvice() string {
	if reached, voters := s.reachableVoters(); s.partner() != "" || reached >= quorum(voters) {
		return s.pairAdvice()
	}
	var names []string
	for id, role := range s.raft.roles() {
		if n, known := s.cfg.State.View().Node(id); known && role == Voter && id != s.cfg.ID && !s.isAlive(id) {
			names = append(names, n.Name)
		}
	}
	if len(names) == 0 {
		return ""
	}
	slices.Sort(names)
	return ". Start " + strings.Join(names, ", ") + ", or check the network"
}

// reachableVoters returns how many of the voters can acknowledge entries, and their total number.
func (s *localNode) reachableVoters() (reached, voters int) {
	for id, role := range s.raft.roles() {
		if role != Voter {
			continue
		}
		voters++
		if s.canAck(id) {
			reached++
		}
	}
	return reached, voters
}

// OfflineError returns the error for a change that is refused because this node is offline.
func (s *localNode) OfflineError() error {
	return &state.Error{Kind: state.NoLeader, Msg: s.noQuorumReason()}
}

// stoppingError returns the error for a request that is cut short by shutdown. If the node was
// removed, the message says so.
func (s *localNode) stoppingError(unsure bool) error {
	msg := "this node is stopping"
	if why := s.notMemberReason.Load(); why != nil {
		msg += ": " + *why
	}
	return &state.Error{Kind: state.NoLeader, Msg: msg, Unsure: unsure}
}

// setNotMember records a message that explains why this node is not considered a member.
func (s *localNode) setNotMember(why string) { s.notMemberReason.Store(&why) }

// sendToLeader sends a members-only request to the leader, and records whether the leader treats
// this node as a member.
func (m *peerRPC) sendToLeader(ctx context.Context, leader state.NodeID, path string, body []byte) (response, error) {
	a, err := m.send(ctx, leader, path, body)
	switch {
	case err == nil:
		m.notMemberReason.Store(nil)
	case errors.Is(err, transport.ErrNotMember):
		if p, _ := m.supersedingPeer(); p.meta.id == leader { // it was the leader before the recovery
			m.setNotMember(errRecovered(p.meta.generation).Error())
			break
		}
		m.setNotMember(fmt.Sprintf(
			"node %s, which leads the mesh, does not know this node: if it has only just joined, try again; if it was removed, start it with an empty data directory to add it as a new node",
			m.nameOf(leader)))
	}
	return a, err
}
