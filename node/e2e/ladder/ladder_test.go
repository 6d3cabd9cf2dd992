// These tests check the ladders that nodes make.
package ladder_test

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/e2e/ladder"
	"malla/node/media/mediatest"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

func TestMain(m *testing.M) { e2e.Main(m) }

const twoRungs = `{"ladder": "216p,144p", "preset": "ultrafast"}`

// small returns a film of three segments with one audio track.
func small(change func(*ladder.Film)) ladder.Film {
	film := ladder.Film{Name: "film.mkv", Width: 384, Height: 216, Rate: 25, Seconds: 13,
		Tracks: []ladder.Track{{Language: "eng", Tag: "en", Codec: "flac", Layout: "stereo"}}}
	change(&film)
	return film
}

var (
	plain      = small(func(*ladder.Film) {})
	interlaced = small(func(f *ladder.Film) {
		f.Name, f.Interlaced, f.Width, f.Aspect, f.Tracks[0].Codec = "film.ts", true, 288, 4.0/3, "mp2"
	})
	hdr       = small(func(f *ladder.Film) { f.HDR = true })
	fast      = small(func(f *ladder.Film) { f.Name, f.Rate, f.Tracks[0].Codec = "film.mp4", 120, "aac" })
	uneven    = small(func(f *ladder.Film) { f.Rate, f.Uneven = 30, true })
	lateAudio = small(func(f *ladder.Film) { f.Tracks[0].From = 7.2 })
)

// onOneNode returns the folder of a film's ladder, and its job.
func onOneNode(t *testing.T, film ladder.Film, options string) (dir string, job httpapi.Job) {
	t.Helper()
	source, dir := film.Make(t), t.TempDir()
	simnet.Run(t, func(t *testing.T) {
		ana := nodetest.New(t, 1).Node(0).User("ana")
		job = ladder.Unpack(t, ana, ladder.Start(t, ana, source, options), dir)
	})
	if t.Failed() {
		t.FailNow()
	}
	return dir, job
}

func wantRulesKept(t *testing.T, dir string, film ladder.Film) {
	t.Helper()
	broken := ladder.Check(t, dir, film)
	for _, rule := range slices.Sorted(maps.Keys(broken)) {
		t.Errorf("%s: %q", rule, broken[rule][:min(3, len(broken[rule]))])
	}
}

func read(t *testing.T, dir, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dir, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// variants returns an attribute of each variant, sorted.
func variants(t *testing.T, dir, attribute string) (values []string) {
	t.Helper()
	for _, found := range regexp.MustCompile(`#EXT-X-STREAM-INF.*[:,]`+attribute+`="?(\w+)`).FindAllStringSubmatch(read(t, dir, "master.m3u8"), -1) {
		values = append(values, found[1])
	}
	slices.Sort(values)
	return values
}

func TestLadderKeepsTheRulesForAwkwardSources(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	for name, c := range map[string]struct {
		film    ladder.Film
		options string
		sizes   []string // nil: the node chooses
	}{
		"two languages at 23.976": {ladder.Bilingual, twoRungs, []string{"256x144", "384x216"}},
		"interlaced":              {interlaced, twoRungs, []string{"192x144", "288x216"}},
		"HDR":                     {hdr, twoRungs, nil},
		"120 frames per second":   {fast, twoRungs, nil},
		"variable frame rate":     {uneven, twoRungs, nil},
		"late audio":              {lateAudio, twoRungs, nil},
		"audio that ends early":   {small(func(f *ladder.Film) { f.Tracks[0].To = 4 }), twoRungs, nil},
		"no audio":                {small(func(f *ladder.Film) { f.Tracks = nil }), twoRungs, nil},
		"mono":                    {small(func(f *ladder.Film) { f.Tracks[0].Layout = "mono" }), twoRungs, nil},
		"portrait":                {small(func(f *ladder.Film) { f.Width, f.Height = 216, 384 }), twoRungs, []string{"144x256", "216x384"}},
		"one segment":             {small(func(f *ladder.Film) { f.Seconds = 1 }), twoRungs, nil},
		"one frame in the last":   {small(func(f *ladder.Film) { f.Seconds = 12.04 }), twoRungs, nil},
		"one expensive scene":     {small(func(f *ladder.Film) { f.Seconds, f.Noisy = 42, [2]float64{18, 24} }), `{"preset": "ultrafast"}`, nil},
		"rungs above the source":  {plain, `{"ladder": "1080p,720p,144p", "preset": "ultrafast"}`, nil},
		"default ladder":          {small(func(f *ladder.Film) { f.Width, f.Height = 640, 360 }), `{"preset": "ultrafast"}`, nil},
		"B-frames":                {plain, `{"ladder": "216p,144p"}`, nil},
		"rungs above 2,000 kb/s": {
			small(func(f *ladder.Film) { f.Width, f.Height, f.Seconds, f.Noisy = 1280, 720, 7, [2]float64{0, 7} }),
			`{"ladder": "720p,540p,360p", "preset": "ultrafast"}`, []string{"1280x720", "640x360", "960x540"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "interlaced", "HDR", "variable frame rate") // other tests in CI have the two languages
			t.Parallel()
			dir, _ := onOneNode(t, c.film, c.options)
			wantRulesKept(t, dir, c.film)
			if got := variants(t, dir, "RESOLUTION"); c.sizes != nil && !slices.Equal(got, c.sizes) {
				t.Errorf("got the rungs %v, want %v", got, c.sizes)
			}
		})
	}
}

func TestLadderKeepsTheRulesInOtherCodecs(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	for codec, entry := range map[string]string{"hevc": "hvc1", "av1": "av01", "vp9": "vp09"} {
		for name, film := range map[string]ladder.Film{codec: plain, codec + " from HDR": hdr} {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				dir, _ := onOneNode(t, film, fmt.Sprintf(`{"ladder": "216p,144p", "preset": "ultrafast", "video_codec": %q}`, codec))
				wantRulesKept(t, dir, film)
				if got := variants(t, dir, "CODECS"); !slices.Equal(got, []string{entry, entry}) {
					t.Errorf("got the codecs %v, want two rungs of %s", got, entry)
				}
			})
		}
	}
}

func TestLadderThatKeepsHDRHasSDRRungsToo(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	film := hdr
	film.Seconds = 3
	dir, _ := onOneNode(t, film, `{"ladder": "216p,144p", "preset": "ultrafast", "video_codec": "hevc", "hdr": "keep"}`)
	if got, want := variants(t, dir, "VIDEO-RANGE"), []string{"PQ", "PQ", "SDR", "SDR"}; !slices.Equal(got, want) {
		t.Errorf("got the ranges %v, want %v", got, want)
	}
	for rung, want := range map[string]string{"144p-hdr": "yuv420p10le,smpte2084", "144p": "yuv420p,bt709"} {
		got, err := exec.CommandContext(t.Context(), "ffprobe", "-v", "error", "-of", "csv=p=0", "-show_entries", "stream=pix_fmt,color_transfer",
			filepath.Join(dir, rung, "index.m3u8")).Output()
		if err != nil || !strings.Contains(string(got), want) {
			t.Errorf("%s: got %q and %v, want %s", rung, got, err, want)
		}
	}

	master := filepath.Join(dir, "master.m3u8")
	text := regexp.MustCompile(`(?m)^.*VIDEO-RANGE=PQ.*\n(\d+p-hdr/.*\n)?`).ReplaceAll(mediatest.Read(t, master), nil)
	manifest := filepath.Join(dir, "manifest.mpd")
	sets := regexp.MustCompile(`(?s)<AdaptationSet id="2".*?</AdaptationSet>`).ReplaceAll(mediatest.Read(t, manifest), nil)
	if err := errors.Join(os.WriteFile(master, text, 0o600), os.WriteFile(manifest, sets, 0o600),
		os.RemoveAll(filepath.Join(dir, "216p-hdr")), os.RemoveAll(filepath.Join(dir, "144p-hdr"))); err != nil {
		t.Fatal(err)
	}
	wantRulesKept(t, dir, film) // for the rungs in SDR
}
