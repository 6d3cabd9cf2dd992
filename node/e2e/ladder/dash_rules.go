package ladder

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"
)

// A manifest is the part of ISO/IEC 23009-1 that a finished film with timelines needs.
type manifest struct {
	XMLName  xml.Name `xml:"urn:mpeg:dash:schema:mpd:2011 MPD"`
	Type     string   `xml:"type,attr"`
	Duration string   `xml:"mediaPresentationDuration,attr"`
	Sets     []struct {
		representation
		Language        string           `xml:"lang,attr"`
		Representations []representation `xml:"Representation"`
	} `xml:"Period>AdaptationSet"`
}

type representation struct {
	ID        string    `xml:"id,attr"`
	Codecs    string    `xml:"codecs,attr"`
	Width     int       `xml:"width,attr"`
	Height    int       `xml:"height,attr"`
	Aspect    string    `xml:"sar,attr"`
	Bandwidth float64   `xml:"bandwidth,attr"`
	BaseURL   string    `xml:"BaseURL"`
	Template  *template `xml:"SegmentTemplate"`
}

type template struct {
	Init      string  `xml:"initialization,attr"`
	Media     string  `xml:"media,attr"`
	First     string  `xml:"startNumber,attr"`
	Timescale float64 `xml:"timescale,attr"`
	Offset    float64 `xml:"presentationTimeOffset,attr"`
	Timeline  []struct {
		Start   *float64 `xml:"t,attr"`
		Length  float64  `xml:"d,attr"`
		Repeats int      `xml:"r,attr"`
	} `xml:"SegmentTimeline>S"`
}

// files returns the initialization section and the segments, with the times that their media should have.
func (r representation) files() (init string, segments []segment) {
	if r.Template == nil {
		return "", []segment{{file: r.BaseURL}}
	}
	t, at := r.Template, 0.0
	name := func(pattern string) string {
		n := int(number(cmp.Or(t.First, "1"))) + len(segments)
		return r.BaseURL + strings.NewReplacer("$RepresentationID$", r.ID, "$Number$", fmt.Sprint(n)).Replace(pattern)
	}
	for _, s := range t.Timeline {
		at = *cmp.Or(s.Start, &at)
		for range s.Repeats + 1 {
			scale := cmp.Or(t.Timescale, 1)
			segments = append(segments, segment{file: name(t.Media), start: at / scale, seconds: s.Length / scale})
			at += s.Length
		}
	}
	return name(t.Init), segments
}

func (in *inspection) sameInDASH() {
	var m manifest
	text, err := fs.ReadFile(in.folder, "manifest.mpd")
	if err == nil {
		err = xml.Unmarshal(text, &m)
	}
	if !in.require(err == nil, "manifest.mpd: %v", err) {
		return
	}
	in.require(cmp.Or(m.Type, "static") == "static", "the manifest has the type %s", m.Type)
	length, _ := time.ParseDuration(strings.ToLower(strings.TrimPrefix(m.Duration, "PT"))) // 0 if it is none
	in.require(near(length.Seconds(), in.rungs[0].seconds(), 0.1), "the manifest lasts %s, but the film %.3f s", m.Duration, in.rungs[0].seconds())

	missing := slices.Concat(in.media(), in.subtitles)
	for _, set := range m.Sets {
		for _, r := range set.Representations {
			r.Template, r.Codecs = cmp.Or(r.Template, set.Template), cmp.Or(r.Codecs, set.Codecs)
			r.Aspect = cmp.Or(r.Aspect, set.Aspect)
			init, segments := r.files()
			if r.Template != nil && strings.HasSuffix(r.Template.Media, ".jpg") {
				continue // HLS has no playlist of thumbnails
			}
			i := slices.IndexFunc(missing, func(hls *rendition) bool {
				return hls.init == init && slices.EqualFunc(hls.segments, segments, func(a, b segment) bool { return a.file == b.file })
			})
			if !in.require(i >= 0, "no playlist has the %d segments of the representation %s", len(segments), r.ID) {
				continue
			}
			hls := missing[i]
			missing = slices.Delete(missing, i, i+1)
			in.require(set.Language == hls.declared["LANGUAGE"], "%s has the language %q in DASH", hls.name, set.Language)
			if hls.stream != nil {
				in.sameRepresentation(r, segments, hls)
			}
		}
	}
	for _, r := range missing {
		in.require(false, "the manifest lacks %s", r.name)
	}
}

func (in *inspection) sameRepresentation(r representation, segments []segment, hls *rendition) {
	in.require(namesCodec(r.Codecs, codecString(hls.stream, hls.header)), "%s has the codec %q in DASH", hls.name, r.Codecs)
	in.require(r.Width == hls.Width && r.Height == hls.Height, "%s has %dx%d in DASH", hls.name, r.Width, r.Height)
	in.require(near(pixelAspect(r.Aspect), pixelAspect(hls.Aspect), 0.02), "%s has pixels of %s, but of %q in DASH", hls.name, hls.Aspect, r.Aspect)
	in.require(near(r.Bandwidth, hls.peak(), hls.peak()/10), "%s has a peak of %.0f b/s, but %.0f in DASH", hls.name, hls.peak(), r.Bandwidth)
	zero := r.Template.Offset / cmp.Or(r.Template.Timescale, 1)
	in.require(near(zero, in.rungs[0].packets[0].Time, rounding), "DASH plays %s from %.3f s, which is not the first frame", hls.name, zero)
	for i, s := range segments {
		start := hls.packetsOf(i)[0].Time
		in.require(near(s.start, start, hls.step()+rounding), "%s starts at %.3f s, but at %.3f in DASH", s.file, start, s.start)
		in.require(near(s.seconds, hls.segments[i].seconds, rounding), "%s lasts %.3f s, but %.3f in DASH", s.file, hls.segments[i].seconds, s.seconds)
	}
}
