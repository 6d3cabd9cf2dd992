package transcode

import (
	"context"
	"fmt"
	"io"
	"slices"
	"sync/atomic"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// Surround is the codec of a streamed audio track with 5.1 channels. The zero value means AAC with at most two.
type Surround string

// The codecs for surround sound.
const (
	SurroundAAC Surround = "aac"
	SurroundAC3 Surround = "ac3"
)

const (
	surroundRate     = 48_000
	surroundChannels = 6

	ac3Samples = 1536 // per frame
	ac3Delay   = 256  // samples by which a decoder's output is late
	ac3Bitrate = 640_000
	ac3Bytes   = ac3Bitrate / 8 * ac3Samples / surroundRate // per frame
)

// Format returns the sample rate and the number of channels with which a track is streamed.
func (s Surround) Format(track media.Stream) (rate, channels int) {
	if s == "" {
		return track.StreamingFormat()
	}
	return surroundRate, surroundChannels
}

// PacketSamples returns the number of samples in a packet.
func (s Surround) PacketSamples() int64 {
	if s == SurroundAC3 {
		return ac3Samples
	}
	return ffmpeg.AACPacketSamples
}

// encoderArgs returns the arguments that encode packets to the standard output.
func (s Surround) encoderArgs() []string {
	if s == SurroundAC3 {
		return []string{"-c:a", "ac3", "-b:a", fmt.Sprint(ac3Bitrate), "-f", "ac3", "pipe:1"}
	}
	return []string{"-c:a", spec.AAC.Encoder, "-q:a", aacQuality, "-f", "adts", "pipe:1"}
}

// splitter returns a writer that passes each packet in the output of encoderArgs to take, and counts them.
func (s Surround) splitter(take func([]byte) error) (io.Writer, *atomic.Int64) {
	if s == SurroundAC3 {
		out := &ac3Reader{take: take}
		return out, &out.taken
	}
	out := &adtsReader{take: take}
	return out, &out.taken
}

// An ac3Reader splits AC-3 of a constant bit rate into frames.
type ac3Reader struct {
	take  func(frame []byte) error
	left  []byte       // an incomplete frame
	taken atomic.Int64 // frames
}

func (a *ac3Reader) Write(b []byte) (int, error) {
	for a.left = append(a.left, b...); len(a.left) >= ac3Bytes; a.left = a.left[ac3Bytes:] {
		if string(a.left[:2]) != "\x0b\x77" {
			return 0, fmt.Errorf("encode audio: ffmpeg wrote no AC-3")
		}
		if err := a.take(slices.Clone(a.left[:ac3Bytes])); err != nil {
			return 0, err
		}
		a.taken.Add(1)
	}
	return len(b), nil
}

// silence returns a silent packet in the job's format.
func (t *Transcoder) silence(ctx context.Context, v ffmpeg.InputFile, j audioJob) (last []byte, err error) {
	if j.Surround == "" {
		return silentPacket[j.channels], nil
	}
	out, taken := j.Surround.splitter(func(packet []byte) error {
		last = packet
		return nil
	})
	source := fmt.Sprintf("anullsrc=r=%d:cl=%s", j.rate, ffmpeg.LayoutOf[j.channels])
	args := slices.Concat(ffmpeg.QuietArgs("error", 1), []string{"-filter_complex", source, "-t", "0.2"}, j.Surround.encoderArgs())
	err = t.runAudio(ctx, ffmpeg.InputFile{Dir: v.Dir}, audioRun{args: args}, out, taken)
	return last, err
}
