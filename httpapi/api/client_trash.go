package api

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
)

// Delete moves an item to the trash, or deletes it if the trash is turned off. The response says
// how long it can be restored.
func (c *Client) Delete(ctx context.Context, ref string) (Deleted, error) {
	return send[Deleted](ctx, c, http.MethodDelete, mediaPath(ref), nil)
}

// TrashQuery selects a page of the trash. The zero value selects everything.
type TrashQuery struct {
	Limit  int    // items per page; 0: all
	Cursor string // Next of the previous page
}

// Trash lists the items in the trash, most recently deleted first.
func (c *Client) Trash(ctx context.Context, q TrashQuery) (TrashList, error) {
	v := url.Values{}
	if q.Limit > 0 {
		v.Set("limit", strconv.Itoa(q.Limit))
	}
	if q.Cursor != "" {
		v.Set("cursor", q.Cursor)
	}
	return get[TrashList](ctx, c, "/trash?"+v.Encode())
}

// Restore moves an item from the trash back to the library, with the same id. If its name is taken,
// the response has its new name.
func (c *Client) Restore(ctx context.Context, id string) (Restored, error) {
	return send[Restored](ctx, c, http.MethodPost, "/trash/"+url.PathEscape(id)+"/restore", nil)
}

// Purge permanently deletes an item in the trash.
func (c *Client) Purge(ctx context.Context, id string) error {
	return c.call(ctx, http.MethodDelete, "/trash/"+url.PathEscape(id), nil, nil)
}

// EmptyTrash permanently deletes the items that were in the trash at the given [TrashList].Index,
// and returns their number.
func (c *Client) EmptyTrash(ctx context.Context, index uint64) (int, error) {
	gone, err := send[Emptied](ctx, c, http.MethodDelete, "/trash?confirm=true&index="+strconv.FormatUint(index, 10), nil)
	return gone.Deleted, err
}
