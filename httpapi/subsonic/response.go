// Package subsonic implements the Subsonic API 1.16.1 and its OpenSubsonic extensions, for music
// apps. It only translates requests and responses; the rules are in package library.
package subsonic

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"strconv"
	"time"
)

// APIVersion is the version of the Subsonic API that is implemented.
const APIVersion = "1.16.1"

// XMLType is the content type of XML responses. DSub saves a response of any other type as the
// requested song or cover, even if it is an error.
const XMLType = "text/xml; charset=utf-8"

// An Element is an element of a response. It can be encoded as XML or JSON.
type Element struct {
	name   string
	fields []field
}

// A field is an attribute, text content, a child element or a list of children.
type field struct {
	name  string
	value any
}

// A list is a sequence of elements. In JSON it is always an array, even with one element or none.
type list []*Element

// text is the text content of an element. In JSON its key is "value".
type text string

// jsonOnly wraps a value that OpenSubsonic added. It is omitted from XML, because old apps fail on
// elements they do not know.
type jsonOnly struct{ value any }

// el returns an element with the given name-value pairs. Nil values are omitted.
func el(name string, pairs ...any) *Element {
	n := &Element{name: name, fields: make([]field, 0, len(pairs)/2)}
	return n.add(pairs...)
}

func (n *Element) add(pairs ...any) *Element {
	for i := 0; i+1 < len(pairs); i += 2 {
		if value := pairs[i+1]; value != nil {
			n.fields = append(n.fields, field{pairs[i].(string), value})
		}
	}
	return n
}

// omitZero returns value, or nil if it is the zero value.
func omitZero[T comparable](value T) any {
	var none T
	if value == none {
		return nil
	}
	return value
}

// omitZeroTime returns t, or nil if it is zero.
func omitZeroTime(t time.Time) any {
	if t.IsZero() {
		return nil
	}
	return t
}

func scalar(value any) any {
	if t, ok := value.(time.Time); ok {
		return t.UTC().Format("2006-01-02T15:04:05Z")
	}
	return value
}

// XML encodes n as an XML document.
func (n *Element) XML() []byte {
	var b bytes.Buffer
	b.WriteString(xml.Header)
	n.xml(&b)
	return b.Bytes()
}

func (n *Element) xml(b *bytes.Buffer) {
	b.WriteString("<" + n.name)
	var inside bytes.Buffer
	for _, f := range n.fields {
		switch value := f.value.(type) {
		case jsonOnly:
		case *Element:
			value.xml(&inside)
		case list:
			for _, one := range value {
				one.xml(&inside)
			}
		case text:
			_ = xml.EscapeText(&inside, []byte(value)) // writing to a buffer cannot fail
		case []int:
			for _, one := range value {
				fmt.Fprintf(&inside, "<%s>%d</%[1]s>", f.name, one)
			}
		default:
			b.WriteString(" " + f.name + `="`)
			_ = xml.EscapeText(b, fmt.Append(nil, scalar(value)))
			b.WriteString(`"`)
		}
	}
	b.WriteString(">")
	b.Write(inside.Bytes())
	b.WriteString("</" + n.name + ">")
}

// JSON encodes n as a JSON document.
func (n *Element) JSON() []byte {
	var b bytes.Buffer
	b.WriteByte('{')
	quote(&b, n.name)
	b.WriteByte(':')
	n.json(&b)
	b.WriteString("}")
	return b.Bytes()
}

func (n *Element) json(b *bytes.Buffer) {
	b.WriteByte('{')
	first := true
	for _, f := range n.fields {
		if f.name == "xmlns" {
			continue
		}
		if !first {
			b.WriteByte(',')
		}
		first = false
		name, value := f.name, f.value
		if _, is := value.(text); is {
			name = "value"
		}
		if new, is := value.(jsonOnly); is {
			value = new.value
		}
		quote(b, name)
		b.WriteByte(':')
		switch value := scalar(value).(type) {
		case string:
			quote(b, value)
		case int:
			b.Write(strconv.AppendInt(b.AvailableBuffer(), int64(value), 10))
		case *Element:
			value.json(b)
		case list:
			b.WriteByte('[')
			for i, one := range value {
				if i > 0 {
					b.WriteByte(',')
				}
				one.json(b)
			}
			b.WriteByte(']')
		default:
			data, err := json.Marshal(value)
			if err != nil {
				data = []byte("null") // NaN or infinity
			}
			b.Write(data)
		}
	}
	b.WriteByte('}')
}

// quote writes text as a JSON string. It avoids reflection if nothing needs escaping, which is the
// common case.
func quote(b *bytes.Buffer, text string) {
	for _, c := range []byte(text) {
		if c < ' ' || c > '~' || c == '"' || c == '\\' || c == '<' || c == '>' || c == '&' {
			data, _ := json.Marshal(text) // cannot fail for a string
			b.Write(data)
			return
		}
	}
	b.WriteByte('"')
	b.WriteString(text)
	b.WriteByte('"')
}

// An Error is a Subsonic error response.
type Error struct {
	Code int
	Text string
}

func (e *Error) Error() string { return e.Text }

// Subsonic error codes.
const (
	Generic    = 0
	Missing    = 10
	Denied     = 40
	Conflict   = 43
	WrongKey   = 44
	NotAllowed = 50
	NotFound   = 70
)

// Root returns the subsonic-response element that wraps a result or an error.
func Root(version string, answer *Element, err *Error) *Element {
	root := el("subsonic-response", "xmlns", "http://subsonic.org/restapi", "status", "ok", "version",
		APIVersion, "type", "malla", "serverVersion", version, "openSubsonic", true)
	if err != nil {
		root.fields[1].value = "failed"
		return root.add("error", el("error", "code", err.Code, "message", err.Text))
	}
	switch {
	case answer == nil:
	case answer.name == "":
		root.fields = append(root.fields, answer.fields...)
	default:
		root.add(answer.name, answer)
	}
	return root
}
