package joining

import (
	"net/netip"
	"strings"
	"testing"
)

func TestPlaceOfANewNode(t *testing.T) {
	here, there := netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("192.0.2.2")
	members := []Member{
		{Name: "pi", HTTP: "192.0.2.1:8000", Peer: "192.0.2.1:7947", Dir: "/data"},
		{Name: "pi-2", HTTP: "192.0.2.1:8001", Peer: "192.0.2.1:7949", Dir: "/data2"},
		{Name: "attic", HTTP: "192.0.2.1:9000", Peer: "192.0.2.1:9002"},
	}
	for what, row := range map[string]struct {
		n    Newcomer
		want string
	}{
		"another directory":                {Newcomer{"pi", false, here, "/data3"}, "pi-3 :8002"},
		"an emptied directory":             {Newcomer{"pi", false, here, "/data2"}, "pi-2 :8001"},
		"another machine of the same name": {Newcomer{"pi", false, there, "/data"}, "pi-3 :8000"},
		"another machine":                  {Newcomer{"nas", false, there, "/data"}, "nas :8000"},
		"a member's name":                  {Newcomer{"attic", true, here, "/new"}, "attic :9000"},
		"a member's name elsewhere":        {Newcomer{"attic", true, there, "/new"}, "attic :8000"},
		"a new name in an old directory":   {Newcomer{"cellar", true, here, "/data"}, "cellar :8002"},
	} {
		p := row.n.Place(members)
		if got := p.Name + " " + p.Addresses(":8000", p.Replaces.HTTP, 1)[0]; got != row.want {
			t.Errorf("%s: got %s, want %s", what, got, row.want)
		}
	}
}

func TestNextNameAlwaysAdvances(t *testing.T) {
	long := strings.Repeat("x", 63)
	for _, row := range [][3]string{{"pi", "pi", "pi-2"}, {"pi", "pi-2", "pi-4"}, {"pi-7", "pi-7", "pi-7-2"}, {"pi", "pi-old", "pi-2"}, {long, long, long[:58] + "-2"}} {
		if got := NextName(row[0], row[1], []string{"pi-3"}); got != row[2] {
			t.Errorf("after %s: got %s, want %s", row[1], got, row[2])
		}
	}
}
