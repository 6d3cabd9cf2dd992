package encode

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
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
	properties := chunk("PROP", []byte("SND "), chunk("FS  ", rate), chunk("CHNL", []byte("\x00\x02SLFTSRGT")),
		chunk("CMPR", []byte("DSD \x0enot compressed\x00")))
	return chunk("FRM8", []byte("DSD "), chunk("FVER", []byte{1, 5, 0, 0}), properties, chunk("DSD ", bytes.Repeat([]byte{0x69}, 2*2_822_400/8/2)))
}

func TestInputsThatPeopleHaveAreAccepted(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	tone := []string{"-f", "lavfi", "-i", "sine=sample_rate=48000:duration=0.5"}
	picture := []string{"-f", "lavfi", "-i", "testsrc2=size=64x48:rate=25:duration=0.5"}
	tape := []string{"-f", "lavfi", "-i", "color=size=720x576:rate=25:duration=0.5",
		"-f", "lavfi", "-i", "sine=sample_rate=48000:duration=0.5", "-ac", "2", "-pix_fmt", "yuv420p", "-f", "dv"}
	rows := []struct {
		file  string
		args  []string // of ffmpeg, or
		bytes []byte   // where it has no encoder
		want  string   // container, codec
	}{
		{"note.amr", nil, amr("#!AMR\n", 0x3c, 31, 1), "amr amr_nb"},
		{"note.awb", nil, amr("#!AMR-WB\n", 0x44, 60, 1), "amr amr_wb"},
		{"a.dsf", nil, mediatest.DSF(1), "dsf dsd_lsbf_planar"},
		{"128.dsf", nil, mediatest.DSF(2), "dsf dsd_lsbf_planar"},
		{"256.dsf", nil, mediatest.DSF(4), "dsf dsd_lsbf_planar"},
		{"a.dff", nil, dff(), "iff dsd_msbf"},
		{"a.caf", ffmpegtest.With(tone, "-c:a", "alac"), nil, "caf alac"},
		{"a.au", tone, nil, "au pcm_s16be"},
		{"a.w64", tone, nil, "w64 pcm_s16le"},
		{"a.wv", tone, nil, "wv wavpack"},
		{"a.tta", tone, nil, "tta tta"},
		{"a.ac3", tone, nil, "ac3 ac3"},
		{"44.ac3", ffmpegtest.With(tone, "-ar", "44100"), nil, "ac3 ac3"},
		{"a.eac3", tone, nil, "eac3 eac3"},
		{"a.dts", ffmpegtest.With(tone, "-strict", "-2"), nil, "dts dts"},
		{"high.wav", ffmpegtest.With(tone, "-ar", "384000"), nil, "wav pcm_s16le"},
		{"a.dv", tape, nil, "dv dvvideo"},
		{"a.mxf", ffmpegtest.With(picture, "-c:v", "mpeg2video"), nil, "mxf mpeg2video"},
		{"a.rm", ffmpegtest.With(picture, "-c:v", "rv20"), nil, "rm rv20"},
		{"talk.ra", ffmpegtest.With(tone, "-c:a", "real_144", "-ar", "8000", "-f", "rm"), nil, "rm ra_144"},
		{"camera.h264", ffmpegtest.With(picture, "-c:v", "libx264", "-pix_fmt", "yuv420p"), nil, "h264 h264"},
		{"camera.h265", ffmpegtest.With(picture, "-c:v", "libx265", "-pix_fmt", "yuv420p", "-x265-params", "log-level=error", "-f", "hevc"), nil, "hevc hevc"},
		{"a.360", ffmpegtest.With(picture, "-c:v", "mpeg4", "-f", "mp4"), nil, "mov mpeg4"},
		{"a.dvr-ms", ffmpegtest.With(picture, "-c:v", "mpeg2video", "-f", "asf"), nil, "asf mpeg2video"},
		{"a.wtv", ffmpegtest.With(picture, "-c:v", "mpeg2video"), nil, "wtv mpeg2video"},
		{"h.avi", ffmpegtest.With(picture, "-c:v", "huffyuv"), nil, "avi huffyuv"},
		{"f.avi", ffmpegtest.With(picture, "-c:v", "ffvhuff"), nil, "avi ffvhuff"},
		{"u.avi", ffmpegtest.With(picture, "-c:v", "utvideo"), nil, "avi utvideo"},
		{"m.avi", ffmpegtest.With(picture, "-c:v", "msvideo1"), nil, "avi msvideo1"},
		{"q.mov", ffmpegtest.With(picture, "-c:v", "qtrle"), nil, "mov qtrle"},
		{"p.mov", ffmpegtest.With(picture, "-c:v", "png"), nil, "mov png"},
		{"s.mov", ffmpegtest.With(picture, "-c:v", "svq1"), nil, "mov svq1"},
		{"v.mov", ffmpegtest.With(picture, "-c:v", "v210"), nil, "mov v210"},
		{"j.mov", ffmpegtest.With(picture, "-c:v", "jpeg2000"), nil, "mov jpeg2000"},
	}
	for _, row := range rows {
		t.Run(row.file, func(t *testing.T) {
			t.Parallel()
			suite.LongExcept(t, "camera.h265", "a.dv", "256.dsf")
			var path string
			if row.bytes != nil {
				path = mediatest.Write(t, row.file, row.bytes)
			} else {
				path = ffmpegtest.Make(t, row.file, row.args...)
			}
			info := ffmpegtest.Probe(t, r, path)
			if row.bytes == nil && !mediatest.Near(info.Duration, 0.5, 0.1) {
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
			task := Task{Params: ffmpeg.Params{Input: path, Info: info, Threads: 1}, Request: spectest.To(format, spec.Options{})}
			if out := convert(t, r, task); !mediatest.Near(out.Duration, info.Duration, 0.1) {
				t.Errorf("%s of %.2f s lasts %.2f s", format, info.Duration, out.Duration)
			}
		})
	}
}

// TestAudioGapsOfAPhoneBecomeSilence converts a film in which hardly anybody speaks.
func TestAudioGapsOfAPhoneBecomeSilence(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	spoken, nothing := append([]byte{0x3c}, bytes.Repeat([]byte{0x5a}, 31)...), []byte{0x7c}
	second := slices.Concat(bytes.Repeat(spoken, 5), bytes.Repeat(nothing, 45)) // of 50 packets
	voice := mediatest.Write(t, "voice.amr", slices.Concat([]byte("#!AMR\n"), bytes.Repeat(second, 4), bytes.Repeat(spoken, 5)))
	in := ffmpegtest.Make(t, "in.3gp", "-f", "lavfi", "-i", "color=size=176x144:rate=10:duration=4.1", "-i", voice, "-c:v", "h263", "-c:a", "copy")
	for _, format := range []string{"mp4", "wav"} {
		task := Task{Params: ffmpeg.Params{Input: in, Threads: 1}, Request: spectest.To(format, spec.Options{})}
		if out := convert(t, r, task); !mediatest.Near(out.Duration, 4.1, 0.2) {
			t.Errorf("%s: %v s", format, out.Duration)
		}
	}
}
