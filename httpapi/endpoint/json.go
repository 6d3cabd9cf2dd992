package endpoint

import (
	"encoding/json"
	"errors"
	"maps"
	"reflect"
	"slices"
	"strings"

	"malla/cluster/state"
)

// ReadObject decodes a JSON object like [Exchange.ReadJSON]. body is from [ReadJSONText]. Fields missing from it keep their
// values.
func ReadObject(body []byte, v any) error {
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(body, &fields); err != nil || fields == nil {
		return state.Errorf(state.Invalid, "the body must be a JSON object")
	}
	known := jsonNames(v)
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		if !slices.Contains(known, name) {
			return state.InvalidField(state.Shorten(name), "is not a field of this request: it accepts %s", strings.Join(known, ", "))
		}
	}
	var wrong *json.UnmarshalTypeError
	if err := json.Unmarshal(body, v); errors.As(err, &wrong) {
		return state.InvalidField(wrong.Field, "must be a %s, not a %s", wrong.Type.Kind(), wrong.Value)
	} else if err != nil {
		return wrongField(fields, v)
	}
	return nil
}

// wrongField finds the field that fails to decode and returns its error.
func wrongField(fields map[string]json.RawMessage, v any) error {
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		one, err := json.Marshal(map[string]json.RawMessage{name: fields[name]})
		if err == nil {
			err = json.Unmarshal(one, v)
		}
		if err != nil {
			return state.InvalidField(name, "%v", err)
		}
	}
	return state.Errorf(state.Invalid, "the body must be a JSON object")
}

// jsonNames returns the JSON field names of the struct that v points to.
func jsonNames(v any) []string {
	var names []string
	for _, f := range reflect.VisibleFields(reflect.TypeOf(v).Elem()) {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" {
			names = append(names, name)
		}
	}
	return names
}
