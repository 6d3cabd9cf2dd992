package webhooks

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestAddressIsCheckedWhenConnecting(t *testing.T) {
	receiver := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer receiver.Close()
	byName := strings.Replace(receiver.URL, "127.0.0.1", "localhost", 1)
	for _, address := range []string{receiver.URL, byName} {
		if _, err := newClient(false).Get(address); err == nil || explain(err) != onlyAdmins {
			t.Errorf("%s for a user: got %v", address, err)
		}
	}
	res, err := newClient(true).Get(receiver.URL)
	if err != nil {
		t.Fatalf("for an administrator: %v", err)
	}
	res.Body.Close()
}
