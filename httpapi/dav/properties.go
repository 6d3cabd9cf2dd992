package dav

import (
	"encoding/xml"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"

	"malla/cluster/state"
	"malla/node/library"
)

// etagOf returns the quoted ETag of a file.
func etagOf(s library.Entry) string { return `"` + ETag(s.File) + `"` }

// ETag returns the ETag of a file without quotes. It is short because some clients limit the length
// of their If headers.
func ETag(m *state.Media) string { return m.Content.Blob.SHA256.String()[:32] }

// A property is a live property, computed from the library. Its function returns the inner XML and
// reports whether the resource has the property.
type property struct {
	name       string
	value      func(c *Call, s library.Entry) (inner string, there bool)
	onlyByName bool // returned only if requested by name
}

var properties = []property{
	{"resourcetype", func(_ *Call, s library.Entry) (string, bool) {
		if s.File == nil {
			return "<D:collection/>", true
		}
		return "", true
	}, false},
	{"displayname", func(_ *Call, s library.Entry) (string, bool) { return escaped(strings.Trim(s.Name(), "/")), true }, false},
	{"getcontentlength", ofFile(func(s library.Entry) string { return strconv.FormatInt(s.File.Content.Blob.Size, 10) }), false},
	{"getcontenttype", ofFile(func(s library.Entry) string { return escaped(s.File.Content.Type) }), false},
	{"getetag", ofFile(etagOf), false},
	{"getlastmodified", ofFile(func(s library.Entry) string { return s.ModTime().UTC().Format(http.TimeFormat) }), false},
	{"creationdate", ofFile(func(s library.Entry) string { return s.File.CreatedAt.UTC().Format(time.RFC3339) }), false},
	{"lockdiscovery", func(c *Call, s library.Entry) (string, bool) {
		var all strings.Builder
		if s.Owner == c.ID {
			for _, x := range c.locks() {
				if x.Covers(norm.NFC.String(s.Path)) {
					c.writeLock(&all, x)
				}
			}
		}
		return all.String(), true
	}, true},
	{"supportedlock", func(*Call, library.Entry) (string, bool) {
		return "<D:lockentry><D:lockscope><D:exclusive/></D:lockscope><D:locktype><D:write/></D:locktype></D:lockentry>" +
			"<D:lockentry><D:lockscope><D:shared/></D:lockscope><D:locktype><D:write/></D:locktype></D:lockentry>", true
	}, true},
	{"quota-used-bytes", func(c *Call, s library.Entry) (string, bool) {
		used, _ := c.StorageUsage()
		return strconv.FormatInt(used, 10), s.File == nil
	}, true},
	{"quota-available-bytes", func(c *Call, s library.Entry) (string, bool) {
		_, left := c.StorageUsage()
		if free := c.Request.Free(); left < 0 || free < left {
			left = free
		}
		return strconv.FormatInt(left, 10), s.File == nil
	}, true},
}

func ofFile(text func(library.Entry) string) func(*Call, library.Entry) (string, bool) {
	return func(_ *Call, s library.Entry) (string, bool) {
		if s.File == nil {
			return "", false
		}
		return text(s), true
	}
}

// hrefOf returns the escaped URL path of a file or folder.
func (c *Call) hrefOf(s library.Entry) string {
	address := url.URL{Path: Prefix + "/" + s.Path}
	if s.File == nil && s.Path != "" {
		address.Path += "/"
	}
	return address.EscapedPath()
}

// propRequest holds the properties that a PROPFIND request asks for.
type propRequest struct {
	all, names bool
	some       []xml.Name
}

func readPropRequest(body io.Reader) (w propRequest, err error) {
	root, err := readXML(body)
	if err != nil || root == nil {
		w.all = true // an empty body means allprop
		return w, err
	}
	if root.name != (xml.Name{Space: davNamespace, Local: "propfind"}) {
		return w, statusError(400, "the body must be a propfind element")
	}
	w.names = root.child("propname") != nil
	w.all = root.child("allprop") != nil
	for _, part := range []string{"prop", "include"} {
		if of := root.child(part); of != nil {
			for _, p := range of.children {
				w.some = append(w.some, p.name)
			}
		} else if part == "prop" && !w.names && !w.all {
			return w, statusError(400, "the body lists no properties")
		}
	}
	return w, nil
}

// describe writes the response element for one file or folder.
func (c *Call) describe(out *strings.Builder, s library.Entry, w propRequest) {
	out.WriteString("<D:response><D:href>" + escaped(c.hrefOf(s)) + "</D:href><D:propstat><D:prop>")
	marks := map[string]string(nil)
	if s.File == nil && s.Folder != "" || s.File != nil && s.File.Marks != "" {
		marks = c.Marks(s)
	}
	var missing []xml.Name
	for _, p := range properties {
		named := slices.Contains(w.some, xml.Name{Space: davNamespace, Local: p.name})
		if !named && (p.onlyByName || !w.all && !w.names) {
			continue
		}
		inner, there := p.value(c, s)
		switch {
		case there && (w.names || inner == ""):
			out.WriteString("<D:" + p.name + "/>")
		case there:
			out.WriteString("<D:" + p.name + ">" + inner + "</D:" + p.name + ">")
		case named:
			missing = append(missing, xml.Name{Space: davNamespace, Local: p.name})
		}
	}
	for _, key := range slices.Sorted(maps.Keys(marks)) {
		if !strings.Contains(key, " ") {
			continue // metadata stored through another protocol
		}
		name := nameOf(key)
		if w.all || w.names || slices.Contains(w.some, name) {
			inner := marks[key]
			if w.names {
				inner = ""
			}
			writeElement(out, name, nil, inner)
		}
	}
	for _, name := range w.some {
		if _, there := marks[keyOf(name)]; !there &&
			!slices.ContainsFunc(properties, func(p property) bool { return name == xml.Name{Space: davNamespace, Local: p.name} }) {
			missing = append(missing, name)
		}
	}
	out.WriteString("</D:prop><D:status>HTTP/1.1 200 OK</D:status></D:propstat>")
	if len(missing) > 0 {
		out.WriteString("<D:propstat><D:prop>")
		for _, name := range missing {
			writeElement(out, name, nil, "")
		}
		out.WriteString("</D:prop><D:status>HTTP/1.1 404 Not Found</D:status></D:propstat>")
	}
	out.WriteString("</D:response>\n")
}

// keyOf returns the key under which a dead (client-defined) property is stored. XML names cannot
// contain spaces.
func keyOf(name xml.Name) string { return name.Local + " " + name.Space }

func nameOf(key string) xml.Name {
	local, space, _ := strings.Cut(key, " ")
	return xml.Name{Space: space, Local: local}
}

const multistatus = `<?xml version="1.0" encoding="utf-8"?>` + "\n" + `<D:multistatus xmlns:D="DAV:">` + "\n"

// propfind returns the properties of a file or folder and, with depth 1, of the folder's entries.
func (c *Call) propfind() error {
	depth := c.R.Header.Get("Depth")
	if depth != "0" && depth != "1" {
		return c.xml(http.StatusForbidden, `<?xml version="1.0" encoding="utf-8"?><D:error xmlns:D="DAV:"><D:propfind-finite-depth/></D:error>`)
	}
	w, err := readPropRequest(c.R.Body)
	if err != nil {
		return err
	}
	s, err := c.lookup(c.path)
	if err != nil {
		return err
	}
	var out strings.Builder
	out.WriteString(multistatus)
	c.describe(&out, s, w)
	c.W.Header().Set("Content-Type", "application/xml; charset=utf-8")
	c.W.WriteHeader(http.StatusMultiStatus)
	if depth == "1" && s.File == nil {
		for in := range c.ListEntries(s) {
			if in, listed := c.Listed(in); listed {
				c.describe(&out, in, w)
			}
			if out.Len() > 64<<10 { // stream the response: a folder may have 100,000 entries
				if _, err := io.WriteString(c.W, out.String()); err != nil {
					return nil // the client has disconnected
				}
				out.Reset()
			}
		}
	}
	out.WriteString("</D:multistatus>\n")
	io.WriteString(c.W, out.String()) // fails only if the client has disconnected
	return nil
}

// windowsNamespace is the namespace of the properties that Windows sets on every file it copies. Only
// the modification time is used; rejecting the others would make the copy fail.
const windowsNamespace = "urn:schemas-microsoft-com:"

// modTimeOf returns the modification time that a property sets, if any.
func modTimeOf(p *element) (at time.Time, ok bool) {
	switch p.name {
	case xml.Name{Space: windowsNamespace, Local: "Win32LastModifiedTime"}, xml.Name{Space: davNamespace, Local: "getlastmodified"}:
		at, err := http.ParseTime(strings.TrimSpace(p.inner))
		return at, err == nil
	case xml.Name{Space: davNamespace, Local: "lastmodified"}:
		seconds, err := strconv.ParseInt(strings.TrimSpace(p.inner), 10, 64)
		return time.Unix(seconds, 0), err == nil
	}
	return at, false
}

// proppatch sets and removes properties in request order, all or none.
func (c *Call) proppatch() error {
	root, err := readXML(c.R.Body)
	if err != nil {
		return err
	}
	if root == nil || root.name != (xml.Name{Space: davNamespace, Local: "propertyupdate"}) {
		return statusError(400, "the body must be a propertyupdate element")
	}
	s, err := c.lookupOwn(c.path)
	if err != nil {
		return err
	}
	if err := c.checkLocks(c.path, false); err != nil {
		return err
	}
	marks, changed := c.Marks(s), false
	if marks == nil {
		marks = map[string]string{}
	}
	var names, refused []xml.Name
	var at time.Time
	for _, step := range root.children {
		set := step.name == xml.Name{Space: davNamespace, Local: "set"}
		of := step.child("prop")
		if of == nil || !set && step.name != (xml.Name{Space: davNamespace, Local: "remove"}) {
			return statusError(400, "the body must have set and remove elements, with prop in them")
		}
		for _, p := range of.children {
			names = append(names, p.name)
			when, isTime := modTimeOf(&p)
			switch {
			case isTime && set:
				at = when
			case p.name.Space == windowsNamespace:
			case p.name.Space == davNamespace:
				refused = append(refused, p.name)
			case set:
				marks[keyOf(p.name)], changed = p.inner, true
			default:
				delete(marks, keyOf(p.name))
				changed = true
			}
		}
	}
	if len(refused) == 0 && !isJunk(c.path) {
		if changed {
			if err := c.Mark(s, marks); err != nil {
				return err
			}
		}
		if !at.IsZero() && s.File != nil {
			if _, err := c.Propose(state.PlaceFiles{Owner: c.ID, Files: []state.Placement{{ID: s.File.ID, Written: at.UnixMilli()}}}); err != nil {
				return err
			}
		}
	}
	var out strings.Builder
	out.WriteString(multistatus + "<D:response><D:href>" + escaped(c.hrefOf(s)) + "</D:href>")
	for _, name := range names {
		status := "200 OK"
		switch {
		case slices.Contains(refused, name):
			status = "403 Forbidden"
		case len(refused) > 0:
			status = "424 Failed Dependency"
		}
		out.WriteString("<D:propstat><D:prop>")
		writeElement(&out, name, nil, "")
		fmt.Fprintf(&out, "</D:prop><D:status>HTTP/1.1 %s</D:status></D:propstat>", status)
	}
	out.WriteString("</D:response></D:multistatus>\n")
	return c.xml(http.StatusMultiStatus, out.String())
}

// RootListing returns the PROPFIND response for the parent folder of prefix. It contains no user data.
func RootListing(prefix, depth string) string {
	one := func(address string) string {
		return "<D:response><D:href>" + address +
			"</D:href><D:propstat><D:prop><D:resourcetype><D:collection/></D:resourcetype></D:prop><D:status>HTTP/1.1 200 OK</D:status></D:propstat></D:response>\n"
	}
	text := multistatus + one("/")
	if depth == "1" {
		text += one(prefix + "/")
	}
	return text + "</D:multistatus>\n"
}
