// Package ladder turns the checked MP4 of a film, and the lower rungs that were encoded with it, into a folder for a web
// server, packed as a [media.Ladder]. It encodes nothing but the poster.
//
// The lower rungs are MP4 files of their own, attached to the file that the same run of FFmpeg wrote: a segment, or a film in one piece.
package ladder

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"

	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/hls"
	"malla/node/media/mp4"
)

// A File is an MP4 that malla wrote.
type File interface {
	io.ReaderAt
	Size() int64
}

// A group is a keyframe and the frames until the next, in decoding order.
type group struct {
	file    io.ReaderAt
	packets []mp4.Packet
}

// ranks returns the position of each frame in the order of presentation.
func (g group) ranks() []int { return hls.Ranks(g.packets, func(p mp4.Packet) int64 { return p.PTS }) }

// A rung is an encoded video. Its frames are evenly spaced from the time 0.
type rung struct {
	video  plan.Video
	header mp4.Fragmented
	groups []group
}

func (r *rung) name() string {
	if r.video.KeepsHDR() {
		return fmt.Sprintf("%dp-hdr", r.video.Rungs[0].Height)
	}
	return fmt.Sprintf("%dp", r.video.Rungs[0].Height)
}

func (r *rung) frames() (n int) {
	for _, g := range r.groups {
		n += len(g.packets)
	}
	return n
}

// unfit returns the error for rungs that players could not switch between.
func unfit(why error) error {
	return &ffmpeg.Error{Kind: ffmpeg.Mismatch, Msg: "The rungs of the ladder do not fit together.", Log: why.Error()}
}

// add appends the video of a file.
func (r *rung) add(f File) error {
	tracks, err := mp4.ReadTracks(f, f.Size())
	if err != nil || len(tracks) == 0 || tracks[0].Type != "video" {
		return unfit(errors.Join(fmt.Errorf("%s has no video", r.name()), err))
	}
	t := tracks[0]
	if r.groups == nil {
		r.header = t.Header
	}
	_, config := t.Header.DecoderConfig()
	_, first := r.header.DecoderConfig()
	if config == nil || !bytes.Equal(config, first) || int(t.Header.Height>>16) != r.video.Out.Height {
		return unfit(fmt.Errorf("%s has another codec header or size", r.name()))
	}
	if r.frames()%r.video.KeyFrames != 0 {
		return unfit(fmt.Errorf("%s is cut between two keyframes", r.name()))
	}

	shownBefore := int64(-1 << 62)
	for packets := range slices.Chunk(t.Packets, r.video.KeyFrames) {
		isOdd := func(p mp4.Packet) bool { return p.Key || p.PTS <= packets[0].PTS }
		if !packets[0].Key || packets[0].PTS <= shownBefore || slices.ContainsFunc(packets[1:], isOdd) {
			return unfit(fmt.Errorf("%s has other keyframes", r.name()))
		}
		shownBefore = slices.MaxFunc(packets, func(a, b mp4.Packet) int { return cmp.Compare(a.PTS, b.PTS) }).PTS
		r.groups = append(r.groups, group{f, packets})
	}
	return nil
}

// readRungs returns the highest rung from top, and the others from the attachments of the parts.
func readRungs(v plan.Video, top File, parts []File) ([]*rung, error) {
	var all []*rung
	for _, video := range v.Ladder().Videos() {
		all = append(all, &rung{video: video})
	}
	if err := all[0].add(top); err != nil {
		return nil, err
	}
	for _, part := range parts {
		attached, err := mp4.Attachments(part, part.Size())
		if err != nil {
			return nil, fmt.Errorf("read the rungs: %w", err)
		}
		if len(attached) != len(all)-1 {
			return nil, unfit(fmt.Errorf("a part has %d rungs instead of %d", len(attached)+1, len(all)))
		}
		for i, f := range attached {
			if err := all[i+1].add(f); err != nil {
				return nil, err
			}
		}
	}
	for _, r := range all {
		if r.frames() != all[0].frames() {
			return nil, unfit(fmt.Errorf("%s has %d frames instead of %d", r.name(), r.frames(), all[0].frames()))
		}
	}
	return all, nil
}

// CheckPart returns [ffmpeg.ErrMismatch] unless a part has all rungs of a video, with the same frames and keyframes.
func CheckPart(v plan.Video, part File) error {
	_, err := readRungs(v, part, []File{part})
	return err
}
