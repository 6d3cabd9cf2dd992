package jellyfin_test

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"malla/node"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

func TestSettingsReachAnotherDevice(t *testing.T) {
	t.Parallel()
	h := newHome(t, 1)
	tv, phone, bob := h.app(0, "tv").signIn(h.ana), h.app(0, "phone").signIn(h.ana), h.app(0, "bob's").signIn(h.Node(0).User("bob"))
	const address = "/DisplayPreferences/usersettings?client=emby"
	tv.want(204, "POST "+address, object{"sortorder": 1, "ShowSidebar": "true", "Unknown": 1, "CustomPrefs": object{"homesection0": "resume", "landing-" + tv.id("Films"): 3}})
	saved := phone.call("GET "+address, "prefs", nil)
	equal(t, "settings", []any{saved["SortOrder"], saved["ShowSidebar"], saved["Unknown"]}, "[Descending true <nil>]")
	equal(t, "custom settings", saved["CustomPrefs"], object{"homesection0": "resume", "landing-" + phone.id("Films"): "3"})
	equal(t, "those of another app", phone.call("GET "+address+"2", "prefs", nil)["CustomPrefs"], object{})
	equal(t, "those of another user", bob.call("GET "+address, "prefs", nil)["CustomPrefs"], object{})
	tv.want(400, "POST "+address, object{"CustomPrefs": 1})
	large := object{"CustomPrefs": object{"a": strings.Repeat("x", 220_000)}}
	for i, status := range []int{204, 204, 204, 204, 409} {
		bob.want(status, fmt.Sprint("POST ", address, i), large)
	}

	config := tv.call("GET /Users/Me", "User", nil)["Configuration"].(object)
	config["OrderedViews"], config["EnableNextEpisodeAutoPlay"] = []string{tv.id("Series"), tv.id("Films")}, false
	tv.want(204, "POST /Users/Configuration", config)
	equal(t, "order of the libraries", names(phone.page("/UserViews")), "Series, Films")
	equal(t, "next episode", at(phone.call("GET /Users/Me", "User", nil), "Configuration", "EnableNextEpisodeAutoPlay"), false)
	config["MyMediaExcludes"] = []string{tv.id("Series")}
	tv.want(204, fmt.Sprint("POST /Users/", tv.call("GET /Users/Me", "User", nil)["Id"], "/Configuration"), config)
	equal(t, "without the hidden one", names(phone.page("/UserViews")), "Films")
	equal(t, "languages to choose", strings.Contains(string(tv.want(200, "GET /Localization/Cultures", nil)), `"ThreeLetterISOLanguageName":"spa"`), true)
}

func TestSettingsGetNoErrorDuringAHeldUpgrade(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	dir := t.TempDir()
	must(exec.CommandContext(t.Context(), suite.Tool(t, "tar"), "-xzf", "../../testdata/stored/level8.tar.gz", "-C", dir).Output())
	m := nodetest.New(t, 1, func(_ int, cfg *node.Config) {
		cfg.Data, cfg.Name, cfg.Secret, cfg.HoldUpgrade = filepath.Join(dir, "data"), "release", "", true
	})
	alice := m.Node(0).Client()
	if _, err := alice.Login(t.Context(), "alice", "wonderland 1865"); err != nil {
		t.Fatal(err)
	}
	m.Node(0).Set(alice, object{"jellyfin": true})
	tv := (&home{m, t, alice, nil}).app(0, "a new tv").signIn(alice)
	tv.want(204, "POST /DisplayPreferences/usersettings?client=emby", object{"ShowSidebar": true})
	tv.want(204, "POST /Users/Configuration", object{"AudioLanguagePreference": "spa"})
}
