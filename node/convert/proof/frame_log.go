package proof

import (
	"bytes"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A frameLog reads what FFmpeg logs while it compares two videos. It keeps 26 bytes for each frame.
type frameLog struct {
	in, out frames
	scores  []float64
	damaged bool   // a decoder has logged an error
	late    bool   // the original has a track that its start does not show
	tag     string // the name of one that a frame of the original has
	partial []byte // line without its end
	cut     string // the start of a line of showinfo that a [skippedUnit] has interrupted

	hidesDynamic bool // see [isHiddenBy]
	seeks        bool // the original is decoded from a keyframe, and only errors before its first logged frame can come from that
}

// frames describes the frames of one video.
type frames struct {
	times    []float64 // seconds
	fields   []byte    // progressive, or the field that comes first
	traits   map[string]string
	sideData map[string]bool // kinds

	most int     // frames that are described; 0: all
	full bool    // a further one has begun
	next float64 // its time
}

const (
	leadIn      = 16   // frames
	longestLine = 4096 // bytes that are kept of one
	progressive = 'P'
	changing    = "changing" // the value of a trait that is not the same in all frames

	pixelFormat = "pixel format"
	frameSize   = "frame size"
	pixelShape  = "pixel aspect ratio"
)

var (
	infoLine   = regexp.MustCompile(`^\[(?:showinfo@)?(original|result) @ \w+\] \[(?:info|warning)\] +(.*)`)
	frameText  = regexp.MustCompile(`^n: *\d+ pts: *(-?\d{1,15}) .* fmt:(\w+) .*sar:(\S+) s:(\w+) i:([PTB]) `)
	colourText = regexp.MustCompile(`color_space:(\S+) color_primaries:(\S+) color_trc:(\S+)`)
	sideText   = regexp.MustCompile(`^side data - ([^:(]{1,80})`)
	scoreLine  = regexp.MustCompile(`^\[Parsed_metadata_\d+ @ \w+\] \[info\] lavfi\.ssim\.All=(-?\d\.\d+)`)
	errorLine  = regexp.MustCompile(`^(\[[^\]]+\] )*\[(error|fatal)\] `)
	tagLine    = regexp.MustCompile(`^\[(?:metadata@)?tags @ \w+\] \[info\] ([^=]{1,80})=`)
	lateLine   = regexp.MustCompile(`New \w+ stream .*at pos:`)
	// skippedUnit matches what HEVC's decoder logs for each unit of an enhancement layer. It may do so while showinfo, which writes
	// a line in pieces, is in the middle of one. The rest of that line then has a prefix of its own.
	skippedUnit = regexp.MustCompile(`Skipping NAL unit \d+\r?\n$`)
	infoPrefix  = regexp.MustCompile(`^\[(?:showinfo@)?(?:original|result) @ \w+\] \[\w+\] `)
	// leadInLine matches the errors for frames that refer to others before the start of a recording, which no player can show.
	leadInLine = regexp.MustCompile(`Invalid frame dimensions|mmco: unref|non-existing [PS]PS|PPS id out of range|decode_slice_header|no frame!|` +
		`co located POCs|[Rr]eference picture|Could not find ref|Error while decoding stream|Error submitting packet`)

	// encodersOwn matches the side data that describes only how the frames were encoded. Rotation is applied to them.
	encodersOwn = regexp.MustCompile(`(?i)user data unregistered|pan.?scan|gop timecode|display.?matrix|^(afd|active format).*value of 8\b`)
	// encodersUUID matches the marks of the user data in which x264, x265 and VideoToolbox name themselves.
	encodersUUID = regexp.MustCompile(`^(dc45e9bd|2ca2de09|47564adc|b9edb930)-`)
)

// Write implements [io.Writer].
func (l *frameLog) Write(p []byte) (int, error) {
	for line := range bytes.Lines(p) {
		l.partial = append(l.partial, line[:min(len(line), longestLine-len(l.partial))]...)
		if line[len(line)-1] == '\n' {
			l.read(l.mend(string(l.partial)))
			l.partial = l.partial[:0]
		}
	}
	return len(p), nil
}

// mend joins the pieces of an interrupted line. It returns nothing until it has the last.
func (l *frameLog) mend(line string) string {
	prefix := infoPrefix.FindString(line)
	if prefix == "" {
		return line
	}
	if l.cut != "" {
		line, l.cut = l.cut+line[len(prefix):], ""
	}
	if strings.Contains(line, "Skipping NAL") && len(line) < longestLine {
		if at := skippedUnit.FindStringIndex(line); at != nil {
			line, l.cut = "", line[:at[0]]
		}
	}
	return line
}

func (l *frameLog) read(line string) {
	l.late = l.late || strings.Contains(line, "New ") && lateLine.MatchString(line)
	if m := infoLine.FindStringSubmatch(line); m != nil && m[1] == "original" {
		l.in.read(m[2])
	} else if m != nil {
		l.out.read(m[2])
	} else if m := scoreLine.FindStringSubmatch(line); m != nil {
		score, _ := strconv.ParseFloat(m[1], 64) // the pattern has checked it
		l.scores = append(l.scores, score)
	} else if m := tagLine.FindStringSubmatch(line); m != nil && m[1] != "timecode" {
		l.tag = m[1]
	} else if errorLine.MatchString(line) && !strings.Contains(line, "not on whitelist") {
		afterStart := len(l.in.times) >= leadIn || (l.seeks && len(l.in.times) > 0)
		l.damaged = l.damaged || afterStart || !leadInLine.MatchString(line)
	}
}

func (f *frames) read(text string) {
	if f.traits == nil {
		f.traits, f.sideData = map[string]string{}, map[string]bool{}
	}
	m := frameText.FindStringSubmatch(text)
	if f.full {
		return
	}
	if m != nil {
		micros, _ := strconv.ParseFloat(m[1], 64) // the pattern has checked it
		if f.most != 0 && len(f.times) == f.most {
			f.full, f.next = true, micros/1e6
			return
		}
		f.times, f.fields = append(f.times, micros/1e6), append(f.fields, m[5][0])
		f.note(m[2:], pixelFormat, pixelShape, frameSize)
	} else if m := colourText.FindStringSubmatch(text); m != nil {
		f.note(m[1:], "colour matrix", "colour gamut", "transfer curve")
	} else if _, uuid, ok := strings.Cut(text, "UUID="); ok && !encodersUUID.MatchString(uuid) {
		f.sideData["of the camera "+uuid[:min(len(uuid), 8)]] = true
	} else if m := sideText.FindStringSubmatch(text); m != nil && !encodersOwn.MatchString(text[len("side data - "):]) {
		f.sideData[strings.TrimSpace(m[1])] = true
	}
}

// timesWithEnd returns the times for [visual.Meter.Worst]. left is the seconds from the first frame to the end of the video, as
// its header has them. That is only exact enough to show that the last frame stays for long.
func (f *frames) timesWithEnd(left float64) []float64 {
	const clearly = 0.5 // seconds
	switch end := f.times[0] + left; {
	case f.full:
		return append(slices.Clip(f.times), f.next)
	case end > f.times[len(f.times)-1]+clearly:
		return append(slices.Clip(f.times), end)
	}
	return f.times
}

// note records the values of some traits.
func (f *frames) note(values []string, names ...string) {
	for i, name := range names {
		if before, seen := f.traits[name]; !seen {
			f.traits[name] = values[i]
		} else if before != values[i] {
			f.traits[name] = changing
		}
	}
}
