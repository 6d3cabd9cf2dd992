package ffmpeg_test

import (
	"bytes"
	"path/filepath"
	"testing"

	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediafile"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// Versions of a recording with other tags are one; another recording of the same length is not.
func TestStreamHash(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	hash := func(path string) string {
		t.Helper()
		info, err := r.Probe(t.Context(), path)
		if err != nil {
			t.Fatal(err)
		}
		sum, err := r.StreamHash(t.Context(), path, info)
		if err != nil || len(sum) != 64 {
			t.Fatalf("%s: %q, %v, want length 64", filepath.Base(path), sum, err)
		}
		return sum
	}
	cover := ffmpegtest.Make(t, "cover.jpg", "-f", "lavfi", "-i", "color=red:s=48x48:r=1:d=1", "-frames:v", "1")
	for _, ending := range []string{"mp3", "flac", "mp4"} {
		film := []string{}
		if ending == "mp4" {
			film = []string{"-f", "lavfi", "-i", "testsrc2=s=64x48:r=25:d=1"}
		}
		sound := func(frequency string) string {
			return ffmpegtest.Make(t, "a."+ending, append([]string{"-f", "lavfi", "-i", "sine=d=1:f=" + frequency}, film...)...)
		}
		plain := sound("440")
		args := []string{"-i", plain}
		if ending == "mp3" || ending == "flac" {
			args = append(args, "-i", cover, "-map", "0", "-map", "1", "-disposition:v", "attached_pic")
		}
		tagged := ffmpegtest.Make(t, "b."+ending, append(args, "-c", "copy", "-metadata", "title=A title that was not there", "-metadata", "artist=Ana")...)
		if a, b, other := hash(plain), hash(tagged), hash(sound("441")); a != b || a == other {
			t.Errorf("%s: %s, with tags %s, another one %s", ending, a, b, other)
		}
	}
}

func TestStreamHashCoversAllTracks(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	film := ffmpegtest.Make(t, "film.mp4", "-f", "lavfi", "-i", "testsrc2=s=64x48:r=25:d=2")
	subtitles := func(start, text string) []string {
		return []string{"-i", mediatest.Write(t, "s.srt", []byte("1\n00:00:00,"+start+" --> 00:00:01,500\n"+text+"\n"))}
	}
	font := func(text string) []string {
		return []string{"-attach", mediatest.Write(t, "f.ttf", []byte(text)), "-metadata:s:t", "mimetype=font/ttf"}
	}
	seen := map[string]string{}
	for name, more := range map[string][]string{
		"bare.mkv": nil, "english.mkv": subtitles("000", "Hello"), "french.mkv": subtitles("000", "Salut"), "later.mkv": subtitles("500", "Hello"),
		"font.mkv": font("one"), "other font.mkv": font("two"), "timecode.mov": {"-timecode", "01:00:00:00"},
		"other timecode.mov": {"-timecode", "02:00:00:00"},
	} {
		var sums [2]string
		for i, title := range []string{"title=Old", "title=A new one"} {
			path := ffmpegtest.Make(t, name, append(append([]string{"-i", film}, more...), "-c", "copy", "-metadata", title)...)
			info, err := r.Probe(t.Context(), path)
			if err == nil {
				sums[i], err = r.StreamHash(t.Context(), path, info)
			}
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
		}
		if sums[0] != sums[1] || seen[sums[0]] != "" {
			t.Errorf("%s: got %q, shared with %q; want one hash of its own", name, sums, seen[sums[0]])
		}
		seen[sums[0]] = name
	}
}

func TestRecordingHashIgnoresTagsThatFFmpegWrites(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	hash := func(path string) uint64 {
		data := mediatest.Read(t, path)
		sum, err := mediafile.RecordingHash(bytes.NewReader(data), int64(len(data)))
		if err != nil {
			t.Fatal(err)
		}
		return sum
	}
	video := []string{"-f", "lavfi", "-i", "testsrc2=s=64x48:r=25:d=4"}
	for ending, more := range map[string][]string{
		"wav": nil, "aiff": nil, "caf": nil, "mp3": nil, "flac": nil, "m4a": nil, "ogg": nil, "opus": nil, "wv": nil, "wma": nil, "mp4": video,
		"mkv": append(video, "-c:a", "pcm_s16le"), // newer versions change the times of packed audio when they copy it
	} {
		record := func(frequency string) string {
			return ffmpegtest.Make(t, "a."+ending, append([]string{"-f", "lavfi", "-i", "sine=d=4:f=" + frequency}, more...)...)
		}
		plain := record("440")
		tagged := ffmpegtest.Make(t, "b."+ending, "-i", plain, "-c", "copy", "-metadata", "title=A title that was not there")
		if a, b, other := hash(plain), hash(tagged), hash(record("441")); a != b || a == other {
			t.Errorf("%s: got %x, with tags %x, and %x for another recording", ending, a, b, other)
		}
	}
}
