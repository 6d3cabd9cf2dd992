package httpapi

import (
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	"malla/cluster/state"
	"malla/httpapi/api"
)

func TestTwoFactorSignIn(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	r.token("ana")
	r.token("root")
	begun := read[api.SecondFactor](r.do(req{method: "POST", path: "/auth/second-factor", as: "ana"}).want(200))
	shown := func() string {
		code, err := totp.GenerateCode(begun.Secret, r.clock.Now())
		if err != nil {
			t.Fatal(err)
		}
		return code
	}
	set := func(password, secret, code string) *reply {
		return r.do(req{method: "PUT", path: "/auth/second-factor", as: "ana", body: api.NewSecondFactor{Password: password, Secret: secret, Code: code}})
	}
	login := func(code string) *reply {
		return r.do(req{method: "POST", path: "/auth/login", body: map[string]string{"username": "ana", "password": password, "code": code}})
	}
	set("wrong horse", begun.Secret, shown()).refused(400, "password")
	set(password, "SHORT", shown()).refused(400, "secret")
	set(password, begun.Secret, "12345").refused(400, "code")
	login("").want(200)
	codes := read[api.RecoveryCodes](set(password, begun.Secret, shown()).want(200)).Codes
	if len(codes) != 10 {
		t.Fatalf("recovery codes are %q", codes)
	}
	if me := read[api.Me](r.do(req{method: "GET", path: "/auth/me", as: "ana"}).want(200)); !me.Second {
		t.Error("it is not on")
	}

	login("").refused(400, "code")
	login(shown()).refused(400, "code") // somebody may have seen it when it was used
	r.clock.pass(30 * time.Second)
	login(shown()).want(200)
	login(codes[0]).want(200)
	login(codes[0]).refused(400, "code")

	link := read[api.Link](r.do(req{method: "POST", path: "/users/ana/reset", as: "root"}).want(200))
	reset := api.ResetPassword{Token: secretOf(t, link.URL, "reset"), Password: password}
	r.do(req{method: "POST", path: "/auth/reset", body: reset}).refused(400, "code") // a link that was read by others lets nobody in
	reset.Code = codes[1]
	r.tokens["ana"] = read[api.Token](r.do(req{method: "POST", path: "/auth/reset", body: reset}).want(200)).AccessToken

	for range 10 {
		login("000000")
	}
	login(codes[2]).want(429)
	r.do(req{method: "PATCH", path: "/users/ana", as: "root", body: map[string]any{"second_factor": true}}).refused(400, "second_factor")
	r.do(req{method: "PATCH", path: "/users/ana", as: "root", body: map[string]any{"second_factor": false}}).want(200)
	login("").want(200)
	if u := r.user("ana"); u.Second.On() || u.Role != state.Member {
		t.Errorf("without it: %+v", u)
	}
}

func TestTwoFactorStaysOnUntilTurnedOff(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	r.log.must(t, state.SetSecondFactor{User: r.user("ana").ID, Second: state.SecondFactor{Secret: "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ"}})
	patched("ana", map[string]any{"limits": map[string]any{"jobs": 3}})(r)
	r.do(req{method: "PUT", path: "/auth/second-factor", as: "ana", body: api.NewSecondFactor{}}).refused(400, "password")
	r.signIn("ana", password).refused(400, "code")
	asked("PUT", "/auth/second-factor", "ana", api.NewSecondFactor{Password: password})(r)
	r.signIn("ana", password).want(200)
}
