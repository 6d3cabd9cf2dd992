package ladder_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"malla/node/e2e"
	"malla/node/e2e/ladder"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest/suite"
)

// A fault changes a copy of a good ladder.
type fault func(t *testing.T, dir string)

// edit replaces all matches of a pattern in a file.
func edit(name, pattern, replacement string) fault {
	return func(t *testing.T, dir string) {
		before := read(t, dir, name)
		after := regexp.MustCompile(pattern).ReplaceAllString(before, replacement)
		if after == before {
			t.Fatalf("%s does not have %s", name, pattern)
		}
		e2e.Must(t)(nil, os.WriteFile(filepath.Join(dir, name), []byte(after), 0o600))
	}
}

func remove(name string) fault {
	return func(t *testing.T, dir string) { e2e.Must(t)(nil, os.Remove(filepath.Join(dir, name))) }
}

// remake replaces a rendition by what FFmpeg makes of a film.
func remake(rendition string, film ladder.Film, options string) fault {
	return func(t *testing.T, dir string) {
		const muxer = " -sn -f hls -hls_time 6 -hls_playlist_type vod -hls_segment_type fmp4 -start_number 1 -hls_segment_filename %d.m4s index.m3u8"
		cmd := ffmpegtest.Command(t, append([]string{"-v", "error", "-y", "-i", film.Make(t)}, strings.Fields(options+muxer)...)...)
		cmd.Dir = filepath.Join(dir, rendition)
		if said, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("ffmpeg: %v: %s", err, said)
		}
	}
}

// video remakes the top rung. Later options override the usual ones.
func video(film ladder.Film, options string) fault {
	return remake("216p", film, "-an -c:v libx264 -preset ultrafast -pix_fmt yuv420p -g 48 -sc_threshold 0 "+options)
}

func audio(options string) fault {
	return remake("audio-1", ladder.Bilingual, "-map 0:a:0 -c:a aac -aac_coder fast -ac 2 "+options)
}

// TestLadderCheckFindsFaults shows that each rule can fail, and for the reason that it names.
func TestLadderCheckFindsFaults(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	film := ladder.Bilingual
	good, _ := onOneNode(t, film, twoRungs)
	wantRulesKept(t, good, film)

	const master, rung = "master.m3u8", "216p/index.m3u8"
	noisy := film
	noisy.Noisy = [2]float64{6, 12}
	type row struct {
		rule, finding string // the start of its name; a part of what it says
		fault         fault
	}
	inText := []row{
		{ladder.Complete, "2.m4s", remove("144p/2.m4s")},
		{ladder.Complete, "/216p", edit(master, `\n216p/`, "\n/216p/")},
		{"1.26", "declares", edit(master, `AVERAGE-BANDWIDTH=`, "AVERAGE-BANDWIDTH=1")},
		{"1.27", "declares", edit(master, `:BANDWIDTH=`, ":BANDWIDTH=1")},
		{"1.32", "nearer", edit(master, `(#EXT-X-STREAM-INF.*\n.*\n)(#EXT-X-STREAM-INF.*\n.*\n)`, "$2$1")},
		{"2.3", "no stereo AAC", edit(master, `#EXT-X-MEDIA.*audio-2.*\n`, "")},
		{"5.3", "no X-TIMESTAMP-MAP", edit("subtitles-1/captions.vtt", `X-TIMESTAMP-MAP.*\n`, "")},
		{"5.3", "has the cues", edit("subtitles-1/captions.vtt", `MPEGTS:\d+`, "MPEGTS:900000")},
		{"5.5", "lasts", edit("subtitles-1/index.m3u8", `EXTINF:[\d.]+`, "EXTINF:9")},
		{"6.1", "no I-frame playlist", edit(master, `#EXT-X-I-FRAME-STREAM-INF.*144p.*\n`, "")},
		{"6.1", "does not contain", edit("216p/iframes.m3u8", `BYTERANGE:(\d+)\d@`, "BYTERANGE:$1@")},
		{"7.7", "lasts", edit(rung, `EXTINF:6\.\d+`, "EXTINF:6.6")},
		{"8.1", "by EXTINF", edit(rung, `EXTINF:6\.\d+`, "EXTINF:6.000")},
		{"8.2", "target", edit("audio-1/index.m3u8", `TARGETDURATION:6`, "TARGETDURATION:7")},
		{"8.6", "no end", edit(rung, `#EXT-X-ENDLIST`, "")},
		{"8.10", "language", edit(master, `audio-2/`, "audio-1/")},
		{"9.1", "codecs", edit(master, `avc1\.\w{4}`, "avc1.4d40")},
		{"9.1", "codecs", edit(master, `,mp4a.40.2`, "")},
		{"9.2", "declares", edit(master, `384x216`, "384x218")},
		{"9.11", "neither", func(t *testing.T, dir string) {
			edit(master, `#EXT-X-INDEPENDENT-SEGMENTS\n`, "")(t, dir)
			edit(rung, `#EXT-X-INDEPENDENT-SEGMENTS\n|\z`, "\n")(t, dir)
		}},
		{"9.15", "declares", edit(master, `23\.976`, "24.000")},
		{"DASH", "no playlist has", edit("manifest.mpd", `startNumber="1"`, `startNumber="0"`)},
		{"DASH", "starts at", edit("manifest.mpd", ` t="\d+"`, ` t="90000"`)},
		{"poster", "poster.jpg", remove("poster.jpg")},
		{"poster", "shows", edit("thumbs.vtt", `xywh=\d+,\d+`, "xywh=0,0")},
	}
	inMedia := []row{
		{"1.5", "hev1", video(film, "-c:v libx265 -x265-params log-level=error")},
		{"1.13", "before the IDR frame", video(film, "-g 72")},
		{"1.14", "neighbouring lines", video(interlaced, "")},
		{"1.19", "120", video(fast, "-g 240")},
		{"1.24", "smpte2084", video(hdr, "")},
		{"1.24", "tone mapping", video(hdr, "-color_primaries bt709 -color_trc bt709 -colorspace bt709")},
		{"1.30", "times its average", video(noisy, "")},
		{"2.3", "no stereo AAC", audio("-ac 6")},
		{"7.4", "does not start", video(film, "-g 50 -hls_flags split_by_time")},
		{"7.4", "does not start", video(film, "-preset superfast -x264-params open-gop=1:b-adapt=0:bframes=4")},
		{"7.5", "lasts", video(film, "-g 100")},
		{"8.3", "lasts", audio("-t 15")},
		{"the same frames", "IDR frames at different times", video(film, "-g 47")},
		{"every frame", "different frames", video(film, "-vf select='n-200'")},
		{"never upscaled", "but the source 384x216", video(film, "-s 512x288")},
		{"audio without gaps", "has packet", audio("-af asetpts=PTS+gt(T\\,9)*0.05/TB")},
		{"audio in sync", "later than", audio("-af asetrate=47900,aresample=48000")}, // 40 ms at the end
	}
	rows := slices.Concat(inText, inMedia)
	for _, rule := range ladder.Rules {
		if !slices.ContainsFunc(rows, func(r row) bool { return isRule(rule.Name, r.rule) }) {
			t.Errorf("no fault breaks the rule %q", rule.Name)
		}
	}
	for i, r := range rows {
		t.Run(r.rule, func(t *testing.T) {
			if i >= len(inText) {
				suite.LongExcept(t, "audio in sync")
			}
			t.Parallel()
			dir := t.TempDir()
			e2e.Must(t)(nil, os.CopyFS(dir, os.DirFS(good)))
			r.fault(t, dir)
			broken := ladder.Check(t, dir, film)
			for rule, findings := range broken {
				if isRule(rule, r.rule) && strings.Contains(fmt.Sprint(findings), r.finding) {
					return
				}
			}
			t.Errorf("got %q, want a finding of %s with %q", broken, r.rule, r.finding)
		})
	}
}

// isRule reports whether the name of a rule starts with some whole words.
func isRule(name, start string) bool {
	return strings.HasPrefix(strings.ReplaceAll(name, ",", "")+" ", start+" ")
}
