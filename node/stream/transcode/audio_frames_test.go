package transcode_test

import (
	"bytes"
	"encoding/binary"
	"math"
	"os/exec"
	"path/filepath"
	"testing"

	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest/suite"
	"malla/node/stream/transcode"
)

// press makes a sound in stretches that end at these frames.
func press(t *testing.T, r *ffmpeg.Runner, path string, format transcode.FrameFormat, rate int, ends ...int64) []byte {
	t.Helper()
	v := ffmpeg.InputFile{Dir: filepath.Dir(path), Files: []string{filepath.Base(path)}, Info: ffmpegtest.Probe(t, r, path)}
	sound, _ := v.Info.Audio()
	var all []byte
	from := int64(0)
	for _, to := range ends {
		err := transcode.New(r).EncodeFrames(t.Context(), v,
			transcode.Frames{Format: format, Track: sound.Index, Rate: rate, From: from, To: to, Begin: v.Info.StartTime()}, func(frame []byte) error {
				all = append(all, frame...)
				return nil
			})
		if err != nil {
			t.Fatalf("%v%s", err, ffmpegtest.Details(err))
		}
		if from = to; len(all) != int(to)*format.Size(rate) {
			t.Fatalf("%d bytes instead of %d frames of %d", len(all), to, format.Size(rate))
		}
	}
	return all
}

// samples decodes a sound to one channel.
func samples(t *testing.T, format transcode.FrameFormat, data []byte) []int16 {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "ffmpeg", "-v", "error", "-f", string(format), "-i", "pipe:0", "-ac", "1", "-f", "s16le", "pipe:1")
	cmd.Stdin = bytes.NewReader(data)
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	all := make([]int16, len(out)/2)
	if err := binary.Read(bytes.NewReader(out), binary.LittleEndian, all); err != nil {
		t.Fatal(err)
	}
	return all
}

func TestFramesOfStretchesFollowOnEachOther(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	for _, row := range []struct {
		name, codec  string
		hertz, kbits int
		format       transcode.FrameFormat
		ends         []int64
		least        float64 // decibels between the sound and how the pieces differ from the whole: an encoder of AAC writes other noise each time
	}{
		{"song.flac", "flac", 44100, 128, transcode.MP3Frames, []int64{83, 84, 190, 250}, 60},
		{"song.ogg", "libvorbis", 48000, 320, transcode.MP3Frames, []int64{83, 84, 190, 250}, 60},
		{"song.mp3", "libmp3lame", 22050, 48, transcode.MP3Frames, []int64{83, 84, 190, 250}, 60},
		{"apple.flac", "flac", 44100, 128, transcode.AACFrames, []int64{4, 5, 8, 11}, 12},
		{"apple.mp3", "libmp3lame", 22050, 32, transcode.AACFrames, []int64{4, 5, 8, 11}, 12},
	} {
		t.Run(row.name, func(t *testing.T) {
			suite.LongExcept(t, "song.mp3", "apple.mp3")
			in := ffmpegtest.Make(t, row.name, ffmpegtest.With(voices(row.hertz, 6), "-c:a", row.codec)...)
			end := row.ends[len(row.ends)-1]
			whole := samples(t, row.format, press(t, r, in, row.format, row.kbits, end))
			pieces := samples(t, row.format, press(t, r, in, row.format, row.kbits, row.ends...))
			if len(whole) != len(pieces) || len(whole) < int((end-1)*row.format.Samples()) {
				t.Fatalf("%s: %d and %d samples", row.name, len(whole), len(pieces))
			}
			var heard, other float64
			for i := range whole {
				heard += math.Pow(float64(whole[i]), 2)
				other += math.Pow(float64(whole[i])-float64(pieces[i]), 2)
			}
			if ratio := 10 * math.Log10(heard/(other+1)); ratio < row.least {
				t.Errorf("%s: the pieces are %.1f dB beside the whole, want at least %v", row.name, ratio, row.least)
			}
		})
	}
}

func TestFramesBehindTheEndAreSilent(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	in := ffmpegtest.Make(t, "short.flac", "-f", "lavfi", "-i", "sine=duration=1")
	data := press(t, ffmpegtest.Runner(t), in, transcode.MP3Frames, 64, 60)
	for i, s := range samples(t, transcode.MP3Frames, data)[50*transcode.MP3Frames.Samples():] {
		if s != 0 {
			t.Fatalf("sample %d behind the end is %d, want 0", i, s)
		}
	}
}

// TestLoudNoiseHasRoomInAACFrames has no packet left out for want of room: the sound never stops.
func TestLoudNoiseHasRoomInAACFrames(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	in := ffmpegtest.Make(t, "noise.flac", "-f", "lavfi", "-i", "anoisesrc=sample_rate=48000:duration=6:amplitude=0.9:seed=1")
	r := ffmpegtest.Runner(t)
	for _, rate := range []int{32, 96, 256} {
		heard := samples(t, transcode.AACFrames, press(t, r, in, transcode.AACFrames, rate, 11))
		for from := 4 * ffmpeg.AACPacketSamples; from+ffmpeg.AACPacketSamples/2 < len(heard); from += ffmpeg.AACPacketSamples / 2 {
			loudest := int16(0)
			for _, s := range heard[from : from+ffmpeg.AACPacketSamples/2] {
				loudest = max(loudest, s)
			}
			if loudest < 1000 {
				t.Fatalf("at %d kbit/s sample %d is silent: got %v, want at least 1000", rate, from, loudest)
			}
		}
	}
}
