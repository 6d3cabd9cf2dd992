package proof

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"hash"
	"io"
	"math"
	"os"
	"slices"
	"strings"

	"malla/node/ffmpeg"
	"malla/node/media"
)

// A packetList has the times of a video's packets, and a hash for each run of them.
type packetList struct {
	cuts []int // the number of packets in each run

	times      []float64 // seconds; sorted once all are read
	hashes     []string  // of the complete runs
	firstBytes int64
	doubtful   bool // a packet has no time, or the demuxer has complained

	tick    float64 // seconds
	run     hash.Hash
	covered int // packets in complete runs
}

// read lists the packets of the track that input maps.
func (l *packetList) read(ctx context.Context, r *ffmpeg.Runner, p ffmpeg.Params, input []string, progress func(ffmpeg.Progress)) (ffmpeg.Result, error) {
	path := p.Output + ".packets"
	defer r.Discard(path)
	log := &frameLog{}
	m := r.NewInvocation(p, nil)
	m.Stderr = log
	m.Args = slices.Concat(ffmpeg.GlobalArgsAt(ffmpeg.VerboseLevel, 1), input,
		[]string{"-c", "copy", "-copyinkf", "-f", "framehash", "-hash", "murmur3", "file:" + path})
	run, _, err := r.Run(ctx, m, progress)
	if err != nil {
		return run, err
	}
	l.doubtful = log.findings() != nil
	listed, err := os.Open(path)
	if err != nil {
		return run, err
	}
	defer listed.Close()
	return run, l.readFrom(listed)
}

// withHeaders returns the arguments that give packets the same form before and after joining, which puts the header of H.264
// into its keyframes.
func withHeaders(codec string) []string {
	if codec != "h264" {
		return nil
	}
	return []string{"-bsf:v", "h264_mp4toannexb"}
}

func (l *packetList) readFrom(r io.Reader) error {
	_, err := io.Copy(&ffmpeg.RowWriter{Take: func(row []string) error {
		l.add(row[0])
		return nil
	}}, r)
	slices.Sort(l.times)
	return err
}

// add reads a line of FFmpeg's framehash format.
func (l *packetList) add(line string) {
	const ptsField, sizeField, hashField = 2, 4, 5
	if base, ok := strings.CutPrefix(line, "#tb 0:"); ok {
		if n := numbersIn(base); len(n) == 2 && n[1] > 0 {
			l.tick = float64(n[0]) / float64(n[1])
		}
	}
	if strings.HasPrefix(line, "#") {
		return
	}
	n, fields := numbersIn(line), strings.Split(line, ",")
	if len(n) <= sizeField || len(fields) <= hashField || n[ptsField] == math.MinInt64 || l.tick <= 0 || len(l.times) >= media.MaxFrames {
		l.doubtful = true
		return
	}
	if len(l.times) == 0 {
		l.firstBytes = n[sizeField]
	}
	l.times = append(l.times, float64(n[ptsField])*l.tick)

	if l.run == nil {
		l.run = sha256.New()
	}
	l.run.Write([]byte(strings.TrimSpace(fields[hashField])))
	if len(l.hashes) < len(l.cuts) && len(l.times)-l.covered == l.cuts[len(l.hashes)] {
		l.hashes, l.covered, l.run = append(l.hashes, l.lastRun()), len(l.times), nil
	}
}

// lastRun returns the hash of the packets after the complete runs. There must be some.
func (l *packetList) lastRun() string { return shortHash(l.run.Sum(nil)) }

// matchesCuts reports whether the runs are complete, and have all packets.
func (l *packetList) matchesCuts() bool {
	return !l.doubtful && len(l.hashes) == len(l.cuts) && l.covered == len(l.times)
}

// hasTimesOf reports whether two videos have the same number of packets, at the same times from their start.
func (l *packetList) hasTimesOf(other *packetList) bool {
	same := func(at, otherAt float64) bool { return math.Abs(at-l.times[0]-(otherAt-other.times[0])) <= maxJitter }
	return !l.doubtful && slices.EqualFunc(l.times, other.times, same)
}

func shortHash(sum []byte) string { return hex.EncodeToString(sum[:12]) }
