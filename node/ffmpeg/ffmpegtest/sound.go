package ffmpegtest

import (
	"encoding/binary"
	"math"
	"math/cmplx"
	"testing"

	"malla/node/media/mediatest"
)

// ChannelsIn decodes each channel of a file at 48 kHz, one sample after the other.
func ChannelsIn(t *testing.T, path string, channels int) [][]float64 {
	t.Helper()
	raw, all := mediatest.Read(t, Make(t, "sound.raw", "-i", path, "-vn", "-ar", "48000", "-f", "f32le")), make([][]float64, channels)
	for i := range len(raw) / 4 {
		all[i%channels] = append(all[i%channels], float64(math.Float32frombits(binary.LittleEndian.Uint32(raw[4*i:]))))
	}
	return all
}

// Amplitude measures a tone during 0.2 s from the given second.
func Amplitude(sound []float64, hertz, from float64) float64 {
	const n = 9600
	var sum complex128
	for i, v := range sound[int(from*48000):][:n] {
		sum += cmplx.Rect(v, 2*math.Pi*hertz*float64(i)/48000)
	}
	return 2 * cmplx.Abs(sum) / n
}

// CheckTreble fails if white noise is much weaker at 15 kHz than at 2 kHz.
func CheckTreble(t *testing.T, sound []float64) {
	t.Helper()
	var low, high float64
	for step := 0.0; step < 100; step += 10 {
		low, high = low+Amplitude(sound, 2000+step, 0.5), high+Amplitude(sound, 15000+step, 0.5)
	}
	if loss := 20 * math.Log10(low/high); loss > 12 {
		t.Errorf("15 kHz is %.0f dB weaker than 2 kHz, want at most 12", loss)
	}
}

// HeardFrom is when the sound of a film is first heard, in seconds.
func HeardFrom(t *testing.T, path string) float64 {
	t.Helper()
	const rate, loud = 8000, 500
	raw := mediatest.Read(t, Make(t, "sound.raw", "-i", path, "-map", "0:a", "-af", "aresample=async=1:first_pts=0", "-ac", "1", "-ar", "8000", "-f", "s16le"))
	for i := 0; i+1 < len(raw); i += 2 {
		if n := int16(binary.LittleEndian.Uint16(raw[i:])); n > loud || n < -loud {
			return float64(i/2) / rate
		}
	}
	t.Fatal("silence")
	return 0
}
