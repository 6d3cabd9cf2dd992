package ffmpeg

import (
	"bytes"
	"encoding/binary"
	"math"
	"os/exec"
	"path/filepath"
	"testing"

	"malla/node/nodetest/suite"
)

// press makes a sound in stretches that end at these frames.
func press(t *testing.T, r *Runner, path string, format FrameFormat, rate int, ends ...int64) []byte {
	t.Helper()
	v := InputFile{Dir: filepath.Dir(path), Files: []string{filepath.Base(path)}, Info: probe(t, r, path)}
	sound, _ := v.Info.Audio()
	var all []byte
	from := int64(0)
	for _, to := range ends {
		err := r.EncodeFrames(t.Context(), v, Frames{Format: format, Track: sound.Index, Rate: rate, From: from, To: to, Begin: v.Info.StartTime()}, func(frame []byte) error {
			all = append(all, frame...)
			return nil
		})
		if err != nil {
			t.Fatalf("%v%s", err, details(err))
		}
		if from = to; len(all) != int(to)*format.Size(rate) {
			t.Fatalf("%d bytes instead of %d frames of %d", len(all), to, format.Size(rate))
		}
	}
	return all
}

// samples decodes a sound to one channel.
func samples(t *testing.T, format FrameFormat, data []byte) []int16 {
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
	r := newRunner(t, Limits{})
	for _, row := range []struct {
		name, codec  string
		hertz, kbits int
		format       FrameFormat
		ends         []int64
		least        float64 // decibels between the sound and how the pieces differ from the whole: an encoder of AAC writes other noise each time
	}{
		{"song.flac", "flac", 44100, 128, MP3Frames, []int64{83, 84, 190, 250}, 60},
		{"song.ogg", "libvorbis", 48000, 320, MP3Frames, []int64{83, 84, 190, 250}, 60},
		{"song.mp3", "libmp3lame", 22050, 48, MP3Frames, []int64{83, 84, 190, 250}, 60},
		{"apple.flac", "flac", 44100, 128, AACFrames, []int64{4, 5, 8, 11}, 12},
		{"apple.mp3", "libmp3lame", 22050, 32, AACFrames, []int64{4, 5, 8, 11}, 12},
	} {
		if row.codec != "libmp3lame" && !suite.All() {
			continue
		}
		in := makeMedia(t, row.name, with(voices(row.hertz, 6), "-c:a", row.codec)...)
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
	}
}

func TestFramesBehindTheEndAreSilent(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	in := makeMedia(t, "short.flac", "-f", "lavfi", "-i", "sine=duration=1")
	data := press(t, newRunner(t, Limits{}), in, MP3Frames, 64, 60)
	for i, s := range samples(t, MP3Frames, data)[50*MP3Frames.Samples():] {
		if s != 0 {
			t.Fatalf("sample %d behind the end is %d, want 0", i, s)
		}
	}
}

// TestLoudNoiseHasRoomInAACFrames has no packet left out for want of room: the sound never stops.
func TestLoudNoiseHasRoomInAACFrames(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	in := makeMedia(t, "noise.flac", "-f", "lavfi", "-i", "anoisesrc=sample_rate=48000:duration=6:amplitude=0.9:seed=1")
	r := newRunner(t, Limits{})
	for _, rate := range []int{32, 96, 256} {
		heard := samples(t, AACFrames, press(t, r, in, AACFrames, rate, 11))
		for from := 4 * AACPacketSamples; from+AACPacketSamples/2 < len(heard); from += AACPacketSamples / 2 {
			loudest := int16(0)
			for _, s := range heard[from : from+AACPacketSamples/2] {
				loudest = max(loudest, s)
			}
			if loudest < 1000 {
				t.Fatalf("at %d kbit/s sample %d is silent: got %v, want at least 1000", rate, from, loudest)
			}
		}
	}
}
