package plan

import (
	"slices"
	"testing"

	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/media"
)

func TestCostsAreLearnedByClass(t *testing.T) {
	info, _ := plantest.Feature720(100)
	song := media.Info{Container: media.MP3, Kind: media.Audio, Duration: 318,
		Streams: []media.Stream{{Type: "audio", Codec: "mp3", Channels: 2, SampleRate: 44100}}}
	classes := map[string]bool{}
	for _, f := range spec.Formats() {
		codecs := []spec.VideoCodec{{}}
		if f.Kind == media.Video {
			codecs = f.VideoCodecs
		}
		for _, c := range codecs {
			o := spec.Options{VideoCodec: c.Name, Copy: spec.CopyNever}
			class := spectest.To(f.Name, o).CostClass()
			if class == "" {
				t.Errorf("%s %s has no class", f.Name, c.Name)
			}
			classes[class] = true
			in := info
			if f.Kind == media.Audio {
				in = song
			}
			guess, units := New(spectest.To(f.Name, o), in).Cost(0), New(spectest.To(f.Name, o), in).Units()
			if guess <= 0 || units <= 0 {
				t.Errorf("%s: %.1f s for %d units, want guess more than 0 and units more than 0", class, guess, units)
			}
			if a, b := New(spectest.To(f.Name, o), in).Cost(1000), New(spectest.To(f.Name, o), in).Cost(2000); b-a < 0.9*1000*float64(units)/1e9 {
				t.Errorf("%s: what is learned does not count: %.3f, %.3f", class, a, b)
			}
		}
	}
	if len(classes) < 10 || spectest.To("mp4", spec.Options{Preset: "slow"}).CostClass() == spectest.To("mp4", spec.Options{}).CostClass() {
		t.Errorf("classes %v", classes)
	}
	if slow, fast := New(spectest.To("mp4", spec.Options{Preset: "veryslow"}), info).Cost(0),
		New(spectest.To("mp4", spec.Options{Preset: "ultrafast"}), info).Cost(0); slow < 5*fast {
		t.Errorf("veryslow %.1f s, ultrafast %.1f s, want slow at least %v", slow, fast, 5*fast)
	}
	if got := New(spectest.To("mp4", spec.Options{}), info).Video.SegmentUnits((media.Segment{From: 10, To: 20})); got != 10*1280*720 {
		t.Errorf("got %d, want %v", got, 10*1280*720)
	}
	for _, p := range spec.Presets {
		for _, c := range []spec.VideoCodec{spec.X264, spec.X265, spec.VP8, spec.VP9} {
			if rates[c.Name+" "+p] == 0 {
				t.Errorf("no rate of %s %s", c.Name, p)
			}
		}
	}
}

func TestUnitsCountWhatIsEncoded(t *testing.T) {
	info, _ := plantest.Feature720(100)
	good := info
	good.Streams = slices.Clone(info.Streams)
	good.Streams[0].PixFmt, good.Streams[1].Profile = "yuv420p", "LC"
	song := media.Info{Container: media.WAV, Kind: media.Audio, Duration: 1,
		Streams: []media.Stream{{Type: "audio", Codec: "pcm_s16le", Channels: 2, SampleRate: 44100}}}
	for _, row := range []struct {
		name   string
		info   media.Info
		format string
		o      spec.Options
		want   int64
	}{
		{"a film", info, "mp4", spec.Options{}, 2500 * 1280 * 720},
		{"a smaller one", info, "mp4", spec.Options{Resolution: "360p"}, 2500 * 640 * 360},
		{"slower", info, "mp4", spec.Options{FPS: 5}, 500 * 1280 * 720},
		{"a part", info, "mp4", spec.Options{From: 10, To: 20}, 250 * 1280 * 720},
		{"a copied film", good, "mp4", spec.Options{}, 0},
		{"a song", song, "mp3", spec.Options{}, 1000},
		{"a copied song", song, "wav", spec.Options{}, 0},
		{"the sound of a film", info, "mp3", spec.Options{To: 2}, 2000},
	} {
		if got := New(spectest.To(row.format, row.o), row.info).Units(); got != row.want {
			t.Errorf("%s: %d, want %d", row.name, got, row.want)
		}
	}
	if got := New(spectest.To("mp4", spec.Options{Resolution: "360p"}), info).Video.SegmentUnits((media.Segment{From: 0, To: 2500})); got != 2500*640*360 {
		t.Errorf("a segment: %d, want %v", got, 2500*640*360)
	}
	if cost := New(spectest.To("mp4", spec.Options{}), good).Cost(0); cost > 0.5 {
		t.Errorf("a remux costs %.1f s, want at most 0.5", cost)
	}
	if a, b := spectest.To("mp4", spec.Options{SizeMB: 1}).CostClass(), spectest.To("mp4", spec.Options{}).CostClass(); a == b {
		t.Errorf("two passes are of the class %s, want other than %q", a, b)
	}
}

func TestCostClassSetsApartFastAV1In4K(t *testing.T) {
	for _, row := range []struct {
		preset        string
		width, height int
		want          string
	}{{"10", 3840, 1600, "libsvtav1 10 large"}, {"10", 2560, 1440, "libsvtav1 10"}, {"fast", 3840, 2160, "libsvtav1 fast"}} {
		p := Plan{Request: spectest.To("mp4", spec.Options{VideoCodec: spec.SVTAV1.Name, Preset: row.preset})}
		p.Video.VideoSettings = p.Request.Video
		p.Video.Out.Width, p.Video.Out.Height = row.width, row.height
		if got := p.CostClass(); got != row.want {
			t.Errorf("got %q, want %q", got, row.want)
		}
	}
}
