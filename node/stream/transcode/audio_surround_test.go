package transcode_test

import (
	"bytes"
	"encoding/binary"
	"math"
	"path/filepath"
	"testing"

	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
	"malla/node/stream/transcode"
	"malla/node/stream/transcode/transcodetest"
)

// The track starts late and ends early, has a tone only in the left surround channel, and is encoded in several ranges. The
// tone fades in and out, because FFmpeg's AAC encoder distorts a sudden one.
func TestSurroundKeepsChannelsAndTime(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "late.mkv", ffmpegtest.TinyArgs("10", "4", "-itsoffset", "1.5",
		"-f", "lavfi", "-i", "aevalsrc=0|0|0|0|0.5*sin(PI*t)*sin(2*PI*440*t)|0:c=5.1(side):s=48000:d=1", "-g", "10", "-c:v", "mpeg4", "-c:a", "flac")...)
	v := ffmpeg.InputFile{Dir: filepath.Dir(in), Files: []string{filepath.Base(in)}, Info: ffmpegtest.Probe(t, r, in)}
	for _, codec := range []transcode.Surround{transcode.SurroundAAC, transcode.SurroundAC3} {
		var packets [][]byte
		from := int64(0)
		for _, seconds := range []float64{0.3, 1.8, 2.1, 4} {
			to := int64(seconds*transcode.SurroundRate) / codec.PacketSamples()
			if err := transcode.New(r).Listen(t.Context(), v, transcode.AudioSegment{Track: 1, From: from, To: to, Surround: codec}, func(packet []byte) error {
				packets = append(packets, packet)
				return nil
			}); err != nil || len(packets) != int(to) {
				t.Fatalf("%s: got %d packets, %v, want %d", codec, len(packets), err, to)
			}
			from = to
		}
		file := mediatest.Write(t, "sound.ac3", bytes.Join(packets, nil))
		if codec == transcode.SurroundAAC {
			file = transcodetest.AsADTS(t, packets, transcode.SurroundRate, transcode.SurroundChannels)
		}
		raw := mediatest.Read(t, ffmpegtest.Make(t, "sound.raw", "-i", file, "-f", "f32le"))
		if want := len(packets) * int(codec.PacketSamples()) * transcode.SurroundChannels * 4; len(raw) != want {
			t.Fatalf("%s: got %d bytes of samples, want %d", codec, len(raw), want)
		}
		for i := range len(raw) / 4 {
			at, want := float64(i/transcode.SurroundChannels)/transcode.SurroundRate-1.5, 0.0
			if i%transcode.SurroundChannels == 4 && at > 0 && at < 1 {
				want = 0.5 * math.Sin(math.Pi*at) * math.Sin(2*math.Pi*440*at)
			}
			if got := math.Float32frombits(binary.LittleEndian.Uint32(raw[4*i:])); math.Abs(float64(got)-want) > 0.05 {
				t.Fatalf("%s: channel %d at %.4f s: got %.3f, want %.3f", codec, i%transcode.SurroundChannels, at, got, want)
			}
		}
	}
}

func TestAudioKeepsItsTrebleInASurroundStream(t *testing.T) {
	suite.Slow(t)
	r, in := ffmpegtest.Runner(t), ffmpegtest.NoisyFilm(t, "5.1")
	v := ffmpeg.InputFile{Dir: filepath.Dir(in), Files: []string{filepath.Base(in)}, Info: ffmpegtest.Probe(t, r, in)}
	sound, _ := v.Info.Audio()
	var packets [][]byte
	if err := transcode.New(r).Listen(t.Context(), v,
		transcode.AudioSegment{Track: sound.Index, To: 40, Surround: transcode.SurroundAAC}, func(packet []byte) error {
			packets = append(packets, packet)
			return nil
		}); err != nil {
		t.Fatal(err)
	}
	ffmpegtest.CheckTreble(t, ffmpegtest.ChannelsIn(t, transcodetest.AsADTS(t, packets, transcode.SurroundRate, transcode.SurroundChannels),
		transcode.SurroundChannels)[0])
}
