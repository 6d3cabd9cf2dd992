package state

import (
	"testing"
	"time"
)

const family = "https://id.example.org"

func TestPeopleWhoComeByAProvider(t *testing.T) {
	st := upgraded(t)
	join := func(id UserID, name, subject string, more func(*JoinBy)) JoinBy {
		c := JoinBy{MakeUser: MakeUser{ID: id, Name: name, Role: Member, At: now}, Identity: Identity{Issuer: family, Subject: subject}}
		if more != nil {
			more(&c)
		}
		return c
	}
	st.ok(AddFirstAdmin{AddUser{ID: "root", Name: "root", Password: "x", At: now}})

	st.ok(join("ana2", "Ana", "1", nil))
	if u := st.user("ana2"); u.Name != "Ana2" || u.Role != Member || u.Password != "" {
		t.Errorf("whose name is taken becomes %+v, want Name \"Ana2\" and Role %q and Password empty", u, Member)
	}
	st.refused(join("again", "bob", "1", nil), Conflict)
	if _, there := st.s.View().User("again"); there {
		t.Error("a refused account is there")
	}
	st.refused(join("none", "bob", "", nil), Invalid)
	st.refused(join("odd", "bob", "a\x00b", nil), Invalid)
	st.refused(join("late", "bob", "2", func(c *JoinBy) { c.Ticket = "none" }), NotFound)
	st.ok(AddTicket{ID: "t", Role: Admin, By: "root", For: time.Hour, At: now})
	st.ok(join("eva", "eva", "2", func(c *JoinBy) { c.Ticket = "t" }))
	if u := st.user("eva"); u.Role != Admin {
		t.Errorf("who was invited as an administrator is %s, want %q", u.Role, Admin)
	}
	st.refused(join("late", "bob", "3", func(c *JoinBy) { c.Ticket = "t" }), NotFound)

	st.refused(Connect{Identity{Issuer: family, Subject: "1", User: "u1"}}, Conflict)
	st.refused(Connect{Identity{Issuer: family, Subject: "4", User: "nobody"}}, NotFound)
	st.ok(Connect{Identity{Issuer: family, Subject: "4", User: "u1"}})
	st.refused(Connect{Identity{Issuer: family, Subject: "5", User: "u1"}}, Conflict)
	st.refused(Disconnect{"ana2"}, Conflict) // could not come in any more
	st.ok(Disconnect{"u1"})
	if _, there := st.s.View().Identity(family, "4"); there || st.s.View().Connected("u1", "") {
		t.Error("ana still signs in by the provider")
	}
	st.refused(Disconnect{"nobody"}, NotFound)
}

func TestSingleSignOnRoleFollowsTheProvider(t *testing.T) {
	st := upgraded(t)
	st.ok(AddFirstAdmin{AddUser{ID: "root", Name: "root", Password: "x", At: now}})
	st.ok(Connect{Identity{Issuer: family, Subject: "root", User: "root"}})
	st.ok(Connect{Identity{Issuer: family, Subject: "ana", User: "u1"}})
	for _, step := range []struct {
		who   string
		admin bool
		want  Role
	}{{"ana", true, Admin}, {"ana", true, Admin}, {"root", false, Admin}, {"ana", false, Member}} {
		st.ok(FollowClaim{Issuer: family, Subject: step.who, Admin: step.admin, At: now})
		if u := st.user(map[string]UserID{"ana": "u1", "root": "root"}[step.who]); u.Role != step.want {
			t.Errorf("%s is %s where the provider says %v, want u.Role %q", step.who, u.Role, step.admin, step.want)
		}
	}
	st.refused(FollowClaim{Issuer: family, Subject: "eve"}, NotFound)
	st.ok(FollowClaim{Issuer: family, Subject: "ana", Admin: true, At: now})
	locked := true
	st.ok(ChangeUser{User: "root", Locked: &locked, At: now})
	st.refused(FollowClaim{Issuer: family, Subject: "ana", At: now}, Conflict) // nobody else could change anything
	if x, _ := st.s.View().Identity(family, "ana"); !x.Admin {
		t.Error("a refused command left a trace")
	}
}

func TestProviderThatCannotBe(t *testing.T) {
	good := Provider{Issuer: family, Client: "malla", AdminClaim: "groups", AdminValue: "admins", Signup: SignupInvite}
	for _, p := range []Provider{{}, good, {Issuer: "http://127.0.0.1:5556/dex", Client: "malla"}} {
		if err := p.Check(); err != nil {
			t.Errorf("%+v: %v", p, err)
		}
	}
	for field, change := range map[string]func(*Provider){
		"oidc_issuer": func(p *Provider) { p.Issuer = "http://id.example.org" },
		"oidc_client": func(p *Provider) { p.Client = "" },
		"oidc_admin":  func(p *Provider) { p.AdminValue = "" },
		"oidc_signup": func(p *Provider) { p.Signup = "maybe" },
	} {
		p := good
		change(&p)
		if err, _ := p.Check().(*Error); err == nil || err.Field != field {
			t.Errorf("%s: %v", field, err)
		}
	}
}
