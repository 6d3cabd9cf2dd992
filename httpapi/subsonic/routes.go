package subsonic

import (
	"crypto/md5" //nolint:gosec // the protocol wants it
	"encoding/hex"
	"errors"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/openapi"
	"malla/node/media/charset"
)

// New returns the routes of the Subsonic API.
func New(env endpoint.Env) endpoint.Group {
	type doc = openapi.Operation
	serve := func(c endpoint.Request) error { return call{c, env}.serve() }
	return endpoint.Group{Name: "Apps", PathParams: pathParams, Public: true, Routes: []endpoint.Route{
		{
			Method: "GET",
			Path:   "/rest/*method",
			Handle: serve,
			Doc: doc{
				ID:    "askAsApp",
				Text:  "Call the Subsonic API 1.16.1, for music apps",
				More:  "Errors also have status 200. See `docs/apps.md` in the manual.",
				Gives: openapi.Body{Kind: "text/xml"},
			},
		},
		{
			Method: "POST",
			Path:   "/rest/*method",
			Handle: serve,
			Doc: doc{
				ID:   "askAsAppByForm",
				Text: "Call the Subsonic API with the arguments as a form",
				Takes: openapi.Body{
					Kind:  "application/x-www-form-urlencoded",
					Value: api.AppForm{User: "alice", Token: "26719a1196d2a940705a59634eb18eab", Salt: "c19b2d"},
				},
				Gives: openapi.Body{Kind: "text/xml"},
			},
		},
	}}
}

type call struct {
	endpoint.Request
	env endpoint.Env
}

const maxForm = 1 << 20 // bytes; a playlist may have many songs

// serve handles a request from a music app. Errors are sent with status 200, because apps report
// any other status as a connection failure.
func (c call) serve() error {
	endpoint.AllowAllOrigins(c.W().Header()) // for web players that load covers; safe because cookies grant nothing here
	args := url.Values{}
	if err := addArguments(args, c.R().URL.RawQuery); err != nil {
		return err
	}
	if c.R().Method == http.MethodPost {
		body, err := c.ReadBody(maxForm)
		if err != nil {
			return err
		}
		if err := addArguments(args, string(body)); err != nil {
			return err
		}
	}
	method := strings.TrimSuffix(strings.TrimPrefix(c.Param("method"), "/"), ".view")
	if method == "getOpenSubsonicExtensions" {
		return c.respond(args, Extensions(), nil)
	}
	enter := c.signInByPassword
	if args.Has("apiKey") {
		enter = c.signInByKey
	}
	if err := enter(args); err != nil {
		return c.respond(args, nil, err)
	}
	if err := c.Admit(); err != nil {
		return err // an HTTP error, which says how long to wait
	}
	app := &Call{User: c.Library(), Name: c.Caller().User.Name, Role: c.Caller().User.Role, Args: args, Lyrics: c.Lyrics, Addresses: c.appLinks}
	switch method {
	case "stream", "download":
		return c.sendError(args, c.sendSong(args, method == "download"))
	case "getCoverArt":
		return c.sendError(args, c.sendCover(app))
	case "hls.m3u8", "hls", "getCaptions":
		return c.sendError(args, c.redirectToVideo(args.Get("id"), method == "getCaptions"))
	}
	answer, failed := app.Answer(method)
	return c.respond(args, answer, failed)
}

// signInByPassword authenticates with an app password, or with a salted hash of it.
func (c call) signInByPassword(args url.Values) *Error {
	name, password, token := args.Get("u"), args.Get("p"), args.Get("t")
	if name == "" || password == "" && token == "" {
		return &Error{Code: Missing, Text: "the user name or the password is missing"}
	}
	if hidden, ok := strings.CutPrefix(password, "enc:"); ok {
		plain, err := hex.DecodeString(hidden)
		if err != nil {
			return &Error{Code: Denied, Text: "the password cannot be read"}
		}
		password = string(plain)
	}
	passes := func(secret string) bool {
		if token == "" {
			return auth.ConstantTimeEqual(password, secret)
		}
		sum := md5.Sum([]byte(secret + args.Get("s"))) //nolint:gosec // the protocol wants it
		return auth.ConstantTimeEqual(strings.ToLower(token), hex.EncodeToString(sum[:]))
	}
	switch right, err := c.SignIn(name+"\nrest "+password+token, c.env.AppByName(name, passes)); {
	case err != nil:
		return subsonicError(err)
	case !right:
		return &Error{Code: Denied, Text: "wrong user name or password: apps need an app password, which you can create under Settings"}
	}
	return nil
}

// signInByKey authenticates with an API key, which also identifies the user.
func (c call) signInByKey(args url.Values) *Error {
	if args.Has("u") || args.Has("p") || args.Has("t") {
		return &Error{Code: Conflict, Text: "an API key cannot be combined with a user name or password"}
	}
	key := args.Get("apiKey")
	switch right, err := c.SignIn(key, func(view *state.View) (state.Token, bool) { return auth.AppByKey(view, c.env.Keys(), key) }); {
	case err != nil:
		return subsonicError(err)
	case !right:
		return &Error{Code: WrongKey, Text: "wrong API key: create one for each app under Settings"}
	}
	return nil
}

// addArguments parses parameters one at a time, because net/url accepts at most 10,000 at once and
// a playlist may have that many songs.
func addArguments(args url.Values, text string) error {
	for one := range strings.SplitSeq(text, "&") {
		read, err := url.ParseQuery(one)
		if err != nil {
			return state.Errorf(state.Invalid, "the arguments cannot be read")
		}
		for name, values := range read {
			for _, value := range values {
				args.Add(name, charset.EnsureUTF8(value)) // the state would store U+FFFD
			}
		}
	}
	return nil
}

// appLinks returns the possible addresses of a link that an app created at that time. There is one
// per mesh key, since any of them may have been used.
func (c call) appLinks(made time.Time) (all []Address) {
	for _, key := range c.env.Keys() {
		token := auth.AppShareToken(key, c.UserID(), made)
		id, _ := auth.ShareIDOf(token)
		all = append(all, Address{ID: id, URL: c.BaseURL() + endpoint.LinkPath + token})
	}
	return all
}

// sendError sends err as a Subsonic error, unless the response has already started.
func (c call) sendError(args url.Values, err error) error {
	if err == nil || c.Status() != 0 {
		return err
	}
	return c.respond(args, nil, subsonicError(err))
}

// subsonicError is like [ErrorOf], but also converts an [api.Problem].
func subsonicError(err error) *Error {
	if p := (*api.Problem)(nil); errors.As(err, &p) {
		return &Error{Code: Generic, Text: p.Detail}
	}
	return ErrorOf(err)
}

var callback = regexp.MustCompile(`^[A-Za-z_$][\w$.]{0,100}$`)

func (c call) respond(args url.Values, answer *Element, failed *Error) error {
	root := Root(c.env.Version, answer, failed)
	c.W().Header().Set("Cache-Control", "no-store")
	switch form := args.Get("f"); {
	case form == "json":
		c.SendText("application/json", root.JSON())
	case form == "jsonp" && callback.MatchString(args.Get("callback")):
		c.SendText("application/javascript", []byte(args.Get("callback")+"("+string(root.JSON())+");"))
	default:
		c.SendText(XMLType, root.XML())
	}
	return nil
}

// pathParams describes the path parameters of these routes: see [endpoint.Group].
var pathParams = map[string]string{
	"rest": "Name of a call, such as `getAlbum.view`",
}
