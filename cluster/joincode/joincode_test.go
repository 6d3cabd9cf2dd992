package joincode

import (
	"errors"
	"net/netip"
	"reflect"
	"strings"
	"testing"
)

var sample = Code{
	Token: Token{1, 2, 3}, Mesh: [4]byte{0xab, 0xcd}, Key: [32]byte{31: 9},
	Addresses: []netip.AddrPort{netip.MustParseAddrPort("192.0.2.1:7947"), netip.MustParseAddrPort("[2001:db8::1]:443")},
}

func TestCodeSurvivesCopying(t *testing.T) {
	text := sample.Text()
	for _, copied := range []string{text, " " + text + "\r\n", text[:60] + "\n  " + text[60:], "M" + text[1:], strings.ToUpper(text), text + "\u00a0", "\ufeff" + text[:9] + "\u200b" + text[9:]} {
		if got, err := Parse(copied); err != nil || !reflect.DeepEqual(got, sample) || !Resembles(copied) {
			t.Errorf("%q: %+v, %v", copied, got, err)
		}
	}
}

func TestCodeDetectsEveryChangedOrMissingCharacter(t *testing.T) {
	text := sample.Text()
	for i := range text {
		changed := []string{text[:i], text[:i] + text[i+1:]}
		for _, c := range "abcdefghijklmnopqrstuvwxyz0123456789-" {
			if other := text[:i] + string(c) + text[i+1:]; other != text {
				changed = append(changed, other)
			}
		}
		for _, other := range changed {
			if _, err := Parse(other); !errors.Is(err, ErrDamaged) || len(other) > 20 && !Resembles(other) {
				t.Fatalf("%s: %v", other, err)
			}
		}
	}
}

func TestCodeIsNotConfusedWithAddresses(t *testing.T) {
	for _, addr := range []string{"", "malla1", "malla1:7946", "malla1.internal.example.org:7946", "[::1]:7946", "192.0.2.1"} {
		if Resembles(addr) {
			t.Errorf("%q counts as a code", addr)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add(sample.Text())
	f.Add(Code{}.Text())
	f.Add(lending.Text())
	f.Add(prefix + strings.Repeat("7", 200))
	f.Fuzz(func(t *testing.T, text string) {
		if c, err := Parse(text); err == nil && (c.Text() != clean(text) || len(c.Addresses)+len(c.URLs) == 0 || !Resembles(text)) {
			t.Errorf("%q gives %+v", text, c)
		}
	})
}
