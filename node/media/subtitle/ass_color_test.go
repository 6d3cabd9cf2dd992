package subtitle

import (
	"strings"
	"testing"
)

func halve(rgb [3]uint8) [3]uint8 { return [3]uint8{rgb[0] / 2, rgb[1] / 2, rgb[2] / 2} }

func TestRecolorASSChangesOnlyColours(t *testing.T) {
	const styles = "Format: Name, PrimaryColour, Bold, BackColour\n"
	for in, want := range map[string]string{
		"[Script Info]\nYCbCr Matrix: TV.709\n":             "[Script Info]\nYCbCr Matrix: TV.601\n",
		styles + "Style: A,&H00FFFFFF,16,&H80000020\n":      styles + "Style: A,&H007F7F7F,16,&H80000010\n",
		styles + "Style: Old,16777215,-1,-2147483640\n":     styles + "Style: Old,&H007F7F7F,-1,&H80000004\n",
		`Dialogue: {\c&HFF0020&\3c&H40&\1a&HFF&}\c&HFF& {`:  `Dialogue: {\c&H7F0010&\3c&H000020&\1a&HFF&}\c&HFF& {`,
		`Dialogue: {\clip(1,2,3,4)\c\t(\2cHffffff)}a, text`: `Dialogue: {\clip(1,2,3,4)\c\t(\2c&H7F7F7F)}a, text`,
	} {
		if got := RecolorASS(in, halve); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func FuzzRecolorASS(f *testing.F) {
	f.Add("[Script Info]\nStyle: A,B,1,&HFFFFFF\nDialogue: 0,0:00:01.00,0:00:02.00,A,,0,0,0,,{\\c&HFF&}text\n")
	f.Fuzz(func(t *testing.T, text string) {
		if got, want := strings.Count(RecolorASS(text, halve), "\nDialogue:"), strings.Count(text, "\nDialogue:"); got < want-1 {
			t.Errorf("got %d events, want %d", got, want)
		}
	})
}
