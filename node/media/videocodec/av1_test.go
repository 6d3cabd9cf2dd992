package videocodec

import (
	"encoding/hex"
	"testing"
)

func TestAV1HeaderLosesOnlyItsDisplayDelay(t *testing.T) {
	for name, row := range map[string]struct{ header, want string }{
		"SVT-AV1 4.2 becomes 3.1 at 1080p": {"02000042b55dfe1b8d5f3008", "00000042abbfc371abe601"},
		"a low level has no tier":          {"0200000d76c0", "0000000ed8"},
		"an operating point without one":   {"0200000b6c", "0000000ed8"},
		"two operating points":             {"0210000d400119ed80", "001000080023b6"},
		"no delay":                         {"00000042abbfc371abe601", "00000042abbfc371abe601"},
		"timing information":               {"06000042b55dfe", "06000042b55dfe"},
		"a still picture":                  {"1a000042b55dfe", "1a000042b55dfe"},
		"cut off":                          {"02000042", "02000042"},
	} {
		header, _ := hex.DecodeString(row.header)
		if got := hex.EncodeToString(WithoutDisplayDelay(header)); got != row.want {
			t.Errorf("%s: got %s, want %s", name, got, row.want)
		}
	}
}
