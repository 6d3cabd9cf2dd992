package state

import (
	"strings"
	"testing"
)

func TestPresetNames(t *testing.T) {
	names := map[string]string{} // key -> name
	for _, same := range [][]string{
		{"my-tablet", " My-Tablet "},
		{"my tablet", "My  Tablet", "MY\u00a0TABLET"},
		{"Niños", "NIN\u0303OS"},
		{"Ninos"},
		{"Straße 5.1", "STRASSE 5.1"},
		{"İzmir", strings.ToLower("İzmir")},
		{"子供 100%?"},
		{strings.Repeat("é", 40)},
	} {
		key, title, err := ParsePresetName(same[0])
		if p := (Preset{Name: key, Title: title}); err != nil || !presetName.MatchString(key) || p.DisplayName() != same[0] || names[key] != "" {
			t.Errorf("%q: got %+v, %v, which %q has too", same[0], p, err, names[key])
		}
		names[key] = same[0]
		for _, name := range same {
			if got := PresetKey(name); got != key {
				t.Errorf("%q: got the key %q, want %q", name, got, key)
			}
		}
	}
	for _, name := range []string{"", " ", "a/b", `a\b`, "..", ".hidden", "a\x00", "a\u202eb", "\u200b", strings.Repeat("é", 41)} {
		if _, _, err := ParsePresetName(name); err == nil {
			t.Errorf("%q was accepted", name)
		}
	}
	for name, want := range map[string]int{"car": AutomationLevel, "Car": FilmLevel, "my car": FilmLevel} {
		var p Preset
		p.Name, p.Title, _ = ParsePresetName(name)
		if save, add := (SavePreset{p}).level(), (AddRule{ConversionRule{Preset: p}}).level(); save != want || add != want {
			t.Errorf("%q: got the levels %d and %d, want %d", name, save, add, want)
		}
	}
}
