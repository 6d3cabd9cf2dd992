package api

import (
	"context"
	"net/http"
	"net/url"
	"time"
)

// A JoinCode lets new nodes join the mesh for an hour.
type JoinCode struct {
	ID        string    `json:"id"`
	Code      string    `json:"code,omitempty"`      // for malla serve --join; returned only when the code is created
	Addresses []string  `json:"addresses,omitempty"` // where a new node asks; returned only when the code is created
	By        string    `json:"by,omitempty"`        // its creator; empty if it was created on a node's machine
	Uses      int       `json:"uses"`                // how often a node got the secret with it
	CreatedAt time.Time `json:"created_at"`
	ExpiresAt time.Time `json:"expires_at"`
}

// JoinCodeList lists the valid join codes, oldest first.
type JoinCodeList struct {
	Codes []JoinCode `json:"codes"`
}

// CreateJoinCode creates a join code. It is for administrators.
func (c *Client) CreateJoinCode(ctx context.Context) (JoinCode, error) {
	return send[JoinCode](ctx, c, http.MethodPost, "/cluster/join-codes", nil)
}

// JoinCodes lists the valid join codes. It is for administrators.
func (c *Client) JoinCodes(ctx context.Context) ([]JoinCode, error) {
	list, err := get[JoinCodeList](ctx, c, "/cluster/join-codes")
	return list.Codes, err
}

// RevokeJoinCode ends the join code with the given id. It is for administrators.
func (c *Client) RevokeJoinCode(ctx context.Context, id string) error {
	return c.call(ctx, http.MethodDelete, "/cluster/join-codes/"+url.PathEscape(id), nil, nil)
}
