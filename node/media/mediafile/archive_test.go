package mediafile

import "testing"

func FuzzPacking(f *testing.F) {
	for _, seed := range []string{"A:\n b\nReceived:", "PK\x03\x04", "From a\nReceived: b\n", "", "\x00"} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) { archiveType(data) })
}
