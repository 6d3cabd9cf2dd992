package cli

import (
	"encoding/json"
	"strings"
	"testing"

	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

func TestConnectingAJellyfinApp(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		nd := nodetest.New(t, 1).Node(0)
		nd.Set(nd.Admin(), map[string]any{"jellyfin": false})
		s := adminAt(t, nd)
		s.fails(ExitUsage, "true or false", "settings", "jellyfin=perhaps")
		s.ok("settings", "jellyfin=true")
		var tv struct{ Code string }
		if body, err := browse(t, nd.URL()+"/jellyfin/QuickConnect/Initiate"); err != nil || json.Unmarshal(body, &tv) != nil {
			t.Fatalf("%s, %v", body, err)
		}
		if out := s.ok("apps", "connect", tv.Code) + s.ok("apps"); strings.Count(out, "Jellyfin app on a device") != 2 {
			t.Errorf("the device is not confirmed and listed: %s", out)
		}
	})
}
