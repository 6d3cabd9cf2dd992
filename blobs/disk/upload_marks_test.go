package disk

import (
	"testing"
	"testing/synctest"
	"time"

	"malla/blobs"
)

func TestUploadMarksLastAnHourUnlessOthersUseTheChunk(t *testing.T) {
	ref, other := blobs.RefOf([]byte("chunk")), blobs.RefOf([]byte("other"))
	for _, row := range []struct {
		name string
		then func(m *uploadMarks)
		want string // the upload that may discard the chunk
	}{
		{"nobody uses it", func(*uploadMarks) {}, "a"},
		{"its upload uses it again", func(m *uploadMarks) { m.touch(ref, "a") }, "a"},
		{"another upload uses it", func(m *uploadMarks) { m.touch(ref, "b") }, "none"},
		{"repair uses it", func(m *uploadMarks) { m.touch(ref, "") }, "none"},
		{"another upload creates it again", func(m *uploadMarks) { m.create(ref, "b") }, "b"},
		{"repair creates it again", func(m *uploadMarks) { m.create(ref, "") }, "none"},
	} {
		for _, minutes := range []int{0, 60} {
			synctest.Test(t, func(t *testing.T) {
				m := newUploadMarks()
				time.Sleep(59 * time.Minute)
				m.create(ref, "a")
				for range minutes {
					time.Sleep(time.Minute)
					m.create(other, "b")
				}
				row.then(m)
				for _, upload := range []string{"a", "b", ""} {
					if got, want := m.created(ref, upload), upload == row.want; got != want {
						t.Errorf("%s after %d minutes: got %t for upload %q, want %t", row.name, minutes, got, upload, want)
					}
				}
			})
		}
	}
}
