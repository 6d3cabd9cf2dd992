// Package introstest makes episodes with known intros, for tests.
package introstest

import (
	"bytes"
	"encoding/binary"
	"math"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"

	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
)

// Rate is the sample rate in Hz.
const Rate = 16000

// Audio is mono audio at [Rate].
type Audio []float32

// Melody returns a tune with a bass line and some noise, different for each seed.
func Melody(seed uint64, seconds float64) Audio {
	random, audio := rand.New(rand.NewPCG(seed, 0)), Silence(seconds)
	for _, lowest := range []float64{110, 330} {
		for at := 0; at < len(audio); {
			pitch, length := lowest*math.Exp2(float64(random.IntN(19))/12), Rate/6+random.IntN(Rate/2)
			for i := 0; i < length && at < len(audio); i, at = i+1, at+1 {
				wave := math.Sin(2 * math.Pi * pitch * float64(i) / Rate)
				audio[at] += float32((wave+wave*wave*wave)*0.15*(1-float64(i)/float64(length)) + 0.01*(random.Float64()-0.5))
			}
		}
	}
	return audio
}

// Silence returns audio of that length.
func Silence(seconds float64) Audio { return make(Audio, int(seconds*Rate)) }

// Runner returns FFmpeg, or skips the test if it cannot make fingerprints.
func Runner(t *testing.T) *ffmpeg.Runner {
	t.Helper()
	r := ffmpegtest.Runner(t)
	if !r.Has(ffmpeg.Chromaprint) {
		t.Skip("this FFmpeg was built without Chromaprint")
	}
	return r
}

// Encode returns the path of a Matroska video with the audio. args may add inputs, and choose the codec.
func Encode(t *testing.T, audio Audio, args ...string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "episode.mkv")
	inputs := []string{"-v", "error", "-f", "lavfi", "-i", "color=s=32x32:r=1:d=" + strconv.Itoa(len(audio)/Rate),
		"-f", "f32le", "-ar", strconv.Itoa(Rate), "-i", "-"}
	cmd := exec.CommandContext(t.Context(), "ffmpeg", append(append(inputs, args...), "-c:v", "mpeg4", path)...)
	samples, _ := binary.Append(nil, binary.LittleEndian, []float32(audio))
	cmd.Stdin = bytes.NewReader(samples)
	if said, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("ffmpeg: %v: %s", err, said)
	}
	return path
}
