package auth

import (
	"errors"
	"testing"

	"malla/cluster/state"
)

func TestTokenWithOnlyUnknownScopesOpensNothing(t *testing.T) {
	s, apply := agreed(t)
	apply(state.RegisterNode{ID: "n1", Name: "n1", Level: state.Level, At: start})
	apply(state.RaiseLevel{To: state.Level})
	apply(state.AddToken{Token: state.Token{ID: "cron", User: "u1", Name: "cron", Scopes: []state.TokenScope{state.TokenRead}, CreatedAt: start}})
	delete(scopes, state.TokenRead) // as in a version from before that scope
	defer func() { scopes[state.TokenRead] = Read }()

	if _, session, err := sessions(t, &start, 'k', "mesh").checkAPIToken(s.View(), "cron"); !errors.Is(err, ErrSignIn) {
		t.Errorf("got %+v, %v, want %v", session, err, ErrSignIn)
	}
}
