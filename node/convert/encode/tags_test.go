package encode

import (
	"bytes"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// Phones and other players know the usual names alone.
func TestConversionsHaveTagsByTheirUsualNames(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	song := mediatest.Read(t, ffmpegtest.Make(t, "a.mp3", ffmpegtest.With(ffmpegtest.ToneArgs, "-id3v2_version", "0")...))
	for file, data := range map[string][]byte{
		"a.flac": mediatest.Read(t, ffmpegtest.Make(t, "a.flac", ffmpegtest.With(ffmpegtest.ToneArgs, "-metadata", "TITLE=Song",
			"-metadata", "ARTIST=Ana", "-metadata", "ALBUM ARTIST=All", "-metadata", "DISK=2")...)),
		"a.mp3": slices.Concat(song, mediatest.APEFields(true, "Title", "Song", "Artist", "Ana", "Album Artist", "All", "Disc", "2")),
	} {
		in := mediatest.Write(t, file, data)
		for _, format := range []string{"m4a", "mp3", "ogg"} {
			out := filepath.Join(t.TempDir(), "out")
			convert(t, r, Task{Params: ffmpeg.Params{Input: in, Output: out, Info: ffmpegtest.Probe(t, r, in)}, Request: spectest.To(format, spec.Options{})})
			said, err := ffmpegtest.Command(t, "-v", "error", "-i", out, "-f", "ffmetadata",
				"-map_metadata:g", map[bool]string{true: "0:s:0", false: "0:g"}[format == "ogg"], "-").CombinedOutput()
			for _, tag := range []string{"title=Song", "artist=Ana", "album_artist=All", "disc=2"} {
				if err != nil || !strings.Contains(strings.ToLower(string(said)), strings.ToLower(tag)+"\n") {
					t.Errorf("%s in %s lacks %s: %v\n%s", file, format, tag, err, said)
				}
			}
		}
	}
}

// What FFmpeg has no place for in an M4A is there all the same.
func TestWordsAreKept(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	tags := []string{"-metadata", "title=Words", "-metadata", "LYRICS=First line\nSecond line", "-metadata", "REPLAYGAIN_TRACK_GAIN=+9.50 dB",
		"-metadata", "MUSICBRAINZ_TRACKID=0a0a0a0a-1111", "-metadata", "ISRC=XX1112233"}
	flac := ffmpegtest.Make(t, "a.flac", ffmpegtest.With(ffmpegtest.ToneArgs, tags...)...)
	song := mediatest.Read(t, ffmpegtest.Make(t, "a.mp3", ffmpegtest.With(ffmpegtest.ToneArgs, "-id3v2_version", "0")...))
	mp3 := mediatest.Write(t, "b.mp3", slices.Concat(mediatest.ID3Tag(3, 0, mediatest.ID3Frame(3, "TIT2", 0, []byte("\x00Words")),
		mediatest.ID3Frame(3, "USLT", 0, []byte("\x00eng\x00First line\nSecond line")),
		mediatest.ID3Frame(3, "TXXX", 0, []byte("\x00replaygain_track_gain\x00+9.50 dB")), mediatest.ID3Frame(3, "UFID", 0,
			[]byte("http://musicbrainz.org\x000a0a0a0a-1111")), mediatest.ID3Frame(3, "TSRC", 0, []byte("\x00XX1112233"))), song))
	all := map[string]string{"lyrics": "First line\nSecond line", "replaygain_track_gain": "+9.50 dB",
		"title": "Words", "musicbrainz_trackid": "0a0a0a0a-1111", "isrc": "XX1112233"}
	without := maps.Clone(all)
	delete(without, "replaygain_track_gain")
	for _, in := range []string{flac, mp3} {
		for _, louder := range []spec.Options{{}, {Loudness: -16}} {
			want := all
			if louder.Loudness != 0 {
				want = without
			}
			out := filepath.Join(t.TempDir(), "out")
			task := Task{Params: ffmpeg.Params{Input: in, Output: out, Info: ffmpegtest.Probe(t, r, in)}, Request: spectest.To("m4a", louder)}
			report, err := New(r).Convert(t.Context(), task, nil)
			if err != nil {
				t.Fatal(err, ffmpegtest.Details(err))
			}
			data := mediatest.Read(t, out)
			got := mediatest.AllTags(data, media.Info{Container: media.MOV})
			if !maps.Equal(got, want) || !bytes.Contains(data, []byte("MusicBrainz Track Id")) || report.Bytes != int64(len(data)) {
				t.Errorf("%s at %v LUFS: got %q, %d bytes", filepath.Base(in), louder.Loudness, got, report.Bytes)
			}
			if info := ffmpegtest.Probe(t, r, out); info.Tags["title"] != "Words" || !mediatest.Near(info.Duration, 2, 0.1) {
				t.Errorf("%s became %+v", filepath.Base(in), info)
			}
			if said, err := ffmpegtest.Command(t, "-v", "error", "-i", out, "-f", "null", "-").CombinedOutput(); err != nil || len(said) > 0 {
				t.Errorf("%s cannot be played: %v %s, want none", filepath.Base(in), err, said)
			}
		}
	}
	for _, format := range []string{"mp3", "flac"} {
		out := filepath.Join(t.TempDir(), "out")
		convert(t, r, Task{Params: ffmpeg.Params{Input: mp3, Output: out, Info: ffmpegtest.Probe(t, r, mp3)},
			Request: spectest.To(format, spec.Options{Copy: spec.CopyNever})})
		if data := mediatest.Read(t, out); !bytes.Contains(data, []byte(map[string]string{"mp3": "USLT", "flac": "lyrics=First"}[format])) ||
			bytes.Contains(data, []byte("lyrics-")) {
			t.Errorf("players do not find the words in %s", format)
		}
	}
	out := filepath.Join(t.TempDir(), "out")
	convert(t, r, Task{Params: ffmpeg.Params{Input: flac, Output: out, Info: ffmpegtest.Probe(t, r, flac)},
		Request: spectest.To("ogg", spec.Options{Loudness: -16})})
	if bytes.Contains(bytes.ToLower(mediatest.Read(t, out)), []byte("replaygain")) {
		t.Error("players correct the loudness once more")
	}
}
