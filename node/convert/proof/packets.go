package proof

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"hash"
	"io"
	"math"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"malla/node/ffmpeg"
	"malla/node/media"
)

// A packetList has the times of a video's packets, and a hash for each run of them.
type packetList struct {
	cuts []int // the number of packets in each run

	times      []float64 // seconds; sorted once all are read
	keyframes  []float64 // their times, if the listing has flags
	hashes     []string  // of the complete runs
	firstBytes int64
	firstHash  string
	varies     bool // not all packets are the same
	doubtful   bool // a packet has no time, or the demuxer has complained

	tick    float64 // seconds
	run     hash.Hash
	covered int // packets in complete runs
}

// A listing is an output of FFmpeg that fills a list.
type listing struct {
	list *packetList
	args []string
}

// hashed returns the listing of a stream with the hashes of its packets. Joining puts the header of H.264 into its keyframes, so
// it is put there for the hash too.
func (l *packetList) hashed(stream, codec string) listing {
	args := []string{"-map", "0:" + stream, "-f", "framehash", "-hash", "murmur3"}
	if codec == "h264" {
		args = append(args, "-bsf:v", "h264_mp4toannexb")
	}
	return listing{l, args}
}

// flagged returns the listing of a stream that shows its keyframes.
func (l *packetList) flagged(stream string, args ...string) listing {
	return listing{l, append([]string{"-map", "0:" + stream, "-f", "framecrc"}, args...)}
}

// listPackets reads an input once, and fills the lists.
func listPackets(ctx context.Context, r *ffmpeg.Runner, p ffmpeg.Params, input []string, progress func(ffmpeg.Progress),
	all ...listing,
) (ffmpeg.Result, error) {
	path := func(i int) string { return p.Output + ".packets" + strconv.Itoa(i) }
	log := &frameLog{}
	m := r.NewInvocation(p, nil)
	m.Args, m.Stderr = append(ffmpeg.GlobalArgsAt(ffmpeg.VerboseLevel, 1), input...), log
	for i, one := range all {
		m.Args = slices.Concat(m.Args, one.args, []string{"-c", "copy", "-copyinkf", "file:" + path(i)})
		defer r.Discard(path(i))
	}
	run, _, err := r.Run(ctx, m, progress)
	for i, one := range all {
		one.list.doubtful = log.findings() != nil
		if err == nil {
			err = one.list.readFile(path(i))
		}
	}
	return run, err
}

// list is [listPackets] for all of one side of the comparison.
func (c *comparison) list(ctx context.Context, f file, lists ...listing) error {
	_, err := listPackets(ctx, c.runner, f.Params, append(f.GuardArgs(), "-copyts", "-i", f.Source()), c.progress, lists...)
	return err
}

func (l *packetList) readFile(path string) error {
	listed, err := os.Open(path)
	if err != nil {
		return err
	}
	defer listed.Close()
	return l.readFrom(listed)
}

func (l *packetList) readFrom(r io.Reader) error {
	_, err := io.Copy(&ffmpeg.RowWriter{Take: func(row []string) error {
		l.add(row[0])
		return nil
	}}, r)
	slices.Sort(l.times)
	return err
}

// otherFlags matches the flags of a packet that is no keyframe: their lowest bit is 0.
var otherFlags = regexp.MustCompile(`, F=0x[0-9A-F]*[02468ACE]\b`)

// add reads a line of FFmpeg's framehash or framecrc format.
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
	isWhole := len(n) > sizeField && len(fields) > hashField
	hasTime := isWhole && n[ptsField] != math.MinInt64 && l.tick > 0
	if !hasTime || len(l.times) >= media.MaxFrames {
		l.doubtful = true
		return
	}
	if len(l.times) == 0 {
		l.firstBytes, l.firstHash = n[sizeField], strings.TrimSpace(fields[hashField])
	}
	l.varies = l.varies || l.firstHash != strings.TrimSpace(fields[hashField])
	l.times = append(l.times, float64(n[ptsField])*l.tick)
	if !otherFlags.MatchString(line) {
		l.keyframes = append(l.keyframes, l.times[len(l.times)-1])
	}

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

// survivesSeeking reports whether a decoder that begins at any keyframe of a video gets the right header units of one type, which
// l lists: there are none, each frame has its own, or each keyframe has the same.
func (l *packetList) survivesSeeking(video *packetList) bool {
	switch {
	case l.doubtful:
		return false
	case len(l.times) == 0, l.hasAll(video.times):
		return true
	}
	return !l.varies && l.hasAll(video.keyframes)
}

// hasAll reports whether there is a packet at each of some times.
func (l *packetList) hasAll(times []float64) bool {
	return !slices.ContainsFunc(times, func(at float64) bool {
		_, found := slices.BinarySearch(l.times, at)
		return !found
	})
}

func shortHash(sum []byte) string { return hex.EncodeToString(sum[:12]) }
