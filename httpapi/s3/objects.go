package s3

import (
	"crypto/rand"
	"encoding/xml"
	"errors"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/endpoint"
	"malla/node/library"
)

// serveObject handles a request for the object at c.path.
func (c *Call) serveObject() error {
	upload := c.query.Has("uploadId")
	switch c.R.Method {
	case http.MethodGet, http.MethodHead:
		if upload {
			return c.listParts()
		}
		return c.get()
	case http.MethodPut:
		switch {
		case upload:
			return c.uploadPart()
		case c.query.Has("acl"), c.query.Has("tagging"):
			return newError(http.StatusNotImplemented, "NotImplemented", "object ACLs and tags are not supported")
		case c.R.Header.Get("X-Amz-Copy-Source") != "":
			return c.copy()
		case strings.HasSuffix(c.path, "/"):
			return c.putFolder()
		}
		return c.put()
	case http.MethodPost:
		switch {
		case upload:
			return c.completeUpload()
		case c.query.Has("uploads"):
			return c.createUpload()
		}
	case http.MethodDelete:
		if upload {
			return c.abortUpload()
		}
		if want := strings.Trim(c.R.Header.Get("If-Match"), `"`); want != "" {
			s, err := c.find(c.path)
			if err != nil {
				return err
			}
			if want != "*" && want != c.etag(s) {
				return errCondition
			}
		}
		if err := c.remove([]string{c.path}); err != nil {
			return err
		}
		c.W.WriteHeader(http.StatusNoContent)
		return nil
	}
	return errMethod
}

// find returns the file at path, or the folder if path ends with a slash.
func (c *Call) find(path string) (library.Entry, error) {
	folder, isFolder := strings.CutSuffix(path, "/")
	s, err := c.lookup(folder)
	if err == nil && isFolder != (s.File == nil) {
		return s, errNoKey
	}
	return s, err
}

func (c *Call) get() error {
	s, err := c.find(c.path)
	switch {
	case err != nil:
		return err
	case c.query.Has("acl"):
		return c.acl()
	case c.query.Has("tagging"):
		return c.xml(struct {
			XMLName xml.Name `xml:"http://s3.amazonaws.com/doc/2006-03-01/ Tagging"`
			TagSet  string
		}{})
	case s.File == nil:
		h := c.W.Header()
		maps.Copy(h, c.headers(c.Marks(s)))
		h.Set("ETag", `"`+emptyETag+`"`)
		h.Set("Last-Modified", c.modTime(s).UTC().Format(http.TimeFormat))
		h.Set("Content-Length", "0")
		return nil
	}
	h := c.headers(metadataOf(s.File))
	if h.Get("Content-Encoding") != "" { // otherwise net/http omits the length
		h.Set("Content-Length", strconv.FormatInt(s.File.Content.Blob.Size, 10))
	}
	return c.Request.SendFile(*s.File, endpoint.SendOptions{Changed: s.ModTime(), ETag: c.etag(s), Header: h})
}

// preparePut checks that a file may be written to path, and returns the description of the write.
func (c *Call) preparePut(path string) (one state.Arrival, err error) {
	if err := state.CheckPath(path); err != nil {
		return one, newError(http.StatusBadRequest, "InvalidArgument", "invalid file name: %v", err)
	}
	for at, b := range []byte(path) {
		if b != '/' {
			continue
		}
		if s, err := c.lookup(path[:at]); err == nil && s.File != nil {
			return one, newError(http.StatusConflict, "ObjectParentIsFile", "%q is a file, so it cannot be used as a folder", state.Shorten(path[:at]))
		}
	}
	there, missing := c.lookup(path)
	if missing == nil && there.File == nil {
		return one, newError(http.StatusConflict, "ExistingObjectIsDirectory", "a folder with this name already exists")
	}
	over := state.Put{}
	if over.Keep, err = c.Request.TrashKeep(); err != nil {
		return one, err
	}
	none, match := c.R.Header.Get("If-None-Match"), strings.Trim(c.R.Header.Get("If-Match"), `"`)
	if none != "" || match != "" {
		seen := blobs.Ref{}
		if there.File != nil {
			seen = there.File.Content.Blob.SHA256
		}
		if there.File != nil && none != "" || match != "" && (there.File == nil || match != "*" && match != c.etag(there)) {
			return one, errCondition
		}
		over.Over = &seen
	}
	one = c.Arrival(path, over)
	one.Written = c.Now().UnixMilli() // clients compare this with the time of their local file
	return one, nil
}

// conditionError turns the conflict of a conditional write that lost a race into PreconditionFailed.
func conditionError(one state.Arrival, err error) error {
	if one.Put.Over != nil && errors.Is(err, state.ErrConflict) {
		return errCondition
	}
	return err
}

// put handles PutObject. The file appears only after the whole body has arrived and been verified.
func (c *Call) put() error {
	one, err := c.preparePut(c.path)
	if err != nil {
		return err
	}
	marks, err := c.metadata()
	if err != nil {
		return err
	}
	b, err := c.body()
	if err != nil {
		return err
	}
	if _, err := c.Request.Receive(one, b.size, b, func(blob blobs.Blob) state.Tags { return withETag(marks, b.etag(), blob) }); err != nil {
		return conditionError(one, err)
	}
	b.setChecksumHeaders(c.W.Header())
	c.W.Header().Set("ETag", `"`+b.etag()+`"`)
	return nil
}

// putFolder creates a folder that persists even when empty.
func (c *Call) putFolder() error {
	marks, err := c.metadata()
	if err != nil {
		return err
	}
	b, err := c.body()
	if err != nil {
		return err
	}
	if n, err := io.Copy(io.Discard, io.LimitReader(b, 1)); err != nil {
		return err
	} else if n > 0 {
		return newError(http.StatusBadRequest, "InvalidArgument", "a name that ends with a slash is a folder, so the body must be empty")
	}
	path := strings.TrimSuffix(c.path, "/")
	if _, err := c.MakeFolder(path); err != nil {
		return err
	}
	s, err := c.lookup(path)
	if err != nil {
		return err
	}
	marks[etagKey] = emptyETag
	if err := c.Mark(s, marks); err != nil {
		return err
	}
	c.W.Header().Set("ETag", `"`+emptyETag+`"`)
	return nil
}

// copySource returns the file named by X-Amz-Copy-Source.
func (c *Call) copySource() (library.Entry, error) {
	h := c.R.Header
	text, _, _ := strings.Cut(h.Get("X-Amz-Copy-Source"), "?versionId=")
	path, err := url.PathUnescape(text)
	if err != nil {
		return library.Entry{}, newError(http.StatusBadRequest, "InvalidArgument", "the X-Amz-Copy-Source header is invalid")
	}
	path = strings.TrimPrefix(path, "/")
	if c.Whole != "" {
		path = strings.TrimPrefix(path, c.Whole+"/")
	}
	s, err := c.find(path)
	if err != nil {
		return s, err
	}
	tag := c.etag(s)
	if want := strings.Trim(h.Get("X-Amz-Copy-Source-If-Match"), `"`); want != "" && want != tag ||
		strings.Trim(h.Get("X-Amz-Copy-Source-If-None-Match"), `"`) == tag {
		return s, errCondition
	}
	return s, nil
}

// copyResult is the response to CopyObject and UploadPartCopy.
type copyResult struct {
	XMLName      xml.Name
	LastModified string
	ETag         string
}

// copy copies a file or replaces its metadata. Only the data of an external file is moved.
func (c *Call) copy() error {
	from, err := c.copySource()
	if err != nil {
		return err
	}
	if from.File == nil {
		return c.putFolder()
	}
	marks, replace := map[string]string(nil), strings.EqualFold(c.R.Header.Get("X-Amz-Metadata-Directive"), "REPLACE")
	if replace {
		if marks, err = c.metadata(); err != nil {
			return err
		}
		hashed, err := c.Request.Hashed(*from.File)
		if err != nil {
			return err
		}
		from.File = &hashed
		marks[etagKey] = c.etag(from) + " " + from.File.Content.Blob.SHA256.Short()
	}
	if from.Path == c.path {
		if !replace {
			return newError(http.StatusBadRequest, "InvalidRequest", "a file cannot be copied onto itself without changes")
		}
		if from.File.External() && !c.Labels(from.File) { // sync tools send this instead of a file that differs only in its time
			if _, err := c.Request.AddStored(c.Reupload(from.File)); err != nil {
				return err
			}
		}
		if err := c.Mark(from, marks); err != nil {
			return err
		}
	} else if err := c.copyTo(from, marks); err != nil {
		return err
	}
	s, err := c.find(c.path)
	if err != nil {
		return err
	}
	return c.xml(copyResult{xml.Name{Space: namespace, Local: "CopyObjectResult"}, timeOf(s.ModTime()), `"` + c.etag(s) + `"`})
}

func (c *Call) copyTo(from library.Entry, marks map[string]string) error {
	one, err := c.preparePut(c.path)
	if err != nil {
		return err
	}
	if c.BecomesMedia(from, c.path) {
		if one.Put.Marks = state.TagsOf(marks); marks == nil {
			one.Put.Marks = from.File.Marks
		}
		one.Blob = from.File.Content.Blob
		_, err := c.Request.AddStored(one)
		return conditionError(one, err)
	}
	_, err = c.Propose(state.CopyFiles{Owner: c.ID, Keep: one.Put.Keep, At: c.Now().UTC(),
		Files: []state.Copy{{From: from.File.ID, ID: state.MediaID(rand.Text()), Path: c.path, Marks: state.TagsOf(marks)}}})
	return err
}

// removeBatchSize is the maximum number of files removed by one Raft log entry.
const removeBatchSize = 200

// remove moves files to the trash. Missing files count as removed.
func (c *Call) remove(paths []string) error {
	missing := func(path string) bool {
		_, err := c.find(path)
		return errors.Is(err, errNoKey)
	}
	if slices.ContainsFunc(paths, missing) { // it counts as deleted, so the state must be recent
		if err := c.Request.Refresh(); err != nil {
			return err
		}
		now := c.Request.Library()
		now.LabelUnstored = c.LabelUnstored
		c.User = now
	}
	keep, err := c.Request.TrashKeep()
	if err != nil {
		return err
	}
	for some := range slices.Chunk(paths, removeBatchSize) {
		cmd := state.RemoveFiles{Owner: c.ID, Keep: keep, At: c.Now().UTC()}
		for _, path := range some {
			s, err := c.find(path)
			switch {
			case errors.Is(err, errNoKey):
			case err != nil:
				return err
			case s.File != nil:
				cmd.Files = append(cmd.Files, s.File.ID)
			default:
				cmd.Folders = append(cmd.Folders, s.Folder)
			}
		}
		if len(cmd.Files)+len(cmd.Folders) == 0 {
			continue
		}
		if _, err := c.Propose(cmd); err != nil {
			return err
		}
	}
	return nil
}

// deleteMany handles DeleteObjects, for up to 1000 files.
func (c *Call) deleteMany() error {
	type name struct{ Key string }
	var ask struct {
		Quiet  bool
		Object []name
	}
	if err := c.readXML(&ask); err != nil {
		return err
	}
	if len(ask.Object) == 0 || len(ask.Object) > maxKeys {
		return newError(http.StatusBadRequest, "MalformedXML", "the request must list 1 to %d files", maxKeys)
	}
	var paths []string
	for _, one := range ask.Object {
		paths = append(paths, strings.TrimPrefix(c.base+"/"+one.Key, "/"))
	}
	if err := c.remove(paths); err != nil {
		return err // safe to retry: missing files count as removed
	}
	if ask.Quiet {
		ask.Object = nil
	}
	return c.xml(struct {
		XMLName xml.Name `xml:"http://s3.amazonaws.com/doc/2006-03-01/ DeleteResult"`
		Deleted []name
	}{Deleted: ask.Object})
}
