package ffmpeg

import (
	"bytes"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"malla/node/media"
	"malla/node/nodetest/suite"
)

// voices is a sound like music, of some seconds: tones that move, and noise.
func voices(rate, seconds int) []string {
	return []string{"-f", "lavfi", "-i", fmt.Sprintf("aevalsrc=0.3*sin(2*PI*220*t)+0.2*sin(2*PI*(330+40*sin(t))*t)+0.05*random(0)|0.3*sin(2*PI*440*t)+0.05*random(1):s=%d:d=%d", rate, seconds)}
}

// listen makes a sound in stretches that end at these packets.
func listen(t *testing.T, r *Runner, path string, ends ...int64) (all [][]byte, rate, channels int) {
	t.Helper()
	v := InputFile{Dir: filepath.Dir(path), Files: []string{filepath.Base(path)}, Info: probe(t, r, path)}
	sound, _ := v.Info.Audio()
	from := int64(0)
	for _, to := range ends {
		if err := r.Listen(t.Context(), v, AudioSegment{Track: sound.Index, From: from, To: to, Begin: v.Info.StartTime()}, func(packet []byte) error {
			all = append(all, packet)
			return nil
		}); err != nil {
			t.Fatalf("%v%s", err, details(err))
		}
		if len(all) != int(to) {
			t.Fatalf("%d packets instead of %d", len(all), to)
		}
		from = to
	}
	rate, channels = sound.StreamingFormat()
	return all, rate, channels
}

// asADTS writes packets as a file that FFmpeg reads.
func asADTS(t *testing.T, packets [][]byte, rate, channels int) string {
	t.Helper()
	var b bytes.Buffer
	for _, p := range packets {
		n, number := len(p)+7, map[int]int{48000: 3, 44100: 4}[rate]
		b.Write([]byte{0xff, 0xf1, byte(1<<6 | number<<2 | channels>>2), byte(channels<<6 | n>>11), byte(n >> 3), byte(n<<5 | 0x1f), 0xfc})
		b.Write(p)
	}
	return writeFile(t, "sound.aac", b.Bytes())
}

// heardCalls adds the calls that make the sounds of a user's file for who listens.
func heardCalls(t *testing.T, calls map[string][]string, input string, info media.Info) {
	t.Helper()
	v := InputFile{Dir: "/job", Files: []string{"in"}, Info: info}
	for _, s := range info.Streams {
		if !s.IsAudio() {
			continue
		}
		l, err := v.packetsJob(AudioSegment{Track: s.Index, From: 100, To: 200, Begin: s.Start})
		if err != nil {
			t.Fatal(err)
		}
		name := fmt.Sprintf("hear track %d of %s", s.Index, input)
		run, _ := l.encodeArgs(v)
		calls[name] = run.args
		if l.copies() {
			calls[name+" as it is"] = l.copyArgs(v)
		}
		f := Frames{Format: MP3Frames, Track: s.Index, Rate: 128, From: 100, To: 200, Begin: s.Start}
		if l, err = v.framesJob(f); err != nil {
			t.Fatal(err)
		}
		run, _ = l.frameArgs(v, f)
		calls[name+" smaller"] = run.args
	}
}

func TestStretchesOfSoundAreThoseOfTheWhole(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	picture := []string{"-f", "lavfi", "-i", "testsrc2=size=64x48:rate=25:duration=6", "-c:v", "mpeg4", "-g", "50", "-threads", "1", "-aac_pns", "0", "-c:a"}
	for _, row := range []struct {
		name, codec string
		rate        int
	}{
		{"coarse.mkv", "aac", 22050}, {"finer.mkv", "flac", 96000}, {"ticks.avi", "libmp3lame", 44100}, {"late.ts", "aac", 48000}, {"raw.mov", "pcm_s16le", 48000},
		{"copied.mkv", "aac", 48000}, {"copied.mp4", "aac", 44100}, {"skipped.webm", "libopus", 48000},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			suite.LongExcept(t, "copied.mp4")
			args := append(picture, row.codec)
			if row.codec == "libopus" {
				args = []string{"-c:a", "libopus"}
			}
			in := makeMedia(t, row.name, with(voices(row.rate, 6), args...)...)
			whole, _, _ := listen(t, r, in, 240)
			pieces, _, _ := listen(t, r, in, 101, 172, 240)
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
	r := newRunner(t, Limits{})
	for name, codec := range map[string]string{"encoded": "libmp3lame", "copied": "aac"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			suite.LongExcept(t, "copied")
			in := makeMedia(t, "late.mkv", tiny("10", "4", "-itsoffset", "1.536", "-f", "lavfi", "-i", "sine=sample_rate=48000:duration=1", "-g", "10", "-c:v", "mpeg4", "-c:a", codec)...)
			all, rate, channels := listen(t, r, in, 20, 60, 100, 180)
			if from := heardFrom(t, asADTS(t, all, rate, channels)); !near(from, 1.536+1024.0/48000, 0.03) { // a decoder is a packet late
				t.Errorf("it is heard from %.3f s on", from)
			}
			if !bytes.Equal(all[0], silentPacket[1]) || !bytes.Equal(all[179], silentPacket[1]) {
				t.Error("where there is no sound, there is no silence")
			}
		})
	}
}

func TestPacketsFindTheirPlaces(t *testing.T) {
	const begin = copyOffset * 48000
	sound := audioJob{AudioSegment: AudioSegment{From: 2, To: 12}, rate: 48000, channels: 2}
	packets := func(times ...int64) (all []timedPacket) {
		for _, at := range times {
			all = append(all, timedPacket{begin + at, []byte{byte(at / 1000)}})
		}
		return all
	}
	for name, row := range map[string]struct {
		times []int64
		want  string // the first bytes; . is silence
	}{
		"in milliseconds":       {[]int64{1008, 2064, 3072, 4080, 5136}, "2345......"},
		"with a pause":          {[]int64{2048, 3072, 10240, 11264}, "23......:;"},
		"without sound":         {nil, ".........."},
		"beside their places":   {[]int64{2248, 3272}, ""},
		"with a gap of one":     {[]int64{2048, 4096}, ""},
		"twice at one time":     {[]int64{2048, 2060}, ""},
		"counted from a packet": {[]int64{-begin, 1024 - begin}, ""},
	} {
		got, err := sound.place(packets(row.times...))
		var text strings.Builder
		for _, data := range got {
			if bytes.Equal(data, silentPacket[2]) {
				text.WriteByte('.')
			} else {
				text.WriteByte('0' + data[0])
			}
		}
		if text.String() != row.want || (row.want == "") != errors.Is(err, errUnaligned) {
			t.Errorf("%s: %s %v", name, text.String(), err)
		}
	}
}

func TestDamagedSoundIsSilentThere(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := newRunner(t, Limits{})
	in := makeMedia(t, "damaged.mkv", with(voices(48000, 6), "-c:a", "ac3")...)
	data := readFile(t, in)
	clear(data[len(data)/3 : len(data)*2/3])
	in = writeFile(t, "damaged.mkv", data)
	all, _, _ := listen(t, r, in, 130, 150, 281) // the second of them has nothing that can be decoded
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
