package stream

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"sort"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/mpegts"
)

// MIME types that Whole returns.
const (
	wholeVideoType = "video/mpeg"
	wholeAudioType = "audio/vnd.dlna.adts"
)

// MaxSingleFileAudio is the longest audio-only item, in seconds, that [Streams.SingleFile] accepts. It is
// held in memory.
const MaxSingleFileAudio = 1800

// SingleFile returns the item as a single file and its MIME type, for players without HLS. Video is
// H.264 and AAC in MPEG-TS at the initial quality; audio is AAC. The reader has a size and is
// seekable, although video clips are made as they are read. Errors are as for [Streams.Open].
func (s *Streams) SingleFile(ctx context.Context, item state.Media) (blobs.Reader, string, error) {
	item = s.reprobe(ctx, item)
	p, err := s.plans.of(ctx, item)
	if err != nil {
		return nil, "", err
	}
	w := tsReader{tsSource: tsSource{ctx: ctx, streams: s, item: item, plan: &p, variant: s.Variant()}, clip: -1}
	if all := p.audioTracks(); len(all) > 0 {
		w.sound, w.soundName = &all[0], audioName(all[0])
	}
	for _, q := range p.qualities("") {
		if q.name != copyName {
			w.quality = q
			break
		}
	}
	if w.quality.name == "" {
		body, err := w.audioOnly()
		return body, wholeAudioType, err
	}
	size := int64(0)
	for n := range p.clips() {
		size += int64(w.packets(n)) * mpegts.PacketSize
		w.ends = append(w.ends, size)
	}
	return &w, wholeVideoType, nil
}

// tsReader implements [blobs.Reader] for a video.
type tsReader struct {
	tsSource
	ends []int64 // end offset of each clip

	at   int64
	clip int    // the one in data; -1: none
	data []byte // of a clip
}

// packets returns a number of TS packets that is enough for a clip. The encoder may use its maximum
// rate plus a buffer of two seconds (see [ffmpeg.Runner.Clip]).
func (w *tsReader) packets(clip int) int {
	const (
		saved   = 2       // seconds
		frames  = 200_000 // bits per second for headers and padding
		always  = 16 << 10
		percent = 103 // payload plus TS packet headers
	)
	seconds := w.plan.starts[clip+1] - w.plan.starts[clip]
	bits := float64(w.quality.view.Rate)*(seconds+saved) + (audioBandwidth+frames)*seconds
	return (int(bits/8)*percent/100 + always) / mpegts.PacketSize
}

func (w *tsReader) Size() int64 { return w.ends[len(w.ends)-1] }

func (w *tsReader) Close() error { return nil }

func (w *tsReader) Seek(offset int64, whence int) (int64, error) {
	switch whence {
	case io.SeekCurrent:
		offset += w.at
	case io.SeekEnd:
		offset += w.Size()
	}
	if offset < 0 {
		return w.at, errors.New("seek before the beginning")
	}
	w.at = offset
	return offset, nil
}

func (w *tsReader) Read(b []byte) (int, error) {
	n := sort.Search(len(w.ends), func(i int) bool { return w.ends[i] > w.at })
	if n == len(w.ends) {
		return 0, io.EOF
	}
	if n != w.clip {
		data, err := w.clipData(n)
		if err != nil {
			return 0, fmt.Errorf("part %d of a single-file stream: %w", n, err)
		}
		w.clip, w.data = n, data
	}
	read := copy(b, w.data[int64(len(w.data))-(w.ends[n]-w.at):])
	w.at += int64(read)
	return read, nil
}

// clipData returns clip n with its audio as MPEG-TS.
func (w *tsReader) clipData(n int) ([]byte, error) {
	frames, err := w.frames(n)
	if err != nil {
		return nil, err
	}
	data, err := w.muxer().Segment(frames, w.packets(n))
	if data != nil && err != nil {
		w.streams.log.Warn("a stream part is truncated", "media", w.item.ID, "part", n, "err", err)
		err = nil
	}
	return data, err
}

// audioOnly returns an audio-only item as ADTS, unless it is too long.
func (w *tsReader) audioOnly() (blobs.Reader, error) {
	if w.sound == nil || w.plan.info.Duration > MaxSingleFileAudio {
		return nil, fmt.Errorf("audio as a single-file stream: %w", errors.ErrUnsupported)
	}
	var all bytes.Buffer
	for n := range w.plan.clips() {
		packets, err := w.samples(part{track: w.soundName, file: "m4s", clip: n})
		if err != nil {
			return nil, err
		}
		for _, s := range packets {
			packet, err := w.packet(s.Data)
			if err != nil {
				return nil, err
			}
			all.Write(packet)
		}
	}
	return inMemory{bytes.NewReader(all.Bytes())}, nil
}
