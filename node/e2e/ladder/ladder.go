// Package ladder checks a folder of HLS and DASH against Apple's HLS authoring rules, and against the [Film] from which it was made.
//
// It shares no code with what makes ladders: it parses the playlists and the manifest itself, and asks FFmpeg about the media.
// Only tests use it, and it starts ffprobe itself so that a fault of package ffmpeg cannot hide one of a ladder.
package ladder

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"testing"
)

// A Rule is one thing that a ladder must fulfil.
type Rule struct {
	Name  string // starts with Apple's numbers, if it is theirs
	check func(*inspection)
}

// Complete is the rule that all files exist, have relative addresses and can be parsed. If it is broken, no other is checked.
const Complete = "complete folder"

// Rules lists the other rules.
var Rules = []Rule{
	{"1.5, 1.10 avc1 or hvc1 in fragmented MP4", (*inspection).sampleEntries},
	{"1.13 an IDR frame every 2 s", (*inspection).keyframeInterval},
	{"1.14 deinterlaced", (*inspection).deinterlaced},
	{"1.19 at most 60 frames per second", (*inspection).frameRateLimit},
	{"1.24 SDR", (*inspection).standardRange},
	{"1.26 AVERAGE-BANDWIDTH within 10 %", (*inspection).averageBandwidth},
	{"1.27 BANDWIDTH within 10 %", (*inspection).peakBandwidth},
	{"1.30 peak at most twice the average", (*inspection).peakLimit},
	{"1.32 the variant nearest 2,000 kb/s first", (*inspection).defaultVariant},
	{"2.3 stereo AAC", (*inspection).stereoAAC},
	{"5.3 WebVTT with a timestamp map", (*inspection).timestampMaps},
	{"5.5 subtitles for the whole length", (*inspection).subtitleLength},
	{"6.1 I-frame playlists", (*inspection).iFramePlaylists},
	{"7.4 an IDR frame starts each segment", (*inspection).segmentStarts},
	{"7.5, 7.6 segments of 6 s", (*inspection).segmentLength},
	{"7.7 at most 0.5 s above the target", (*inspection).segmentLimit},
	{"8.1 EXTINF equals the media", (*inspection).declaredDurations},
	{"8.2 one target duration", (*inspection).sameTarget},
	{"8.3 one length for audio and video", (*inspection).sameLength},
	{"8.6 finished playlists", (*inspection).finishedPlaylists},
	{"8.10 languages", (*inspection).languages},
	{"9.1 CODECS", (*inspection).codecs},
	{"9.2 RESOLUTION", (*inspection).resolution},
	{"9.11 independent segments", (*inspection).independentSegments},
	{"9.15 FRAME-RATE", (*inspection).frameRate},
	{"the same frames in all rungs", (*inspection).sameFrames},
	{"every frame at its time", (*inspection).everyFrame},
	{"never upscaled or distorted", (*inspection).size},
	{"audio without gaps", (*inspection).gaplessAudio},
	{"audio in sync", (*inspection).audioSync},
	{"DASH names the same files", (*inspection).sameInDASH},
	{"poster and thumbnails", (*inspection).pictures},
}

// Check returns the findings by the name of the rule that they break.
func Check(t testing.TB, dir string, film Film) map[string][]string {
	in := &inspection{t: t, folder: os.DirFS(dir), film: film}
	if err := in.read(); err != nil {
		return map[string][]string{Complete: {err.Error()}}
	}
	broken := map[string][]string{}
	for _, rule := range Rules {
		in.findings = nil
		rule.check(in)
		if len(in.findings) > 0 {
			broken[rule.Name] = in.findings
		}
	}
	return broken
}

// An inspection is a folder that has been read.
type inspection struct {
	t      testing.TB
	folder fs.FS
	film   Film

	master                  *playlist
	rungs, audio, subtitles []*rendition // in the order of master
	findings                []string     // of the current rule
}

// A rendition is a media playlist, with its entry in the master playlist. Subtitles have no stream.
type rendition struct {
	*playlist
	*stream
	declared map[string]string
	header   []byte // the initialization section
	joined   []byte // that and all segments
}

// require adds a finding unless ok.
func (in *inspection) require(ok bool, format string, args ...any) bool {
	if !ok {
		in.findings = append(in.findings, fmt.Sprintf(format, args...))
	}
	return ok
}

func (in *inspection) read() (err error) {
	if in.master, err = readPlaylist(in.folder, "master.m3u8"); err != nil {
		return err
	}
	lists := map[string]*[]*rendition{"": &in.rungs, "AUDIO": &in.audio, "SUBTITLES": &in.subtitles}
	for _, entry := range append(in.master.all("EXT-X-STREAM-INF"), in.master.all("EXT-X-MEDIA")...) {
		kind := entry.attributes["TYPE"]
		r, err := in.readRendition(entry)
		if err == nil && kind != "SUBTITLES" {
			err = in.readMedia(r)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", entry.file, err)
		}
		if lists[kind] == nil {
			return fmt.Errorf("%s has the unknown type %s", entry.file, kind)
		}
		*lists[kind] = append(*lists[kind], r)
	}
	if len(in.rungs) == 0 {
		return errors.New("the master playlist has no variant")
	}
	return nil
}

func (in *inspection) readRendition(entry tag) (*rendition, error) {
	list, err := readPlaylist(in.folder, entry.file)
	if err != nil {
		return nil, err
	}
	if len(list.segments) == 0 {
		return nil, errors.New("it has no segments")
	}
	return &rendition{playlist: list, declared: entry.attributes}, nil
}

func (in *inspection) readMedia(r *rendition) (err error) {
	if r.header, err = fs.ReadFile(in.folder, r.init); err != nil {
		return fmt.Errorf("EXT-X-MAP: %w", err)
	}
	r.joined = slices.Clone(r.header)
	for _, s := range r.segments {
		r.joined = append(r.joined, s.data...)
	}
	if r.stream, err = measure(in.t, r.joined); err != nil {
		return err
	}
	if r.complaints != "" {
		return fmt.Errorf("the decoder says: %s", r.complaints)
	}
	if r.Type == "video" && len(r.frames) != len(r.packets) {
		return fmt.Errorf("got %d frames of %d packets", len(r.frames), len(r.packets))
	}
	for i, s := range r.segments {
		if len(r.packetsOf(i)) == 0 {
			return fmt.Errorf("%s is empty", s.file)
		}
	}
	return nil
}

// media returns the rungs and the audio.
func (in *inspection) media() []*rendition { return slices.Concat(in.rungs, in.audio) }

// audioOf returns the audio that plays with a rung.
func (in *inspection) audioOf(rung *rendition) []*rendition {
	return slices.DeleteFunc(slices.Clone(in.audio), func(a *rendition) bool { return a.declared["GROUP-ID"] != rung.declared["AUDIO"] })
}

// position returns where a segment starts in joined.
func (r *rendition) position(index int) int {
	at := len(r.header)
	for _, s := range r.segments[:index] {
		at += len(s.data)
	}
	return at
}

// packetsOf returns the packets of a segment, by time.
func (r *rendition) packetsOf(index int) []packet {
	from, to := r.position(index), r.position(index+1)
	return slices.DeleteFunc(slices.Clone(r.packets), func(p packet) bool { return p.Pos < from || p.Pos >= to })
}

func (r *rendition) isIDR(p packet) bool {
	return p.isKey() && isIDR(r.Codec, r.joined[p.Pos:p.Pos+p.Size])
}

// keys returns the IDR frames.
func (r *rendition) keys() []packet {
	return slices.DeleteFunc(slices.Clone(r.packets), func(p packet) bool { return !r.isIDR(p) })
}

// longestStep returns how long a frame or packet of a rendition may last.
func (in *inspection) longestStep(r *rendition) float64 {
	if in.film.Uneven && r.Type == "video" {
		return 3 / in.film.Rate
	}
	return r.step()
}

func near(a, b, tolerance float64) bool { return a-b <= tolerance && b-a <= tolerance }
