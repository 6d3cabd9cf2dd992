package nodes

import (
	"context"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
)

// A CardsFunc asks a node for the results of its graphics cards.
type CardsFunc func(context.Context, state.NodeID) ([]api.Card, error)

// listCards lists the graphics cards of a node.
func (c call) listCards() error {
	const patience = 5 * time.Second
	n, err := c.findNode()
	if err != nil {
		return err
	}
	list := api.CardList{Cards: []api.Card{}}
	if c.Cards == nil {
		return c.SendJSON(list)
	}

	ctx, cancel := context.WithTimeout(c.R().Context(), patience)
	defer cancel()
	list.Cards, err = c.Cards(ctx, state.NodeID(n.ID))
	if err != nil {
		return state.Errorf(state.Conflict, "%s does not answer, or runs an older malla: try again once it is connected (%v)", n.Name, err)
	}
	return c.SendJSON(list)
}
