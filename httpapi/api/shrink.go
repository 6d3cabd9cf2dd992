package api

import (
	"context"
	"net/http"
)

// ShrinkPath is the route of [Client.Shrink].
const ShrinkPath = "/cluster/shrink"

// Shrunk says that a node is restarting as the only node of its mesh.
type Shrunk struct {
	Removed string `json:"removed"` // name of the other node
}

// Shrink continues a mesh of two nodes without the one that is down. It fails if anything could be
// lost, except with [Forced]. The node restarts after it has answered. It is for administrators.
func (c *Client) Shrink(ctx context.Context, how Forgetting) (Shrunk, error) {
	path := ShrinkPath
	if how == Forced {
		path += "?force=true"
	}
	return send[Shrunk](ctx, c, http.MethodPost, path, nil)
}
