package media

import "testing"

func TestStemKeepsItsWords(t *testing.T) {
	for name, want := range map[string]string{
		"song.mp3": "song", "Film.MKV": "Film", "a.b.flac": "a.b", "00001.MTS": "00001", "song": "song",
		"Vol. 2 - Intro": "Vol. 2 - Intro", "Symphony No.5": "Symphony No.5", "Dr.Who": "Dr.Who", "Track 1.1": "Track 1.1",
		".mp3": ".mp3", "ends with a dot.": "ends with a dot.", "": "",
	} {
		if got := Stem(name); got != want {
			t.Errorf("the stem of %q is %q, want %q", name, got, want)
		}
	}
}
