package endpoint

import (
	"bytes"
	"encoding/json"
	"maps"
	"mime"
	"net/http"
	"slices"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"malla/cluster/state"
)

// ReadJSONText reads a JSON body of at most limit bytes, and returns it in UTF-8; see [JSONToUTF8].
func ReadJSONText(c Exchange, limit int64) ([]byte, error) {
	body, err := c.ReadBody(limit)
	if err != nil {
		return nil, err
	}
	return JSONToUTF8(body, c.R().Header)
}

// JSONToUTF8 converts a body from the charset that its byte order mark or its Content-Type names. A body that is valid UTF-8 stays as it is,
// because some clients name a charset that they do not use.
//
// It refuses other bodies. A guess could set another password than the sender's, as would the U+FFFD that encoding/json makes of invalid bytes.
func JSONToUTF8(body []byte, header http.Header) ([]byte, error) {
	body = bytes.TrimPrefix(body, []byte("\ufeff"))
	if utf8.Valid(body) && !bytes.ContainsRune(body, 0) { // ASCII in UTF-16 is valid UTF-8 too
		return body, nil
	}

	text, _, err := transform.Bytes(unicode.BOMOverride(namedCharset(header).NewDecoder()), body)
	if err != nil || bytes.ContainsRune(text, utf8.RuneError) {
		return nil, state.InvalidField(fieldOutsideUTF8(body), "is not valid UTF-8: send UTF-8, with Content-Type: application/json; charset=utf-8")
	}
	return text, nil
}

// namedCharset returns the charset of the Content-Type, or else UTF-8.
func namedCharset(header http.Header) encoding.Encoding {
	_, params, _ := mime.ParseMediaType(header.Get("Content-Type"))
	named, err := htmlindex.Get(params["charset"])
	if err != nil {
		return unicode.UTF8
	}
	return named
}

// fieldOutsideUTF8 returns the name of the first field that has invalid bytes, or else "body".
func fieldOutsideUTF8(body []byte) string {
	var fields map[string]json.RawMessage
	_ = json.Unmarshal(body, &fields) // anything but an object has no fields
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		if !utf8.Valid(fields[name]) {
			return state.Shorten(name)
		}
	}
	return "body"
}
