package folders

import (
	"context"
	"io"
	"os"
	"strings"
	"testing"

	"malla/blobs"
	"malla/blobs/inplace"
	"malla/cluster/state"
)

func TestSidecarsStayWithTheirRecording(t *testing.T) {
	names := []string{"C1.mp3", "C1.en.srt", "C1M01.XML"}
	for _, row := range []struct {
		name   string
		copies int
		cards  [3]string // stem of each card's files in the end
	}{
		{"uploaded", 0, [3]string{"C1", "C1 (2)", "C1 (3)"}},
		{"copied", 1, [3]string{"C1 (2)", "C1 (3)", "C1"}},
	} {
		r, lib, now := reading(t, 0, state.Source{Copies: row.copies})
		r.cfg.Extensions, r.cfg.Uploads = []string{"mp3"}, hashingUploads{}
		r.cfg.Arrive = func(ctx context.Context, one state.Arrival) (state.Media, uint64, error) {
			kind := map[bool]string{true: state.Sidecar, false: "audio"}[one.Beside]
			if upload := one; row.copies == 0 && one.Blob.Size == int64(len(one.Name)) {
				upload.Source, upload.In = "", ""
				if _, _, err := add(ctx, lib, lib, upload, kind); err != nil {
					t.Error(err)
				}
			}
			return add(ctx, lib, lib, one, kind)
		}
		for card := range row.cards {
			for _, name := range names {
				lay(t, r.at(name), strings.Repeat(" ", card)+name)
			}
			if card == 1 { // a scan while the recording is still being copied
				if err := os.WriteFile(r.at(names[0]), []byte("half"), 0o600); err != nil {
					t.Fatal(err)
				}
				looks(t, r)
				lay(t, r.at(names[0]), " "+names[0])
			}
			days(t, r, now, 1)
		}
		for card, stem := range row.cards {
			for _, name := range names {
				at := strings.Replace(name, "C1", stem, 1)
				if m, _ := lib.View().FileAt("u1", at); m.Content.Blob.Size != int64(card+len(name)) {
					t.Errorf("%s: %s has %d bytes, want the file of card %d", row.name, at, m.Content.Blob.Size, card)
				}
			}
		}
		for _, name := range names { // the first card returns
			lay(t, r.at(name), name)
		}
		days(t, r, now, 1)
		if m, _ := lib.View().ItemOfFile(r.source.ID, names[1]); lib.View().PathOf(&m) != names[1] {
			t.Errorf("%s: the first card's subtitles are at %s", row.name, lib.View().PathOf(&m))
		}
		for x := range lib.View().TrashOf("u1") {
			t.Errorf("%s: %s is in the trash", row.name, x.Media.Path)
		}
	}
}

// hashingUploads stores nothing.
type hashingUploads struct{}

func (hashingUploads) Forget(string) error { return nil }

func (hashingUploads) Write(ctx context.Context, _ string, from io.Reader, _ int64) (blobs.Blob, error) {
	m, _, err := inplace.Read(ctx, from.(*os.File), io.Discard)
	return m.Blob(), err
}
