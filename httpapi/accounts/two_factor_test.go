package accounts_test

import (
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestTwoFactorSignIn(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.Token("ana")
	r.Token("root")
	begun := apitest.Read[api.SecondFactor](r.Do(apitest.Request{Method: "POST", Path: "/auth/second-factor", As: "ana"}).Want(200))
	shown := func() string {
		code, err := totp.GenerateCode(begun.Secret, r.Clock.Now())
		if err != nil {
			t.Fatal(err)
		}
		return code
	}
	set := func(password, secret, code string) *apitest.Reply {
		return r.Do(apitest.Request{
			Method: "PUT", Path: "/auth/second-factor", As: "ana",
			Body: api.NewSecondFactor{Password: password, Secret: secret, Code: code},
		})
	}
	login := func(code string) *apitest.Reply {
		return r.Do(apitest.Request{
			Method: "POST", Path: "/auth/login",
			Body: map[string]string{"username": "ana", "password": apitest.Password, "code": code},
		})
	}
	set("wrong horse", begun.Secret, shown()).Refused(400, "password")
	set(apitest.Password, "SHORT", shown()).Refused(400, "secret")
	set(apitest.Password, begun.Secret, "12345").Refused(400, "code")
	login("").Want(200)
	codes := apitest.Read[api.RecoveryCodes](set(apitest.Password, begun.Secret, shown()).Want(200)).Codes
	if len(codes) != 10 {
		t.Fatalf("recovery codes are %q, want length 10", codes)
	}
	if me := apitest.Read[api.Me](r.Do(apitest.Request{Method: "GET", Path: "/auth/me", As: "ana"}).Want(200)); !me.Second {
		t.Error("it is not on")
	}

	login("").Refused(400, "code")
	login(shown()).Refused(400, "code") // somebody may have seen it when it was used
	r.Clock.Advance(30 * time.Second)
	login(shown()).Want(200)
	login(codes[0]).Want(200)
	login(codes[0]).Refused(400, "code")

	link := apitest.Read[api.Link](r.Do(apitest.Request{Method: "POST", Path: "/users/ana/reset", As: "root"}).Want(200))
	reset := api.ResetPassword{Token: apitest.SecretOf(t, link.URL, "reset"), Password: apitest.Password}
	r.Do(apitest.Request{Method: "POST", Path: "/auth/reset", Body: reset}).Refused(400, "code") // a link that was read by others lets nobody in
	reset.Code = codes[1]
	r.Tokens["ana"] = apitest.Read[api.Token](r.Do(apitest.Request{Method: "POST", Path: "/auth/reset", Body: reset}).Want(200)).AccessToken

	for range 10 {
		login("000000")
	}
	login(codes[2]).Want(429)
	r.Do(apitest.Request{Method: "PATCH", Path: "/users/ana", As: "root", Body: map[string]any{"second_factor": true}}).Refused(400, "second_factor")
	r.Do(apitest.Request{Method: "PATCH", Path: "/users/ana", As: "root", Body: map[string]any{"second_factor": false}}).Want(200)
	login("").Want(200)
	if u := r.User("ana"); u.Second.On() || u.Role != state.Member {
		t.Errorf("without it: %+v", u)
	}
}

func TestTwoFactorStaysOnUntilTurnedOff(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.Log.Must(t, state.SetSecondFactor{User: r.User("ana").ID, Second: state.SecondFactor{Secret: "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ"}})
	apitest.PatchUser("ana", map[string]any{"limits": map[string]any{"jobs": 3}})(r)
	r.Do(apitest.Request{Method: "PUT", Path: "/auth/second-factor", As: "ana", Body: api.NewSecondFactor{}}).Refused(400, "password")
	r.Login("ana", apitest.Password).Refused(400, "code")
	apitest.Step("PUT", "/auth/second-factor", "ana", api.NewSecondFactor{Password: apitest.Password})(r)
	r.Login("ana", apitest.Password).Want(200)
}
