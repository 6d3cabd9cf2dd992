package rules_test

import (
	"encoding/json"
	"slices"
	"testing"

	"malla/httpapi/api"
)

func TestRuleKeepsWorkingWhenItsPresetIsRenamed(t *testing.T) {
	t.Parallel()
	h, ctx := newHome(t, 1), t.Context()
	has := func(want ...string) {
		t.Helper()
		var got []string
		for _, p := range must(h.Presets(ctx)) {
			if p.Source == api.OwnPreset {
				got = append(got, p.Name+" "+p.Format+" "+string(p.Options))
			}
		}
		if !slices.Equal(got, want) {
			t.Fatalf("got the presets %q, want %q", got, want)
		}
	}
	must(h.SavePreset(ctx, api.NewPreset{Name: "móvil de ana", Format: "ogg"}))
	must(h.SavePreset(ctx, api.NewPreset{Name: "Móvil de Ana", Format: "mp3", Options: json.RawMessage(`{"bitrate":"64k"}`)}))
	has("car mp3 {}", `Móvil de Ana mp3 {"bitrate":"64k"}`)
	id := h.add(api.NewRule{Folder: new("/"), Preset: "MO\u0301VIL DE ANA"})

	for _, refused := range []api.NewPreset{{Name: "Car", Renames: "móvil de ana"}, {Name: "mine", Renames: "phone"}, {Name: "mine", Renames: "unknown"}} {
		if _, err := h.SavePreset(ctx, refused); err == nil {
			t.Errorf("%q was renamed to %q", refused.Renames, refused.Name)
		}
	}
	must(h.SavePreset(ctx, api.NewPreset{Name: "Car", Renames: "car"}))
	must(h.SavePreset(ctx, api.NewPreset{Name: "100% ¿niños?", Renames: "móvil de ana"}))
	has(`100% ¿niños? mp3 {"bitrate":"64k"}`, "Car mp3 {}")
	check(h.DeletePreset(ctx, "100% ¿NIÑOS?", false))
	has("Car mp3 {}")

	h.put("a.wav", song(1))
	h.versions("a_Móvil de Ana.mp3")
	if got := h.idle(id).Preset; got != "Móvil de Ana" {
		t.Errorf("the rule has the preset %q", got)
	}
}
