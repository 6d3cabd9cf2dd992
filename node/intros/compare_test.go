package intros

import (
	"math"
	"slices"
	"testing"
)

func TestIntrosAreFoundToWithinASecond(t *testing.T) {
	Runner(t)
	theme, recap := Melody(1, 18), Melody(2, 24)
	join := slices.Concat[Audio]
	paused, long := join(theme[:8*rate], Silence(3), theme[8*rate:]), Melody(3, 20)
	type video struct {
		audio      Audio
		args       []string
		start, end float64
	}
	for name, season := range map[string][]video{
		"offsets, codecs and volumes differ": {
			{join(theme, Melody(10, 12)), []string{"-c:a", "aac", "-b:a", "32k"}, 0, 18},
			{join(Melody(11, 7.31), theme, Melody(12, 6)), []string{"-c:a", "ac3", "-ar", "48000", "-ac", "6", "-af", "volume=0.1"}, 7.31, 25.31},
			{join(Melody(13, 21.05), theme, Melody(14, 6)), []string{"-c:a", "mp2", "-ar", "44100", "-af", "volume=2"}, 21.05, 39.05},
			{join(Melody(15, 3.5), theme, Melody(16, 6)), []string{"-c:a", "flac", "-af", "asetpts=PTS+2/TB"}, 5.5, 23.5}, // the audio starts late
			{Melody(17, 30), nil, 0, 0},
		},
		"silence surrounds the intro": {
			{join(Silence(14), theme, Silence(5), Melody(20, 5)), nil, 14, 32},
			{join(Melody(21, 4.4), Silence(12), theme, Silence(8), Melody(22, 5)), nil, 16.4, 34.4},
		},
		"the intro has a pause": {
			{join(Melody(60, 5), paused, Melody(61, 8)), nil, 5, 26},
			{join(Melody(62, 10.3), paused, Melody(63, 8)), []string{"-c:a", "aac"}, 10.3, 31.3},
			{join(paused, Melody(64, 8)), nil, 0, 21},
		},
		"a voice covers a different part of each intro": {
			{join(Melody(70, 5), dub(long, 6, Melody(71, 4)), Melody(72, 8)), nil, 5, 25},
			{join(Melody(73, 10), dub(long, 9, Melody(74, 4)), Melody(75, 8)), nil, 10, 30},
			{join(Melody(76, 15), dub(long, 12, Melody(77, 4)), Melody(78, 8)), nil, 15, 35},
		},
		"a scene separates a jingle from the intro": {
			{join(recap[:5*rate], Melody(80, 20), theme, Melody(81, 5)), nil, 25, 43},
			{join(recap[:5*rate], Melody(82, 20), theme, Melody(83, 5)), nil, 25, 43},
		},
		"a scene and a hum follow the intro": {
			{join(theme, Melody(84, 8), hum(1, 5), Melody(85, 5)), nil, 0, 18},
			{join(theme, Melody(86, 8), hum(2, 5), Melody(87, 5)), nil, 0, 18},
		},
		"different scenes with the same pauses surround the intro": {
			{join(Melody(90, 5), Silence(4), theme, Silence(4), Melody(91, 3), Silence(4), Melody(92, 5)), nil, 9, 27},
			{join(Melody(93, 5), Silence(4), theme, Silence(4), Melody(94, 3), Silence(4), Melody(95, 5)), nil, 9, 27},
		},
		"two short jingles surround a scene": {
			{join(theme[:3*rate], Melody(96, 8), recap[:3*rate], Melody(97, 5)), nil, 0, 0},
			{join(theme[:3*rate], Melody(98, 8), recap[:3*rate], Melody(99, 5)), nil, 0, 0},
		},
		"two episodes share a recap, but there is no intro": {
			{join(Melody(30, 5), recap, Melody(31, 5)), nil, 0, 0},
			{join(recap, Melody(32, 5)), nil, 0, 0},
			{Melody(33, 30), nil, 0, 0},
			{Melody(34, 30), nil, 0, 0},
		},
		"episodes share silence, a hum and a short jingle": {
			{join(Silence(20), Melody(40, 4), hum(1, 20), Melody(41, 4), theme[:5*rate], Melody(42, 5)), nil, 0, 0},
			{join(Silence(25), Melody(43, 7), hum(2, 20), Melody(44, 6), theme[:5*rate], Melody(45, 5)), nil, 0, 0},
		},
		"one episode has two numbers": {
			{join(theme, Melody(50, 15)), nil, 0, 0},
			{join(Melody(51, 3), theme, Melody(50, 15)), []string{"-c:a", "mp2"}, 0, 0},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var all []fingerprint
			for _, v := range season {
				all = append(all, fingerprintOf(t, v.audio, v.args...))
			}
			for i, v := range season {
				start, end := findIntro(all[i], slices.Delete(slices.Clone(all), i, i+1))
				t.Logf("episode %d: %v to %v, want %v to %v", i+1, start, end, v.start, v.end)
				if math.Abs(start-v.start) > 1 || math.Abs(end-v.end) > 1 {
					t.Errorf("episode %d is off by more than a second", i+1)
				}
			}
		})
	}
}

// dub returns the music with a louder voice over it, from a second on.
func dub(music Audio, from int, voice Audio) Audio {
	mixed := slices.Clone(music)
	for i, sample := range voice {
		mixed[from*rate+i] = mixed[from*rate+i]/3 + sample
	}
	return mixed
}

func FuzzFindIntro(f *testing.F) {
	theme := make([]byte, 800)
	for i := range theme {
		theme[i] = byte(i * i / 7)
	}
	f.Add([]byte{}, []byte{1})
	f.Add(slices.Concat(theme, make([]byte, 80)), slices.Concat(make([]byte, 40), theme, theme))
	f.Fuzz(func(t *testing.T, a, b []byte) {
		start, end := findIntro(parseFingerprint(a), []fingerprint{parseFingerprint(b)})
		if start < 0 || end < start || end > maxIntro+start+1 {
			t.Errorf("an intro from %v to %v", start, end)
		}
	})
}
