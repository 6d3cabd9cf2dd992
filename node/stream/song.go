package stream

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/input"
	"malla/node/media"
	"malla/node/stream/transcode"
)

// clipFrames returns the number of frames in a song's clip, which lasts about six seconds.
func clipFrames(f transcode.FrameFormat) int64 { return int64(math.Round(6 / f.Seconds())) }

// introMark ends the name of a song's intro track. The intro is the first clip split into three
// shorter ones, so that the first bytes can be sent at once.
const introMark = "i"

// introStarts holds the boundaries of an intro's clips, in twelfths of its length.
var introStarts = [...]int64{0, 1, 4, 12}

// firstFrame returns the first frame of a song's clip.
func (p part) firstFrame() int64 {
	frames := clipFrames(transcode.FrameFormat(p.file))
	if p.isIntro() {
		return frames * introStarts[min(p.clip, len(introStarts)-1)] / introStarts[len(introStarts)-1]
	}
	return frames * int64(p.clip)
}

// Song is like [Streams.SongAs] with the format MP3.
func (s *Streams) Song(ctx context.Context, item state.Media, kilobits int, from float64) (blobs.Reader, error) {
	return s.SongAs(ctx, item, string(transcode.MP3Frames), kilobits, from)
}

// SongAs returns the audio of an item from the given second on, transcoded to at most kilobits per
// second. as is a format of [transcode.Frames]: MP3, AAC, or Opus, which is wrapped in Ogg. The reader
// has a size and is seekable before anything is encoded. Clips are encoded and cached as they are
// read, and another node takes over if one dies. Reading stops when ctx ends. Errors are as for
// [Streams.Open].
func (s *Streams) SongAs(ctx context.Context, item state.Media, as string, kilobits int, from float64) (blobs.Reader, error) {
	format := transcode.FrameFormat(as)
	if songTracks[format] == "" {
		return nil, fmt.Errorf("a song as %s: %w", as, errors.ErrUnsupported)
	}
	from, to := max(from, 0), 0.0
	if w := item.Within; w != nil { // a cue track shares the clips of its whole file
		whole, ok := s.cfg.State.View().Media(w.Media)
		if !ok || !whole.Had(item.Content.Blob.Ref) {
			return nil, state.Errorf(state.Busy, "the file of this song was replaced: try again in a moment")
		}
		begin, end := w.Seconds()
		item, from, to = whole, from+begin, end
	}
	item = s.reprobe(ctx, item)
	info := s.cfg.Recall(item.Content)
	sound, ok := info.Audio()
	if !ok {
		return nil, state.Errorf(state.Invalid, "this file has no audio that can be transcoded")
	}
	frames := framesOf(format, info)
	if to > 0 {
		frames = min(frames, int64(math.Ceil(to/format.Seconds())))
	}
	first := min(int64(from/format.Seconds()), frames-1)
	rate := transcode.FrameRates[0]
	for _, one := range transcode.FrameRates {
		if one <= kilobits && (one <= highestAAC || format != transcode.AACFrames) {
			rate = one
		}
	}
	size, runUp := int64(format.Size(rate)), int64(0)
	if format == transcode.OpusFrames {
		runUp = min(first, opusPreRoll)
	}
	track := part{track: songTracks[format] + strconv.Itoa(rate), file: as}
	made := &songReader{ctx: ctx, streams: s, item: item, track: track, frameSize: size, skip: (first - runUp) * size, end: frames * size}
	if format == transcode.OpusFrames {
		return newOpusFile(made, size, runUp, transcode.FrameChannels(sound, rate)), nil
	}
	return made, nil
}

// highestAAC is the highest bitrate in kbit/s that FFmpeg's AAC encoder keeps to.
const highestAAC = 256

// framesOf returns the number of frames in a song, including one for the encoder delay.
func framesOf(f transcode.FrameFormat, info media.Info) int64 {
	return int64(math.Ceil(max(info.Duration, 0)/f.Seconds())) + 1
}

// A songReader reads the clips of a transcoded song as one file.
type songReader struct {
	ctx       context.Context
	streams   *Streams
	item      state.Media
	track     part  // its first clip
	noIntro   bool  // nodes of release 6828c17 make none
	frameSize int64 // bytes
	skip      int64 // offset of the reader's start in the whole file
	end       int64 // size of the whole file
	at        int64 // position relative to skip
	clip      blobs.Reader
	opened    part // the name of clip
}

func (r *songReader) Size() int64 { return r.end - r.skip }

func (r *songReader) Seek(offset int64, whence int) (int64, error) {
	switch whence {
	case io.SeekCurrent:
		offset += r.at
	case io.SeekEnd:
		offset += r.Size()
	}
	if offset < 0 {
		return 0, errors.New("seek before the beginning of a song")
	}
	r.at = offset
	return offset, nil
}

func (r *songReader) Read(b []byte) (int, error) {
	at := r.skip + r.at
	if at >= r.end {
		return 0, io.EOF
	}
	if r.clip == nil || r.opened != r.clipAt(at) {
		if err := r.open(at); err != nil {
			return 0, err
		}
	}
	if _, err := r.clip.Seek(at-r.opened.firstFrame()*r.frameSize, io.SeekStart); err != nil {
		return 0, err
	}
	n, err := r.clip.Read(b)
	r.at += int64(n)
	switch {
	case n > 0:
		return n, nil // at EOF, the next clip continues
	case err == nil || errors.Is(err, io.EOF):
		return 0, io.ErrUnexpectedEOF
	}
	return 0, err
}

// clipAt returns the clip that contains byte at of the whole file.
func (r *songReader) clipAt(at int64) part {
	frame, p := at/r.frameSize, r.track
	if p.clip = int(frame / p.after(1).firstFrame()); p.clip > 0 || r.noIntro {
		return p
	}
	for p.track += introMark; p.after(1).firstFrame() <= frame; {
		p.clip++
	}
	return p
}

// open opens the clip that contains byte at, and prefetches the following ones.
func (r *songReader) open(at int64) error {
	if err := r.Close(); err != nil {
		return err
	}
	p := r.clipAt(at)
	clip, err := r.streams.obtain(r.ctx, r.item, p.String(), false)
	if p.isIntro() && errors.Is(err, errNoPart) {
		r.noIntro = true
		return r.open(at)
	}
	if err != nil {
		return err
	}
	r.clip, r.opened = clip, p
	if p.isIntro() {
		if p.clip < len(introStarts)-2 {
			return nil // the rest of the intro is in progress
		}
		p = r.track
	}
	if last := r.clipAt(r.end - 1); !last.isIntro() {
		r.streams.prefetch(r.ctx, r.item, p, last.clip)
	}
	return nil
}

func (r *songReader) Close() error {
	if r.clip == nil {
		return nil
	}
	err := r.clip.Close()
	r.clip = nil
	return err
}

// A songMaker transcodes song clips on this node.
type songMaker struct {
	Blobs   input.Blobs
	FFmpeg  FrameEncoder
	Recall  func(state.Content) media.Info
	Plan    func(context.Context, state.Media) (plan, error)
	Scratch string // directory for temporary files
}

// FrameEncoder encodes constant-bitrate audio with FFmpeg.
type FrameEncoder interface {
	EncodeFrames(ctx context.Context, v ffmpeg.InputFile, f transcode.Frames, take func(frame []byte) error) error
}

// make implements maker for "m128/17.mp3". It also makes the following clips of the same run.
func (m *songMaker) make(ctx context.Context, item state.Media, name string, keep func(part string, data []byte) error) error {
	of, _ := parse(name)
	format := transcode.FrameFormat(of.file)
	info := m.Recall(item.Content)
	sound, ok := info.Audio()
	rate, err := strconv.Atoi(strings.TrimSuffix(of.track[1:], introMark))
	from, to := of.firstFrame(), min(of.after(audioRunClips-of.clip%audioRunClips).firstFrame(), framesOf(format, info))
	if err != nil || !ok || !slices.Contains(transcode.FrameRates, rate) || from >= to {
		return errNoPart
	}
	blob := item.Content.Blob
	if info.IsSpliced() {
		joined, err := m.Plan(ctx, item)
		if err != nil {
			return err
		}
		blob, info = joined.blob, joined.info
		sound, _ = info.Audio()
	}
	return reading{blob: blob, files: ffmpeg.MaxInputFiles}.with(ctx, m.Blobs, m.Scratch, func(in *input.File) error {
		var clip []byte
		of, next := of, from // it starts again if the file changes
		wanted := transcode.Frames{Format: format, Track: sound.Index, Rate: rate, From: from, To: to, Begin: info.StartTime()}
		return m.FFmpeg.EncodeFrames(ctx, in.InputFile(info), wanted, func(frame []byte) error {
			clip = append(clip, frame...)
			if next++; next != of.after(1).firstFrame() && next != to {
				return nil
			}
			if err := in.Check(nil); err != nil {
				return err
			}
			data := clip
			clip = nil
			of.clip++
			return keep(of.after(-1).String(), data)
		})
	})
}
