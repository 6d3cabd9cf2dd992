package jellyfin

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"unicode"

	"malla/cluster/state"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
)

// A client is what an app says about itself in its authorization header.
type client struct{ app, version, device, deviceID, token string }

const maxAuthHeader = 4 << 10

var authField = regexp.MustCompile(`(\w+)\s*=\s*(?:"([^"]*)"|([^,\s]*))`)

// parseClient parses a header such as: MediaBrowser Client="Findroid", DeviceId=1, Token="…".
func parseClient(h http.Header) client {
	fields := map[string]string{}
	for _, name := range []string{"X-Emby-Authorization", "Authorization"} {
		text := h.Get(name)
		for _, m := range authField.FindAllStringSubmatch(text[:min(len(text), maxAuthHeader)], -1) {
			value := m[2] + m[3]
			if plain, err := url.QueryUnescape(value); err == nil {
				value = plain
			}
			fields[strings.ToLower(m[1])] = value
		}
	}
	return client{
		fields["client"], fields["version"], fields["device"], fields["deviceid"],
		cmp.Or(fields["token"], h.Get("X-Emby-Token"), h.Get("X-MediaBrowser-Token")),
	}
}

// newToken returns the token for a new login of the client, without its user.
func (cl client) newToken() state.Token {
	var l login
	rand.Read(l.number[:])
	name := state.Shorten(cmp.Or(cl.app, "Jellyfin app")) + " on " + state.Shorten(cmp.Or(cl.device, "a device"))
	name = strings.Join(strings.FieldsFunc(name, func(r rune) bool { return !unicode.IsPrint(r) }), " ")
	return state.Token{
		ID: l.tokenID(), Name: fmt.Sprintf("%s (%x)", name, l.number[:2]), // names must be unique
		Scopes: []state.TokenScope{state.TokenApps}, Device: publicID(cl.app, cmp.Or(cl.deviceID, string(l.tokenID()))),
	}
}

// authenticate signs the caller in with their access token. If the route allows it and there is no
// token, the item ID in the path takes its place.
func (c *call) authenticate(how access) error {
	secret := cmp.Or(parseClient(c.R().Header).token, c.query.Get("apikey"), c.query.Get("api_key"))
	isToken := secret != "" || how != byID
	refusal := error(endpoint.Unauthorized("you are not signed in: sign in again"))
	if !isToken {
		secret, refusal = c.params[0], errNoItem
	}
	if secret == "" {
		return refusal
	}
	find := func(view *state.View) (state.Token, bool) {
		for _, key := range c.env.Keys() {
			l, r := decodeID(newCipher(key), secret)
			if x, ok := view.Token(l.tokenID()); ok && l.cipher != nil && isToken == (r == ref{kind: tokenRef}) {
				c.login = l
				return x, true
			}
		}
		return state.Token{}, false
	}
	if _, ok := find(c.View()); !ok {
		// Apps forget their login after a 401, so make sure that it is not just too new for this node.
		if err := c.Refresh(); err != nil {
			return err
		}
	}
	if ok, err := c.SignIn(secret, find); !ok {
		return cmp.Or(err, refusal)
	}
	return c.Admit()
}

// signInByPassword signs a device in with an app password. Revoking that password also ends the
// login.
func (c *call) signInByPassword() error {
	var ask struct{ Username, Pw text }
	if err := c.readJSON(&ask); err != nil {
		return err
	}
	name, password := strings.TrimSpace(string(ask.Username)), strings.TrimSpace(string(ask.Pw))
	ok, err := c.SignIn(name+"\njellyfin "+password, c.env.AppByName(name, func(right string) bool { return auth.ConstantTimeEqual(password, right) }))
	if !ok {
		return cmp.Or(err, error(endpoint.Unauthorized("wrong user name or password: use Quick Connect, or an app password from Settings")))
	}
	if err := c.Admit(); err != nil {
		return err
	}
	if err := c.Refresh(); err != nil { // the device may have signed out at another node
		return err
	}
	x := parseClient(c.R().Header).newToken()
	x.User, x.Parent, x.CreatedAt = c.UserID(), c.Caller().Session.Token, c.env.Now().UTC()
	for old := range c.View().TokensOf(x.User) {
		if old.Device == x.Device && old.Parent == x.Parent {
			return c.sendLogin(old) // keeps the IDs that the app has stored
		}
	}
	if _, err := c.Propose(state.AddToken{Token: x}); err != nil {
		return err
	}
	return c.sendLogin(&x)
}

func (c *call) sendLogin(x *state.Token) error {
	u, _ := c.View().User(x.User)
	c.login = loginOf(c.env.Keys()[0], x.ID)
	return c.SendJSON(object{
		"User": c.userOf(u), "SessionInfo": c.sessionOf(u, x.ID), "ServerId": serverID(c.env.MeshID),
		"AccessToken": c.login.id(ref{kind: tokenRef}),
	})
}

func (c *call) signOut() error {
	if _, err := c.Propose(state.RemoveToken{User: c.UserID(), ID: c.login.tokenID()}); err != nil {
		return err
	}
	return noContent(c)
}
