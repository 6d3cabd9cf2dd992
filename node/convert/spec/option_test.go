package spec

import (
	"cmp"
	"encoding/json"
	"reflect"
	"testing"
)

func TestOptionsAreKeptUnderTheirNames(t *testing.T) {
	for _, row := range optionTable {
		if row.Label == "" {
			t.Errorf("%s has no label", row.Name)
		}
		if row.Type == "choice" && row.Values == nil { // those of the formats
			row.Values = []string{row.Example}
		}
		if row.Max == 0 { // those of the codecs
			row.Max = 1e6
		}
		text := cmp.Or(row.Example, row.Default)
		var o Options
		if err := row.set(&o, row.Option, text); err != nil {
			t.Errorf("%s: %v", row.Name, err)
		}
		stored, err := json.Marshal(o)
		if err != nil {
			t.Fatal(err)
		}
		var fields map[string]any
		if json.Unmarshal(stored, &fields); len(fields) != 1 || fields[row.Name] == nil {
			t.Errorf("%s is stored as %s", row.Name, stored)
		}
		var s Request
		if v, err := row.read(text); err != nil {
			t.Error(err)
		} else if v.put(row.setting(&s)); row.Name != "video_codec" && reflect.ValueOf(s).IsZero() {
			t.Errorf("%s does not reach the conversion", row.Name)
		}
		if again := row.chosen(&o); again == "" {
			t.Errorf("%s: %q is forgotten", row.Name, text)
		}
	}
}
