// Package transcodetest collects the audio of streams, for tests.
package transcodetest

import (
	"bytes"
	"path/filepath"
	"testing"

	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/stream/transcode"
)

// Listen makes a sound in stretches that end at these packets.
func Listen(t *testing.T, r *ffmpeg.Runner, path string, ends ...int64) (all [][]byte, rate, channels int) {
	t.Helper()
	v := ffmpeg.InputFile{Dir: filepath.Dir(path), Files: []string{filepath.Base(path)}, Info: ffmpegtest.Probe(t, r, path)}
	sound, _ := v.Info.Audio()
	from := int64(0)
	for _, to := range ends {
		if err := transcode.New(r).Listen(t.Context(), v,
			transcode.AudioSegment{Track: sound.Index, From: from, To: to, Begin: v.Info.StartTime()}, func(packet []byte) error {
				all = append(all, packet)
				return nil
			}); err != nil {
			t.Fatalf("%v%s", err, ffmpegtest.Details(err))
		}
		if len(all) != int(to) {
			t.Fatalf("%d packets instead of %d", len(all), to)
		}
		from = to
	}
	rate, channels = sound.StreamingFormat()
	return all, rate, channels
}

// AsADTS writes packets as a file that FFmpeg reads.
func AsADTS(t *testing.T, packets [][]byte, rate, channels int) string {
	t.Helper()
	var b bytes.Buffer
	for _, p := range packets {
		n, number := len(p)+7, map[int]int{48000: 3, 44100: 4}[rate]
		b.Write([]byte{0xff, 0xf1, byte(1<<6 | number<<2 | channels>>2), byte(channels<<6 | n>>11), byte(n >> 3), byte(n<<5 | 0x1f), 0xfc})
		b.Write(p)
	}
	return mediatest.Write(t, "sound.aac", b.Bytes())
}
