package playback

import (
	"strings"
	"testing"
)

func TestStreamStartsWithTheChosenTracks(t *testing.T) {
	master := "#EXTM3U\n" +
		"#EXT-X-MEDIA:TYPE=AUDIO,GROUP-ID=\"sound\",NAME=\"English\",DEFAULT=YES,AUTOSELECT=YES,URI=\"a1.m3u8\"\n" +
		"#EXT-X-MEDIA:TYPE=AUDIO,GROUP-ID=\"sound\",NAME=\"Spanish, DEFAULT=NO\",DEFAULT=NO,AUTOSELECT=YES,URI=\"a2.m3u8\"\n" +
		"#EXT-X-MEDIA:TYPE=SUBTITLES,GROUP-ID=\"text\",NAME=\"Spanish\",DEFAULT=NO,AUTOSELECT=NO,FORCED=NO,URI=\"s3.m3u8\"\n" +
		"#EXT-X-STREAM-INF:BANDWIDTH=1,AUDIO=\"sound\"\nv720.m3u8\n"
	for _, row := range []struct{ sound, captions, first string }{
		{"", "", "a1"}, {"a2", "", "a2"}, {"a2", "s3", "a2 s3"}, {"a9", "s9", "a1"}, {"", "s3", "a1 s3"}, {"s3", "a2", "a1"},
	} {
		var first []string
		for line := range strings.Lines(string(setDefaultTracks([]byte(master), row.sound, row.captions))) {
			if strings.Contains(line, ",DEFAULT=YES,AUTOSELECT=YES") {
				_, name, _ := strings.Cut(line, `URI="`)
				first = append(first, name[:2])
			}
		}
		if got := strings.Join(first, " "); got != row.first {
			t.Errorf("with %q and %q it begins with %q, want %q", row.sound, row.captions, got, row.first)
		}
	}
}
