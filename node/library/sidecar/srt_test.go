package sidecar

import (
	"strings"
	"testing"
	"time"
)

func TestSubtitlesLoseNoText(t *testing.T) {
	for name, row := range map[string]struct{ file, want string }{
		"SubRip with lines of spaces":      {"1\n@1\n \na\n \nb\n\n2\n@2\nc", "1 a|b, 2 c"},
		"SubRip with a line of tags":       {"1\n@1\na\n<font color=red></font>\n{\\b1}\nb", "1 a|b"},
		"SubRip that counts down":          {"@1\n3\n\n@2\nin\n2\n\n@3\n1", "1 3, 2 in|2, 3 1"},
		"SubRip with opening hours":        {"1\n@1\nOpen 10:30 --> 11:45\n12:00 -> 13:00\nb", "1 Open 10:30 --&gt; 11:45|12:00 -&gt; 13:00|b"},
		"SubRip with text after its times": {"1\n@1 a\nb\n\n2\n@2 X1:1 Y1: 2\nc", "1 a|b, 2 c"},
		"SubRip with the header of ASS":    {"1\n@1\n[Events]\na", "1 [Events]|a"},
		"SubRip with tags of YouTube":      {"1\n@1\nit&#39;s<00:00:01.500><c> a</c>", "1 it's a"},
		"MicroDVD with an empty line":      {"{25}{50}a||b", "1 a|b"},
		"MicroDVD that is wrapped":         {"{25}{50}a\nb\n{50}{75}c\n\nCredits", "1 a|b, 2 c"},
		"MPL2 that is wrapped":             {"[10][20]a\nb", "1 a|b"},
		"TMPlayer with a number":           {"00:00:01:From 10:30 -> 11:45\n00:00:02:3 pigs", "1 From 10:30 -&gt; 11:45, 2 3 pigs"},
		"SAMI with two paragraphs":         {"<SYNC Start='1000'><P Class=EN ID=Source>a<P Class=KR>x<P Class='en'>b", "1 a|b"},
		"SAMI with and without classes":    {"<SYNC Start=0><P>&nbsp<SYNC Start=1000><P Class=EN>a<SYNC Start=2000><P>b", "1 a, 2 b"},
		"SAMI with escaped brackets":       {"<SYNC Start=1000><P>&lt;music&gt;<br>&nbsp;<br>a", "1 &lt;music&gt;|a"},
	} {
		if got := listed(withTimes(row.file)); got != row.want {
			t.Errorf("%s: got %q, want %q", name, got, row.want)
		}
	}
}

func TestTrackTextHasNoTextThatLooksLikeTimes(t *testing.T) {
	text, _, err := TrackText([]byte("[10][20]00:00:05,000 --> 00:00:06,000|a"), "", 0, time.Minute)
	if err != nil || strings.Count(text, "-->") != 1 {
		t.Errorf("got %q, %v, want one cue", text, err)
	}
}
