package proof

import (
	"bufio"
	"cmp"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"malla/node/ffmpeg"
)

// A mark is the time at which a byte of a track is played. Containers cut tracks into different packets, but have the same bytes.
type mark struct {
	offset  int64
	seconds float64
}

// audioStep is the distance between the marks of audio in bytes: a quarter of a second at 128 kbit/s.
const audioStep = 4096

// addMarks adds the marks of the packet that begins at first.
func (p pair) addMarks(all []mark, first mark, size int64, seconds float64) []mark {
	if p.isText() {
		return append(all, first, mark{first.offset + size - 1, first.seconds + seconds})
	}
	if p.in.Type != "audio" {
		return append(all, first)
	}
	if !strings.HasPrefix(p.in.Codec, "pcm_") && p.in.Codec == p.out.Codec { // such a packet is never cut, but its duration may include a gap
		seconds = 0
	}
	for at := (first.offset + audioStep - 1) / audioStep * audioStep; at < first.offset+size; at += audioStep {
		all = append(all, mark{at, first.seconds + seconds*float64(at-first.offset)/float64(size)})
	}
	return all
}

// readTimes returns the marks of each stream in FFmpeg's framecrc format.
func readTimes(r io.Reader, pairs []*pair) ([][]mark, error) {
	all, ticks, offsets := make([][]mark, len(pairs)), make([]float64, len(pairs)), make([]int64, len(pairs))
	lines := bufio.NewScanner(r)
	for lines.Scan() {
		line, isBase := strings.CutPrefix(lines.Text(), "#tb ")
		if strings.HasPrefix(line, "#") {
			continue
		}
		n := numbersIn(line)
		switch {
		case len(n) < 3 || !isBase && (len(n) < 5 || n[4] < 0 || n[4] > ffmpeg.MaxAlloc) || n[0] < 0 || n[0] >= int64(len(pairs)):
			return nil, differs("the times of its tracks cannot be read")
		case isBase:
			ticks[n[0]] = float64(n[1]) / float64(n[2])
		default:
			i, pts, duration, size := n[0], n[2], n[3], n[4]
			all[i] = pairs[i].addMarks(all[i], mark{offsets[i], float64(pts) * ticks[i]}, size, float64(duration)*ticks[i])
			offsets[i] += size
		}
	}
	return all, lines.Err()
}

// numbersIn returns the decimal numbers with which a line begins.
func numbersIn(line string) (all []int64) {
	for field := range strings.FieldsFuncSeq(line, func(r rune) bool { return r == ' ' || r == ',' || r == ':' || r == '/' }) {
		n, err := strconv.ParseInt(field, 10, 64)
		if err != nil {
			break
		}
		all = append(all, n)
	}
	return all
}

// compareTimes checks that all of a track has moved by the same seconds as the video. The result may have joined packets.
func (p pair) compareTimes(videoShift float64) error {
	if p.in.kind() == "cover" {
		return nil
	}
	in := p.inTimes
	for _, out := range p.outTimes {
		i, found := slices.BinarySearchFunc(in, out.offset, func(m mark, offset int64) int { return cmp.Compare(m.offset, offset) })
		if !found {
			return differs("%s has other packets in the result", p.name)
		}
		if shift := out.seconds - in[i].seconds - videoShift; !(math.Abs(shift) <= maxShift) {
			return differs("%s has moved by %.2f s at %.0f s", p.name, shift, max(0, out.seconds))
		}
		in = in[i+1:]
	}
	return nil
}
