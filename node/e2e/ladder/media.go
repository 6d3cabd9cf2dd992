package ladder

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mp4"
)

// A stream is what FFmpeg finds in an initialization section with its segments.
type stream struct {
	Type       string `json:"codec_type"`
	Codec      string `json:"codec_name"`
	Tag        string `json:"codec_tag_string"`
	Profile    string `json:"profile"`
	Level      int    `json:"level"`
	Width      int    `json:"width"`
	Height     int    `json:"height"`
	Aspect     string `json:"sample_aspect_ratio"`
	Pixels     string `json:"pix_fmt"`
	FieldOrder string `json:"field_order"`
	Transfer   string `json:"color_transfer"`
	Primaries  string `json:"color_primaries"`
	Channels   int    `json:"channels"`
	SampleRate int    `json:"sample_rate,string"`
	TimeBase   string `json:"time_base"`

	late       float64  // seconds that FFmpeg has added to all times; see [stream.undoShift]
	packets    []packet // by time
	frames     []frame
	beeps      []beep
	complaints string // of the decoder
}

type packet struct {
	Time  float64 `json:"pts_time,string"`
	Pos   int     `json:"pos,string"`
	Size  int     `json:"size,string"`
	Flags string  `json:"flags"`
}

func (p packet) isKey() bool { return strings.HasPrefix(p.Flags, "K") }

// A frame is a decoded picture of a [Film].
type frame struct {
	time, clock float64
	white       uint8   // of the clock, unless that shows 0
	comb        float64 // mean difference between two neighbouring lines of the stripes
}

type beep struct{ time, pitch float64 }

// step returns the shortest usual time between two packets.
func (s *stream) step() float64 {
	steps := []float64{math.Inf(1)}
	for i := 1; i < len(s.packets); i++ {
		steps = append(steps, s.packets[i].Time-s.packets[i-1].Time)
	}
	slices.Sort(steps)
	return steps[len(steps)/4]
}

// measured has the streams by the hash of their bytes and options, since tests check many variations of one ladder.
var measured sync.Map

// measure probes and decodes a fragmented MP4 with one stream. The options are those of FFmpeg's input.
func measure(t testing.TB, data []byte, options ...string) (*stream, error) {
	key := fmt.Sprint(sha256.Sum256(data), options)
	if known, ok := measured.Load(key); ok {
		return known.(*stream), nil
	}
	path := t.TempDir() + "/stream.mp4"
	if err := os.WriteFile(path, data, 0o600); err != nil {
		return nil, err
	}
	s, err := probe(t.Context(), path)
	if err != nil {
		return nil, err
	}

	input := slices.Concat([]string{"-hide_banner", "-nostats", "-v", "level+info", "-threads", "1", "-copyts"}, options, []string{"-i", path})
	if s.Type == "video" {
		s.watch(t, input)
		s.undoShift(data)
	} else {
		s.listen(t, input)
	}
	measured.Store(key, s)
	return s, nil
}

// undoShift gives packets and frames the times that the file and browsers have for them. FFmpeg adds the most negative composition offset.
func (s *stream) undoShift(data []byte) {
	fragments, _ := mp4.ParseFragmented(data)
	for _, sample := range fragments.Samples {
		s.late = max(s.late, -float64(sample.Delay)/number(strings.TrimPrefix(s.TimeBase, "1/")))
	}
	for i := range s.packets {
		s.packets[i].Time -= s.late
	}
	for i := range s.frames {
		s.frames[i].time -= s.late
	}
}

func probe(ctx context.Context, path string) (*stream, error) {
	var found struct {
		Streams []*stream
		Packets []packet
	}
	out, err := exec.CommandContext(ctx, "ffprobe", "-v", "error", "-of", "json", "-show_entries", "stream:packet=pts_time,pos,size,flags", path).Output()
	if err == nil {
		err = json.Unmarshal(out, &found)
	}
	if err != nil {
		return nil, fmt.Errorf("ffprobe: %w", err)
	}
	if len(found.Streams) != 1 || len(found.Packets) == 0 {
		return nil, fmt.Errorf("got %d streams with %d packets, want one stream", len(found.Streams), len(found.Packets))
	}
	s := found.Streams[0]
	s.packets = slices.SortedFunc(slices.Values(found.Packets), func(a, b packet) int { return cmp.Compare(a.Time, b.Time) })
	return s, nil
}

var (
	complaintPattern = regexp.MustCompile(`\[(error|fatal)\].*`)
	frameTimePattern = regexp.MustCompile(`pts_time:(\S+)`)
)

// decode runs FFmpeg, and returns its output and its log.
func (s *stream) decode(t testing.TB, args ...string) (out []byte, log string) {
	var said strings.Builder
	cmd := ffmpegtest.Command(t, args...)
	cmd.Stderr = &said
	out, err := cmd.Output()
	s.complaints = complaintPattern.FindString(said.String())
	if err != nil {
		s.complaints += " " + err.Error()
	}
	return out, said.String()
}

// watch reads the upper half of each frame. It keeps all lines, because scaling them would blend the fields.
func (s *stream) watch(t testing.TB, input []string) {
	const width = 4 * clockBits
	height := s.Height / 4 * 2
	filters := fmt.Sprintf("crop=iw:%d:0:0,scale=%d:ih:flags=neighbor,format=gray,showinfo=checksum=0", height, width)
	out, log := s.decode(t, append(input, "-vf", filters, ffmpeg.FPSModeFlag, "passthrough", "-enc_time_base", "1:90000", "-f", "rawvideo", "-")...)
	times := frameTimePattern.FindAllStringSubmatch(log, -1)
	for i := range min(len(times), len(out)/(width*height)) {
		line := func(y int) []byte { return out[(i*height+y)*width:][:width] }
		clock, upper, lower := line(height/4), line(height*3/4), line(height*3/4+1)
		f := frame{time: number(times[i][1]), white: slices.Max(clock), clock: readClock(func(x float64) uint8 { return clock[int(x*width)] })}
		for x := range width {
			f.comb += math.Abs(float64(upper[x])-float64(lower[x])) / width
		}
		s.frames = append(s.frames, f)
	}
}

// listen finds the beeps.
func (s *stream) listen(t testing.TB, input []string) {
	const rate, loud, window = 16000, 2000, 800 // the window is half a beep
	out, _ := s.decode(t, append(input, "-af", fmt.Sprintf("aresample=%d:async=1:first_pts=0", rate), "-ac", "1", "-f", "s16le", "-")...)
	samples := make([]int16, len(out)/2)
	binary.Read(bytes.NewReader(out), binary.LittleEndian, samples) // it has as many bytes
	for i := 0; i+window < len(samples); i++ {
		if samples[i] < loud {
			continue
		}
		crossings := 0
		for j := i; j < i+window; j++ {
			if samples[j] < 0 && samples[j+1] >= 0 {
				crossings++
			}
		}
		s.beeps = append(s.beeps, beep{float64(i) / rate, float64(crossings) * rate / window})
		i += rate / 4
	}
}
