package api

import (
	"context"
	"net/http"
	"net/url"
)

// Zones lists the zones, with what each of them stores.
func (c *Client) Zones(ctx context.Context) ([]Zone, error) {
	list, err := get[ZoneList](ctx, c, "/zones")
	return list.Zones, err
}

// Pins lists the folders, albums and series of which a zone keeps a copy.
func (c *Client) Pins(ctx context.Context) ([]Pin, error) {
	list, err := get[PinList](ctx, c, "/pins")
	return list.Pins, err
}

// AddPin makes a zone keep a copy of a folder, an album or a series.
func (c *Client) AddPin(ctx context.Context, ask NewPin) (Pin, error) {
	return send[Pin](ctx, c, http.MethodPost, "/pins", ask)
}

// RemovePin stops keeping a copy. The files stay in the library.
func (c *Client) RemovePin(ctx context.Context, id string) error {
	return c.call(ctx, http.MethodDelete, "/pins/"+url.PathEscape(id), nil, nil)
}
