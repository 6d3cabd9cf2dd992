package state

import (
	"strings"
	"testing"
)

func TestPreferencesAreLimitedPerUser(t *testing.T) {
	st := agreed(t)
	set := func(user UserID, name, value string) SetPreferences {
		return SetPreferences{User: user, Values: map[string]string{name: value}}
	}
	large := strings.Repeat("x", MaxPreferenceBytes*2/3)
	st.ok(set("u1", "a", large))
	st.ok(set("u1", "a", large+"y"))
	st.refused(set("u1", "b", large), Conflict)
	st.refused(set("u1", "b\x00", "c"), Invalid)
	st.refused(set("gone", "b", "c"), NotFound)
	st.ok(SetPreferences{User: "u1", Values: map[string]string{"a": "", "b": large}})
	if v := st.s.View(); v.Preference("u1", "a") != "" || v.Preference("u1", "b") != large || v.Preference("u2", "b") != "" {
		t.Error("the values are not those that were set last")
	}
}
