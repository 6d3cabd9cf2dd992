package httpapi_test

import (
	"encoding/base64"
	"testing"

	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

// These handlers do not read their body with ReadJSON.
func TestCharsetOfSettingsAndJellyfinBodies(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	kind := []string{"Content-Type", "application/json"}
	change := func(body string) *apitest.Reply {
		return r.Do(apitest.Request{Method: "PATCH", Path: "/settings", As: "root", Header: kind, Body: body})
	}
	if got := apitest.Read[api.Settings](change("\ufeff" + `{"cut_off": 600, "jellyfin": true}`).Want(200)).CutOff; got != 600 {
		t.Errorf("after a byte order mark, got the cut-off %v, want 600", got)
	}
	change("{\"public_url\": \"https://a\xf1o.example\"}").Refused(400, "public_url")

	kind = append(kind, "Authorization", `MediaBrowser Client="App", Device="TV", DeviceId="1", Version="1"`)
	login := apitest.Request{Method: "POST", Path: "/jellyfin/Users/AuthenticateByName", Header: kind}
	login.Body = "\ufeff{\"Username\": \"ana\", \"Pw\": \"contraseña\"}"
	r.Do(login).Want(401)
	login.Body = "{\"Username\": \"ana\", \"Pw\": \"contrase\xf1a\"}"
	r.Do(login).Want(400)
}

func TestCharsetOfALinksPasswordMayBeLatin1(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.Put("ana", "song.mp3", "sound")
	_, token := r.AddShare("ana", api.NewShare{Media: []string{"song.mp3"}, ShareTerms: api.ShareTerms{Password: new("contraseña")}})
	for password, want := range map[string]int{"contraseña": 200, "contrase\xf1a": 200, "contrase\xe9a": 401} {
		basic := "Basic " + base64.StdEncoding.EncodeToString([]byte(":"+password))
		r.Do(apitest.Request{Method: "GET", Path: "/s/" + token, Header: []string{"Authorization", basic}}).Want(want)
	}
	lost := api.NewShare{Media: []string{"song.mp3"}, ShareTerms: api.ShareTerms{Password: new("contrase\ufffda")}}
	r.Do(apitest.Request{Method: "POST", Path: "/shares", As: "ana", Body: lost}).Refused(400, "password")
}
