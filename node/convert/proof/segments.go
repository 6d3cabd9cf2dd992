package proof

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"

	"malla/node/convert/visual"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// Any member can compare a segment with its frames of the original, and seal it. [Compare] then only has to show that the
// result consists of the sealed segments, and that they cover the original. If anything is missing for that, it decodes
// both files.

// A Seal says that nothing but the pixels differs between a segment and its frames of the original.
type Seal struct {
	Frames  int
	Packets string // hash of the segment's packets
	Format  string // hash of its codec header, and of the traits of both videos

	// Checksums of the original's frame at which the segment begins, and of the one after its end, if there is one. They show
	// that decoding from a keyframe has given the same picture as decoding up to it.
	First, Next string
}

// A Segment is the result of comparing one.
type Segment struct {
	Score    float64 // the visual score; 0: the frames do not match
	WorstAt  float64 // seconds from its start
	Seal     Seal    // zero if something else differs, or is in doubt
	KeyBytes int64   // of its first frame
}

// A Part describes the file of a segment, and selects the frames of the original that it was made from.
type Part struct {
	Container media.Container
	Codec     string

	InputArgs  []string
	Retime     string // filters that end with a comma; may be empty
	Start, End int64  // times of the frames after those filters; End is exclusive, and 0 for the end of the video
	Seconds    float64
}

// CompareSegment compares the video in p.Output with its frames of p.Input. It returns an error only if another attempt may succeed.
func CompareSegment(ctx context.Context, r *ffmpeg.Runner, p ffmpeg.Params, at Part, progress func(ffmpeg.Progress)) (Segment, ffmpeg.Result, error) {
	source := p.Info.Main()
	meter, log := meterFor(source), &frameLog{seeks: true}
	guard := ffmpeg.OwnGuardArgs(at.Container, ffmpeg.DemuxerList, string(ffmpeg.NUT))
	m := r.NewInvocation(p, nil)
	m.Stderr, m.Duration, m.Frames = log, at.Seconds, rawFrames(meter)
	m.Args = slices.Concat(ffmpeg.QuietArgs(ffmpeg.VerboseLevel, 1), []string{"-filter_complex_threads", "1"}, r.PlainMatrixArgs(source),
		[]string{"-threads", "1"}, at.InputArgs, p.GuardArgs(), []string{"-i", p.Source()},
		[]string{"-threads", "1"}, guard, []string{"-i", "file:" + p.Output},
		[]string{"-filter_complex", at.graph(source, meter)}, ffmpeg.RawFramesArgs("[scored]"))
	run, _, err := r.Run(ctx, m, progress)
	if err != nil || meter.Frames() != len(log.in.times) || meter.Frames() != len(log.out.times) || meter.Frames() == 0 {
		return Segment{}, run, unlessUnreadable(err)
	}
	score, frame := meter.Worst()
	found := Segment{Score: score, WorstAt: log.in.times[frame] - log.in.times[0]}

	own := packetList{cuts: []int{meter.Frames()}}
	listing, err := own.read(ctx, r, p, slices.Concat(guard, []string{"-i", "file:" + p.Output, "-map", "0:v:0"}, withHeaders(at.Codec)), progress)
	run.CPU += listing.CPU
	if err != nil {
		return found, run, unlessUnreadable(err)
	}
	found.KeyBytes = own.firstBytes
	if log.findings() == nil && log.compare(meter.Frames()) == nil && log.first != "" && own.matchesCuts() {
		format := sha256.Sum256(fmt.Append(ffmpeg.CodecHeader(p.Output), log.in.traits, log.out.traits))
		found.Seal = Seal{Frames: meter.Frames(), Packets: own.hashes[0], Format: shortHash(format[:]), First: log.first, Next: log.next}
	}
	return found, run, nil
}

func unlessUnreadable(err error) error {
	if isUnreadable(err) {
		return nil
	}
	return err
}

// graph returns the filters that log the frames of the range, those at its edges and those of the segment, and pair them for a meter.
func (at Part) graph(source media.Stream, meter *visual.Meter) string {
	from := func(start int64) string { return "trim=start_pts=" + strconv.FormatInt(start, 10) }
	edge := func(name string, start int64) string {
		return fmt.Sprintf("[%s]%s,trim=end_frame=1,showinfo@%[1]s,nullsink;", name, from(start))
	}
	plain := ffmpeg.PlainColorFilter(source)
	branches, edges, trim := "split[first][all];", edge("first", at.Start), from(at.Start)
	if at.End != 0 {
		branches, edges = "split=3[first][next][all];", edges+edge("next", at.End)
		trim += ":end_pts=" + strconv.FormatInt(at.End, 10)
	}
	return fmt.Sprintf("[0:%d]metadata@tags=print,%s%s%s", source.Index, at.Retime, branches, edges) +
		fmt.Sprintf("[all]%s,%s,%snull[in];[1:v:0]%s,%[3]snull[out];", trim, logged("original"), plain, logged("result")) +
		meter.Filter("[out]", "[in]", visual.Longest) + "[scored]"
}

// headFrames is how many frames are decoded of a result whose segments are sealed. They show what its container does to all frames.
const headFrames = 60

// compareSealed takes the evidence from the seals. If they do not prove that the result has every frame, doubt says why.
func (c *comparison) compareSealed(ctx context.Context, video pair) (doubt string, err error) {
	if doubt := brokenLink(c.Segments); doubt != "" {
		return doubt, nil
	}
	var original, result packetList
	for _, s := range c.Segments {
		result.cuts = append(result.cuts, s.Seal.Frames)
	}
	list := func(packets *packetList, f file, t track, filter ...string) error {
		input := slices.Concat(f.GuardArgs(), []string{"-copyts", "-i", f.Source(), "-map", "0:" + strconv.Itoa(t.Index)}, filter)
		_, err := packets.read(ctx, c.runner, f.Params, input, c.progress)
		return err
	}
	if err := cmp.Or(list(&original, c.original, video.in), list(&result, c.result, video.out, withHeaders(video.out.Codec)...)); err != nil {
		return "the packets cannot be listed", unlessUnreadable(err)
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
