package apitest

import (
	"crypto/md5"
	"crypto/rand"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"strings"

	"malla/httpapi/api"
	s3api "malla/httpapi/s3"
	"malla/httpapi/s3/s3test"
)

// AppKey is the header that lets a program in, with an app of the user's that may change files
// or only read.
func (r *Rig) AppKey(user string, files bool) []string {
	r.T.Helper()
	r.Upgrade()
	name := "reader"
	if files {
		name = "writer " + rand.Text()
	}
	made := Read[api.App](r.Do(Request{Method: "POST", Path: "/auth/apps", As: user, Body: api.NewApp{Name: name, Files: files}}).Want(200))
	return []string{"Authorization", "Basic " + base64.StdEncoding.EncodeToString([]byte(user+":"+made.Password))}
}

// DAV asks as a program does.
func (r *Rig) DAV(key []string, method, path, body string, header ...string) *Reply {
	r.T.Helper()
	return r.Do(Request{Method: method, Path: "/dav/" + path, Body: body, Header: append(header, key...)})
}

// AppPassword makes an app for somebody, who may have none.
func (r *Rig) AppPassword(who string) url.Values {
	r.T.Helper()
	made := Read[api.App](r.Do(Request{Method: "POST", Path: "/auth/apps", As: who, Body: api.NewApp{Name: "app of " + who}}).Want(200))
	return url.Values{"u": {who}, "p": {made.Password}, "c": {"test"}, "v": {"1.16.1"}}
}

// Subsonic asks as a music app does, which proves by a hash that it has the password.
func (r *Rig) Subsonic(user, password, call string, args ...string) map[string]any {
	r.T.Helper()
	sum := md5.Sum([]byte(password + "salt"))
	q := url.Values{"u": {user}, "t": {hex.EncodeToString(sum[:])}, "s": {"salt"}, "v": {"1.16.1"}, "c": {"test"}, "f": {"json"}}
	for i := 0; i < len(args); i += 2 {
		q.Add(args[i], args[i+1])
	}
	var told struct {
		Answer map[string]any `json:"subsonic-response"`
	}
	body := r.Do(Request{Method: "GET", Path: "/rest/" + call + ".view?" + q.Encode()}).Want(200).Body
	if err := json.Unmarshal(body, &told); err != nil {
		r.T.Fatalf("%s: %v: %s", call, err, body)
	}
	return told.Answer
}

// SubsonicRaw asks a call, and returns the answer as it came.
func (r *Rig) SubsonicRaw(who url.Values, call, form string, args url.Values) []byte {
	r.T.Helper()
	q := maps.Clone(who)
	maps.Copy(q, args)
	q.Set("f", form)
	return r.Do(Request{Method: "GET", Path: "/rest/" + call + "?" + q.Encode()}).Want(200).Body
}

// At finds a value by its path; a number is a place in a list.
func At(value any, path string) any {
	for name := range strings.SplitSeq(path, ".") {
		switch v := value.(type) {
		case map[string]any:
			value = v[name]
		case []any:
			n := 0
			if fmt.Sscan(name, &n); n >= len(v) {
				return nil
			}
			value = v[n]
		default:
			return nil
		}
	}
	return value
}

// S3App is an app of the user's that may change files, or only read.
func (r *Rig) S3App(user string, files bool) api.App {
	r.T.Helper()
	r.Upgrade()
	return Read[api.App](r.Do(Request{Method: "POST", Path: "/auth/apps", As: user, Body: api.NewApp{Name: "s3 " + rand.Text(), Files: files}}).Want(200))
}

// SignedS3 is a request with the signature of an app. Its body is a text, or nothing.
func (r *Rig) SignedS3(app api.App, q Request) Request {
	r.T.Helper()
	text, _ := q.Body.(string)
	request, err := http.NewRequest(q.Method, r.URL+q.Path, nil)
	if err != nil {
		r.T.Fatal(err)
	}
	for i := 0; i+1 < len(q.Header); i += 2 {
		request.Header.Set(q.Header[i], q.Header[i+1])
	}
	s3test.Sign(request, []byte(text), app, r.Clock.Now())
	q.Header = nil
	for name, values := range request.Header {
		q.Header = append(q.Header, name, values[0])
	}
	return q
}

// S3 asks as a program does.
func (r *Rig) S3(app api.App, method, path, body string, header ...string) *Reply {
	r.T.Helper()
	return r.Do(r.SignedS3(app, Request{Method: method, Path: s3api.Prefix + path, Body: body, Header: header}))
}
