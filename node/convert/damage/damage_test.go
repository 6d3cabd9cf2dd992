package damage

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"malla/node/convert/note"
	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/mpeg"
)

func TestNotesTellEachSpotOnce(t *testing.T) {
	for _, row := range []struct {
		name  string
		spots []Spot
		want  string
	}{
		{"both tracks lack a part", []Spot{{751.1, 758.5, 7.4}, {750.2, 750.2, 0}, {751, 758.7, 7.7}}, "7.7 s are missing at 12:31."},
		{"the rest moves up", []Spot{{3700, 3700, 90}, {3700.2, 3700.2, 0}}, "90.0 s are missing at 1:01:40."},
		{"two parts in a row", []Spot{{10, 11, 1}, {12, 14, 2}}, "3.0 s are missing at 0:10."},
		{"errors for a while", []Spot{{10, 10, 0}, {12, 12, 0}, {14, 14, 0}, {16, 16, 0}}, "it has errors at 0:10-0:16."},
	} {
		if got := note.Texts(Notes(Merge(row.spots))); !slices.Equal(got, []string{"The file is damaged: " + row.want}) {
			t.Errorf("%s: got %q, want %q", row.name, got, row.want)
		}
	}
}

func TestNotesAboutManySpotsAreFew(t *testing.T) {
	var spots []Spot
	for i := range 20 {
		spots = append(spots, Spot{float64(60 * i), float64(60*i + 1), 1})
	}
	got := note.Texts(Notes(Merge(spots)))
	if want := "The file is damaged in 15 more places up to 19:01, where 15.0 s are missing."; len(got) != 6 || got[5] != want {
		t.Errorf("got %q, want five notes and %q", got, want)
	}

	for i := range 5000 {
		spots = append(spots, Spot{float64(2000 + 10*i), float64(2001 + 10*i), 1})
	}
	merged, missing := Merge(spots), 0.0
	for _, s := range merged {
		missing += s.Missing
	}
	if len(merged) > MaxSpots || missing != 5020 {
		t.Errorf("got %d spots that lack %v s, want at most %d that lack 5020 s", len(merged), missing, MaxSpots)
	}
}

var film = media.Info{Container: media.Matroska, Duration: 60, Streams: []media.Stream{{Type: "video", Codec: "h264", Width: 2, Height: 2, FPS: 1}}}

// logOf reads a log in which a number stands for a frame at that second, D for an error of the demuxer, and V for one of the decoder.
func logOf(words string) Findings {
	log := newFrameLog(Scope{Params: ffmpeg.Params{Info: film}, Tracks: film.Streams})
	for word := range strings.FieldsSeq(words) {
		line := map[string]string{
			"D": "[matroska,webm @ 0x1] [error] 0x00 at pos 9 (0x9) invalid as first byte of an EBML number",
			"V": "[h264 @ 0x1] [error] error while decoding MB 1 2, bytestream -5",
		}[word]
		if line == "" {
			line = "[metadata@s0 @ 0x1] [info] frame:1 pts:" + word + "000000 pts_time:" + word
		}
		log.take([]string{line})
	}
	found := log.findings()
	found.Spots = Merge(found.Spots)
	return found
}

func TestFrameLogTellsDamageFromPauses(t *testing.T) {
	for log, want := range map[string]string{
		"0 1 9 10 11":          "{[] 12 false}",
		"0 1 D 9 10 11 12":     "{[{2 9 7}] 13 false}",
		"V V 0 1 9 10":         "{[] 11 false}",
		"V V 3 4 5":            "{[{0 3 3}] 6 false}",
		"0 1 V 2 3 4 5":        "{[{2 2 0}] 6 false}",
		"0 1 2 3 D":            "{[] 4 true}",
		"0 1 V 2 9000 3 4 5 6": "{[{2 2 0}] 7 false}",
	} {
		if got := fmt.Sprint(logOf(log)); got != want {
			t.Errorf("%s: got %s, want %s", log, got, want)
		}
	}
}

func TestFrameLogCountsATrackThatNeverResumesToTheEnd(t *testing.T) {
	info := film
	info.Streams = append(slices.Clone(film.Streams), media.Stream{Index: 1, Type: "video", Codec: "h264", Width: 2, Height: 2, FPS: 1})
	log := newFrameLog(Scope{Params: ffmpeg.Params{Info: info}, Tracks: info.Streams})
	for second := range 30 {
		if second == 10 {
			log.fail(ffmpeg.Demuxer)
		}
		if second < 10 {
			log.frame(&log.tracks[0], float64(second))
		}
		if second < 10 || second >= 15 {
			log.frame(&log.tracks[1], float64(second))
		}
	}
	if got, want := fmt.Sprint(Merge(log.findings().Spots)), "[{10 30 20}]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func FuzzFrameLog(f *testing.F) {
	f.Add("0 1 D 9e3 V -4")
	f.Fuzz(func(t *testing.T, words string) {
		if notes := Notes(logOf(words).Spots); len(notes) > 6 {
			t.Errorf("got %d notes, want at most 6", len(notes))
		}
	})
}

func TestOutagesInABroadcastAreNotJumpsOfItsClock(t *testing.T) {
	for _, row := range []struct {
		name         string
		jump, unread float64 // seconds, and the bytes that lie in them
		want         string
	}{
		{"lost reception", 4, 0, "[{10 14 4}]"},
		{"adverts were cut out", 300, 0, "[]"},
		{"the clock starts again", -10, 0, "[]"},
		{"a part was not downloaded", 300, 300_000, "[{10 10 300}]"},
	} {
		c := newPacketClock(ffmpeg.Params{Info: media.Info{Container: media.MPEGTS, Streams: film.Streams}, Scan: mpeg.Scan{Pause: 4}})
		for at := 0.0; at < 20; at += 0.25 {
			if at < 10 {
				c.take("N/A", fmt.Sprint(at), 1000*at)
			} else {
				c.take("N/A", fmt.Sprint(at+row.jump), 1000*at+row.unread)
			}
		}
		if got := fmt.Sprint(overlaps(c.gaps, c.gaps)); got != row.want {
			t.Errorf("%s: got %s, want %s", row.name, got, row.want)
		}
	}
}

func TestZerosCountOnlyAfterTheHeader(t *testing.T) {
	for at, want := range map[int]bool{100: false, 500_000: true} {
		file := bytes.Repeat([]byte{1}, 1<<20)
		clear(file[at:][:10_000])
		if got, err := HasZeros(bytes.NewReader(file), int64(len(file)), 0); got != want || err != nil {
			t.Errorf("zeros at %d: got %t, %v, want %t", at, got, err, want)
		}
	}
}
