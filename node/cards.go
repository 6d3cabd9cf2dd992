package node

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"path/filepath"
	"slices"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/cards"
	"malla/node/ffmpeg"
)

// openCards prepares the tests of this machine's graphics cards.
func (n *Node) openCards() {
	sharesTools := n.cfg.FFmpeg != nil && n.cfg.FFmpeg.Root == ""
	if sharesTools || n.cfg.CardSlots < 0 || n.cfg.Slots < 0 {
		return
	}
	depth, forOneCommand := cards.Speeds, n.cfg.LocalFiles != ""
	if forOneCommand {
		depth = cards.Abilities
	}
	scratch, _ := filepath.Abs(filepath.Join(n.cfg.Data, "scratch", "cards")) // the data directory has been opened
	n.cards = cards.New(cards.Config{
		FFmpeg: n.ffmpeg, Scratch: scratch, Height: n.cfg.CardTestHeight, Depth: depth, OnDemand: forOneCommand, Changed: n.announceEncoders, Logger: n.log,
	})
}

// testCards finds out what the cards can do. Only conversions that ask for a card wait for that.
func (n *Node) testCards(ctx context.Context) error {
	if n.cards == nil {
		return nil
	}
	return n.cards.Run(ctx)
}

// announceEncoders tells the mesh what this node can encode.
func (n *Node) announceEncoders() {
	n.announcing.Lock()
	defer n.announcing.Unlock()
	var names []string
	if n.cards != nil && n.cards.IsTesting() { // first, or a test could end unnoticed in between
		names = []string{ffmpeg.TestingCards}
	}
	groups := uint64(n.ffmpeg.Hardware().Groups())
	if n.cardGroups.Swap(groups) != groups && n.cluster != nil {
		n.cluster.SetCards(groups)
	}
	n.encoders.Store(ffmpeg.EncoderBits(append(names, n.ffmpeg.Encoders()...)))
}

// meshCards implements [convert.Cards].
type meshCards struct{ n *Node }

func (m meshCards) Pending() bool {
	if m.n.cards != nil {
		m.n.cards.Demand()
	}
	testing := ffmpeg.EncoderBits([]string{ffmpeg.TestingCards})
	return slices.ContainsFunc(m.n.peers.workerInfos(), func(k nodeInfo) bool {
		has := k.member.Load.Encoders
		isLate := k.self && has != m.n.encoders.Load() // its own report follows within a second
		return k.alive() && (has&testing != 0 || isLate)
	})
}

func (m meshCards) Slots(needs uint64) (all []int) {
	for _, k := range m.n.peers.workerInfos() {
		if l := k.member.Load; k.alive() && l.Slots > 0 && needs&^l.Encoders == 0 {
			_, slots := ffmpeg.CardGroups(k.member.Cards).For(needs)
			all = append(all, min(slots, l.Slots))
		}
	}
	return all
}

func (m meshCards) Problem(codec string) string {
	if m.n.cards == nil {
		return ""
	}
	return m.n.cards.Problem(codec)
}

// cardGroup implements [schedule.Mesh].CardGroup.
func cardGroup(cards, needs uint64) (uint64, int) {
	group, slots := ffmpeg.CardGroups(cards).For(needs)
	return uint64(group), slots
}

// playbackCards returns the nodes that encode clips on a card, with its group.
func (n *Node) playbackCards() map[string]ffmpeg.CardGroup {
	if n.settings().SoftwarePlayback || n.state.View().Level() < state.PreserveLevel {
		return nil
	}
	all := map[string]ffmpeg.CardGroup{}
	for _, k := range n.peers.makers() {
		if group := ffmpeg.CardGroups(k.member.Cards).Playback(); group != 0 {
			all[string(k.record.ID)] = group
		}
	}
	return all
}

// cardReports returns the results of this machine's cards.
func (n *Node) cardReports() []api.Card {
	if n.cards == nil {
		return []api.Card{}
	}
	n.cards.Demand()
	return n.cards.Reports()
}

const cardsPath = "/cards"

// cardsOf returns the results of a node's cards. The host of a convert-only node has them.
func (n *Node) cardsOf(ctx context.Context, id state.NodeID) (all []api.Card, err error) {
	holder, helper := id, state.NodeID("")
	if _, is := n.state.View().Helper(id); is {
		holder, helper = n.peers.helpers.hostOf(id), id
	}

	switch holder {
	case "":
		return nil, errors.New("it has no host")
	case n.id:
		return n.localCards(helper), nil
	}
	err = n.link.GetJSON(ctx, string(holder), cardsPath+"?helper="+string(helper), 1<<20, &all)
	return all, err
}

// localCards returns those of a helper of this node, or its own if helper is empty.
func (n *Node) localCards(helper state.NodeID) []api.Card {
	if helper != "" {
		return n.host.Cards(helper)
	}
	return n.cardReports()
}

func (n *Node) serveCards(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	json.NewEncoder(w).Encode(n.localCards(state.NodeID(r.URL.Query().Get("helper"))))
}
