package jellyfin

import (
	"bytes"
	"encoding/json"
	"net/http"
	"strconv"
	"strings"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/endpoint"
)

// Jellyfin converts between JSON's scalar types, and apps rely on that. Request bodies therefore use the types of this file.

// readJSON decodes the body, if there is one. Names match in any case, and unknown ones are ignored.
func (c *call) readJSON(v any) error {
	body, err := endpoint.ReadJSONText(c.Request, maxBody)
	if err != nil || len(bytes.TrimSpace(body)) == 0 {
		return err
	}
	if err := json.Unmarshal(body, v); err != nil {
		return api.StatusProblem(http.StatusBadRequest, "the body must be a JSON object in Jellyfin's format: %s", state.Shorten(err.Error()))
	}
	return nil
}

// A text is a string that apps may also send as a number, a boolean, or a list of those, which is joined with commas.
type text string

// UnmarshalJSON implements [json.Unmarshaler].
func (t *text) UnmarshalJSON(data []byte) error {
	if data[0] != '[' {
		return t.setScalar(data)
	}
	var list []json.RawMessage
	if err := json.Unmarshal(data, &list); err != nil {
		return err
	}
	parts := make([]string, len(list))
	for i, one := range list {
		if err := (*text)(&parts[i]).setScalar(one); err != nil {
			return err
		}
	}
	*t = text(strings.Join(parts, ","))
	return nil
}

func (t *text) setScalar(data []byte) error {
	if strings.ContainsRune(`"n{[`, rune(data[0])) {
		return json.Unmarshal(data, (*string)(t))
	}
	*t = text(data)
	return nil
}

// enum returns a value of an enumeration in lower case. names lists the values in the order of their numbers.
func (t text) enum(names ...string) string {
	if n, err := strconv.Atoi(string(t)); err == nil && n >= 0 && n < len(names) {
		return names[n]
	}
	return strings.ToLower(string(t))
}

// A number is a JSON number that apps may also send as a string. An empty string is like null.
type number struct {
	value float64
	given bool
}

// UnmarshalJSON implements [json.Unmarshaler].
func (n *number) UnmarshalJSON(data []byte) error {
	if data = bytes.Trim(data, `" `); len(data) == 0 || string(data) == "null" {
		return nil
	}
	n.given = true
	return json.Unmarshal(data, &n.value)
}

// int returns the number within the range of 32 bits.
func (n number) int() int { return int(min(max(n.value, -maxInt32), maxInt32)) }

// number returns a parameter, or otherwise if that is no number.
func (c *call) number(name string, otherwise number) number {
	if n, err := strconv.ParseInt(c.query.Get(name), 10, 64); err == nil {
		return number{float64(n), true}
	}
	return otherwise
}

// A flag is a boolean that apps may also send as a number or a string.
type flag struct{ value, given bool }

// UnmarshalJSON implements [json.Unmarshaler].
func (f *flag) UnmarshalJSON(data []byte) error {
	if word := strings.ToLower(string(bytes.Trim(data, `" `))); word == "true" || word == "false" {
		*f = flag{word == "true", true}
		return nil
	}
	var n number
	err := n.UnmarshalJSON(data)
	*f = flag{n.value != 0, n.given}
	return err
}

// isOff reports whether a flag that is on by default was turned off, in the body or by the parameter of that name.
func (c *call) isOff(name string, f flag) bool {
	if c.query.Get(name) != "" {
		return c.is(name, "false")
	}
	return f.given && !f.value
}
