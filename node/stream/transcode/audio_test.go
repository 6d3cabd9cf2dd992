package transcode_test

import (
	"bytes"
	"fmt"
	"testing"

	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
	"malla/node/stream/transcode"
	"malla/node/stream/transcode/transcodetest"
)

// voices is a sound like music, of some seconds: tones that move, and noise.
func voices(rate, seconds int) []string {
	return []string{"-f", "lavfi", "-i", fmt.Sprintf("aevalsrc=0.3*sin(2*PI*220*t)+0.2*sin(2*PI*(330+40*sin(t))*t)+0.05*random(0)|0.3*sin(2*PI*440*t)+0.05*random(1):s=%d:d=%d", rate, seconds)}
}

func TestStretchesOfSoundAreThoseOfTheWhole(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	picture := []string{"-f", "lavfi", "-i", "testsrc2=size=64x48:rate=25:duration=6", "-c:v", "mpeg4", "-g", "50", "-threads", "1", "-aac_pns", "0", "-c:a"}
	for _, row := range []struct {
		name, codec string
		rate        int
	}{
		{"coarse.mkv", "aac", 22050}, {"finer.mkv", "flac", 96000}, {"ticks.avi", "libmp3lame", 44100},
		{"late.ts", "aac", 48000}, {"raw.mov", "pcm_s16le", 48000},
		{"copied.mkv", "aac", 48000}, {"copied.mp4", "aac", 44100}, {"skipped.webm", "libopus", 48000},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			suite.LongExcept(t, "copied.mp4")
			args := append(picture, row.codec)
			if row.codec == "libopus" {
				args = []string{"-c:a", "libopus"}
			}
			in := ffmpegtest.Make(t, row.name, ffmpegtest.With(voices(row.rate, 6), args...)...)
			whole, _, _ := transcodetest.Listen(t, r, in, 240)
			pieces, _, _ := transcodetest.Listen(t, r, in, 101, 172, 240)
			var others []int
			for i := range whole {
				if !bytes.Equal(whole[i], pieces[i]) {
					others = append(others, i)
				}
			}
			if len(others) > 3 { // a decoder's last bit may tip the encoder over, for one packet
				t.Errorf("%d packets are others: %v, want length at most 3", len(others), others)
			}
		})
	}
}

func TestSoundHasItsPlaceInTheFilm(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	for name, codec := range map[string]string{"encoded": "libmp3lame", "copied": "aac"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			suite.LongExcept(t, "copied")
			in := ffmpegtest.Make(t, "late.mkv", ffmpegtest.TinyArgs("10", "4", "-itsoffset", "1.536",
				"-f", "lavfi", "-i", "sine=sample_rate=48000:duration=1", "-g", "10", "-c:v", "mpeg4", "-c:a", codec)...)
			all, rate, channels := transcodetest.Listen(t, r, in, 20, 60, 100, 180)
			// a decoder is a packet late
			if from := ffmpegtest.HeardFrom(t, transcodetest.AsADTS(t, all, rate, channels)); !mediatest.Near(from, 1.536+1024.0/48000, 0.03) {
				t.Errorf("it is heard from %.3f s on", from)
			}
			if !bytes.Equal(all[0], transcode.SilentPacket[1]) || !bytes.Equal(all[179], transcode.SilentPacket[1]) {
				t.Error("where there is no sound, there is no silence")
			}
		})
	}
}

func TestDamagedSoundIsSilentThere(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "damaged.mkv", ffmpegtest.With(voices(48000, 6), "-c:a", "ac3")...)
	data := mediatest.Read(t, in)
	clear(data[len(data)/3 : len(data)*2/3])
	in = mediatest.Write(t, "damaged.mkv", data)
	all, _, _ := transcodetest.Listen(t, r, in, 130, 150, 281) // the second of them has nothing that can be decoded
	loud := func(packets [][]byte) (n int) {
		for _, p := range packets {
			if len(p) > 100 {
				n++
			}
		}
		return n
	}
	if begin, middle, end := loud(all[:90]), loud(all[110:170]), loud(all[240:275]); begin < 80 || middle > 5 || end < 30 {
		t.Errorf("packets with sound: %d of 90, %d of 60, %d of 35, want begin at least 80 and middle at most 5 and end at least 30", begin, middle, end)
	}
}
