package s3

import (
	"encoding/base64"
	"encoding/xml"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"malla/cluster/state"
	"malla/node/library"
)

const maxKeys = 1000 // per response

// Suffixes that turn a key into the position from which a listing continues. The first sorts just
// after the key itself, the second after all keys with that prefix. Names never contain these
// bytes.
const (
	afterKey    = "\x01"
	afterPrefix = "\xff"
)

// listing is the response to ListObjects and ListObjectsV2.
type listing struct {
	XMLName               xml.Name `xml:"http://s3.amazonaws.com/doc/2006-03-01/ ListBucketResult"`
	Name                  string
	Prefix                string
	Marker                *string `xml:",omitempty"`
	NextMarker            string  `xml:",omitempty"`
	StartAfter            string  `xml:",omitempty"`
	ContinuationToken     string  `xml:",omitempty"`
	NextContinuationToken string  `xml:",omitempty"`
	KeyCount              *int    `xml:",omitempty"`
	MaxKeys               int
	Delimiter             string `xml:",omitempty"`
	EncodingType          string `xml:",omitempty"`
	IsTruncated           bool
	Contents              []object
	CommonPrefixes        []commonPrefix
}

type object struct {
	Key          string
	LastModified string
	ETag         string
	Size         int64
	StorageClass string
	Owner        *owner `xml:",omitempty"`
}

type commonPrefix struct{ Prefix string }

// number returns a query parameter that must not be negative. most is both the default and the
// upper limit.
func (c *Call) number(name string, most int) (int, error) {
	text := c.query.Get(name)
	if text == "" {
		return most, nil
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 0 {
		return 0, newError(http.StatusBadRequest, "InvalidArgument", "%s must be a number, 0 or more", name)
	}
	return min(n, most), nil
}

// list handles ListObjects and ListObjectsV2.
func (c *Call) list(s library.Entry) error {
	most, err := c.number("max-keys", maxKeys)
	if err != nil {
		return err
	}
	q, second := c.query, c.query.Get("list-type") == "2"
	prefix, delimiter := q.Get("prefix"), q.Get("delimiter")
	page := listing{Name: c.bucket, Prefix: prefix, MaxKeys: most, Delimiter: delimiter, EncodingType: q.Get("encoding-type")}
	var from string
	after := q.Get("marker")
	if second {
		after = q.Get("start-after")
		page.StartAfter, page.ContinuationToken = after, q.Get("continuation-token")
		token, err := base64.RawURLEncoding.DecodeString(page.ContinuationToken)
		if err != nil {
			return newError(http.StatusBadRequest, "InvalidArgument", "the continuation-token is invalid")
		}
		from = string(token)
	} else {
		page.Marker = &after
	}
	if from == "" && after != "" {
		from = positionAfter(state.NormalizePath(after), state.NormalizePath(prefix), delimiter)
	}
	next, last := c.fillPage(&page, s, from, most)
	if page.IsTruncated && second {
		page.NextContinuationToken = base64.RawURLEncoding.EncodeToString([]byte(next))
	} else if page.IsTruncated {
		page.NextMarker = last
	}
	if n := len(page.Contents) + len(page.CommonPrefixes); second {
		page.KeyCount = &n
	}
	if page.EncodingType == "url" {
		page.encode()
	}
	return c.xml(page)
}

// positionAfter returns the position at which a listing continues after a key, or after the common prefix
// that contains the key.
func positionAfter(after, prefix, delimiter string) string {
	if rest, ok := strings.CutPrefix(after, prefix); ok && delimiter != "" {
		if at := strings.Index(rest, delimiter); at >= 0 {
			return after[:len(prefix)+at+len(delimiter)] + afterPrefix
		}
	}
	return after + afterKey
}

// fillPage fills a page, starting at position from. It returns the position of the next page and the
// last name on this one.
func (c *Call) fillPage(page *listing, s library.Entry, from string, most int) (next, last string) {
	prefix := state.NormalizePath(page.Prefix)
	from = max(from, prefix)
	above := 0 // length of the bucket's path prefix
	if s.Path != "" {
		above = len(s.Path) + 1
	}
	var who *owner
	if page.Marker != nil || c.query.Get("fetch-owner") == "true" {
		me := c.owner()
		who = &me
	}
	for more := most > 0; more; {
		more = false
		for k := range c.Keys(s, from) {
			if !strings.HasPrefix(k.At, prefix) {
				break
			}
			if len(page.Contents)+len(page.CommonPrefixes) >= most {
				page.IsTruncated = true
				break
			}
			name := k.Path[above:]
			if k.File == nil {
				name += "/"
			}
			if at := strings.Index(k.At[len(prefix):], page.Delimiter); page.Delimiter != "" && at >= 0 {
				shared := k.At[:len(prefix)+at+len(page.Delimiter)]
				last = originalPrefix(name, shared, page.Delimiter)
				page.CommonPrefixes = append(page.CommonPrefixes, commonPrefix{last})
				from, more = shared+afterPrefix, true // skip the other keys with this prefix
				break
			}
			from, last = k.At+afterKey, name
			if shown, listed := c.Listed(k.Entry); !listed {
				continue
			} else if k.File != nil {
				name = shown.Path[above:]
			}
			page.Contents = append(page.Contents, object{name, timeOf(c.modTime(k.Entry)), `"` + c.etag(k.Entry) + `"`, sizeOf(k.Entry), "STANDARD", who})
		}
	}
	return from, last
}

// originalPrefix returns the prefix of name, in its original spelling, that corresponds to the
// NFC-normalized prefix shared.
func originalPrefix(name, shared, delimiter string) string {
	if strings.HasPrefix(name, shared) {
		return shared
	}
	at := 0
	for range strings.Count(shared, delimiter) {
		next := strings.Index(name[at:], delimiter)
		if next < 0 {
			return shared
		}
		at += next + len(delimiter)
	}
	return name[:at]
}

func sizeOf(s library.Entry) int64 {
	if s.File == nil {
		return 0
	}
	return s.File.Content.Blob.Size
}

// encode URL-encodes all names, so that XML can carry any character in them.
func (l *listing) encode() {
	in := func(text *string) { *text = strings.ReplaceAll(url.QueryEscape(*text), "%2F", "/") }
	for _, text := range []*string{&l.Prefix, &l.Delimiter, &l.NextMarker, &l.StartAfter} {
		in(text)
	}
	if l.Marker != nil {
		marker := *l.Marker
		in(&marker)
		l.Marker = &marker
	}
	for i := range l.Contents {
		in(&l.Contents[i].Key)
	}
	for i := range l.CommonPrefixes {
		in(&l.CommonPrefixes[i].Prefix)
	}
}
