package sidecar

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// listed returns the start in seconds and the text of each cue of a file.
func listed(file string) string {
	var all []string
	for _, c := range Cues([]byte(file), "", 25) {
		all = append(all, fmt.Sprint(c.From.Seconds(), " ", strings.ReplaceAll(c.Text, "\n", "|")))
	}
	return strings.Join(all, ", ")
}

// withTimes replaces @1, @2 and @3 with timing lines for these seconds.
var withTimes = strings.NewReplacer("@1", "00:01.000 --> 00:01.900", "@2", "00:02.000 --> 00:02.900", "@3", "00:03.000 --> 00:03.900").Replace

var webVTTBlocks = map[string]struct{ file, want string }{
	"YouTube starts a cue with a space": {
		"\nKind: captions\n\n@1 align:start position:0%\n \na<00:00:01.500><c> b</c>\n\n@2\na b\n \n\n@3\n \n \n", "1 a b, 2 a b"},
	"a line of spaces is inside a cue":       {"\n\n@1\na\n \t\nb\n\u00a0\nc\n\n@2\n \nNOTE this\n", "1 a|b|c, 2 NOTE this"},
	"an empty line ends a cue":               {"\n\n@1\na\n\nstray\n\n@2\n\nstray\n", "1 a"},
	"times begin the next cue":               {"\n@1\na\n@2\n \nb\n@3\nc", "1 a, 2 b, 3 c"},
	"times follow a line of spaces and text": {"\n\n@1\na\n \nb\n@2\nc", "1 a|b, 2 c"},
	"a number is text":                       {"\n\n@1\n3\n\n@2\n \n2\n\n@3\n1\n", "1 3, 2 2, 3 1"},
	"identifiers are not text":               {"\n\n1\n@1\n7\n\n10:30 -> 11:00\n@2\nb\n\nNOTES\n@3\nc", "1 7, 2 b, 3 c"},
	"numbered cues lack empty lines":         {"\n\n1\n@1\na\n2\n@2\nb", "1 a, 2 b"},
	"spaces are between all cues":            {" \n \n@1 \na \n \nNOTE x \ny \n \n@2 \n \nb \n \nlast \n@3 \nc \n ", "1 a, 2 b, 3 c"},
	"spaces are before a number":             {"\n\n@1\na\n \n2\n@2\nb", "1 a, 2 b"},
	"other blocks are skipped": {
		" - title\n\nREGION\nid:r\n\nSTYLE\n::cue { color: red }\n\n@1\na\n\nNOTE\n00:05.000 -> 00:06.000\nold\n\nNOTE was @3\nold\n\n@2\nb", "1 a, 2 b"},
	"text has arrows":            {"\n\n@1\n10:30 -> 11:45\nleft --> right\nb", "1 10:30 -&gt; 11:45|left --&gt; right|b"},
	"text names another format":  {"\n\n@1\n[Events]\n<sync start=5>\n[br]", "1 [Events]|&lt;sync start=5&gt;|[br]"},
	"broken times end a cue":     {"\n\n@1\na\n00:xx.000 --> 00:02.000\nb\n\n@3\nc", "1 a, 3 c"},
	"times are typed by hand":    {"\n\n@1\na\n\n0:02 -> 0:03\nb\n\n100:00,5-->100:01\nc", "1 a, 2 b, 6000.5 c"},
	"hours have many digits":     {"\n\n000000:00:01.000\t-->\t000000:00:02.000\na\n\n100:00:00.000 --> 100:00:01.000\nb", "1 a, 360000 b"},
	"cues are out of order":      {"\n\n@2\nb\n\n@1\na\n\n@2\nc", "1 a, 2 b, 2 c"},
	"a cue has no length":        {"\n\n00:01.000 --> 00:01.000\na", "1 a"},
	"files are joined":           {"\n\n@1\na\n\n\ufeffWEBVTT\nKind: captions\n\n@2\nb\x00\x00", "1 a, 2 b"},
	"tags leave a line empty":    {"\n\n@1\na\n<c.x> </c>\n&nbsp;\nb&#10;&#13;c", "1 a|b|c"},
	"tags have classes and more": {"\n\n@1\n<v.loud Ana\nRuiz><i.x>a</i> <lang en-GB>b</lang> <x>c</x>", "1 <i>a</i> b c"},
	"ruby follows its base":      {"\n\n@1\n<ruby>東<rt>とう</rt>京<rt>きょう</ruby>へ", "1 東(とう)京(きょう)へ"},
	"references are read once":   {"\n\n@1\n&#39;&#xe9;&quot;&lrm; &amp;lt; &lt;i&gt; R&D", "1 'é\"\u200e &amp;lt; &lt;i&gt; R&amp;D"},
	"brackets are no tags":       {"\n\n@1\na < b <3 <música> <Music>", "1 a &lt; b &lt;3 &lt;música&gt; &lt;Music&gt;"},
}

func TestWebVTTKeepsItsCues(t *testing.T) {
	for name, row := range webVTTBlocks {
		for _, saved := range []struct{ start, lineBreak string }{{"", "\n"}, {"\ufeff", "\r\n"}, {"\n", "\r"}} {
			file := strings.ReplaceAll(saved.start+"WEBVTT"+withTimes(row.file), "\n", saved.lineBreak)
			if got := listed(file); got != row.want {
				t.Errorf("%s, saved with %q: got %q, want %q", name, saved, got, row.want)
			}
		}
	}
}

// What malla writes has only blocks that a browser reads, and malla reads the same cues from it.
func FuzzWebVTT(f *testing.F) {
	for _, row := range webVTTBlocks {
		f.Add(withTimes(row.file))
	}
	f.Fuzz(func(t *testing.T, file string) {
		data := []byte("WEBVTT" + file)
		written, cues := VTT(data, "", 0), Cues(data, "", 0)
		blocks := strings.Split(strings.TrimSuffix(written, "\n"), "\n\n")[1:]
		if len(blocks) != len(cues) || strings.Count(written, "-->") != len(cues) || strings.ContainsAny(written, "\r\x00") {
			t.Fatalf("got %q, want %d cues", written, len(cues))
		}
		if slices.ContainsFunc(strings.Split(strings.Join(blocks, "\n"), "\n"), isBlank) && len(cues) > 0 {
			t.Errorf("got a blank line in a cue of %q", written)
		}
		// Removing an ASS tag may put another together.
		if again := Cues([]byte(written), "", 0); len(again) != len(cues) && !strings.Contains(written, `{\`) {
			t.Errorf("got %d cues from %q, want %d", len(again), written, len(cues))
		}
		TrackText(data, "", 0, time.Minute)
	})
}
