package state

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func readToken(user UserID, name string) AddToken {
	return AddToken{Token{ID: TokenID(name), User: user, Name: name, Scopes: []TokenScope{TokenRead}, CreatedAt: now}}
}

func deviceLogin(user UserID, name, device string, parent TokenID) AddToken {
	c := readToken(user, name)
	c.Device, c.Parent = device, parent
	return c
}

func (st *story) expectTokens(user UserID, want string) {
	st.t.Helper()
	var ids []TokenID
	for x := range st.s.View().TokensOf(user) {
		ids = append(ids, x.ID)
	}
	expectWords(st.t, "tokens of "+string(user), ids, want)
}

func TestTokenRemovalEndsOnlyItsOwnLogins(t *testing.T) {
	st := upgraded(t)
	for _, c := range []AddToken{readToken("u1", "one"), readToken("u1", "two"), deviceLogin("u1", "car", "d1", "one"),
		deviceLogin("u1", "tv", "d2", "one"), deviceLogin("u1", "phone", "d3", "two"), deviceLogin("u1", "paired", "d4", "")} {
		st.ok(c)
	}
	st.refused(RemoveToken{User: "u2", ID: "one"}, NotFound)
	st.ok(RemoveToken{User: "u1", ID: "one"})
	st.expectTokens("u1", "paired phone two")
	st.refused(deviceLogin("u1", "late", "d1", "one"), Denied)
	st.ok(RemoveToken{User: "u1", ID: "phone"})
	st.expectTokens("u1", "paired two")
}

func TestTokenOfADeviceReplacesItsEarlierLogin(t *testing.T) {
	st := upgraded(t)
	st.ok(deviceLogin("u1", "old", "tv", ""))
	st.ok(deviceLogin("u2", "bobs", "tv", ""))
	st.ok(deviceLogin("u1", "new", "tv", ""))
	st.refused(deviceLogin("u1", "bobs", "phone", ""), Conflict)
	st.expectTokens("u1", "new")
	st.expectTokens("u2", "bobs")
	for i := range MaxTokens - 1 {
		st.ok(readToken("u1", fmt.Sprint(i)))
	}
	st.refused(readToken("u1", "more"), Conflict)
	st.ok(deviceLogin("u1", "newest", "tv", ""))
	_, there := st.s.View().Token("new")
	expectSame(t, "the replaced login exists", there, false)
}

func TestTokenRefusals(t *testing.T) {
	st := upgraded(t)
	st.ok(readToken("u1", "cron"))
	st.refused(readToken("u1", "CRON"), Conflict)
	st.ok(RemoveUser{User: "u2", Keep: time.Hour, At: now})
	st.refused(readToken("u2", "late"), NotFound)
	for _, spoil := range []func(*Token){
		func(x *Token) { x.Name = "" },
		func(x *Token) { x.Name = "a\x00b" },
		func(x *Token) { x.Name = strings.Repeat("a", MaxNameLen+1) },
		func(x *Token) { x.Scopes = nil },
		func(x *Token) { x.Scopes = []TokenScope{TokenRead, "root"} },
		func(x *Token) { x.ExpiresAt = now },
	} {
		c := readToken("u1", "bad")
		spoil(&c.Token)
		st.refused(c, Invalid)
	}
}

func TestTokenLastsUntilItExpires(t *testing.T) {
	st := upgraded(t)
	brief := readToken("u1", "brief")
	brief.ExpiresAt = now.Add(time.Hour)
	expectSame(t, "active before its end", brief.Active(brief.ExpiresAt.Add(-1)), true)
	expectSame(t, "active at its end", brief.Active(brief.ExpiresAt), false)
	st.ok(brief)
	st.ok(readToken("u1", "endless"))
	st.ok(Sweep{Limit: 10, At: now.Add(2 * time.Hour)})
	st.expectTokens("u1", "endless")
}

func TestTokenNeedsTheBackupScopeUnlessItIsOlder(t *testing.T) {
	for _, level := range []int{backupLevel - 1, backupLevel} {
		st := at(t, level)
		for _, scope := range []TokenScope{TokenRead, TokenEverything} {
			c := readToken("root", string(scope))
			c.Scopes = []TokenScope{scope}
			st.ok(c)
			x, _ := st.s.View().Token(c.ID)
			expectSame(t, fmt.Sprint(scope, " backs up at level ", level), x.MayBackUp(), scope == TokenEverything && level < backupLevel)
		}
	}
}

func TestTokenForLinksOrWebhooksNeedsItsLevelAndAnotherScope(t *testing.T) {
	st := upgraded(t)
	for _, scope := range []TokenScope{TokenLinks, TokenWebhooks} {
		c := readToken("u1", string(scope))
		for _, scopes := range [][]TokenScope{{scope}, {scope, TokenBackup}, {TokenLinks, TokenWebhooks}} {
			c.Scopes = scopes
			st.refused(c, Invalid)
		}
		c.Scopes = []TokenScope{scope, TokenUpload}
		expectSame(t, "level", c.level(), PreserveLevel)
		st.ok(c)
	}
}

func TestTokenEndsItsWebhooks(t *testing.T) {
	st := upgraded(t)
	hook := func(id WebhookID, token TokenID) AddWebhook {
		return AddWebhook{Webhook{ID: id, Owner: "u1", Events: EventTypes, Secret: []byte("s"), Token: token}}
	}
	brief := readToken("u1", "brief")
	brief.ExpiresAt = now.Add(time.Hour)
	for _, c := range []AddToken{brief, readToken("u1", "revoked"), readToken("u1", "kept")} {
		st.ok(c)
		st.ok(hook(WebhookID(c.ID), c.ID))
	}
	st.ok(hook("own", ""))
	expectSame(t, "level", hook("w", "kept").level(), PreserveLevel)

	st.ok(RemoveToken{User: "u1", ID: "revoked"})
	st.refused(hook("late", "revoked"), Denied)
	st.ok(Sweep{Limit: 10, At: now.Add(2 * time.Hour)})
	for id, want := range map[WebhookID]bool{"brief": false, "revoked": false, "kept": true, "own": true} {
		_, there := st.s.View().Webhook(id)
		expectSame(t, "the webhook "+string(id)+" exists", there, want)
	}
}
