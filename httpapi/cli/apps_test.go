package cli

import (
	"encoding/json"
	"strings"
	"testing"

	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

func TestConnectingAJellyfinApp(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	nd, s := nodetest.New(t, 1).Node(0), newShell(t)
	nd.Set(nd.Admin(), map[string]any{"jellyfin": false})
	if _, said, code := s.run("correct horse\n", "login", "root", "--password-stdin", "--server", nd.URL()); code != 0 {
		t.Fatalf("login: %d, %s, want code 0", code, said)
	}
	s.fails(ExitUsage, "true or false", "settings", "jellyfin=perhaps")
	s.ok("settings", "jellyfin=true")
	var tv struct{ Code string }
	if body, err := nodetest.Get(t.Context(), nd.URL()+"/jellyfin/QuickConnect/Initiate"); err != nil || json.Unmarshal(body, &tv) != nil {
		t.Fatalf("%s, %v", body, err)
	}
	if out := s.ok("apps", "connect", tv.Code) + s.ok("apps"); strings.Count(out, "Jellyfin app on a device") != 2 {
		t.Errorf("the device is not confirmed and listed: %s", out)
	}
}
