package intros

import (
	"math"
	"slices"
	"testing"

	"malla/node/intros/introstest"
	"malla/node/nodetest/suite"
)

func TestIntrosAreFoundToWithinASecond(t *testing.T) {
	suite.Slow(t)
	introstest.Runner(t)
	theme, recap := melody(1, 18), melody(2, 24)
	join := slices.Concat[introstest.Audio]
	paused, long := join(theme[:8*rate], introstest.Silence(3), theme[8*rate:]), melody(3, 20)
	type video struct {
		audio      introstest.Audio
		args       []string
		start, end float64
	}
	for name, season := range map[string][]video{
		"offsets, codecs and volumes differ": {
			{join(theme, melody(10, 12)), []string{"-c:a", "aac", "-b:a", "32k"}, 0, 18},
			{join(melody(11, 7.31), theme, melody(12, 6)), []string{"-c:a", "ac3", "-ar", "48000", "-ac", "6", "-af", "volume=0.1"}, 7.31, 25.31},
			{join(melody(13, 21.05), theme, melody(14, 6)), []string{"-c:a", "mp2", "-ar", "44100", "-af", "volume=2"}, 21.05, 39.05},
			{join(melody(15, 3.5), theme, melody(16, 6)), []string{"-c:a", "flac", "-af", "asetpts=PTS+2/TB"}, 5.5, 23.5}, // the audio starts late
			{melody(17, 30), nil, 0, 0},
		},
		"silence surrounds the intro": {
			{join(introstest.Silence(14), theme, introstest.Silence(5), melody(20, 5)), nil, 14, 32},
			{join(melody(21, 4.4), introstest.Silence(12), theme, introstest.Silence(8), melody(22, 5)), nil, 16.4, 34.4},
		},
		"the intro has a pause": {
			{join(melody(60, 5), paused, melody(61, 8)), nil, 5, 26},
			{join(melody(62, 10.3), paused, melody(63, 8)), []string{"-c:a", "aac"}, 10.3, 31.3},
			{join(paused, melody(64, 8)), nil, 0, 21},
		},
		"a voice covers a different part of each intro": {
			{join(melody(70, 5), dub(long, 6, melody(71, 4)), melody(72, 8)), nil, 5, 25},
			{join(melody(73, 10), dub(long, 9, melody(74, 4)), melody(75, 8)), nil, 10, 30},
			{join(melody(76, 15), dub(long, 12, melody(77, 4)), melody(78, 8)), nil, 15, 35},
		},
		"a scene separates a jingle from the intro": {
			{join(recap[:5*rate], melody(80, 20), theme, melody(81, 5)), nil, 25, 43},
			{join(recap[:5*rate], melody(82, 20), theme, melody(83, 5)), nil, 25, 43},
		},
		"a scene and a hum follow the intro": {
			{join(theme, melody(84, 8), hum(1, 5), melody(85, 5)), nil, 0, 18},
			{join(theme, melody(86, 8), hum(2, 5), melody(87, 5)), nil, 0, 18},
		},
		"different scenes with the same pauses surround the intro": {
			{join(melody(90, 5), introstest.Silence(4), theme, introstest.Silence(4), melody(91, 3), introstest.Silence(4), melody(92, 5)), nil, 9, 27},
			{join(melody(93, 5), introstest.Silence(4), theme, introstest.Silence(4), melody(94, 3), introstest.Silence(4), melody(95, 5)), nil, 9, 27},
		},
		"two short jingles surround a scene": {
			{join(theme[:3*rate], melody(96, 8), recap[:3*rate], melody(97, 5)), nil, 0, 0},
			{join(theme[:3*rate], melody(98, 8), recap[:3*rate], melody(99, 5)), nil, 0, 0},
		},
		"two episodes share a recap, but there is no intro": {
			{join(melody(30, 5), recap, melody(31, 5)), nil, 0, 0},
			{join(recap, melody(32, 5)), nil, 0, 0},
			{melody(33, 30), nil, 0, 0},
			{melody(34, 30), nil, 0, 0},
		},
		"episodes share silence, a hum and a short jingle": {
			{join(introstest.Silence(20), melody(40, 4), hum(1, 20), melody(41, 4), theme[:5*rate], melody(42, 5)), nil, 0, 0},
			{join(introstest.Silence(25), melody(43, 7), hum(2, 20), melody(44, 6), theme[:5*rate], melody(45, 5)), nil, 0, 0},
		},
		"one episode has two numbers": {
			{join(theme, melody(50, 15)), nil, 0, 0},
			{join(melody(51, 3), theme, melody(50, 15)), []string{"-c:a", "mp2"}, 0, 0},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var all []fingerprint
			for _, v := range season {
				all = append(all, audioFingerprint(t, v.audio, v.args...))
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
func dub(music introstest.Audio, from int, voice introstest.Audio) introstest.Audio {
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
