package ffmpeg

import (
	"fmt"
	"strings"
	"testing"

	"malla/node/media"
	"malla/node/nodetest/suite"
)

func TestLanguagesHaveOneSpelling(t *testing.T) {
	for list, want := range map[string]string{
		"en, eng,en-us": "en", "ger,deu,de": "de", "fre,chi,dut,cze,gre": "fr,zh,nl,cs,el", "nob,nor": "no", "und,spa": "und,es", "none": "none",
		"english": "", "en,": "", "en,none": "", "zz": "",
	} {
		if got, ok := parseLanguages(list); got != want || ok != (want != "") {
			t.Errorf("%q: got %q, %v, want %q", list, got, ok, want)
		}
	}
}

// Workers parse the stored form again.
func FuzzTextOptionsAreCanonical(f *testing.F) {
	for _, seed := range []string{"en,GER", "none", "sh,tl,iw,mo", "02", "2:4:0:0"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, row := range optionTable {
			if v, err := row.read(text); row.Type == "text" && err == nil {
				if again, err := row.read(v.word); err != nil || again != v || strings.Trim(v.word, "abcdefghijklmnopqrstuvwxyz0123456789,:") != "" {
					t.Errorf("%s: %q became %q, then %q, %v", row.Name, text, v.word, again.word, err)
				}
			}
		}
	})
}

func TestLanguagesNeverSilenceAFilmBySurprise(t *testing.T) {
	info, _ := feature720(1)
	info.Streams = info.Streams[:1]
	for i, code := range []string{"jpn", "ger", "", "eng"} {
		info.Streams = append(info.Streams, media.Stream{Index: i + 1, Type: "audio", Codec: "aac", Channels: 2, SampleRate: 48000, Language: code})
	}
	info.Streams[4].Title = "Commentary"
	for _, row := range []struct {
		format, list, want string
		notes              int
	}{
		{"mkv", "de", "2", 0}, {"mkv", "und,ja", "13", 0}, {"mkv", "en,de", "24", 0}, {"mkv", "none", "", 0},
		{"mkv", "fr", "1234", 1}, {"mkv", "en", "1234", 1}, {"mp3", "fr,de", "2", 0},
	} {
		s, got := to(row.format, Options{AudioLanguages: row.list}), ""
		for _, sound := range s.mapStreams(info).Sounds {
			got += fmt.Sprint(sound.Index)
		}
		if notes := s.Notes(info); got != row.want || len(notes) != row.notes {
			t.Errorf("%+v: got the tracks %s and %q, want %q and length %v", row, got, notes, row.want, row.notes)
		}
	}
}

func TestLanguagesSelectTracksWholeAndInSegments(t *testing.T) {
	suite.Slow(t)
	r, in := newRunner(t, Limits{}), richFilm(t, "-g", "13")
	for want, o := range map[string]Options{
		"a:aac:eng* s:subrip:fre": {AudioLanguages: "en", SubtitleLanguages: "fra"},
		"a:aac:eng* a:aac:spa":    {AudioLanguages: "en,es", SubtitleLanguages: "none"},
		"s:ass":                   {AudioLanguages: "none", SubtitleLanguages: "und"},
		"":                        {AudioLanguages: "none", SubtitleLanguages: "none"},
	} {
		copied := convertedTo(t, r, in, "mkv", o)
		o.Preset = "ultrafast"
		outputs := []string{copied}
		if want != "" {
			outputs = append(outputs, bothWays(t, r, in, to("mkv", o))...)
		} else if why := to("mkv", o).WhyUnsplit(probe(t, r, in), 1e9, nil); !strings.Contains(why, "attached files") {
			t.Errorf("got %q, want one piece because only attachments are left", why)
		}
		for _, out := range outputs {
			got := strings.NewReplacer("v:h264", "", "a:ttf", "", "v:mjpeg(cover)", "").Replace(tracks(probe(t, r, out)))
			if strings.TrimSpace(got) != want {
				t.Errorf("%s: got %s, want %s", out, got, want)
			}
		}
	}
}
