package accounts_test

import (
	"encoding/base64"
	"testing"

	"golang.org/x/crypto/argon2"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

const spanish = "contraseña muy larga"

// sendCredentials posts a name and a password as JSON in a charset. parameter follows the content type.
func sendCredentials(r *apitest.Rig, path string, k api.Credentials, charset encoding.Encoding, parameter string) *apitest.Reply {
	r.T.Helper()
	body, err := charset.NewEncoder().String(`{"username": "` + k.Username + `", "password": "` + k.Password + `"}`)
	if err != nil {
		r.T.Fatal(err)
	}
	return r.Do(apitest.Request{Method: "POST", Path: path, Body: body, Header: []string{"Content-Type", "application/json" + parameter}})
}

func TestCharsetOfSignupIsUnderstood(t *testing.T) {
	for name, row := range map[string]struct {
		charset   encoding.Encoding
		parameter string
	}{
		"marked-utf8":      {unicode.UTF8BOM, ""},
		"marked-utf16le":   {unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), ""},
		"marked-utf16be":   {unicode.UTF16(unicode.BigEndian, unicode.UseBOM), "; charset=utf-16"},
		"named-utf16le":    {unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM), "; charset=utf-16le"},
		"named-latin1":     {charmap.ISO8859_1, `; charset="ISO-8859-1"`},
		"misnamed-utf8":    {unicode.UTF8, "; charset=ISO-8859-1"},
		"utf8-called-junk": {unicode.UTF8, "; charset=junk"},
	} {
		t.Run(name, func(t *testing.T) {
			r, k := apitest.New(t), api.Credentials{Username: name, Password: spanish}
			sendCredentials(r, "/auth/signup", k, row.charset, row.parameter).Want(200)
			sendCredentials(r, "/auth/login", k, row.charset, row.parameter).Want(200)
			r.Login(name, spanish).Want(200)
			r.Login(name, "contraseéa muy larga").Want(400)
			r.Login(name, "contraseÃ±a muy larga").Want(400)
		})
	}
}

func TestCharsetThatIsUnknownSetsNoPassword(t *testing.T) {
	r, k := apitest.New(t), api.Credentials{Username: "jose", Password: spanish}
	for _, parameter := range []string{"", "; charset=utf-8", "; charset=junk"} {
		sendCredentials(r, "/auth/signup", k, charmap.ISO8859_1, parameter).Refused(400, "password")
	}
	for _, lost := range []string{`contrase\ufffda muy larga`, `contrase\ud800a muy larga`} { // by the client
		sendCredentials(r, "/auth/signup", api.Credentials{Username: "jose", Password: lost}, unicode.UTF8, "").Refused(400, "password")
	}

	sendCredentials(r, "/auth/signup", k, unicode.UTF8, "").Want(200)
	sendCredentials(r, "/auth/login", k, charmap.ISO8859_1, "").Want(200)
	k.Password = "contraseéa muy larga"
	sendCredentials(r, "/auth/login", k, charmap.ISO8859_1, "").Want(400)
	form := []string{"Content-Type", "application/x-www-form-urlencoded"}
	r.Do(apitest.Request{Method: "POST", Path: "/auth/login", Header: form, Body: "username=jose&password=contrase%F1a+muy+larga"}).Want(200)
}

// Earlier versions read each byte that was not UTF-8 as U+FFFD, and hashed that.
func TestCharsetThatEarlierVersionsMisreadStillSignsIn(t *testing.T) {
	for name, row := range map[string]struct {
		typed, hashed string
		charset       encoding.Encoding
	}{
		"latin1":      {spanish, "contrase\ufffda muy larga", charmap.ISO8859_1},
		"partly-utf8": {"añoÑ¡ muy largo", "a\ufffdoѡ muy largo", charmap.ISO8859_1},
		"cyrillic":    {"long да password", "long \ufffd\ufffd password", charmap.Windows1251},
	} {
		t.Run(name, func(t *testing.T) {
			r, k := apitest.New(t), api.Credentials{Username: name, Password: row.typed}
			r.Upgrade()
			r.Log.Must(t, state.AddUser{ID: "old", Name: name, Password: hashOf(row.hashed), At: r.Clock.Now()})
			sendCredentials(r, "/auth/login", k, row.charset, "").Want(200)
			r.Login(name, row.hashed).Want(200)
			r.Login(name, row.typed+"é").Want(400)

			session := apitest.Read[api.Token](r.Login(name, row.typed).Want(200))
			r.Do(apitest.Request{
				Method: "PUT", Path: "/auth/password", Header: []string{"Authorization", "Bearer " + session.AccessToken},
				Body: api.NewPassword{Password: row.typed, New: row.typed},
			}).Want(200)
			r.Login(name, row.hashed).Want(400)
			r.Login(name, row.typed).Want(200)
		})
	}
}

// hashOf returns a cheap hash of any password.
func hashOf(password string) string {
	salt, text := []byte("sixteen bytes..."), base64.RawStdEncoding.EncodeToString
	return "$argon2id$v=19$m=8,t=1,p=1$" + text(salt) + "$" + text(argon2.IDKey([]byte(password), salt, 1, 8, 1, 32))
}
