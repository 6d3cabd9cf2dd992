package encode

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
	"testing"

	"malla/node/convert/spec"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/media/tagmap"
	"malla/node/nodetest/suite"
)

// decodedSamples returns a file's audio in mono.
func decodedSamples(t *testing.T, path string) (all []int16) {
	t.Helper()
	for b := range slices.Chunk(mediatest.Read(t, ffmpegtest.Make(t, "raw", "-i", path, "-ac", "1", "-f", "s16le")), 2) {
		all = append(all, int16(binary.LittleEndian.Uint16(b)))
	}
	return all
}

func TestGaplessSongsKeepEverySampleInPlace(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	const length, click = 88742, 66150
	wav := ffmpegtest.Make(t, "a.wav", "-f", "lavfi", "-i", fmt.Sprintf(`aevalsrc=0.9*eq(n\,%d),atrim=end_sample=%d`, click, length))
	raw, mp3 := ffmpegtest.Make(t, "a.aac", "-i", wav), ffmpegtest.Make(t, "a.mp3", "-i", wav, "-write_xing", "0", "-id3v2_version", "0")
	smpb := func(delay int, path string) string {
		return fmt.Sprintf(" 00000000 %08X %08X %016X", delay, len(decodedSamples(t, path))-delay-length, length)
	}
	taggedMP3 := func(text string) string {
		return mediatest.Write(t, "b.mp3", append(mediatest.ID3Tag(3, 0, mediatest.ID3Frame(3, "COMM", 0, []byte("\x00engiTunSMPB\x00"+text))),
			mediatest.Read(t, mp3)...))
	}
	var tags tagmap.Tags
	tags.Set("iTunSMPB", smpb(1024, raw))
	for name, in := range map[string]string{
		"WAV":          wav,
		"an edit list": ffmpegtest.Make(t, "a.m4a", "-i", wav),
		"M4A of iTunes": mediatest.Write(t, "b.m4a",
			mediatest.WithTags(t, mediatest.Read(t, ffmpegtest.Make(t, "c.m4a", "-i", raw, "-c", "copy", "-use_editlist", "0")), media.MOV, tags)),
		"MP3 with the decoder's delay":    taggedMP3(smpb(1105, mp3)),
		"MP3 without the decoder's delay": taggedMP3(smpb(576, mp3)),
		"a LAME header":                   convertedTo(t, r, wav, "mp3", spec.Options{}),
	} {
		check := func(how, path string, skipped int) {
			got := decodedSamples(t, path)
			at, stale := slices.Index(got, slices.Max(got)), bytes.Contains(mediatest.Read(t, path), []byte("iTunSMPB"))
			if len(got) != length-skipped || at != click-skipped || stale {
				t.Errorf("%s, %s: got %d samples, the click at %d, iTunSMPB %v; want %d and %d", name, how, len(got), at, stale, length-skipped, click-skipped)
			}
		}
		check("flac", convertedTo(t, r, in, "flac", spec.Options{}), 0)
		check("trimmed", convertedTo(t, r, in, "flac", spec.Options{From: 1}), 44100)
		check("mp3", convertedTo(t, r, in, "mp3", spec.Options{}), 0)
		m4a := convertedTo(t, r, in, "m4a", spec.Options{})
		checkContains(t, m4a, smpb(1024, raw))
		check("m4a", convertedTo(t, r, m4a, "flac", spec.Options{}), 0)
	}
	other := convertedTo(t, r, taggedMP3(" 00000000 00000840 00000100 0000000000001000"), "flac", spec.Options{})
	if got := len(decodedSamples(t, other)); got < length {
		t.Errorf("the tag of another file cut the song to %d samples, want at least %v", got, length)
	}
}
