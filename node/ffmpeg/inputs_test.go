package ffmpeg

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"malla/node/media"
	"malla/node/nodetest/suite"
)

// amr is a voice note of silence, in frames of the best quality.
func amr(magic string, frame byte, size, seconds int) []byte {
	silence := append([]byte{frame}, make([]byte, size)...)
	return append([]byte(magic), bytes.Repeat(silence, 50*seconds)...)
}

// dff is half a second of silence in the other format of SACDs.
func dff() []byte {
	chunk := func(kind string, parts ...[]byte) []byte {
		body := slices.Concat(parts...)
		return slices.Concat([]byte(kind), binary.BigEndian.AppendUint64(nil, uint64(len(body))), body, make([]byte, len(body)%2))
	}
	rate := binary.BigEndian.AppendUint32(nil, 2_822_400)
	properties := chunk("PROP", []byte("SND "), chunk("FS  ", rate), chunk("CHNL", []byte("\x00\x02SLFTSRGT")), chunk("CMPR", []byte("DSD \x0enot compressed\x00")))
	return chunk("FRM8", []byte("DSD "), chunk("FVER", []byte{1, 5, 0, 0}), properties, chunk("DSD ", bytes.Repeat([]byte{0x69}, 2*2_822_400/8/2)))
}

// dsf is half a second of silence as an SACD has it, or at so many times its rate.
func dsf(times uint32) []byte {
	const block = 4096
	rate := 2_822_400 * times
	n := int(rate) / 2 / 8 / block
	sound := bytes.Repeat([]byte{0x69}, 2*n*block)
	b := binary.LittleEndian.AppendUint64([]byte("DSD "), 28)
	b = binary.LittleEndian.AppendUint64(b, uint64(28+52+12+len(sound)))
	b = binary.LittleEndian.AppendUint64(b, 0)
	b = binary.LittleEndian.AppendUint64(append(b, "fmt "...), 52)
	for _, v := range []uint32{1, 0, 2, 2, rate, 1} {
		b = binary.LittleEndian.AppendUint32(b, v)
	}
	b = binary.LittleEndian.AppendUint64(b, uint64(8*n*block))
	b = binary.LittleEndian.AppendUint32(b, block)
	b = binary.LittleEndian.AppendUint32(b, 0)
	b = binary.LittleEndian.AppendUint64(append(b, "data"...), uint64(12+len(sound)))
	return append(b, sound...)
}

func TestInputsThatPeopleHaveAreAccepted(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	tone := []string{"-f", "lavfi", "-i", "sine=sample_rate=48000:duration=0.5"}
	picture := []string{"-f", "lavfi", "-i", "testsrc2=size=64x48:rate=25:duration=0.5"}
	tape := []string{"-f", "lavfi", "-i", "color=size=720x576:rate=25:duration=0.5", "-f", "lavfi", "-i", "sine=sample_rate=48000:duration=0.5", "-ac", "2", "-pix_fmt", "yuv420p", "-f", "dv"}
	rows := []struct {
		file  string
		args  []string // of ffmpeg, or
		bytes []byte   // where it has no encoder
		want  string   // container, codec
	}{
		{"note.amr", nil, amr("#!AMR\n", 0x3c, 31, 1), "amr amr_nb"},
		{"note.awb", nil, amr("#!AMR-WB\n", 0x44, 60, 1), "amr amr_wb"},
		{"a.dsf", nil, dsf(1), "dsf dsd_lsbf_planar"},
		{"128.dsf", nil, dsf(2), "dsf dsd_lsbf_planar"},
		{"256.dsf", nil, dsf(4), "dsf dsd_lsbf_planar"},
		{"a.dff", nil, dff(), "iff dsd_msbf"},
		{"a.caf", with(tone, "-c:a", "alac"), nil, "caf alac"},
		{"a.au", tone, nil, "au pcm_s16be"},
		{"a.w64", tone, nil, "w64 pcm_s16le"},
		{"a.wv", tone, nil, "wv wavpack"},
		{"a.tta", tone, nil, "tta tta"},
		{"a.ac3", tone, nil, "ac3 ac3"},
		{"44.ac3", with(tone, "-ar", "44100"), nil, "ac3 ac3"},
		{"a.eac3", tone, nil, "eac3 eac3"},
		{"a.dts", with(tone, "-strict", "-2"), nil, "dts dts"},
		{"high.wav", with(tone, "-ar", "384000"), nil, "wav pcm_s16le"},
		{"a.dv", tape, nil, "dv dvvideo"},
		{"a.mxf", with(picture, "-c:v", "mpeg2video"), nil, "mxf mpeg2video"},
		{"a.rm", with(picture, "-c:v", "rv20"), nil, "rm rv20"},
		{"talk.ra", with(tone, "-c:a", "real_144", "-ar", "8000", "-f", "rm"), nil, "rm ra_144"},
		{"camera.h264", with(picture, "-c:v", "libx264", "-pix_fmt", "yuv420p"), nil, "h264 h264"},
		{"camera.h265", with(picture, "-c:v", "libx265", "-pix_fmt", "yuv420p", "-x265-params", "log-level=error", "-f", "hevc"), nil, "hevc hevc"},
		{"a.360", with(picture, "-c:v", "mpeg4", "-f", "mp4"), nil, "mov mpeg4"},
		{"a.dvr-ms", with(picture, "-c:v", "mpeg2video", "-f", "asf"), nil, "asf mpeg2video"},
		{"a.wtv", with(picture, "-c:v", "mpeg2video"), nil, "wtv mpeg2video"},
		{"h.avi", with(picture, "-c:v", "huffyuv"), nil, "avi huffyuv"},
		{"f.avi", with(picture, "-c:v", "ffvhuff"), nil, "avi ffvhuff"},
		{"u.avi", with(picture, "-c:v", "utvideo"), nil, "avi utvideo"},
		{"m.avi", with(picture, "-c:v", "msvideo1"), nil, "avi msvideo1"},
		{"q.mov", with(picture, "-c:v", "qtrle"), nil, "mov qtrle"},
		{"p.mov", with(picture, "-c:v", "png"), nil, "mov png"},
		{"s.mov", with(picture, "-c:v", "svq1"), nil, "mov svq1"},
		{"v.mov", with(picture, "-c:v", "v210"), nil, "mov v210"},
		{"j.mov", with(picture, "-c:v", "jpeg2000"), nil, "mov jpeg2000"},
	}
	for _, row := range rows {
		t.Run(row.file, func(t *testing.T) {
			t.Parallel()
			suite.LongExcept(t, "camera.h265", "a.dv", "256.dsf")
			var path string
			if row.bytes != nil {
				path = writeFile(t, row.file, row.bytes)
			} else {
				path = makeMedia(t, row.file, row.args...)
			}
			info := probe(t, r, path)
			if row.bytes == nil && !near(info.Duration, 0.5, 0.1) {
				t.Errorf("it lasts %v s", info.Duration)
			}
			s, film := info.Video()
			if !film {
				s, _ = info.Audio()
			}
			if got := fmt.Sprint(info.Container, " ", s.Codec); got != row.want || media.Stem(row.file) == row.file {
				t.Errorf("got %s, want %s", got, row.want)
			}
			format := map[bool]string{false: "wav", true: "avi"}[film]
			if out := convert(t, r, Params{Input: path, Info: info, To: to(format, Options{}), Threads: 1}); !near(out.Duration, info.Duration, 0.1) {
				t.Errorf("%s of %.2f s lasts %.2f s", format, info.Duration, out.Duration)
			}
		})
	}
}

// Shops say in the place of the codec that a song or a book is encrypted.
func TestCopyProtectedFilesAreRefused(t *testing.T) {
	t.Parallel()
	r := newRunner(t, Limits{})
	song := readFile(t, makeMedia(t, "a.m4a", "-f", "lavfi", "-i", "sine=duration=0.2"))
	for _, mark := range []string{"drms", "aavd"} {
		_, err := r.Probe(t.Context(), writeFile(t, mark+".m4a", bytes.Replace(song, []byte("mp4a"), []byte(mark), 1)))
		if !errors.Is(err, ErrRefused) || !strings.Contains(err.Error(), "copy-protected") {
			t.Errorf("%s: %v, want %v and \"copy-protected\" in it", mark, err, ErrRefused)
		}
	}
}

// No encoder takes all the samples of DSD.
func TestDSDBecomesAnySong(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := newRunner(t, Limits{})
	path := writeFile(t, "a.dsf", dsf(4))
	info := probe(t, r, path)
	listen(t, r, path, 10, 20)
	for _, format := range []string{"mp3", "flac", "ogg", "m4a"} {
		out := convert(t, r, Params{Input: path, Info: info, To: to(format, Options{}), Threads: 1})
		if sound, _ := out.Audio(); !near(out.Duration, info.Duration, 0.1) || sound.SampleRate > 384_000 || sound.SampleRate < 44_100 {
			t.Errorf("%s lasts %.2f s at %d Hz", format, out.Duration, sound.SampleRate)
		}
	}
}

// Musepack and Monkey's Audio have no encoder in FFmpeg: these are the first
// bytes that their own programs write.
func TestSniffKnowsWhatFFmpegCannotWrite(t *testing.T) {
	for head, want := range map[string]media.Container{
		"MP+\x07\x71\x00\x00\x00": media.MPC7, "MPCKSH\x0e": media.MPC8, "MAC \x96\x0f\x00\x00": media.APE,
	} {
		if got, _ := media.Sniff(append([]byte(head), make([]byte, 64)...)); got != want {
			t.Errorf("%q is taken for %q, want %s", head, got, want)
		}
	}
}

// TestAudioGapsOfAPhoneBecomeSilence converts a film in which hardly anybody speaks.
func TestAudioGapsOfAPhoneBecomeSilence(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := newRunner(t, Limits{})
	spoken, nothing := append([]byte{0x3c}, bytes.Repeat([]byte{0x5a}, 31)...), []byte{0x7c}
	second := slices.Concat(bytes.Repeat(spoken, 5), bytes.Repeat(nothing, 45)) // of 50 packets
	voice := writeFile(t, "voice.amr", slices.Concat([]byte("#!AMR\n"), bytes.Repeat(second, 4), bytes.Repeat(spoken, 5)))
	in := makeMedia(t, "in.3gp", "-f", "lavfi", "-i", "color=size=176x144:rate=10:duration=4.1", "-i", voice, "-c:v", "h263", "-c:a", "copy")
	for _, format := range []string{"mp4", "wav"} {
		if out := convert(t, r, Params{Input: in, To: to(format, Options{}), Threads: 1}); !near(out.Duration, 4.1, 0.2) {
			t.Errorf("%s: %v s", format, out.Duration)
		}
	}
}
