package cli

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// requestWith sends a request with a token, and returns the response.
func requestWith(t *testing.T, token, method, url, kind, body string) (status int, text string) {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Content-Type", kind)
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}
	res, err := simnet.Client(t).Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	data, _ := io.ReadAll(res.Body)
	return res.StatusCode, string(data)
}

func TestTokensWithoutReadSeeOnlyWhatTheyNeed(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		server := nodetest.New(t, 1, withoutSlots).Node(0).URL()
		ana, bob := signUpAt(t, server), logIn(t, "bob", "--signup", "-s", server)
		ana.ok("put", tapes(t))
		owner := &api.Client{Base: server, HTTP: simnet.Client(t), Token: ana.withToken("everything").env.Token}
		if status, text := requestWith(t, owner.Token, "POST", server+"/grants", "application/json", `{"user": "bob"}`); status != http.StatusOK {
			t.Fatalf("got %q: got %v, want %v", text, status, http.StatusOK)
		}
		notes, err := owner.Tree(t.Context(), "Tapes/Notes")
		if err != nil || len(notes) != 1 {
			t.Fatal(notes, err)
		}
		file := "/media/" + notes[0].ID
		for user, allowed := range map[*shell]string{ana: "read upload", bob: "read"} {
			for _, scope := range []string{"read", "upload", "convert"} {
				token := user.withToken(scope).env.Token
				for path, sign := range map[string]string{
					"/folders/?tree=true&owner=ana": "notes.txt", "/folders/Tapes/Notes?owner=ana": "notes.txt", file + "/info": "notes.txt",
					file + "/copies": "enough",
				} {
					if status, text := requestWith(t, token, "GET", server+path, "", ""); strings.Contains(text, sign) != strings.Contains(allowed, scope) {
						t.Errorf("%s with the scope %s (owner: %t): %d, %.80s", path, scope, user == ana, status, text)
					}
				}
			}
		}
	})
}
