package joincode

import (
	"errors"
	"reflect"
	"strings"
	"testing"
)

var lending = Code{
	ConvertOnly: true, Token: Token{1, 2, 3}, Key: [32]byte{31: 9},
	URLs: []string{"http://192.0.2.1:8000", "https://example.org/Media", "http://[2001:db8::1]:80", "http://" + strings.Repeat("a", MaxURL-len("http://"))},
}

func TestConvertOnlyCodeSurvivesCopying(t *testing.T) {
	text := lending.Text()
	for _, copied := range []string{text, " " + text + "\r\n", text[:60] + "\n  " + text[60:], strings.ToUpper(text)} {
		if got, err := Parse(copied); err != nil || !reflect.DeepEqual(got, lending) || !Resembles(copied) {
			t.Errorf("%q: %+v, %v", copied, got, err)
		}
	}
}

func TestConvertOnlyCodeDetectsDamage(t *testing.T) {
	text := lending.Text()
	for i := range text {
		for _, other := range []string{text[:i], text[:i] + text[i+1:], text[:i] + "1" + text[i+1:], text[:i] + "q" + text[i+1:]} {
			if _, err := Parse(other); other != text && !errors.Is(err, ErrDamaged) {
				t.Fatalf("%s: %v", other, err)
			}
		}
	}
}

func TestConvertOnlyCodeHasOnlyPlainURLs(t *testing.T) {
	for _, u := range []string{"", "nas:8000", "file:///etc", "http://", "http://a:b@c", "http://a/?b", "http://a/#b", "http://a/\x1b", "http://ñ"} {
		if _, err := Parse(Code{ConvertOnly: true, URLs: []string{u}}.Text()); ValidURL(u) || err == nil {
			t.Errorf("%q is accepted", u)
		}
	}
}
