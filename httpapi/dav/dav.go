// Package dav implements WebDAV (RFC 4918, classes 1 and 2) for file managers, players, and sync
// and backup tools. It maps their requests to paths in the library.
package dav

import (
	"crypto/rand"
	"errors"
	"fmt"
	"html"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/endpoint"
	"malla/node/library"
)

// Methods lists the HTTP methods that a Call handles.
const Methods = "OPTIONS, GET, HEAD, PUT, DELETE, PROPFIND, PROPPATCH, MKCOL, COPY, MOVE, LOCK, UNLOCK"

// A Call is one WebDAV request.
type Call struct {
	library.User
	W       http.ResponseWriter
	R       *http.Request
	Request endpoint.Request

	Elsewhere func(node string) // asks another node to release the lock too
	Locks     *Locks
	Litter    *JunkFiles

	path   string
	tokens []string // lock tokens submitted with the request
}

func statusError(status int, format string, args ...any) error {
	return api.StatusProblem(status, format, args...)
}

var (
	errLocked       = statusError(http.StatusLocked, "another program has locked this: try again later")
	errPrecondition = statusError(http.StatusPreconditionFailed, "the file has changed, or its lock has expired")
	errNoParent     = statusError(http.StatusConflict, "the parent folder does not exist: create it first")
)

// Options sets the headers of an OPTIONS response, which needs no authentication.
func Options(h http.Header) {
	h.Set("DAV", "1, 2")
	h.Set("Allow", Methods)
	h.Set("MS-Author-Via", "DAV") // otherwise Windows tries another protocol
}

// Answer handles the request.
func (c *Call) Answer() error {
	var ok bool
	if c.path, ok = c.libraryPath(c.R.URL.Path); !ok {
		return statusError(http.StatusNotFound, "there is nothing at this address")
	}
	methods := map[string]func() error{
		http.MethodGet: c.get, http.MethodHead: c.get, "PROPFIND": c.propfind,
		http.MethodPut: c.put, http.MethodDelete: c.remove, "MKCOL": c.mkcol, "COPY": c.copyOrMove, "MOVE": c.copyOrMove,
		"PROPPATCH": c.proppatch, "LOCK": c.lock, "UNLOCK": c.unlock,
	}
	answer := methods[c.R.Method]
	if answer == nil {
		return statusError(http.StatusMethodNotAllowed, "this address only accepts %s", Methods)
	}
	if !slices.Contains([]string{http.MethodGet, http.MethodHead, "PROPFIND"}, c.R.Method) {
		if err := c.Request.MayChange(); err != nil {
			return err
		}
	}
	if err := c.checkIf(); err != nil {
		return err
	}
	return answer()
}

// lookup returns the file or folder at a path, including junk files that are only held in memory.
func (c *Call) lookup(where string) (library.Entry, error) {
	if noIndexFiles[where] {
		return c.junkEntry(where, junkFile{}), nil
	}
	if isJunk(where) {
		if one, there := c.Litter.get(c.ID, where); there {
			return c.junkEntry(where, one), nil
		}
		return library.Entry{}, state.Errorf(state.NotFound, "files with this name are not stored")
	}
	return c.At(where)
}

// lookupOwn is like [Call.lookup], but fails unless the user owns the file or folder.
func (c *Call) lookupOwn(where string) (library.Entry, error) {
	s, err := c.lookup(where)
	if err == nil && s.Owner != c.ID {
		return s, statusError(http.StatusForbidden, "this belongs to another user and is read-only")
	}
	return s, err
}

// cutPath splits a path into its folder ("" at the top level) and its name.
func cutPath(where string) (dir, name string) {
	at := strings.LastIndexByte(where, '/')
	return where[:max(at, 0)], where[at+1:]
}

// checkDestination checks the destination of a write. It fails if the parent folder is missing, and returns
// what is already at the path, if anything.
func (c *Call) checkDestination(where string) (there library.Entry, known bool, err error) {
	dir, _ := cutPath(where)
	parent, err := c.lookupOwn(dir)
	if errors.Is(err, state.ErrNotFound) || err == nil && parent.File != nil {
		return there, false, errNoParent
	}
	if err != nil {
		return there, false, err
	}
	there, err = c.lookupOwn(where)
	if errors.Is(err, state.ErrNotFound) {
		return there, false, nil
	}
	return there, err == nil, err
}

// checkChange returns an error if a lock forbids the change. If moves is set, the change adds or
// removes an entry, so locks on the parent folder count too.
func (c *Call) checkChange(where string, moves, deep bool) error {
	if err := c.checkLocks(where, deep); err != nil || !moves {
		return err
	}
	dir, _ := cutPath(where)
	return c.checkLocks(dir, false)
}

func (c *Call) sendSuccess(made bool) error {
	if made {
		c.W.WriteHeader(http.StatusCreated)
	} else {
		c.W.WriteHeader(http.StatusNoContent)
	}
	return nil
}

func (c *Call) xml(status int, text string) error {
	c.W.Header().Set("Content-Type", "application/xml; charset=utf-8")
	c.W.Header().Set("Content-Length", strconv.Itoa(len(text)))
	c.W.WriteHeader(status)
	io.WriteString(c.W, text) // fails only if the client has disconnected
	return nil
}

func (c *Call) get() error {
	s, err := c.lookup(c.path)
	switch {
	case err != nil:
		return err
	case s.File == nil:
		return c.sendListing(s)
	case s.File.ID == "":
		one, _ := c.Litter.get(c.ID, c.path)
		c.W.Header().Set("Content-Type", "application/octet-stream")
		c.W.Write(one.body)
		return nil
	}
	return c.Request.SendFile(*s.File, endpoint.SendOptions{Changed: s.ModTime(), ETag: ETag(s.File)})
}

// sendListing sends an HTML listing of a folder, for browsers.
func (c *Call) sendListing(s library.Entry) error {
	var out strings.Builder
	title := html.EscapeString(strings.Trim(s.Name(), "/"))
	fmt.Fprintf(&out, "<!doctype html>\n<meta charset=\"utf-8\"><title>%s</title>\n<h1>%s</h1>\n<ul>\n", title, title)
	if s.Path != "" {
		above, _ := cutPath(s.Path)
		fmt.Fprintf(&out, "<li><a href=\"%s\">..</a>\n", html.EscapeString(c.hrefOf(library.Entry{Path: above})))
	}
	for in := range c.ListEntries(s) {
		in, listed := c.Listed(in)
		if !listed {
			continue
		}
		name := in.Name()
		if in.File == nil {
			name += "/"
		}
		fmt.Fprintf(&out, "<li><a href=\"%s\">%s</a>\n", html.EscapeString(c.hrefOf(in)), html.EscapeString(name))
	}
	out.WriteString("</ul>\n")
	h := c.W.Header()
	h.Set("Content-Type", "text/html; charset=utf-8")
	h.Set("Content-Security-Policy", "default-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'")
	h.Set("Cache-Control", "private, no-cache")
	h.Set("Content-Length", strconv.Itoa(out.Len()))
	io.WriteString(c.W, out.String()) // fails only if the client has disconnected
	return nil
}

// put writes a file. The file appears only after the whole body has arrived.
func (c *Call) put() error {
	if c.R.Header.Get("Content-Range") != "" {
		return statusError(http.StatusNotImplemented, "partial uploads are not supported: send the whole file")
	}
	there, known, err := c.checkDestination(c.path)
	switch {
	case err != nil:
		return err
	case known && there.File == nil:
		return statusError(http.StatusMethodNotAllowed, "a folder with this name already exists")
	}
	if err := c.checkChange(c.path, !known, false); err != nil {
		return err
	}
	if isJunk(c.path) {
		return c.putJunk()
	}
	etag, over := "", state.Put{}
	if known {
		etag = etagOf(there)
	}
	if err := c.checkETag(etag); err != nil {
		return err
	}
	if over.Keep, err = c.Request.TrashKeep(); err != nil {
		return err
	}
	if c.R.Header.Get("If-Match") != "" || c.R.Header.Get("If-None-Match") != "" {
		seen := blobs.Ref{}
		if known {
			seen = there.File.Content.Blob.SHA256
		}
		over.Over = &seen
	}
	one := c.Arrival(c.path, over)
	if seconds, err := strconv.ParseInt(c.R.Header.Get("X-OC-Mtime"), 10, 64); err == nil {
		one.Written = seconds * 1000
		c.W.Header().Set("X-OC-Mtime", "accepted")
	}
	m, err := c.receive(one)
	if over.Over != nil && errors.Is(err, state.ErrConflict) {
		return errPrecondition
	}
	if err != nil {
		return err
	}
	c.W.Header().Set("ETag", etagOf(library.Entry{File: &m}))
	return c.sendSuccess(!known)
}

func (c *Call) mkcol() error {
	if n, _ := io.Copy(io.Discard, io.LimitReader(c.R.Body, maxXML)); n > 0 {
		return statusError(http.StatusUnsupportedMediaType, "a request to create a folder must not have a body")
	}
	_, known, err := c.checkDestination(c.path)
	switch {
	case err != nil:
		return err
	case known:
		return statusError(http.StatusMethodNotAllowed, "a file or folder with this name already exists")
	}
	if err := c.checkChange(c.path, true, false); err != nil {
		return err
	}
	if _, err := c.MakeFolder(c.path); err != nil {
		return err
	}
	return c.sendSuccess(true)
}

func (c *Call) remove() error {
	s, err := c.lookupOwn(c.path)
	if _, labelled := c.Unlabel(c.path); labelled && errors.Is(err, state.ErrNotFound) {
		return c.sendSuccess(false) // a sync has uploaded the file, and now removes the name that it saw before
	}
	if err != nil {
		return err
	}
	if err := c.checkChange(c.path, true, true); err != nil {
		return err
	}
	if s.File != nil && s.File.ID == "" {
		c.Litter.remove(c.ID, c.path)
		return c.sendSuccess(false)
	}
	if err := c.checkETagOf(s); err != nil {
		return err
	}
	keep, err := c.Request.TrashKeep()
	if err != nil {
		return err
	}
	if err := c.RemoveEntry(s, keep); err != nil {
		return err
	}
	c.dropLocks()
	return c.sendSuccess(false)
}

func (c *Call) checkETagOf(s library.Entry) error {
	if s.File == nil {
		return nil
	}
	return c.checkETag(etagOf(s))
}

// copyOrMove handles COPY and MOVE. An existing destination is moved to the trash, unless the
// request forbids overwriting.
func (c *Call) copyOrMove() error {
	moves := c.R.Method == "MOVE"
	to, ok := c.pathOf(c.R.Header.Get("Destination"))
	switch {
	case c.R.Header.Get("Destination") == "":
		return statusError(http.StatusBadRequest, "the Destination header is missing")
	case !ok:
		return statusError(http.StatusBadGateway, "the destination is not on this server")
	}
	from, err := c.lookup(c.path)
	if moves && err == nil {
		from, err = c.lookupOwn(c.path)
	}
	switch {
	case err != nil:
		return err
	case to == c.path || to == "" || c.path == "", from.File == nil && state.Under(to, c.path), state.Under(c.path, to):
		return statusError(http.StatusForbidden, "a file or folder cannot be copied or moved into itself")
	case from.File != nil && from.File.ID == "", isJunk(to):
		return statusError(http.StatusForbidden, "files with this name are not stored")
	}
	there, known, err := c.checkDestination(to)
	if err != nil {
		return err
	}
	if known && strings.EqualFold(c.R.Header.Get("Overwrite"), "F") {
		return statusError(http.StatusPreconditionFailed, "a file or folder with this name already exists")
	}
	if err := c.checkChange(to, !known, true); err != nil {
		return err
	}
	if moves {
		if err := c.checkChange(c.path, true, true); err != nil {
			return err
		}
	}
	keep, err := c.Request.TrashKeep()
	if err != nil {
		return err
	}
	if moves && c.Labels(from.File) { // otherwise the client would not find it under its new name
		if _, err := c.Request.AddStored(c.Reupload(from.File)); err != nil {
			return err
		}
	}
	bothFiles := from.File != nil && there.File != nil // one command then replaces the file
	sameFolder := from.File == nil && there.File == nil && there.Folder == from.Folder
	if known && !bothFiles && !sameFolder {
		if err := c.RemoveEntry(there, keep); err != nil {
			return err
		}
	}
	if moves {
		err = c.move(from, to, keep)
	} else {
		err = c.CopyEntry(from, to, c.R.Header.Get("Depth") != "0", keep, newID)
	}
	if err != nil {
		return err
	}
	if moves {
		c.dropLocks()
	}
	return c.sendSuccess(!known)
}

func newID() state.MediaID { return state.MediaID(rand.Text()) }

func (c *Call) move(from library.Entry, to string, keep time.Duration) error {
	if !c.BecomesMedia(from, to) {
		return c.MoveEntry(from, to, keep)
	}
	put, now := state.Put{Keep: keep}, c.View().Level() >= state.ArrivalLevel
	if now {
		put.Moves = from.File.ID
	}
	one := c.Arrival(to, put)
	one.Blob, one.Written = from.File.Content.Blob, from.File.Written
	if _, err := c.Request.AddStored(one); err != nil || now {
		return err
	}
	return c.RemoveEntry(from, 0) // skip the trash: the data is at the new path
}

// lock creates or refreshes a lock. Locking a path that does not exist creates an empty file.
func (c *Call) lock() error {
	body, err := readXML(c.R.Body)
	if err != nil {
		return err
	}
	lasts := lockTimeout(c.R.Header.Get("Timeout"))
	if body == nil {
		if len(c.tokens) == 0 {
			return statusError(http.StatusBadRequest, "the request has no lock token")
		}
		x, err := c.refreshLock(c.tokens[0], lasts)
		if err != nil {
			return err
		}
		return c.sendLock(x, http.StatusOK)
	}
	if body.name.Local != "lockinfo" || body.child("lockscope") == nil {
		return statusError(http.StatusBadRequest, "the body must be a lockinfo element")
	}
	there, known, err := c.checkDestination(c.path)
	if err != nil {
		return err
	}
	ask := state.FileLock{
		Path:   c.path,
		Lasts:  lasts,
		Shared: body.child("lockscope").child("shared") != nil,
		Deep:   there.File == nil && known && c.R.Header.Get("Depth") != "0",
	}
	if by := body.child("owner"); by != nil && len(by.inner) <= 4<<10 {
		ask.By = by.inner
	}
	if !known {
		if err := c.checkChange(c.path, true, false); err != nil {
			return err
		}
	}
	x, err := c.createLock(ask)
	if err != nil {
		return err
	}
	if !known {
		err := c.createEmpty()
		if known = errors.Is(err, state.ErrConflict); err != nil && !known { // on a conflict, another client has just written the file
			return errors.Join(err, c.release(x.Token))
		}
	}
	c.W.Header().Set("Lock-Token", "<"+x.Token+">")
	if known {
		return c.sendLock(x, http.StatusOK)
	}
	return c.sendLock(x, http.StatusCreated)
}

// createEmpty creates the empty file that a client is about to write. It returns a Conflict error if the
// file exists.
func (c *Call) createEmpty() error {
	if isJunk(c.path) {
		c.Litter.put(c.ID, c.path, nil)
		return nil
	}
	c.R.Body, c.R.ContentLength = http.NoBody, 0
	_, err := c.receive(c.Arrival(c.path, state.Put{Over: &blobs.Ref{}}))
	return err
}

// lockTimeout returns the duration that a Timeout header asks for, up to the maximum.
func lockTimeout(text string) time.Duration {
	for one := range strings.SplitSeq(text, ",") {
		one = strings.TrimSpace(one)
		if strings.EqualFold(one, "Infinite") {
			return state.MaxLockTime
		}
		if seconds, err := strconv.ParseInt(strings.TrimPrefix(one, "Second-"), 10, 64); err == nil && seconds > 0 {
			return time.Duration(min(seconds, int64(state.MaxLockTime/time.Second))) * time.Second
		}
	}
	return defaultLockTimeout
}

func (c *Call) sendLock(x *state.FileLock, status int) error {
	var out strings.Builder
	out.WriteString(`<?xml version="1.0" encoding="utf-8"?>` + "\n" + `<D:prop xmlns:D="DAV:"><D:lockdiscovery>`)
	c.writeLock(&out, x)
	out.WriteString("</D:lockdiscovery></D:prop>\n")
	return c.xml(status, out.String())
}

func (c *Call) writeLock(out *strings.Builder, x *state.FileLock) {
	scope, depth := "exclusive", "0"
	if x.Shared {
		scope = "shared"
	}
	if x.Deep {
		depth = "infinity"
	}
	fmt.Fprintf(out,
		"<D:activelock><D:locktype><D:write/></D:locktype><D:lockscope><D:%s/></D:lockscope><D:depth>%s</D:depth><D:owner>%s</D:owner><D:timeout>Second-%d</D:timeout><D:locktoken><D:href>%s</D:href></D:locktoken><D:lockroot><D:href>%s</D:href></D:lockroot></D:activelock>",
		scope, depth, x.By, int(x.Lasts/time.Second), escaped(x.Token), escaped((&url.URL{Path: Prefix + "/" + x.Path}).EscapedPath()))
}

func (c *Call) unlock() error {
	token := strings.Trim(strings.TrimSpace(c.R.Header.Get("Lock-Token")), "<>")
	if token == "" {
		return statusError(http.StatusBadRequest, "the Lock-Token header is missing")
	}
	if err := c.release(token); err != nil {
		return err
	}
	return c.sendSuccess(false)
}
