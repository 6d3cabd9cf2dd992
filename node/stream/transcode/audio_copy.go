package transcode

import (
	"context"
	"errors"
	"math"
	"strconv"
	"sync/atomic"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/mp4"
)

// errUnaligned means that the packets are not aligned with those of an [AudioSegment] and cannot be copied.
var errUnaligned = errors.New("the audio packets are not aligned")

// copies reports whether the track's packets may be copyable, judging by its metadata.
func (j audioJob) copies() bool {
	const millisecond = 0.001 // the container may round to this
	packet := float64(ffmpeg.AACPacketSamples) / float64(j.rate)
	if off := math.Remainder(j.Start-j.Begin, packet); math.Abs(off) > maxCopyOffset+millisecond {
		return false
	}
	return j.Codec == spec.AAC.ID && j.Profile == "LC" && j.SampleRate == j.rate && j.Channels == j.channels &&
		(j.container == media.MOV || j.container == media.Matroska || j.container == media.WebM)
}

// minGap is the shortest gap between packets, in seconds, that counts as a pause and is
// filled with silence.
const minGap = 0.1

// copyOffset is an offset in seconds added to copied packets. It keeps their timestamps positive, and
// reveals FFmpeg versions that restart them at 0.
const copyOffset = 10

// copyAudio returns the packets of a range without encoding. It returns errUnaligned if they need
// encoding after all.
func (t *Transcoder) copyAudio(ctx context.Context, v ffmpeg.InputFile, j audioJob) ([][]byte, error) {
	out := &packetReader{config: media.AACConfig(j.rate, j.channels)}
	if err := t.runAudio(ctx, v, audioRun{args: j.copyArgs(v)}, out, &out.taken); err != nil {
		return nil, err
	}
	return j.place(out.packets)
}

func (j audioJob) copyArgs(v ffmpeg.InputFile) []string {
	args := append(ffmpeg.QuietArgs("error", 1), "-threads", "1")
	args = append(args, audioSeekArgs(j.seconds(j.From))...)
	args = append(args, "-itsoffset", strconv.Itoa(copyOffset))
	before, source := v.Input(ffmpeg.DecodersFor(v.Info))
	args = append(append(args, before...), "-i", source)
	args = append(args, "-map", ffmpeg.StreamSpec(j.Stream), "-c:a", "copy", "-copypriorss:a", "1")
	return append(args, "-vn", "-sn", "-dn", "-map_metadata", "-1", "-map_chapters", "-1",
		"-t", ffmpeg.Number(math.Ceil(j.seconds(j.To)+j.Begin)+copyOffset), "-avoid_negative_ts", "disabled",
		"-movflags", "+empty_moov+default_base_moof+frag_every_frame+frag_discont", "-f", "mp4", "pipe:1")
}

// A timedPacket is a packet with its timestamp in samples.
type timedPacket struct {
	at   int64
	data []byte
}

// place arranges packets in the slots from j.From to j.To and fills empty slots with silence.
func (j audioJob) place(packets []timedPacket) ([][]byte, error) {
	zero := int64(math.Round((copyOffset + j.Begin) * float64(j.rate)))
	if len(packets) > 0 && packets[0].at < zero-int64(j.rate) {
		return nil, errUnaligned
	}
	out := make([][]byte, j.To-j.From)
	last := int64(math.MinInt32)
	for _, p := range packets {
		at := p.at - zero
		n := int64(math.Round(float64(at) / ffmpeg.AACPacketSamples))
		off := math.Abs(float64(at-n*ffmpeg.AACPacketSamples)) / float64(j.rate)
		pause := float64((n-last-1)*ffmpeg.AACPacketSamples) / float64(j.rate)
		if off > maxCopyOffset || n <= last || pause > 0 && pause < minGap {
			return nil, errUnaligned
		}
		last = n
		if j.From <= n && n < j.To {
			out[n-j.From] = p.data
		}
	}
	for i, data := range out {
		if data == nil {
			out[i] = silentPacket[j.channels]
		}
	}
	return out, nil
}

// maxCopyOffset is how far a copied packet may be off its slot, in seconds. Those of Apple's encoder
// are off by 64 samples.
const maxCopyOffset = 0.0015

// A packetReader extracts the packets from an MP4 with one packet per fragment.
type packetReader struct {
	config  []byte // that the track must have
	packets []timedPacket
	stream  mp4.AACStream
	taken   atomic.Int64
}

func (p *packetReader) Write(b []byte) (int, error) {
	boxes, ok := p.stream.Take(b, p.config, func(at int64, data []byte) { p.packets = append(p.packets, timedPacket{at, data}) })
	p.taken.Add(int64(boxes))
	if !ok {
		return 0, errUnaligned
	}
	return len(b), nil
}
