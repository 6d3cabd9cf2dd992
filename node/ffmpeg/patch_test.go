package ffmpeg

import (
	"bytes"
	"errors"
	"os"
	"slices"
	"testing"

	"malla/node/media"
)

func TestPatchMovesTheRestOfTheFile(t *testing.T) {
	old := bytes.Repeat([]byte("eleven here"), 60_000)
	for _, text := range []string{"", "same", "much longer"} {
		f, err := os.OpenFile(writeFile(t, "x", old), os.O_RDWR, 0)
		if err != nil {
			t.Fatal(err)
		}
		err = errors.Join(applyPatch(f, int64(len(old)), media.Patch{Span: media.Span{From: 3, To: 7}, Data: []byte(text)}), f.Close())
		if err != nil || !bytes.Equal(readFile(t, f.Name()), slices.Concat(old[:3], []byte(text), old[7:])) {
			t.Errorf("the file is wrong after writing %q: %v", text, err)
		}
	}
}
