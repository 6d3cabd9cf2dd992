package api

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"malla/blobs/files"
	"malla/blobs/retry"
)

// Signup creates an account and signs in.
func (c *Client) Signup(ctx context.Context, username, password string) (Token, error) {
	return c.signIn(ctx, "/auth/signup", Credentials{username, password})
}

// Login signs in.
func (c *Client) Login(ctx context.Context, username, password string) (Token, error) {
	return c.signIn(ctx, "/auth/login", Credentials{username, password})
}

// Setup creates the first administrator with the one-time token that the node printed, and signs
// in.
func (c *Client) Setup(ctx context.Context, setupToken, username, password string) (Token, error) {
	return c.signIn(ctx, "/auth/setup", map[string]string{"token": setupToken, "username": username, "password": password})
}

func (c *Client) signIn(ctx context.Context, path string, who any) (Token, error) {
	t, err := send[Token](ctx, c, http.MethodPost, path, who)
	if err != nil {
		return t, err
	}
	c.setToken(t.AccessToken)
	return t, nil
}

// Logout ends all sessions of the user.
func (c *Client) Logout(ctx context.Context) error {
	if err := c.call(ctx, http.MethodPost, "/auth/logout", nil, nil); err != nil {
		return err
	}
	c.setToken("")
	return nil
}

// ChangePassword changes the caller's password. It ends other sessions and revokes API tokens. The
// client continues with the returned token.
func (c *Client) ChangePassword(ctx context.Context, password, new string) (Token, error) {
	return c.ChangePasswordWith(ctx, NewPassword{Password: password, New: new})
}

// ChangePasswordWith is like ChangePassword, but can keep the API tokens.
func (c *Client) ChangePasswordWith(ctx context.Context, ask NewPassword) (Token, error) {
	t, err := send[Token](ctx, c, http.MethodPut, "/auth/password", ask)
	if err == nil {
		c.setToken(t.AccessToken)
	}
	return t, err
}

// Me returns the signed-in user.
func (c *Client) Me(ctx context.Context) (Me, error) { return get[Me](ctx, c, "/auth/me") }

func get[T any](ctx context.Context, c *Client, path string) (T, error) {
	return send[T](ctx, c, http.MethodGet, path, nil)
}

// MediaQuery filters the library. The zero value selects everything.
type MediaQuery struct {
	Query  string // words in the name or the tags
	Kind   string // audio or video
	Shelf  string // video category: film, episode, extra or own; empty: all files
	Whose  string // mine, shared or all; empty: mine
	Sort   string // name, created, size or duration; a leading - reverses the order
	Limit  int    // items per page; 0: all
	Cursor string // Next of the previous page
	Lost   bool   // only lost files
}

// Media lists the items that match q.
func (c *Client) Media(ctx context.Context, q MediaQuery) (MediaList, error) {
	return c.MediaByRefs(ctx, q)
}

// MediaByRefs is like Media, but lists only the items that one of the given names, file names, paths
// or ids could mean. Older nodes ignore refs.
func (c *Client) MediaByRefs(ctx context.Context, q MediaQuery, refs ...string) (MediaList, error) {
	v := url.Values{}
	for _, ref := range refs {
		v.Add("ref", files.ReadableName(ref))
	}
	for name, value := range map[string]string{"q": q.Query, "kind": q.Kind, "shelf": q.Shelf, "whose": q.Whose, "sort": q.Sort, "cursor": q.Cursor} {
		if value != "" {
			v.Set(name, value)
		}
	}
	if q.Limit > 0 {
		v.Set("limit", strconv.Itoa(q.Limit))
	}
	if q.Lost {
		v.Set("lost", "true")
	}
	return get[MediaList](ctx, c, "/media?"+v.Encode())
}

// mediaPath returns the URL path of an item, given its name, path or id.
func mediaPath(ref string) string { return "/media/" + url.PathEscape(files.ReadableName(ref)) }

// Info returns one item, by its name, path or id.
func (c *Client) Info(ctx context.Context, ref string) (Media, error) {
	return get[Media](ctx, c, mediaPath(ref)+"/info")
}

// Versions returns the files that can be played as the same song or video as an item, the main one first.
func (c *Client) Versions(ctx context.Context, ref string) (MediaList, error) {
	return get[MediaList](ctx, c, mediaPath(ref)+"/versions")
}

// Copies reports whether a file has all its copies.
func (c *Client) Copies(ctx context.Context, ref string) (FileLocations, error) {
	return get[FileLocations](ctx, c, mediaPath(ref)+"/copies")
}

// SignURL creates a URL that opens one item without credentials. Zero minutes means the longest
// time allowed for the item.
func (c *Client) SignURL(ctx context.Context, ref string, minutes int) (SignedURL, error) {
	path := mediaPath(ref) + "/url"
	if minutes > 0 {
		path += "?minutes=" + strconv.Itoa(minutes)
	}
	return send[SignedURL](ctx, c, http.MethodPost, path, nil)
}

// ConvertAll queues the same conversion for several files and returns one result per file, in
// order. It returns an error if no file was accepted.
func (c *Client) ConvertAll(ctx context.Context, files []string, ask ConvertRequest) ([]Queueing, error) {
	ask.InputFile, ask.InputFiles = "", files
	answer, err := c.Convert(ctx, ask)
	return answer.Jobs, err
}

// Jobs lists the user's newest conversions. An empty status matches all; limit 0 means the default.
func (c *Client) Jobs(ctx context.Context, status string, limit int) ([]Job, error) {
	v := url.Values{}
	if status != "" {
		v.Set("status", status)
	}
	if limit > 0 {
		v.Set("limit", strconv.Itoa(limit))
	}
	list, err := get[JobList](ctx, c, "/jobs?"+v.Encode())
	return list.Jobs, err
}

// Job returns one conversion with its tasks and attempts.
func (c *Client) Job(ctx context.Context, id string) (Job, error) {
	return get[Job](ctx, c, "/jobs/"+url.PathEscape(id))
}

// Cancel stops a conversion that has not ended.
func (c *Client) Cancel(ctx context.Context, id string) error {
	return c.call(ctx, http.MethodDelete, "/jobs/"+url.PathEscape(id), nil, nil)
}

// Retry queues a failed or canceled conversion again.
func (c *Client) Retry(ctx context.Context, id string) error {
	return c.call(ctx, http.MethodPost, "/jobs/"+url.PathEscape(id)+"/retry", nil, nil)
}

// SetPriority sets the priority of a conversion: low, normal or high. Only administrators may set
// high.
func (c *Client) SetPriority(ctx context.Context, id, priority string) error {
	return c.call(ctx, http.MethodPatch, "/jobs/"+url.PathEscape(id), JobChange{priority}, nil)
}

// JobLog returns a text log of a conversion: what was requested, what happened, and why.
func (c *Client) JobLog(ctx context.Context, id string) (string, error) {
	res, err := c.send(ctx, request{method: http.MethodGet, path: "/jobs/" + url.PathEscape(id) + "/log"})
	if err != nil {
		return "", err
	}
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	if err != nil {
		return "", fmt.Errorf("read the log of job %s: %w", id, err)
	}
	return string(text), nil
}

// WaitJob polls a job until it has completed or failed, and returns it. It calls seen, if not nil,
// after each poll. It keeps waiting through transient errors until ctx is done.
func (c *Client) WaitJob(ctx context.Context, id string, seen func(Job)) (Job, error) {
	for polls := 1; ; polls++ {
		job, err := c.Job(ctx, id)
		switch {
		case err != nil && !Transient(err):
			return job, err
		case err == nil && seen != nil:
			seen(job)
		}
		if err == nil && job.Ended() {
			return job, nil
		}
		if !retry.Sleep(ctx, retry.Backoff{First: 50 * time.Millisecond, Max: time.Second}.After(polls)) {
			return job, ctx.Err()
		}
	}
}

// Share creates a public link to an item, valid for one minute to seven days.
func (c *Client) Share(ctx context.Context, ref string, minutes int) (Shared, error) {
	return send[Shared](ctx, c, http.MethodPost, fmt.Sprintf("/share/%s?minutes=%d", url.PathEscape(files.ReadableName(ref)), minutes), nil)
}

// MakeShare creates a public link of any kind.
func (c *Client) MakeShare(ctx context.Context, ask NewShare) (Share, error) {
	return send[Share](ctx, c, http.MethodPost, "/shares", ask)
}

// ChangeShare changes the options of a public link.
func (c *Client) ChangeShare(ctx context.Context, id string, terms ShareTerms) (Share, error) {
	return send[Share](ctx, c, http.MethodPatch, "/shares/"+url.PathEscape(id), terms)
}

// Shares lists the active public links.
func (c *Client) Shares(ctx context.Context) ([]Share, error) {
	list, err := get[ShareList](ctx, c, "/shares")
	return list.Shares, err
}

// Unshare revokes the public link with the given id.
func (c *Client) Unshare(ctx context.Context, id string) error {
	return c.call(ctx, http.MethodDelete, "/shares/"+url.PathEscape(id), nil, nil)
}

// Nodes lists the nodes of the mesh.
func (c *Client) Nodes(ctx context.Context) ([]NodeStatus, error) {
	nodes, _, err := c.Mesh(ctx)
	return nodes, err
}

// Mesh returns the nodes of the mesh and its fault tolerance.
func (c *Client) Mesh(ctx context.Context) ([]NodeStatus, Strength, error) {
	list, err := get[NodeList](ctx, c, "/nodes")
	return list.Nodes, list.Strength, err
}

// DrainNode starts draining a node, given by id or name. [Client.WaitDrained] waits until it is
// empty. It is for administrators.
func (c *Client) DrainNode(ctx context.Context, node string) error {
	return c.call(ctx, http.MethodPost, "/nodes/"+url.PathEscape(node)+"/drain", nil, nil)
}

// UndrainNode lets a node store files and run tasks again.
func (c *Client) UndrainNode(ctx context.Context, node string) error {
	return c.call(ctx, http.MethodDelete, "/nodes/"+url.PathEscape(node)+"/drain", nil, nil)
}

// ForgetNode permanently removes a node, given by id or name, from the mesh. It fails if the node
// is running and not empty, or if the others have not copied its data. With [Forced] it succeeds
// anyway, and data that only this node has is lost. It is for administrators.
func (c *Client) ForgetNode(ctx context.Context, node string, how Forgetting) error {
	path := "/nodes/" + url.PathEscape(node)
	if how == Forced {
		path += "?force=true"
	}
	return c.call(ctx, http.MethodDelete, path, nil, nil)
}

// Forgetting is the mode of [Client.ForgetNode].
type Forgetting int

const (
	Safely Forgetting = iota // fail if data would be lost
	Forced
)

// WaitDrained polls until a node, given by id or name, is empty. It returns an error if draining
// was canceled. It calls seen, if not nil, after each poll. It keeps waiting through transient
// errors until ctx is done.
func (c *Client) WaitDrained(ctx context.Context, node string, seen func(NodeStatus)) error {
	for {
		nodes, err := c.Nodes(ctx)
		if err != nil && !Transient(err) {
			return err
		}
		for _, n := range nodes {
			if n.ID != node && n.Name != node {
				continue
			}
			if seen != nil {
				seen(n)
			}
			switch n.Draining {
			case IsEmpty:
				return nil
			case "":
				return fmt.Errorf("node %s is no longer being drained", n.Name)
			}
		}
		if !retry.Sleep(ctx, time.Second) {
			return ctx.Err()
		}
	}
}

// WorkerStats returns the conversion load of all nodes.
func (c *Client) WorkerStats(ctx context.Context) (WorkerStats, error) {
	return get[WorkerStats](ctx, c, "/workers/stats")
}

// History returns the metrics of the mesh for the last hours, in time order.
func (c *Client) History(ctx context.Context) ([]Moment, error) {
	past, err := get[MomentList](ctx, c, "/workers/history")
	return past.Moments, err
}

// Work returns the conversions and uploads per user, busiest user first. It is for administrators.
func (c *Client) Work(ctx context.Context) ([]UserWork, error) {
	work, err := get[WorkList](ctx, c, "/cluster/work")
	return work.Users, err
}

// Lost lists the lost files of all users: those with chunks that no disk has. It is for
// administrators; other users find their own with [MediaQuery].Lost.
func (c *Client) Lost(ctx context.Context) (LostFiles, error) {
	return get[LostFiles](ctx, c, "/cluster/lost")
}

// QueueStats counts the user's jobs.
func (c *Client) QueueStats(ctx context.Context) (QueueStats, error) {
	return get[QueueStats](ctx, c, "/queue/stats")
}

// Conversions returns the supported input and output formats.
func (c *Client) Conversions(ctx context.Context) (Conversions, error) {
	return get[Conversions](ctx, c, "/formats")
}

// Formats lists the output formats and their options.
func (c *Client) Formats(ctx context.Context) ([]Format, error) {
	all, err := c.Conversions(ctx)
	return all.Formats, err
}

// Purposes lists the conversion presets.
func (c *Client) Purposes(ctx context.Context) ([]Purpose, error) {
	all, err := c.Conversions(ctx)
	return all.Purposes, err
}

// Extensions lists the file extensions that the mesh can read, in lower case without the dot. Older
// versions return none.
func (c *Client) Extensions(ctx context.Context) ([]string, error) {
	all, err := c.Conversions(ctx)
	return all.Extensions, err
}

// Version returns information about the node that responds.
func (c *Client) Version(ctx context.Context) (VersionInfo, error) {
	return get[VersionInfo](ctx, c, "/version")
}

// Health returns nil if a node can serve requests.
func (c *Client) Health(ctx context.Context) error {
	return c.call(ctx, http.MethodGet, "/health", nil, nil)
}

// Ready returns nil if a node can also accept writes.
func (c *Client) Ready(ctx context.Context) error {
	return c.call(ctx, http.MethodGet, "/ready", nil, nil)
}
