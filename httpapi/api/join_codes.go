package api

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"time"
)

// A JoinCode lets new nodes join the mesh for a limited time.
type JoinCode struct {
	ID        string    `json:"id"`
	Code      string    `json:"code,omitempty"`      // for malla serve --join; returned only when the code is created
	Addresses []string  `json:"addresses,omitempty"` // where a new node asks; returned only when the code is created
	By        string    `json:"by,omitempty"`        // its creator; empty if it was created on a node's machine
	Uses      int       `json:"uses"`                // how often a node has joined with it
	CreatedAt time.Time `json:"created_at"`
	ExpiresAt time.Time `json:"expires_at"`

	ConvertOnly bool `json:"convert_only,omitempty"` // it admits only convert-only nodes
}

// JoinCodeRequest is the optional body of POST /cluster/join-codes.
type JoinCodeRequest struct {
	ConvertOnly bool   `json:"convert_only,omitempty"` // the code admits only convert-only nodes, and never gives the secret
	Hours       int    `json:"hours,omitempty"`        // for which a convert-only code is valid, up to a year; default 1
	URL         string `json:"url,omitempty"`          // at which convert-only nodes reach the mesh, if that does not know it
}

// JoinCodeList lists the valid join codes, oldest first.
type JoinCodeList struct {
	Codes []JoinCode `json:"codes"`
}

// CreateJoinCode creates a join code. It is for administrators.
func (c *Client) CreateJoinCode(ctx context.Context) (JoinCode, error) {
	return send[JoinCode](ctx, c, http.MethodPost, "/cluster/join-codes", nil)
}

// CreateJoinCodeFor is like CreateJoinCode, with options.
func (c *Client) CreateJoinCodeFor(ctx context.Context, ask JoinCodeRequest) (JoinCode, error) {
	made, err := send[JoinCode](ctx, c, http.MethodPost, "/cluster/join-codes", ask)
	if err == nil && ask.ConvertOnly && !made.ConvertOnly { // an older node ignores the body
		return JoinCode{}, errors.Join(errors.New("the mesh is too old for convert-only codes: upgrade it"), c.RevokeJoinCode(ctx, made.ID))
	}
	return made, err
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
