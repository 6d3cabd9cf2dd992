package stream

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"sort"

	"github.com/Eyevinn/mp4ff/aac"
	"github.com/Eyevinn/mp4ff/avc"
	"github.com/Eyevinn/mp4ff/mp4"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/media"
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
	w := tsReader{ctx: ctx, streams: s, item: item, plan: &p, clip: -1}
	if all := p.audioTracks(); len(all) > 0 {
		w.sound = &all[0]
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
	w.film.Sound = w.sound != nil
	size := int64(0)
	for n := range p.clips() {
		size += int64(w.packets(n)) * mpegts.PacketSize
		w.ends = append(w.ends, size)
	}
	return &w, wholeVideoType, nil
}

// tsReader implements [blobs.Reader] for a video.
type tsReader struct {
	ctx     context.Context
	streams *Streams
	item    state.Media
	plan    *plan
	quality quality
	sound   *media.Stream // nil: there is none
	film    mpegts.Muxer
	ends    []int64 // end offset of each clip

	at            int64
	clip          int    // the one in data; -1: none
	data          []byte // of a clip
	parameterSets []byte // SPS and PPS, which players need before each keyframe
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
	if w.parameterSets == nil {
		if err := w.readParameterSets(); err != nil {
			return nil, err
		}
	}
	pictures, err := w.samples(part{track: w.quality.name, file: "m4s", clip: n})
	if err != nil {
		return nil, err
	}
	clock := w.plan.index.Clock()
	var frames []mpegts.Frame
	for _, s := range pictures {
		f := mpegts.Frame{Shown: s.PresentationTime() * 90_000 / clock, Due: int64(s.DecodeTime) * 90_000 / clock, Key: s.IsSync()}
		f.Data = []byte{0, 0, 0, 1, 9, 0xf0} // access unit delimiter
		if f.Key {
			f.Data = append(f.Data, w.parameterSets...)
		}
		f.Data = append(f.Data, avc.ConvertSampleToByteStream(s.Data)...)
		frames = append(frames, f)
	}
	if w.sound != nil {
		heard, err := w.audioFrames(n)
		if err != nil {
			return nil, err
		}
		frames = append(frames, heard...)
	}
	data, err := w.film.Segment(frames, w.packets(n))
	if data != nil && err != nil {
		w.streams.log.Warn("a stream part is truncated", "media", w.item.ID, "part", n, "err", err)
		err = nil
	}
	return data, err
}

// audioFrames returns the audio of a clip, with several packets per frame to save space.
func (w *tsReader) audioFrames(n int) (frames []mpegts.Frame, err error) {
	const together = 6
	packets, err := w.samples(part{track: audioName(*w.sound), file: "m4s", clip: n})
	if err != nil {
		return nil, err
	}
	rate, _ := w.sound.StreamingFormat()
	for i, s := range packets {
		packet, err := w.packet(s.Data)
		if err != nil {
			return nil, err
		}
		if i%together == 0 && (i == 0 || len(packets)-i >= together) { // the last one has the rest
			at := int64(s.DecodeTime) * 90_000 / int64(rate)
			frames = append(frames, mpegts.Frame{Sound: true, Shown: at, Due: at})
		}
		last := &frames[len(frames)-1]
		last.Data = append(last.Data, packet...)
	}
	return frames, nil
}

// packet returns an AAC packet with an ADTS header.
func (w *tsReader) packet(data []byte) ([]byte, error) {
	rate, channels := w.sound.StreamingFormat()
	head, err := aac.NewADTSHeader(rate, byte(channels), aac.AAClc, uint16(len(data)))
	if err != nil {
		return nil, err
	}
	return append(head.Encode(), data...), nil
}

// readParameterSets reads the SPS and PPS from the init segment.
func (w *tsReader) readParameterSets() error {
	f, err := w.open(part{track: w.quality.name, file: "init.mp4"})
	if err != nil {
		return err
	}
	if f.Init == nil || f.Init.Moov == nil || f.Init.Moov.Trak == nil {
		return errClip
	}
	film := f.Init.Moov.Trak.Mdia.Minf.Stbl.Stsd.AvcX
	if film == nil || film.AvcC == nil {
		return errClip
	}
	for _, of := range [][][]byte{film.AvcC.SPSnalus, film.AvcC.PPSnalus} {
		for _, unit := range of {
			w.parameterSets = append(append(w.parameterSets, 0, 0, 0, 1), unit...)
		}
	}
	return nil
}

// samples returns the samples of a part.
func (w *tsReader) samples(p part) (all []mp4.FullSample, err error) {
	f, err := w.open(p)
	if err != nil {
		return nil, err
	}
	for _, s := range f.Segments {
		for _, fragment := range s.Fragments {
			some, err := fragment.GetFullSamples(nil)
			if err != nil {
				return nil, err
			}
			all = append(all, some...)
		}
	}
	return all, nil
}

func (w *tsReader) open(p part) (*mp4.File, error) {
	body, _, err := w.streams.Open(w.ctx, w.item, p.String(), "")
	if err != nil {
		return nil, err
	}
	defer body.Close()
	data, err := io.ReadAll(body)
	if err != nil {
		return nil, err
	}
	return mp4.DecodeFile(bytes.NewReader(data))
}

// audioOnly returns an audio-only item as ADTS, unless it is too long.
func (w *tsReader) audioOnly() (blobs.Reader, error) {
	if w.sound == nil || w.plan.info.Duration > MaxSingleFileAudio {
		return nil, fmt.Errorf("audio as a single-file stream: %w", errors.ErrUnsupported)
	}
	var all bytes.Buffer
	for n := range w.plan.clips() {
		packets, err := w.samples(part{track: audioName(*w.sound), file: "m4s", clip: n})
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
