package api

import (
	"context"
	"net/http"
	"net/url"
)

// Settings returns the settings of the mesh.
func (c *Client) Settings(ctx context.Context) (MeshSettings, error) {
	return get[MeshSettings](ctx, c, "/settings")
}

// Usage returns the caller's usage and limits.
func (c *Client) Usage(ctx context.Context) (Usage, error) { return get[Usage](ctx, c, "/usage") }

// FreeTrash permanently deletes a user's trash. It is for administrators.
func (c *Client) FreeTrash(ctx context.Context, user string) (Emptied, error) {
	return send[Emptied](ctx, c, http.MethodDelete, "/users/"+url.PathEscape(user)+"/trash", nil)
}

// ChangeSettings updates settings of the mesh. The keys of change are the JSON names in [Settings];
// a nil value removes a limit. It is for administrators.
func (c *Client) ChangeSettings(ctx context.Context, change map[string]any) (MeshSettings, error) {
	return send[MeshSettings](ctx, c, http.MethodPatch, "/settings", change)
}
