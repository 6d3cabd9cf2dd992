package browser_test

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/zitadel/oidc/v3/example/server/exampleop"
	"github.com/zitadel/oidc/v3/example/server/storage"
	"github.com/zitadel/oidc/v3/pkg/op"
)

// A provider is a certified one for OpenID Connect, which knows one program and has a page
// on which people sign in.
type provider struct{ issuer, client, secret, user, password string }

// startProvider starts one that sends browsers back to that address.
func startProvider(t *testing.T, back string) provider {
	t.Helper()
	var handler http.Handler
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { handler.ServeHTTP(w, r) }))
	t.Cleanup(srv.Close)
	p := provider{issuer: srv.URL, client: "malla", secret: "swordfish"}
	users := storage.NewUserStore(p.issuer)
	who := users.GetUserByID("id1")
	p.user, p.password = who.Username, who.Password
	known := storage.NewStorageWithClients(users, map[string]*storage.Client{p.client: storage.WebClient(p.client, p.secret, back)})
	handler = exampleop.SetupServer(p.issuer, known, nil, false, op.WithAllowInsecure())
	return p
}
