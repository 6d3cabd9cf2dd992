package api

import (
	"context"
	"net/http"
	"net/url"
	"strings"
	"time"

	"malla/blobs/files"
	"malla/blobs/retry"
)

func folderPath(path string) string {
	names := strings.Split(strings.Trim(files.ReadableName(path), "/"), "/")
	for i, name := range names {
		names[i] = url.PathEscape(name)
	}
	return "/folders/" + strings.Join(names, "/")
}

// Folder lists a folder of the library. An empty path is the root.
func (c *Client) Folder(ctx context.Context, path string) (FolderList, error) {
	return c.folderParts(ctx, path, url.Values{})
}

// Tree lists all files below a folder, with only the fields needed to compare them.
func (c *Client) Tree(ctx context.Context, path string) ([]PlacedFile, error) {
	all, err := c.folderParts(ctx, path, url.Values{"tree": {"true"}})
	return all.Files, err
}

func (c *Client) folderParts(ctx context.Context, path string, q url.Values) (all FolderList, err error) {
	for {
		var part FolderList
		if err := c.call(ctx, http.MethodGet, folderPath(path)+"?"+q.Encode(), nil, &part); err != nil {
			return all, err
		}
		all.Path = part.Path
		all.Folders, all.Items, all.Files = append(all.Folders, part.Folders...), append(all.Items, part.Items...), append(all.Files, part.Files...)
		if part.Next == "" {
			return all, nil
		}
		q.Set("cursor", part.Next)
	}
}

// MakeFolder creates a folder and any missing parents.
func (c *Client) MakeFolder(ctx context.Context, path string) error {
	return c.call(ctx, http.MethodPost, folderPath(path), nil, nil)
}

// MoveFolder moves or renames a folder.
func (c *Client) MoveFolder(ctx context.Context, path, to string) error {
	return c.call(ctx, http.MethodPatch, folderPath(path), FolderChange{Path: to}, nil)
}

// SetFolderKind sets the content type of a folder; see [FolderChange].
func (c *Client) SetFolderKind(ctx context.Context, path, kind string) error {
	return c.call(ctx, http.MethodPatch, folderPath(path), FolderChange{Kind: &kind}, nil)
}

// RemoveFolder moves a folder and its contents to the trash.
func (c *Client) RemoveFolder(ctx context.Context, path string) error {
	return c.call(ctx, http.MethodDelete, folderPath(path), nil, nil)
}

// Sources lists the served folders.
func (c *Client) Sources(ctx context.Context) ([]Source, error) {
	all, err := get[SourceList](ctx, c, "/sources")
	return all.Sources, err
}

// AddSource makes a node serve a folder.
func (c *Client) AddSource(ctx context.Context, ask NewSource) (Source, error) {
	return send[Source](ctx, c, http.MethodPost, "/sources", ask)
}

// ChangeSource changes the options of a served folder.
func (c *Client) ChangeSource(ctx context.Context, id string, ask SourceChange) (Source, error) {
	return send[Source](ctx, c, http.MethodPatch, "/sources/"+url.PathEscape(id), ask)
}

// Uncopied returns the files of a served folder that other nodes do not have.
func (c *Client) Uncopied(ctx context.Context, id string) (Uncopied, error) {
	return get[Uncopied](ctx, c, "/sources/"+url.PathEscape(id)+"/uncopied")
}

// WaitCopied polls until other nodes have copied all files of a served folder. It returns early if
// some files exist nowhere else and are not being copied. It calls seen, if not nil, after each
// poll.
func (c *Client) WaitCopied(ctx context.Context, id string, seen func(Uncopied)) (Uncopied, error) {
	for {
		u, err := c.Uncopied(ctx, id)
		switch {
		case err == nil && seen != nil:
			seen(u)
		case err != nil && !Transient(err):
			return u, err
		}
		if err == nil && (u.Copying == 0 || u.Files > 0) {
			return u, nil
		}
		if !retry.Sleep(ctx, time.Second) {
			return u, ctx.Err()
		}
	}
}

// RemoveSource stops serving a folder, even if the library loses files as a result.
func (c *Client) RemoveSource(ctx context.Context, id string) error {
	return c.call(ctx, http.MethodDelete, "/sources/"+url.PathEscape(id), nil, nil)
}

// RemoveCopiedSource is like RemoveSource, but fails while other nodes lack files of the folder.
func (c *Client) RemoveCopiedSource(ctx context.Context, id string) error {
	return c.call(ctx, http.MethodDelete, "/sources/"+url.PathEscape(id)+"?force=false", nil, nil)
}
