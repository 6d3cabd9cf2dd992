// Package s3 implements the subset of the Amazon S3 API that scripts and backup and sync tools
// need. It maps their requests to paths in the library.
//
// The top-level folders of a library are its buckets. The whole library is also available as one
// bucket, for clients that need to see everything or do not support a path in the endpoint URL.
package s3

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"malla/httpapi/endpoint"
	"malla/node/library"
)

// A Call is one S3 request.
type Call struct {
	library.User
	Name      string // user name
	W         http.ResponseWriter
	R         *http.Request
	Request   endpoint.Request
	Signature *Signature
	Prefix    string // URL path prefix, without a trailing slash
	Whole     string // bucket name if the whole library is served as one bucket; otherwise empty

	query         url.Values
	bucket, key   string // as given by the client
	base, path    string // library paths of the bucket's folder and of the requested object
	started       bool   // the response has been started to keep the client waiting
	lastKeepAlive time.Time
}

// A Refusal is an S3 error.
type Refusal struct {
	Status int
	Code   string // one of Amazon's error codes
	Text   string
}

// Error returns the human-readable message.
func (r *Refusal) Error() string { return r.Text }

func newError(status int, code, format string, args ...any) error {
	return &Refusal{status, code, fmt.Sprintf(format, args...)}
}

var (
	// ErrSignature reports a wrong secret, and ErrNoAccess an unknown access key.
	ErrSignature = newError(http.StatusForbidden, "SignatureDoesNotMatch", "the signature does not match: check the secret for this access key")
	ErrNoAccess  = newError(http.StatusForbidden, "InvalidAccessKeyId", "there is no such access key: create an app password under Settings to get one")

	errNoKey     = newError(http.StatusNotFound, "NoSuchKey", "there is no such file")
	errNoBucket  = newError(http.StatusNotFound, "NoSuchBucket", "there is no such bucket: buckets are the top-level folders of your library")
	errCondition = newError(http.StatusPreconditionFailed, "PreconditionFailed", "the file does not match the conditions of the request")
	errMethod    = newError(http.StatusMethodNotAllowed, "MethodNotAllowed", "this address does not accept that method")
)

// notConfigured maps the query parameters of unsupported bucket settings to the error that means "not
// configured".
var notConfigured = map[string]error{
	"policy":      newError(404, "NoSuchBucketPolicy", "bucket policies are not supported"),
	"lifecycle":   newError(404, "NoSuchLifecycleConfiguration", "lifecycle rules are not supported"),
	"cors":        newError(404, "NoSuchCORSConfiguration", "CORS rules are not supported"),
	"encryption":  newError(404, "ServerSideEncryptionConfigurationNotFoundError", "encryption settings are not supported"),
	"object-lock": newError(404, "ObjectLockConfigurationNotFoundError", "object lock is not supported"),
	"website":     newError(404, "NoSuchWebsiteConfiguration", "website hosting is not supported"),
	"replication": newError(404, "ReplicationConfigurationNotFoundError", "replication settings are not supported"),
}

// notImplemented lists the query parameters of features that are not implemented at all.
var notImplemented = []string{
	"accelerate", "analytics", "attributes", "intelligent-tiering", "inventory", "legal-hold", "logging", "metrics",
	"notification", "ownershipControls", "policyStatus",
	"publicAccessBlock", "requestPayment", "restore", "retention", "select", "torrent", "versionId", "versions", "renameObject",
}

// Answer handles the request.
func (c *Call) Answer() error {
	err := c.answer()
	if err == nil || !c.started {
		return err
	}
	told := errorOf(c.Request.Problem(problemOf(err)))
	return c.xml(errorResponse{Code: told.Code, Message: told.Text})
}

func (c *Call) answer() error {
	c.query = c.R.URL.Query()
	c.path = strings.TrimPrefix(strings.TrimPrefix(c.R.URL.Path, c.Prefix), "/")
	if c.bucket, c.key = c.Whole, c.path; c.Whole == "" {
		c.bucket, c.key, _ = strings.Cut(c.path, "/")
		c.base = c.bucket
	}
	reads := c.R.Method == http.MethodGet || c.R.Method == http.MethodHead
	if err := c.Request.MayChange(); err != nil && !reads {
		return err
	}
	for _, word := range notImplemented {
		if c.query.Has(word) {
			return newError(http.StatusNotImplemented, "NotImplemented", "malla does not support this S3 feature: %s", word)
		}
	}
	switch {
	case c.key != "":
		return c.serveObject()
	case c.bucket != "":
		return c.serveBucket()
	case reads:
		return c.listBuckets()
	}
	return errMethod
}

// lookup returns the user's own file or folder at path. Items shared by others are hidden, because a
// client that copies or deletes everything it sees would include them.
func (c *Call) lookup(path string) (library.Entry, error) {
	if s, ok := c.Mine(path); ok {
		return s, nil
	}
	return library.Entry{}, errNoKey
}

const declaration = `<?xml version="1.0" encoding="UTF-8"?>` + "\n"

// xml sends v as the XML response.
func (c *Call) xml(v any) error {
	text, err := xml.Marshal(v)
	if err != nil {
		return fmt.Errorf("write the response: %w", err)
	}
	if !c.started {
		h := c.W.Header()
		h.Set("Content-Type", "application/xml")
		h.Set("Content-Length", strconv.Itoa(len(declaration)+len(text)))
		text = append([]byte(declaration), text...)
	}
	c.W.Write(text) // fails only if the client has disconnected
	return nil
}

// keepAlive keeps the client from timing out during a slow request by sending whitespace, which XML
// ignores. After the first write the status is 200, even if an error follows.
func (c *Call) keepAlive() {
	now := time.Now()
	if c.lastKeepAlive.IsZero() {
		c.lastKeepAlive = now
	}
	if now.Sub(c.lastKeepAlive) < keepAliveInterval {
		return
	}
	text := " "
	if !c.started {
		c.started = true
		c.W.Header().Set("Content-Type", "application/xml")
		text = declaration
	}
	io.WriteString(c.W, text)
	http.NewResponseController(c.W).Flush() // not every connection supports flushing
	c.lastKeepAlive = now
}

// keepAliveInterval is the interval between keep-alive writes.
const keepAliveInterval = 5 * time.Second

// errorResponse is the XML form of an error.
type errorResponse struct {
	XMLName   xml.Name `xml:"Error"`
	Code      string
	Message   string
	Key       string `xml:",omitempty"` // in a list of errors
	Resource  string `xml:",omitempty"`
	RequestID string `xml:"RequestId,omitempty"`
}

// Write sends the error as the response.
func (r *Refusal) Write(w http.ResponseWriter, path, request string) {
	text, err := xml.Marshal(errorResponse{Code: r.Code, Message: r.Text, Resource: path, RequestID: request})
	if err != nil {
		text = nil // cannot happen: all fields are strings
	}
	h := w.Header()
	h.Set("Content-Type", "application/xml")
	h.Set("Content-Length", strconv.Itoa(len(declaration)+len(text)))
	w.WriteHeader(r.Status)
	io.WriteString(w, declaration)
	w.Write(text)
}

// maxXML is the maximum size of an XML request body, in bytes. It is enough for 1000 keys or 10,000
// parts.
const maxXML = 4 << 20

// readXML decodes the XML request body into v. An empty body leaves v unchanged.
func (c *Call) readXML(v any) error {
	b, err := c.body()
	if err != nil {
		return err
	}
	text, err := io.ReadAll(io.LimitReader(b, maxXML+1))
	switch {
	case err != nil:
		return err
	case len(text) > maxXML:
		return newError(http.StatusBadRequest, "MaxMessageLengthExceeded", "the request has more than %d bytes", maxXML)
	case len(bytes.TrimSpace(text)) == 0:
		return nil
	}
	if err := xml.Unmarshal(text, v); err != nil {
		return newError(http.StatusBadRequest, "MalformedXML", "the body is not valid XML for this request")
	}
	return nil
}

// namespace is the XML namespace of S3.
const namespace = "http://s3.amazonaws.com/doc/2006-03-01/"

func timeOf(at time.Time) string { return at.UTC().Format("2006-01-02T15:04:05.000Z") }
