package jellyfin_test

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/node/nodetest"
)

func TestOffByDefault(t *testing.T) {
	t.Parallel()
	a := &app{t: t, url: nodetest.New(t, 1).Node(0).URL() + "/jellyfin"}
	for _, request := range []string{"GET /System/Info/Public", "POST /QuickConnect/Initiate"} {
		if text, want := string(a.want(404, request, nil)), "jellyfin=true"; !strings.Contains(text, want) {
			t.Errorf("%s: %s, want %q in it", request, text, want)
		}
	}
}

// opens reports whether an ID gives the video, and fails unless all routes agree.
func (a *app) opens(id string) bool {
	a.t.Helper()
	var opened []string
	requests := []string{"GET /Videos/" + id + "/stream", "GET /Videos/" + id + "/master.m3u8", "GET /Items/" + id + "/Download", "GET /Videos/" + id + "/x/Subtitles/0/0/Stream.vtt"}
	if a.token != "" {
		requests = append(requests, "GET /Items/"+id, "GET /Items/"+id+"/PlaybackInfo", "GET /Items?parentId="+id, "GET /MediaSegments/"+id, "POST /UserPlayedItems/"+id)
	}
	for _, request := range requests {
		if status, _ := a.send(request, nil); status == http.StatusOK {
			opened = append(opened, request)
		} else if status >= 500 {
			a.t.Errorf("%s: status %d, want less than 500", request, status)
		}
	}
	if len(opened) != 0 && len(opened) != len(requests) {
		a.t.Errorf("only some routes open it: %v", opened)
	}
	return len(opened) > 0
}

func TestIDsEndWithAccess(t *testing.T) {
	t.Parallel()
	h := newHome(t, 1)
	h.put("Films/Heat (1995).mp4", clip(t, "a.mp4", 200))
	h.put("Films/Heat (1995).srt", []byte("1\n00:00:01,000 --> 00:00:03,000\nGood evening\n"))
	nd, ctx, film := h.Node(0), t.Context(), h.items["Heat (1995).mp4"].ID
	admin := nd.Admin()
	rest := h.rest
	check := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}

	tv, bob := h.app(0, "tv").signIn(h.ana), h.app(0, "tv").signIn(nd.User("bob"))
	id := tv.id("Heat")
	equal(t, "ana and her player", []bool{tv.opens(id), tv.anonymous().opens(id)}, "[true true]")
	equal(t, "ana's library", names(tv.page("/Items?recursive=true&ids="+id)), "Heat")
	equal(t, "bob's library", names(bob.page("/Items?recursive=true&ids="+id)), "")
	equal(t, "ana's ID with bob's token", bob.opens(id), false)
	tv.want(200, "GET /Items?parentId="+tv.id("Films"), nil)
	bob.want(404, "GET /Items?parentId="+tv.id("Films"), nil)
	for _, request := range []string{ // an ID alone only plays its item
		"GET /Items/%s", "GET /Items/%s/PlaybackInfo", "GET /Items/%s/Similar", "GET /Items/%s/Ancestors", "GET /Videos/%s/AdditionalParts",
		"GET /Shows/%s/Seasons", "GET /Shows/%s/Episodes", "GET /MediaSegments/%s", "GET /UserItems/%s/UserData",
		"POST /UserItems/%s/UserData", "POST /UserPlayedItems/%s", "POST /UserFavoriteItems/%s",
	} {
		tv.anonymous().want(401, fmt.Sprintf(request, id), nil)
	}
	tv.anonymous().want(401, "GET /Items?api_key="+id, nil)
	for _, guess := range []string{film, tv.token, tv.id("Films"), strings.Repeat("0", 32), id[:31] + map[bool]string{true: "1", false: "0"}[id[31] == '0'], id[:30]} {
		equal(t, "guessed ID "+guess, tv.anonymous().opens(guess), false)
	}

	for _, end := range []struct {
		how string
		run func(a *app, user, grant string)
	}{
		{"signed out", func(a *app, _, _ string) { a.want(204, "POST /Sessions/Logout", nil) }},
		{"app password revoked", func(a *app, user, _ string) { check(nd.User(user).RemoveToken(ctx, a.device)) }},
		{"device signed in anew", func(a *app, user, _ string) {
			code := a.call("POST /QuickConnect/Initiate", "code", nil)["Code"].(string)
			must(nd.User(user).QuickConnect(ctx, api.QuickConnect{Code: code}))
		}},
		{"no longer shared", func(_ *app, _, grant string) { rest("DELETE /grants/"+grant, "") }},
		{"locked", func(_ *app, user, _ string) { must(admin.ChangeUser(ctx, user, api.AccountChange{Locked: new(true)})) }},
		{"turned off", func(*app, string, string) { nd.Set(admin, object{"jellyfin": false}) }},
		{"deleted", func(*app, string, string) { must(h.ana.Delete(ctx, film)) }},
	} {
		nd.Set(admin, object{"jellyfin": true})
		user := "u" + strings.ToLower(rand.Text()[:6])
		a := h.app(0, "phone").signIn(nd.User(user))
		grant := fmt.Sprint(rest("POST /media/"+film+"/grants", `{"user":"`+user+`"}`)["id"])
		id := a.id("Heat")
		equal(t, "before "+end.how, a.anonymous().opens(id), true)
		listed := func() bool {
			_, list := a.send("GET /Items?recursive=true", nil)
			return strings.Contains(string(list), "Heat")
		}
		equal(t, "listed before "+end.how, listed(), true)
		end.run(a, user, grant)
		equal(t, end.how, []bool{a.opens(id), a.anonymous().opens(id)}, "[false false]")
		equal(t, "listed after "+end.how, listed(), false)
	}
}

func TestSignIn(t *testing.T) {
	t.Parallel()
	h := newHome(t, 1)
	a, ctx := h.app(0, "tv"), t.Context()
	made := must(h.ana.AddApp(ctx, api.NewApp{Name: "tv"}))
	for _, wrong := range []object{{"Username": "ana", "Pw": "correct horse"}, {"Username": "root", "Pw": made.Password}, {}} {
		a.want(401, "POST /Users/AuthenticateByName", wrong)
	}
	a.want(400, "POST /Users/AuthenticateByName", []int{1})
	signIn := func() string {
		return a.call("POST /Users/AuthenticateByName", "login", object{"Username": "ana", "Pw": made.Password})["AccessToken"].(string)
	}
	a.token = signIn()
	equal(t, "token after signing in again", signIn(), a.token)
	a.want(204, "POST /Sessions/Logout", nil)
	if signIn() == a.token {
		t.Error("the token of a signed-out app works again")
	}
	a.want(401, "GET /Users/Me", nil)
}

func TestQuickConnectAcrossNodes(t *testing.T) {
	t.Parallel()
	h := newHome(t, 3)
	tv, ctx := h.app(1, "tv"), t.Context()
	begun := tv.call("POST /QuickConnect/Initiate", "code", nil)
	code, secret := api.QuickConnect{Code: begun["Code"].(string)}, object{"Secret": begun["Secret"]}
	tv = h.app(2, "tv")
	tv.want(403, "POST /Users/AuthenticateWithQuickConnect", secret)
	if _, err := h.ana.QuickConnect(ctx, api.QuickConnect{Code: "12345"}); err == nil || !strings.Contains(err.Error(), "six digits") {
		t.Errorf("a wrong code: %v, want an error and \"six digits\" in it", err)
	}
	login := must(h.ana.QuickConnect(ctx, code))
	if want := "Test App on tv ("; !strings.HasPrefix(login.Name, want) {
		t.Errorf("the device is listed as %q, want the prefix %q", login.Name, want)
	}
	if _, err := h.Node(0).User("bob").QuickConnect(ctx, code); err == nil {
		t.Error("a code works twice")
	}
	tv.want(404, "POST /Users/AuthenticateWithQuickConnect", object{"Secret": code.Code})
	tv.token = tv.call("POST /Users/AuthenticateWithQuickConnect", "login", secret)["AccessToken"].(string)
	tv.want(404, "POST /Users/AuthenticateWithQuickConnect", secret)
	for i := range 3 {
		other := h.app(i, "tv")
		other.token = tv.token
		equal(t, "server ID", other.call("GET /Users/Me", "User", nil)["ServerId"], tv.call("GET /System/Info/Public", "info", nil)["Id"])
	}
	for range 10 {
		tv.call("POST /QuickConnect/Initiate", "code", nil)
	}
	tv.want(429, "POST /QuickConnect/Initiate", nil)
}

func TestLoginBelongsToOneDeviceAndOnePassword(t *testing.T) {
	t.Parallel()
	h := newHome(t, 1)
	first, second := must(h.ana.AddApp(t.Context(), api.NewApp{Name: "first"})), must(h.ana.AddApp(t.Context(), api.NewApp{Name: "second"}))
	signIn := func(device string, with api.App) *app {
		a := h.app(0, device)
		a.token = a.call("POST /Users/AuthenticateByName", "login", object{"Username": "ana", "Pw": with.Password})["AccessToken"].(string)
		return a
	}
	signIn("tv", first)
	phone := signIn("phone", first)
	signIn("tablet", first).want(204, "POST /Sessions/Logout", nil)
	tv := signIn("tv", second)
	tv.want(200, "GET /Users/Me", nil)
	if err := h.ana.RemoveToken(t.Context(), second.ID); err != nil {
		t.Fatal(err)
	}
	tv.want(401, "GET /Users/Me", nil)
	phone.want(200, "GET /Users/Me", nil)
}
