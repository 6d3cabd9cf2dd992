// Package sender uploads a file in each of the ways that malla offers, and reports what the client
// was told. Tests compare that with what the mesh has after a fault.
package sender

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path"
	"path/filepath"

	"malla/httpapi"
)

// An Outcome is what a client concludes from the answers to its upload.
type Outcome string

const (
	Failed  Outcome = "failed" // the file may still appear in the library
	Waiting Outcome = "waiting"
	Stored  Outcome = "stored" // a plain success: the client may delete its original
)

// A File is an upload. Ways without folders use only its name.
type File struct {
	Folder string // at the top of the library; it must exist
	Name   string
	Data   []byte
}

// Path is the file's path in the library.
func (f File) Path() string { return path.Join(f.Folder, f.Name) }

// A Sender has the credentials of one user for all ways.
type Sender struct {
	Node  func() string // returns the URL of the node for the next request
	HTTP  *http.Client  // nil: the default client
	User  string
	Token string
	App   httpapi.App // with access to files
	Link  string      // path of an upload link

	// Command runs the command malla as the user, with its configuration below dir.
	Command func(ctx context.Context, dir string, args ...string) (exitCode int)
	// BeforeLast is called before the step that completes an upload. It may be nil.
	BeforeLast func()
}

// New creates an app password and an upload link for the user of c, and sends to the node of c.
func New(ctx context.Context, c *httpapi.Client, user, password string) (Sender, error) {
	app, err := c.AddApp(ctx, httpapi.NewApp{Name: "programs", Files: true, Password: password})
	if err != nil {
		return Sender{}, fmt.Errorf("create an app password: %w", err)
	}
	link, err := c.MakeShare(ctx, httpapi.NewShare{Inbox: true, ShareTerms: httpapi.ShareTerms{Room: new(int64(10e9))}})
	if err != nil {
		return Sender{}, fmt.Errorf("create an upload link: %w", err)
	}
	return Sender{HTTP: c.HTTP, User: user, Token: c.Token, App: app, Link: "/w/" + path.Base(link.Page)}.At(c.Base), nil
}

// At returns a sender that sends all requests to one node.
func (s Sender) At(node string) Sender {
	s.Node = func() string { return node }
	return s
}

// A Way is one kind of client. Send returns an error exactly if the outcome is [Failed].
type Way struct {
	Name      string
	MayWait   bool // it sends Prefer: respond-async
	FailsOver bool // it tries other nodes by itself
	Send      func(s Sender, ctx context.Context, f File) (Outcome, error)
}

// Ways returns all ways except the web page, which needs a browser.
func Ways() []Way {
	return []Way{
		{Name: "form", Send: form{}.send},
		{Name: "async form", MayWait: true, Send: form{async: true}.send},
		{Name: "tus", Send: tus{}.send},
		{Name: "async tus", MayWait: true, Send: tus{async: true}.send},
		{Name: "tus with a lost answer", Send: tus{losesAnswer: true}.send},
		{Name: "async tus with a lost answer", MayWait: true, Send: tus{async: true, losesAnswer: true}.send},
		{Name: "put of a file", MayWait: true, FailsOver: true, Send: put{}.send},
		{Name: "put of a folder", MayWait: true, FailsOver: true, Send: put{folder: true}.send},
		{Name: "WebDAV", Send: WebDAV.send},
		{Name: "WebDAV sync", Send: WebDAV.sync},
		{Name: "S3", Send: S3.send},
		{Name: "S3 sync", Send: S3.sync},
		{Name: "S3 multipart", Send: Sender.Multipart},
		{Name: "upload link", Send: Sender.toLink},
	}
}

func (s Sender) beforeLast() {
	if s.BeforeLast != nil {
		s.BeforeLast()
	}
}

// plain is the outcome for a client that knows only success and failure.
func plain(err error) (Outcome, error) {
	if err != nil {
		return Failed, err
	}
	return Stored, nil
}

type request struct {
	method string
	target string // escaped path and query
	header http.Header
	body   []byte
	sign   func(s Sender, req *http.Request, body []byte) // may be nil
}

// do returns the response and its body. Any status other than 2xx is an error.
func (s Sender) do(ctx context.Context, r request) (*http.Response, []byte, error) {
	req, err := http.NewRequestWithContext(ctx, r.method, s.Node()+r.target, bytes.NewReader(r.body))
	if err != nil {
		return nil, nil, err
	}
	if r.header != nil {
		req.Header = r.header.Clone()
	}
	if r.sign != nil {
		r.sign(s, req, r.body)
	}
	res, err := cmp.Or(s.HTTP, http.DefaultClient).Do(req)
	if err != nil {
		return nil, nil, errors.Unwrap(err) // without the address, so that equal errors can be counted
	}
	defer res.Body.Close()
	if res.StatusCode >= http.StatusMultipleChoices {
		return nil, nil, fmt.Errorf("%s: %s", r.method, res.Status)
	}
	body, err := io.ReadAll(res.Body)
	return res, body, err
}

func (s Sender) toLink(ctx context.Context, f File) (Outcome, error) {
	s.beforeLast()
	_, _, err := s.do(ctx, request{method: http.MethodPost, target: s.Link + "/files?name=" + url.QueryEscape(f.Name), body: f.Data})
	return plain(err)
}

// form is POST /upload.
type form struct{ async bool }

func (w form) send(s Sender, ctx context.Context, f File) (Outcome, error) {
	s.beforeLast()
	c := &httpapi.Client{Base: s.Node(), Token: s.Token, HTTP: s.HTTP, MayWait: w.async}
	done, err := c.Upload(ctx, f.Name, bytes.NewReader(f.Data), int64(len(f.Data)), nil)
	if err == nil && w.async && done.Item.Waiting != "" {
		return Waiting, nil
	}
	return plain(err)
}

// put is the command malla put, on a computer that has never run it.
type put struct{ folder bool }

// exitWaiting is the exit code of malla put if files are waiting to sync.
const exitWaiting = 7

func (w put) send(s Sender, ctx context.Context, f File) (Outcome, error) {
	dir, err := os.MkdirTemp("", "malla-put-")
	if err != nil {
		return Failed, err
	}
	defer os.RemoveAll(dir)
	local := filepath.Join(dir, "files", f.Folder, f.Name)
	if err := errors.Join(os.MkdirAll(filepath.Dir(local), 0o700), os.WriteFile(local, f.Data, 0o600)); err != nil {
		return Failed, err
	}
	if w.folder {
		local = filepath.Dir(local)
	}
	s.beforeLast()
	switch code := s.Command(ctx, dir, "put", "--json", "--server", s.Node(), local); code {
	case 0:
		return Stored, nil
	case exitWaiting:
		return Waiting, nil
	default:
		return Failed, fmt.Errorf("exit code %d", code)
	}
}
