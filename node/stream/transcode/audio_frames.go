package transcode

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync/atomic"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// Frames is a range of an audio track to transcode at a constant bitrate, counted in frames from
// the start of the audio. All frames have the same size and can be parsed on their own. So
// separately encoded ranges join seamlessly, and every byte offset is known before anything is
// encoded.
type Frames struct {
	Format   FrameFormat
	Track    int     // [media.Stream.Index]
	Rate     int     // kilobits a second: one of [FrameRates]
	From, To int64   // frames; To is exclusive
	Begin    float64 // start of the audio on the file's timeline, in seconds
}

// A FrameFormat is the encoding of [Frames].
type FrameFormat string

// Formats of [Frames].
const (
	MP3Frames  FrameFormat = "mp3"
	OpusFrames FrameFormat = "opus" // packets without a container
	AACFrames  FrameFormat = "aac"  // ADTS; a frame holds [aacPackets] packets
)

const frameHertz = 48_000 // at this sample rate, frames have a fixed size at every bitrate

// Samples returns the number of samples per channel in a frame, at 48 kHz.
func (f FrameFormat) Samples() int64 {
	switch f {
	case OpusFrames:
		return 960
	case AACFrames:
		return aacPackets * ffmpeg.AACPacketSamples
	}
	return 1152
}

// Seconds returns the duration of a frame.
func (f FrameFormat) Seconds() float64 { return float64(f.Samples()) / frameHertz }

// Size returns the size of a frame in bytes at rate kbit/s.
func (f FrameFormat) Size(rate int) int { return rate * 1000 / 8 * int(f.Samples()) / frameHertz }

func (f FrameFormat) encoder() string {
	switch f {
	case OpusFrames:
		return spec.Opus.Encoder
	case AACFrames:
		return spec.AAC.Encoder
	}
	return spec.LAME.Encoder
}

// lead returns how many extra frames are encoded before a range, so that the encoder reaches a
// steady state.
func (f FrameFormat) lead() int64 {
	switch f {
	case OpusFrames:
		return 50 // each frame's energy is coded relative to the previous one
	case AACFrames:
		return 1
	}
	return 8
}

// args returns the encoder and muxer arguments.
func (f FrameFormat) args(rate int) []string {
	switch f {
	case OpusFrames:
		return []string{"-b:a", fmt.Sprintf("%dk", rate), "-vbr", "off", "-f", "data", "pipe:1"}
	case AACFrames:
		return []string{"-b:a", strconv.Itoa(aacRate(rate)), "-f", "adts", "pipe:1"}
	}
	return []string{"-b:a", fmt.Sprintf("%dk", rate), "-reservoir", "0", "-write_xing", "0", "-id3v2_version", "0", "-f", "mp3", "pipe:1"}
}

// FrameRates lists the bitrates of [Frames] in kbit/s, which are those of MP3 (ISO/IEC 11172-3,
// section 2.4.2.3). The position plus one is the bitrate index in a frame header.
var FrameRates = []int{32, 40, 48, 56, 64, 80, 96, 112, 128, 160, 192, 224, 256, 320}

// FrameChannels returns the number of output channels at rate kbit/s. At low rates, mono sounds
// better than stereo.
func FrameChannels(s media.Stream, rate int) int {
	const lowestStereo = 64
	if rate < lowestStereo {
		return 1
	}
	_, channels := s.StreamingFormat()
	return channels
}

// silence returns a silent frame.
func (f FrameFormat) silence(rate, channels int) []byte {
	switch f {
	case OpusFrames:
		return silentOpus(f.Size(rate), channels)
	case AACFrames:
		return aacFrame(nil, f.Size(rate), channels)
	}
	return silentMP3(rate, channels)
}

// silentMP3 returns a silent MP3 frame: a header followed by zeros.
func silentMP3(rate, channels int) []byte {
	const hertz, mono = 1, 3
	frame := make([]byte, MP3Frames.Size(rate))
	frame[0], frame[1] = 0xff, 0xfb
	if i := slices.Index(FrameRates, rate); i >= 0 {
		frame[2] = byte((i+1)<<4 | hertz<<2)
	}
	if channels == 1 {
		frame[3] = mono << 6
	}
	return frame
}

// silentOpus returns a silent 20 ms Opus packet, padded to size (RFC 6716, section 3.2.5).
func silentOpus(size, channels int) []byte {
	const fullBand, stereo, several, padded, most = 31 << 3, 1 << 2, 3, 1 << 6, 254
	packet := []byte{fullBand | several, padded | 1}
	if channels > 1 {
		packet[0] |= stereo
	}
	none := []byte{0xff, 0xfe}
	left := size - len(packet) - len(none) - 1
	for ; left > most; left -= most + 1 {
		packet = append(packet, 255)
	}
	packet = append(append(packet, byte(left)), none...)
	return append(packet, make([]byte, size-len(packet))...)
}

// EncodeFrames encodes a range of audio at a constant bitrate. It calls take from one goroutine with every
// frame of the range as soon as it is ready. Where the file has no audio, the frames are silent. An
// error from take stops it. Other errors are as for [encode.Encoder.Convert].
func (t *Transcoder) EncodeFrames(ctx context.Context, v ffmpeg.InputFile, f Frames, take func(frame []byte) error) error {
	if err := v.Check(); err != nil {
		return err
	}
	j, err := framesJob(v, f)
	switch {
	case err != nil:
		return err
	case !t.runner.Has(f.Format.encoder()):
		return &ffmpeg.Error{Kind: ffmpeg.NoEncoder, Msg: "FFmpeg on this node has no encoder " + f.Format.encoder() + "."}
	}
	out := &frameReader{format: f.Format, size: f.Format.Size(f.Rate), left: f.To - f.From, take: take}
	err = j.withFeeder(func(j audioJob) error {
		f.From = f.To - out.left
		run, extra := j.frameArgs(v, f)
		out.skip, out.begun = extra, nil
		if f.Format == AACFrames {
			return t.runAACFrames(ctx, v, run, out, j.channels)
		}
		return t.runAudio(ctx, v, run, out, &out.taken)
	})
	if err != nil {
		return err
	}
	for silent := f.Format.silence(f.Rate, j.channels); out.left > 0; out.left-- {
		if err := take(silent); err != nil {
			return err
		}
	}
	return nil
}

// framesJob validates f and looks up its track.
func framesJob(v ffmpeg.InputFile, f Frames) (audioJob, error) {
	for _, s := range v.Info.Streams {
		if s.Index == f.Track && s.IsAudio() && 0 <= f.From && f.From < f.To && f.To < media.MaxTicks/f.Format.Samples() {
			return audioJob{
				AudioSegment: AudioSegment{Track: f.Track, Begin: f.Begin},
				Stream:       s,
				container:    v.Info.Container,
				rate:         frameHertz,
				channels:     FrameChannels(s, f.Rate),
			}, nil
		}
	}
	return audioJob{}, &ffmpeg.Error{Kind: ffmpeg.Unfit, Msg: "The file has no such audio track."}
}

// frameArgs returns the arguments that encode a range, and the number of leading frames to discard.
func (j audioJob) frameArgs(v ffmpeg.InputFile, f Frames) (run audioRun, extra int64) {
	extra = min(f.Format.lead(), f.From)
	run = j.rangeArgs(v, (f.From-extra)*f.Format.Samples(), (f.To+1)*f.Format.Samples())
	run.args = append(append(run.args, "-c:a", f.Format.encoder()), f.Format.args(f.Rate)...)
	return run, extra
}

// A frameReader splits ffmpeg's output into frames.
type frameReader struct {
	format     FrameFormat
	size       int
	skip, left int64 // frames still to discard, and then to deliver
	take       func(frame []byte) error
	begun      []byte
	taken      atomic.Int64 // frames
}

func (f *frameReader) Write(b []byte) (int, error) {
	for f.begun = append(f.begun, b...); len(f.begun) >= f.size; f.begun = f.begun[f.size:] {
		if f.format == MP3Frames && (f.begun[0] != 0xff || f.begun[1] != 0xfb) {
			return 0, fmt.Errorf("encode audio: ffmpeg wrote no frames of %d bytes", f.size)
		}
		f.taken.Add(1)
		switch {
		case f.skip > 0:
			f.skip--
		case f.left > 0:
			f.left--
			if err := f.take(append([]byte(nil), f.begun[:f.size]...)); err != nil {
				return 0, err
			}
		}
	}
	return len(b), nil
}
