package plan

import (
	"slices"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/media"
)

func videoIn(c media.Container, film media.Stream) media.Info {
	film.Type, film.Width, film.PixFmt = "video", 720, "yuv420p"
	return media.Info{Container: c, Kind: media.Video, Duration: 60, Streams: []media.Stream{film}}
}

func TestScanTypeIsSampledOnlyWhereFieldsAreLikely(t *testing.T) {
	for name, row := range map[string]struct {
		in   media.Info
		o    spec.Options
		want bool
	}{
		"a DVD":              {videoIn(media.MPEGPS, media.Stream{Codec: "mpeg2video", Height: 480, FPS: 31.2}), spec.Options{}, true},
		"a broadcast":        {videoIn(media.MPEGTS, media.Stream{Codec: "h264", Height: 540, FPS: 25}), spec.Options{}, true},
		"a broadcast in MKV": {videoIn(media.Matroska, media.Stream{Codec: "h264", Height: 1080, FPS: 29.97}), spec.Options{CRF: new(20)}, true},
		"the same, copied":   {videoIn(media.Matroska, media.Stream{Codec: "h264", Height: 1080, FPS: 29.97}), spec.Options{}, false},
		"a Blu-ray":          {videoIn(media.Matroska, media.Stream{Codec: "h264", Height: 1080, FPS: 23.976}), spec.Options{CRF: new(20)}, false},
		"a phone":            {videoIn(media.MOV, media.Stream{Codec: "h264", Height: 1080, FPS: 29.97}), spec.Options{CRF: new(20)}, false},
		"a DVD that keeps its fields": {videoIn(media.MPEGPS, media.Stream{Codec: "mpeg2video", Height: 576, FPS: 25}),
			spec.Options{Deinterlace: spec.DeinterlaceNever}, false},
		"a DVD of a chosen type": {videoIn(media.MPEGPS, media.Stream{Codec: "mpeg2video", Height: 576, FPS: 25}), spec.Options{ScanType: spec.Mixed}, false},
	} {
		if got := New(spectest.To("mkv", row.o), row.in).Survey().NeedsScanType(); got != row.want {
			t.Errorf("%s: got %v, want %v", name, got, row.want)
		}
	}
}

func TestScanTypeFollowsMostSamples(t *testing.T) {
	times := func(n int, s Scan, more ...Scan) []Scan { return append(slices.Repeat([]Scan{s}, n), more...) }
	for name, row := range map[string]struct {
		scans    []Scan
		has, fps float64
		want     string
	}{
		"progressive":           {times(5, scanProgressive, scanStill), 25, 0, ""},
		"a tape":                {times(5, scanBottomFirst, scanStill, scanInterlaced), 25, 0, spec.BottomFieldFirst},
		"a still pattern":       {times(5, scanStriped), 25, 0, ""},
		"the same, at 50":       {times(5, scanStriped), 25, 50, spec.Interlaced},
		"an edited tape":        {times(5, scanBottomFirst, scanTopFirst), 25, 0, spec.Interlaced},
		"a film with adverts":   {times(9, scanProgressive, scanTopFirst), 25, 0, spec.Mixed},
		"mostly still":          {times(9, scanStill, scanTopFirst), 25, 0, spec.Mixed},
		"a film with a logo":    {times(9, scanSoftTelecine, scanHardTelecine, scanTopFirst), 29.97, 0, spec.Telecine},
		"slides with a logo":    {times(7, scanStill, scanHardTelecine), 29.97, 0, spec.Mixed},
		"film and video":        {times(3, scanHardTelecine, scanTopFirst, scanProgressive), 29.97, 0, spec.Mixed},
		"the same, as a film":   {times(3, scanHardTelecine, scanTopFirst, scanProgressive), 29.97, 23.976, spec.Telecine},
		"PAL is never telecine": {times(3, scanHardTelecine), 25, 0, spec.Mixed},
	} {
		in := videoIn(media.MPEGPS, media.Stream{Codec: "mpeg2video", Height: 480, FPS: row.has})
		if got := New(spectest.To("mkv", spec.Options{FPS: row.fps}), in).Survey().WithScans(row.scans).Options.ScanType; got != row.want {
			t.Errorf("%s: got %q, want %q", name, got, row.want)
		}
	}
}

func TestScanTypeTelecineIsRefusedForPAL(t *testing.T) {
	pal := videoIn(media.MPEGPS, media.Stream{Codec: "mpeg2video", Height: 576, FPS: 25})
	err := New(spectest.To("mkv", spec.Options{ScanType: spec.Telecine}), pal).Check()
	if told, ok := err.(*spec.OptionError); !ok || told.Field != "options.scan_type" {
		t.Errorf("got %v, want an error about the option", err)
	}
}
