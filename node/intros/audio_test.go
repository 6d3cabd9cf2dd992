package intros

import (
	"encoding/binary"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"malla/node/ffmpeg"
	"malla/node/intros/introstest"
	"malla/node/media"
)

const rate = introstest.Rate

var melody = introstest.Melody

// hum returns a steady tone with noise.
func hum(seed uint64, seconds float64) introstest.Audio {
	random, audio := rand.New(rand.NewPCG(seed, 0)), introstest.Silence(seconds)
	for i := range audio {
		audio[i] = float32(0.2*math.Sin(2*math.Pi*200*float64(i)/rate) + 0.05*(random.Float64()-0.5))
	}
	return audio
}

// audioFingerprint returns the fingerprint of the audio, after encoding it if there are args. It saves
// the time for probing: only the container and the index of the stream must be right.
func audioFingerprint(t *testing.T, audio introstest.Audio, args ...string) fingerprint {
	t.Helper()
	path, info := filepath.Join(t.TempDir(), "audio.wav"), media.Info{Container: media.WAV, Streams: []media.Stream{{Type: "audio", Codec: "flac", Channels: 1, SampleRate: rate}}}
	if len(args) > 0 {
		path, info = introstest.Encode(t, audio, args...), media.Info{Container: media.Matroska, Streams: []media.Stream{{Index: 1, Type: "audio", Codec: "flac", Channels: 1, SampleRate: rate}}}
	} else if err := os.WriteFile(path, wave(audio), 0o600); err != nil {
		t.Fatal(err)
	}
	data, err := fingerprintOf(t.Context(), introstest.Runner(t), ffmpeg.InputFile{Dir: filepath.Dir(path), Files: []string{filepath.Base(path)}, Info: info}, maxSearched)
	if err != nil {
		t.Fatal(err)
	}
	return parseFingerprint(data)
}

// wave returns a WAV file with float samples.
func wave(audio introstest.Audio) (file []byte) {
	size := uint32(4 * len(audio))
	for _, field := range []any{
		[]byte("RIFF"), 36 + size, []byte("WAVEfmt "), uint32(16), []uint16{3, 1}, []uint32{rate, 4 * rate}, []uint16{4, 32}, []byte("data"), size, []float32(audio),
	} {
		file, _ = binary.Append(file, binary.LittleEndian, field)
	}
	return file
}
