package encode

import (
	"bytes"
	"errors"
	"os"
	"slices"
	"testing"

	"malla/node/media"
	"malla/node/media/mediatest"
)

func TestPatchMovesTheRestOfTheFile(t *testing.T) {
	old := bytes.Repeat([]byte("eleven here"), 60_000)
	for _, text := range []string{"", "same", "much longer"} {
		f, err := os.OpenFile(mediatest.Write(t, "x", old), os.O_RDWR, 0)
		if err != nil {
			t.Fatal(err)
		}
		err = errors.Join(applyPatch(f, int64(len(old)), media.Patch{Span: media.Span{From: 3, To: 7}, Data: []byte(text)}), f.Close())
		if err != nil || !bytes.Equal(mediatest.Read(t, f.Name()), slices.Concat(old[:3], []byte(text), old[7:])) {
			t.Errorf("the file is wrong after writing %q: %v", text, err)
		}
	}
}
