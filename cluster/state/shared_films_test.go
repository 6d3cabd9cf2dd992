package state

import "testing"

func TestSharedFilmFieldsRequireTheirLevel(t *testing.T) {
	for _, c := range []interface{ level() int }{
		AddGrant{Grant: Grant{AnyVersion: true}},
		AddGrant{Grant: Grant{AnyVersion: true, House: true}},
		AddGrant{Grant: Grant{First: "m1"}},
		OpenLink{Share: Share{Terms: Terms{AnyVersion: true}}},
		OpenLink{Share: Share{First: "m1"}},
		ChangeLink{Terms: Terms{AnyVersion: true}},
	} {
		if got := c.level(); got != CatalogLevel {
			t.Errorf("%+v: got level %d, want %d", c, got, CatalogLevel)
		}
	}
}
