package proof

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"hash"
	"hash/crc32"
	"slices"
	"strconv"

	"malla/node/convert/visual"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// Any member can compare a segment with its frames of the original, and seal it. [Compare] then only has to show that the
// result consists of the sealed segments, and that they cover the original. If anything is missing for that, it decodes
// both files.

// Overlap is how many frames after its end are decoded for a segment.
//
// A file may call a frame a keyframe although later frames refer to earlier ones. Decoding from there gives wrong pictures
// without an error, for the encoder and the comparison alike. The segment before has the true ones. It takes a run of frames to
// see that, because the keyframe itself is right.
const Overlap = 32

// A Seal says that nothing but the pixels differs between a segment and its frames of the original.
type Seal struct {
	Frames  int
	Packets string // hash of the segment's packets
	Format  string // hash of its codec header, and of the traits of both videos

	First, Next string // checksums of the original's [Overlap] frames from the segment's start, and from its end; "" if there are none
}

// A Segment is the result of comparing one.
type Segment struct {
	Score      float64 // the visual score; 0: the frames do not match
	WorstAt    float64 // seconds from its start
	Difference string  // as in [Evidence], if joining cannot mend it
	Seal       Seal    // zero if something else differs, or is in doubt
	KeyBytes   int64   // of its first frame
}

// A Part describes the file of a segment, and finds the frames of the original that it was made from.
type Part struct {
	Container media.Container
	Codec     string

	InputArgs []string
	Retime    string // filters that end with a comma; may be empty
	Start     int64  // time of the first frame after those filters
	Seconds   float64
	Left      float64 // seconds from that frame to the end of the video; not above 0 if unknown
}

// CompareSegment compares the video in p.Output with its frames of p.Input. It returns an error only if another attempt may succeed.
func CompareSegment(ctx context.Context, r *ffmpeg.Runner, p ffmpeg.Params, at Part, progress func(ffmpeg.Progress)) (Segment, ffmpeg.Result, error) {
	made := append(ffmpeg.OwnGuardArgs(at.Container, ffmpeg.DemuxerList, string(ffmpeg.NUT)), "-i", "file:"+p.Output)
	var own packetList
	listing, err := listPackets(ctx, r, p, made, nil, own.hashed("v:0", at.Codec))
	if err != nil || len(own.times) == 0 {
		return Segment{}, listing, unlessUnreadable(err)
	}

	source, count := p.Info.Main(), len(own.times)
	pairs, log := &segmentPairs{meter: meterFor(source), count: count}, &frameLog{seeks: true, in: frames{most: count}}
	log.hidesDynamic = isHiddenBy(source.Codec, at.Codec)
	plain := ffmpeg.PlainColorFilter(source)
	graph := fmt.Sprintf("[0:%d]metadata@tags=print,%strim=start_pts=%d,trim=end_frame=%d,%s,%snull[in];[1:v:0]%s,%snull[out];%s[scored]",
		source.Index, at.Retime, at.Start, count+Overlap, logged("original"), plain, logged("result"), plain,
		pairs.meter.Filter("[out]", "[in]", visual.Longest))
	m := r.NewInvocation(p, nil)
	m.Stderr, m.Duration, m.Frames = log, at.Seconds, rawFrames(pairs.meter)
	m.Frames.Take = pairs.add
	m.Args = slices.Concat(ffmpeg.QuietArgs(ffmpeg.VerboseLevel, 1), []string{"-filter_complex_threads", "1"}, r.PlainMatrixArgs(source),
		[]string{"-threads", "1"}, at.InputArgs, p.GuardArgs(), []string{"-i", p.Source()},
		[]string{"-threads", "1"}, made, []string{"-filter_complex", graph}, ffmpeg.RawFramesArgs("[scored]"))
	run, _, err := r.Run(ctx, m, progress)
	run.CPU += listing.CPU
	if err != nil || pairs.meter.Frames() != count || len(log.in.times) != count || len(log.out.times) != count {
		return Segment{}, run, unlessUnreadable(err)
	}

	score, frame := pairs.meter.Worst(log.in.timesWithEnd(at.Left))
	found := Segment{Score: score, WorstAt: log.in.times[frame] - log.in.times[0], KeyBytes: own.firstBytes}
	if lost := log.lostInFrames(); lost != nil {
		found.Difference = lost.Error()
	} else if log.findings() == nil && log.compare(count) == nil && !own.doubtful {
		format := sha256.Sum256(fmt.Append(ffmpeg.CodecHeader(p.Output), log.in.traits, log.out.traits))
		found.Seal = Seal{Frames: count, Packets: own.lastRun(), Format: shortHash(format[:]), First: checksum(pairs.first), Next: checksum(pairs.next)}
	}
	return found, run, nil
}

func unlessUnreadable(err error) error {
	if isUnreadable(err) {
		return nil
	}
	return err
}

// segmentPairs measures the frames of a segment, and sums up those of the original at both of its ends.
type segmentPairs struct {
	meter       *visual.Meter
	count, seen int
	first, next hash.Hash // nil without frames
}

func (s *segmentPairs) add(frame []byte) {
	sum := func(into *hash.Hash) {
		if *into == nil {
			*into = crc32.NewIEEE()
		}
		s.meter.WriteOriginal(*into, frame)
	}
	if s.seen < Overlap {
		sum(&s.first)
	}
	if s.seen < s.count {
		s.meter.Add(frame)
	} else {
		sum(&s.next)
	}
	s.seen++
}

func checksum(h hash.Hash) string {
	if h == nil {
		return ""
	}
	return hex.EncodeToString(h.Sum(nil))
}

// headFrames is how many frames are decoded of a result whose segments are sealed. They show what its container does to all frames.
const headFrames = 60

// headerUnitsOf has the codecs whose seals are trusted, and the types of the units that change their header midway. A decoder
// that begins at a later keyframe may miss such a change. No [Overlap] shows that if it is black.
var headerUnitsOf = map[string][]string{"h264": {"7", "8"}, "hevc": {"32", "33", "34"}, "av1": nil, "vp9": nil}

// compareSealed takes the evidence from the seals. If they do not prove that the result has every frame, doubt says why.
func (c *comparison) compareSealed(ctx context.Context, video pair) (doubt string, err error) {
	if doubt := brokenLink(c.Segments); doubt != "" {
		return doubt, nil
	}
	headerUnits, known := headerUnitsOf[video.in.Codec]
	if !known {
		return "decoding this codec may depend on more than the last keyframe", nil
	}
	var original, result packetList
	headers := make([]packetList, len(headerUnits))
	for _, s := range c.Segments {
		result.cuts = append(result.cuts, s.Seal.Frames)
	}
	in, out := strconv.Itoa(video.in.Index), strconv.Itoa(video.out.Index)
	ofOriginal := []listing{original.flagged(in)}
	for i, unit := range headerUnits {
		ofOriginal = append(ofOriginal, headers[i].flagged(in, "-bsf:v", "filter_units=pass_types="+unit))
	}
	if err := cmp.Or(c.list(ctx, c.original, ofOriginal...), c.list(ctx, c.result, result.hashed(out, video.out.Codec))); err != nil {
		return "the packets cannot be listed", unlessUnreadable(err)
	}
	if slices.ContainsFunc(headers, func(h packetList) bool { return !h.survivesSeeking(&original) }) {
		return "a seek in the original may skip a change of its codec header", nil
	}
	if !original.hasTimesOf(&result) || video.in.Stored > len(original.times) { // an edit list may hide packets
		return "the packets of the original have other times", nil
	}
	isSealed := func(hash string, s Segment) bool { return hash == s.Seal.Packets }
	if !result.matchesCuts() || !slices.EqualFunc(result.hashes, c.Segments, isSealed) {
		return "the result has other packets than the segments", nil
	}

	if err := c.decodeBoth(ctx, video, headFrames); err != nil {
		return "", err
	}
	if c.evidence.Score < visual.Limit {
		return "the first frames look different", nil
	}
	first := 0
	for _, s := range c.Segments {
		if s.Score < c.evidence.Score {
			c.evidence.Score, c.evidence.WorstAt = s.Score, result.times[first]-result.times[0]+s.WorstAt
		}
		first += s.Seal.Frames
	}
	return "", nil
}

// brokenLink returns "" if all segments are sealed, and each begins at the frame after the one before, up to the end.
func brokenLink(segments []Segment) string {
	for i, s := range segments {
		next := ""
		if i+1 < len(segments) {
			next = segments[i+1].Seal.First
		}
		if s.Seal.Frames <= 0 || s.Seal.Next != next || s.Seal.Format != segments[0].Seal.Format {
			return fmt.Sprintf("the seals of segment %d and its neighbours are missing or do not match", i+1)
		}
	}
	return ""
}
