package auth

import (
	"testing"

	"malla/cluster/state"
)

func TestAppKeyOpensOnlyItsApp(t *testing.T) {
	s, apply := agreed(t)
	apply(state.RegisterNode{ID: "n1", Name: "n1", Level: state.Level, At: start})
	apply(state.RaiseLevel{To: state.Level})
	for id, scope := range map[state.TokenID]state.TokenScope{"phone": state.TokenApps, "cron": state.TokenUpload} {
		apply(state.AddToken{Token: state.Token{ID: id, User: "u1", Name: string(id), Scopes: []state.TokenScope{scope}, CreatedAt: start}})
	}
	all := keys('n', 'o', 'x')()
	for _, row := range []struct {
		name, key string
		want      bool
	}{
		{"of the new mesh key", AppKey(all[0], "phone"), true},
		{"of the previous mesh key", AppKey(all[1], "phone"), true},
		{"of a dropped mesh key", AppKey(all[2], "phone"), false},
		{"with the password of another app", "phone-" + AppPassword(all[0], "tv"), false},
		{"of a revoked app", AppKey(all[0], "tv"), false},
		{"of an API token", AppKey(all[0], "cron"), false},
	} {
		if _, got := AppByKey(s.View(), all[:2], row.key); got != row.want {
			t.Errorf("a key %s: got %v, want %v", row.name, got, row.want)
		}
	}
}
