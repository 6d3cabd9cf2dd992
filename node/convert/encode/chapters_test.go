package encode

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func TestChaptersKeepTheirTimesAndAreNeverEmpty(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	list := mediatest.Write(t, "chapters", []byte(";FFMETADATA1\n[CHAPTER]\nTIMEBASE=1/1\nSTART=1\nEND=2\ntitle=a\\=\\;\n"+
		"[CHAPTER]\nTIMEBASE=1/1\nSTART=2\nEND=4\n[CHAPTER]\nTIMEBASE=1/1\nSTART=4\nEND=6\ntitle=c\n"))
	in := ffmpegtest.Make(t, "in.mkv", "-f", "lavfi", "-i", "color=s=64x48:r=10:d=6", "-f", "lavfi", "-i", "sine=r=8000:d=6", "-i", list,
		"-c:v", "mpeg4", "-g", "30", "-c:a", "flac")
	for _, row := range []struct {
		format   string
		from, to float64
		want     string
	}{
		{"mp4", 0, 0, "0.0  1.0 a=; 2.0  4.0 c "},
		{"m4a", 0, 0, "0.0  1.0 a=; 2.0  4.0 c "},
		{"mov", 1.5, 0, "0.0 a=; 0.5  2.5 c "},
		{"mkv", 0, 0, "1.0 a=; 2.0  4.0 c "},
		{"mkv", 2, 4, "0.0  "},
		{"webm", 1.99, 4.01, "0.0  "},
		{"mp3", 1, 2, "0.0 a=; "},
		{"mp4", 0, 1, ""},
	} {
		t.Run(fmt.Sprint(row.format, " ", row.from, " ", row.to), func(t *testing.T) {
			suite.LongExcept(t, "mp4_0_0", "mkv_2_4", "mp3_1_2")
			t.Parallel()
			for _, out := range bothWaysOrSong(t, in, spectest.To(row.format, spec.Options{From: row.from, To: row.to})) {
				all, err := r.ProbeChapters(t.Context(), ffmpeg.Params{Input: out, Info: ffmpegtest.Probe(t, r, out)})
				got := ""
				for _, c := range all {
					got += fmt.Sprintf("%.1f %s ", c.Start.Number(), c.Tags["title"])
				}
				if err != nil || got != row.want {
					t.Errorf("%s: got %q, %v, want %q", filepath.Base(out), got, err, row.want)
				}
			}
		})
	}
}

func TestChaptersWithABackslashAtTheEndOfATitleStayApart(t *testing.T) {
	all := []ffmpeg.Chapter{{Start: "0", End: "1", Tags: map[string]string{"title": `C:\`}}, {Start: "1", End: "2", Tags: map[string]string{"title": "b"}}}
	list := mediatest.Write(t, "list", []byte(";FFMETADATA1\n"+chapterList(all, 0, 0, true)))
	out, err := ffmpegtest.Command(t, "-v", "error", "-i", list, "-f", "ffmetadata", "-").Output()
	if err != nil || strings.Count(string(out), "[CHAPTER]\nTIMEBASE") != 2 || !strings.Contains(string(out), "title=C:\\\\ \n[CHAPTER]") {
		t.Errorf("got %s, %v, want two chapters", out, err)
	}
}

func bothWaysOrSong(t *testing.T, in string, to spec.Request) []string {
	if to.Video.Codec.Name != "" && !to.IsTrimmed() {
		return bothWays(t, ffmpegtest.Runner(t), in, to)
	}
	p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out."+to.Format.Name), Threads: 1}, Request: to}
	convert(t, ffmpegtest.Runner(t), p)
	return []string{p.Output}
}
