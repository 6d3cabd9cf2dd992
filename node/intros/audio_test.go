package intros

import (
	"bytes"
	"encoding/binary"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"

	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
)

const rate = 16000

// Audio is mono audio at [rate].
type Audio []float32

// Melody returns a tune with a bass line and some noise, different for each seed.
func Melody(seed uint64, seconds float64) Audio {
	random, audio := rand.New(rand.NewPCG(seed, 0)), Silence(seconds)
	for _, lowest := range []float64{110, 330} {
		for at := 0; at < len(audio); {
			pitch, length := lowest*math.Exp2(float64(random.IntN(19))/12), rate/6+random.IntN(rate/2)
			for i := 0; i < length && at < len(audio); i, at = i+1, at+1 {
				wave := math.Sin(2 * math.Pi * pitch * float64(i) / rate)
				audio[at] += float32((wave+wave*wave*wave)*0.15*(1-float64(i)/float64(length)) + 0.01*(random.Float64()-0.5))
			}
		}
	}
	return audio
}

func Silence(seconds float64) Audio { return make(Audio, int(seconds*rate)) }

// hum returns a steady tone with noise.
func hum(seed uint64, seconds float64) Audio {
	random, audio := rand.New(rand.NewPCG(seed, 0)), Silence(seconds)
	for i := range audio {
		audio[i] = float32(0.2*math.Sin(2*math.Pi*200*float64(i)/rate) + 0.05*(random.Float64()-0.5))
	}
	return audio
}

// Runner returns FFmpeg, or skips the test if it cannot make fingerprints.
func Runner(t *testing.T) *ffmpeg.Runner {
	t.Helper()
	r := ffmpegtest.Runner(t)
	if !ffmpeg.CanFingerprint(ffmpeg.EncoderBits(r.Encoders())) {
		t.Skip("this FFmpeg was built without Chromaprint")
	}
	return r
}

// Encode returns the path of a Matroska video with the audio. args may add inputs, and choose the codec.
func Encode(t *testing.T, audio Audio, args ...string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "episode.mkv")
	inputs := []string{"-v", "error", "-f", "lavfi", "-i", "color=s=32x32:r=1:d=" + strconv.Itoa(len(audio)/rate), "-f", "f32le", "-ar", strconv.Itoa(rate), "-i", "-"}
	cmd := exec.CommandContext(t.Context(), "ffmpeg", append(append(inputs, args...), "-c:v", "mpeg4", path)...)
	samples, _ := binary.Append(nil, binary.LittleEndian, []float32(audio))
	cmd.Stdin = bytes.NewReader(samples)
	if said, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("ffmpeg: %v: %s", err, said)
	}
	return path
}

// fingerprintOf returns the fingerprint of the audio, after encoding it if there are args. It saves
// the time for probing: only the container and the index of the stream must be right.
func fingerprintOf(t *testing.T, audio Audio, args ...string) fingerprint {
	t.Helper()
	path, info := filepath.Join(t.TempDir(), "audio.wav"), media.Info{Container: media.WAV, Streams: []media.Stream{{Type: "audio", Codec: "flac", Channels: 1, SampleRate: rate}}}
	if len(args) > 0 {
		path, info = Encode(t, audio, args...), media.Info{Container: media.Matroska, Streams: []media.Stream{{Index: 1, Type: "audio", Codec: "flac", Channels: 1, SampleRate: rate}}}
	} else if err := os.WriteFile(path, wave(audio), 0o600); err != nil {
		t.Fatal(err)
	}
	data, err := Runner(t).Fingerprint(t.Context(), ffmpeg.InputFile{Dir: filepath.Dir(path), Files: []string{filepath.Base(path)}, Info: info}, maxSearched)
	if err != nil {
		t.Fatal(err)
	}
	return parseFingerprint(data)
}

// wave returns a WAV file with float samples.
func wave(audio Audio) (file []byte) {
	size := uint32(4 * len(audio))
	for _, field := range []any{
		[]byte("RIFF"), 36 + size, []byte("WAVEfmt "), uint32(16), []uint16{3, 1}, []uint32{rate, 4 * rate}, []uint16{4, 32}, []byte("data"), size, []float32(audio),
	} {
		file, _ = binary.Append(file, binary.LittleEndian, field)
	}
	return file
}
