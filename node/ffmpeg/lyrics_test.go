package ffmpeg_test

import (
	"bytes"
	"encoding/binary"
	"slices"
	"testing"

	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediafile"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// TestLyrics reads those that FFmpeg and taggers write.
func TestLyrics(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	const lrc, plain = "[00:12.30]Año\n[00:15.00]Second", "First\nSecond"
	song := mediatest.Read(t, ffmpegtest.Make(t, "a.mp3", ffmpegtest.With(ffmpegtest.ToneArgs, "-id3v2_version", "0")...))
	flac := mediatest.Read(t, ffmpegtest.Make(t, "a.flac",
		ffmpegtest.With(ffmpegtest.ToneArgs, "-metadata", "SYNCEDLYRICS="+lrc, "-metadata", "UNSYNCED LYRICS="+plain, "-metadata", "LYRICIST=Ana")...))
	tagged := func(version byte, frames ...[]byte) []byte {
		return slices.Concat(mediatest.ID3Tag(version, 0, slices.Concat(frames...)), song)
	}
	uslt := func(version byte, text string) []byte { return mediatest.ID3Frame(version, "USLT", 0, []byte(text)) }
	sylt := func(text string) []byte { return mediatest.ID3Frame(3, "SYLT", 0, []byte(text)) }
	lyricsTag := mediatest.ID3Tag(3, 0, mediatest.ID3Frame(3, "USLT", 0, []byte("\x00eng\x00"+plain)))
	wave := mediatest.Read(t, ffmpegtest.Make(t, "a.wav", ffmpegtest.ToneArgs...))
	aiff := mediatest.Read(t, ffmpegtest.Make(t, "a.aiff", ffmpegtest.ToneArgs...))
	room := ffmpegtest.Make(t, "a.mka", ffmpegtest.With(ffmpegtest.ToneArgs, "-map_metadata", "-1", "-fflags", "+bitexact", "-reserve_index_space", "3000")...)
	for name, row := range map[string]struct {
		data []byte
		want []string
	}{
		"none":            {song, nil},
		"FLAC":            {flac, []string{lrc, plain}},
		"FLAC behind ID3": {slices.Concat(mediatest.ID3Tag(3, 0, mediatest.ID3Frame(3, "TIT2", 0, []byte("\x00One"))), flac), []string{lrc, plain}},
		"Vorbis": {mediatest.Read(t, ffmpegtest.Make(t, "a.ogg",
			ffmpegtest.With(ffmpegtest.ToneArgs, "-c:a", "libvorbis", "-metadata", "LYRICS="+lrc)...)), []string{lrc}},
		"Opus": {mediatest.Read(t, ffmpegtest.Make(t, "a.opus",
			ffmpegtest.With(ffmpegtest.ToneArgs, "-c:a", "libopus", "-metadata", "LYRICS="+lrc)...)), []string{lrc}},
		"M4A": {mediatest.Read(t, ffmpegtest.Make(t, "a.m4a",
			ffmpegtest.With(ffmpegtest.ToneArgs, "-metadata", "lyrics="+lrc)...)), []string{lrc}},
		"MP3 by FFmpeg": {mediatest.Read(t, ffmpegtest.Make(t, "a.mp3",
			ffmpegtest.With(ffmpegtest.ToneArgs, "-metadata", "lyrics="+lrc)...)), []string{lrc}},
		"WAV":  {slices.Concat(wave, []byte("id3 "), binary.LittleEndian.AppendUint32(nil, uint32(len(lyricsTag))), lyricsTag), []string{plain}},
		"AIFF": {slices.Concat(aiff, []byte("ID3 "), binary.BigEndian.AppendUint32(nil, uint32(len(lyricsTag))), lyricsTag), []string{plain}},
		"WMA": {mediatest.Read(t, ffmpegtest.Make(t, "a.wma",
			ffmpegtest.With(ffmpegtest.ToneArgs, "-metadata", "WM/Lyrics="+lrc)...)), []string{lrc}},
		"Matroska": {matroskaWith(t, room, matroskaTag(nil, "TITLE", "Song", "LYRICS", lrc)), []string{lrc}},
		"WavPack": {mediatest.Read(t, ffmpegtest.Make(t, "a.wv",
			ffmpegtest.With(ffmpegtest.ToneArgs, "-metadata", "Lyrics="+lrc)...)), []string{lrc}},
		"APEv2 in MP3":      {slices.Concat(song, mediatest.APEFields(true, "Title", "Song", "Unsynced lyrics", plain)), []string{plain}},
		"UTF-8":             {tagged(4, uslt(4, "\x03eng\x00"+lrc)), []string{lrc}},
		"Latin-1":           {tagged(3, uslt(3, "\x00eng\x00A\xf1o")), []string{"A\xf1o"}},
		"UTF-16":            {tagged(3, uslt(3, "\x01eng\xff\xfe\x00\x00\xff\xfeA\x00\xf1\x00o\x00")), []string{"Año"}},
		"UTF-16, few marks": {tagged(3, uslt(3, "\x01eng\x00\x00A\x00\xf1\x00o\x00")), []string{"Año"}},
		"a tag of its own": {tagged(3, mediatest.ID3Frame(3, "TXXX", 0, []byte("\x00SYNCEDLYRICS\x00"+plain)),
			mediatest.ID3Frame(3, "TXXX", 0, []byte("\x00MOOD\x00Sad"))), []string{plain}},
		"lines with times": {tagged(3, sylt("\x00eng\x02\x01\x00First\x00\x00\x00\x03\xe8Second\x00\x00\x01\x00\x00"), uslt(3, "\x00eng\x00"+plain)),
			[]string{"\n[00:01.000]First\n[01:05.536]Second", plain}},
		"syllables": {tagged(3, sylt("\x00eng\x02\x01\x00Fi\x00\x00\x00\x03\xe8rst\x00\x00\x00\x04\x00\nSecond\x00\x00\x00\x07\xd0")),
			[]string{"\n[00:01.000]First\n[00:02.000]Second"}},
		"chords":             {tagged(3, sylt("\x00eng\x02\x05\x00Am\x00\x00\x00\x03\xe8")), nil},
		"cut short":          {tagged(3, sylt("\x00eng\x02\x01\x00First\x00\x00"), uslt(3, "\x01en")), nil},
		"longer than anyone": {tagged(3, uslt(3, "\x00eng\x00"+string(bytes.Repeat([]byte("la "), 100_000)))), nil},
	} {
		if got, err := mediafile.Lyrics(bytes.NewReader(row.data), int64(len(row.data))); err != nil || !slices.Equal(got, row.want) {
			t.Errorf("%s: got %.200q, %v, want %.200q", name, got, err, row.want)
		}
	}
}
