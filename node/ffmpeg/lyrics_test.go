package ffmpeg

import (
	"bytes"
	"encoding/binary"
	"slices"
	"testing"

	"malla/node/media"
	"malla/node/nodetest/suite"
)

// TestLyrics reads those that FFmpeg and taggers write.
func TestLyrics(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	const lrc, plain = "[00:12.30]Año\n[00:15.00]Second", "First\nSecond"
	song := readFile(t, makeMedia(t, "a.mp3", with(toneArgs, "-id3v2_version", "0")...))
	flac := readFile(t, makeMedia(t, "a.flac", with(toneArgs, "-metadata", "SYNCEDLYRICS="+lrc, "-metadata", "UNSYNCED LYRICS="+plain, "-metadata", "LYRICIST=Ana")...))
	tagged := func(version byte, frames ...[]byte) []byte {
		return slices.Concat(id3Tagged(version, 0, slices.Concat(frames...)), song)
	}
	uslt := func(version byte, text string) []byte { return id3Frame(version, "USLT", 0, []byte(text)) }
	sylt := func(text string) []byte { return id3Frame(3, "SYLT", 0, []byte(text)) }
	lyricsTag := id3Tagged(3, 0, id3Frame(3, "USLT", 0, []byte("\x00eng\x00"+plain)))
	wave := readFile(t, makeMedia(t, "a.wav", toneArgs...))
	aiff := readFile(t, makeMedia(t, "a.aiff", toneArgs...))
	room := makeMedia(t, "a.mka", with(toneArgs, "-map_metadata", "-1", "-fflags", "+bitexact", "-reserve_index_space", "3000")...)
	for name, row := range map[string]struct {
		data []byte
		want []string
	}{
		"none":               {song, nil},
		"FLAC":               {flac, []string{lrc, plain}},
		"FLAC behind ID3":    {slices.Concat(id3Tagged(3, 0, id3Frame(3, "TIT2", 0, []byte("\x00One"))), flac), []string{lrc, plain}},
		"Vorbis":             {readFile(t, makeMedia(t, "a.ogg", with(toneArgs, "-c:a", "libvorbis", "-metadata", "LYRICS="+lrc)...)), []string{lrc}},
		"Opus":               {readFile(t, makeMedia(t, "a.opus", with(toneArgs, "-c:a", "libopus", "-metadata", "LYRICS="+lrc)...)), []string{lrc}},
		"M4A":                {readFile(t, makeMedia(t, "a.m4a", with(toneArgs, "-metadata", "lyrics="+lrc)...)), []string{lrc}},
		"MP3 by FFmpeg":      {readFile(t, makeMedia(t, "a.mp3", with(toneArgs, "-metadata", "lyrics="+lrc)...)), []string{lrc}},
		"WAV":                {slices.Concat(wave, []byte("id3 "), binary.LittleEndian.AppendUint32(nil, uint32(len(lyricsTag))), lyricsTag), []string{plain}},
		"AIFF":               {slices.Concat(aiff, []byte("ID3 "), binary.BigEndian.AppendUint32(nil, uint32(len(lyricsTag))), lyricsTag), []string{plain}},
		"WMA":                {readFile(t, makeMedia(t, "a.wma", with(toneArgs, "-metadata", "WM/Lyrics="+lrc)...)), []string{lrc}},
		"Matroska":           {matroskaWith(t, room, matroskaTag(nil, "TITLE", "Song", "LYRICS", lrc)), []string{lrc}},
		"WavPack":            {readFile(t, makeMedia(t, "a.wv", with(toneArgs, "-metadata", "Lyrics="+lrc)...)), []string{lrc}},
		"APEv2 in MP3":       {slices.Concat(song, apeFields(true, "Title", "Song", "Unsynced lyrics", plain)), []string{plain}},
		"UTF-8":              {tagged(4, uslt(4, "\x03eng\x00"+lrc)), []string{lrc}},
		"Latin-1":            {tagged(3, uslt(3, "\x00eng\x00A\xf1o")), []string{"A\xf1o"}},
		"UTF-16":             {tagged(3, uslt(3, "\x01eng\xff\xfe\x00\x00\xff\xfeA\x00\xf1\x00o\x00")), []string{"Año"}},
		"UTF-16, few marks":  {tagged(3, uslt(3, "\x01eng\x00\x00A\x00\xf1\x00o\x00")), []string{"Año"}},
		"a tag of its own":   {tagged(3, id3Frame(3, "TXXX", 0, []byte("\x00SYNCEDLYRICS\x00"+plain)), id3Frame(3, "TXXX", 0, []byte("\x00MOOD\x00Sad"))), []string{plain}},
		"lines with times":   {tagged(3, sylt("\x00eng\x02\x01\x00First\x00\x00\x00\x03\xe8Second\x00\x00\x01\x00\x00"), uslt(3, "\x00eng\x00"+plain)), []string{"\n[00:01.000]First\n[01:05.536]Second", plain}},
		"syllables":          {tagged(3, sylt("\x00eng\x02\x01\x00Fi\x00\x00\x00\x03\xe8rst\x00\x00\x00\x04\x00\nSecond\x00\x00\x00\x07\xd0")), []string{"\n[00:01.000]First\n[00:02.000]Second"}},
		"chords":             {tagged(3, sylt("\x00eng\x02\x05\x00Am\x00\x00\x00\x03\xe8")), nil},
		"cut short":          {tagged(3, sylt("\x00eng\x02\x01\x00First\x00\x00"), uslt(3, "\x01en")), nil},
		"longer than anyone": {tagged(3, uslt(3, "\x00eng\x00"+string(bytes.Repeat([]byte("la "), 100_000)))), nil},
	} {
		if got, err := media.Lyrics(bytes.NewReader(row.data), int64(len(row.data))); err != nil || !slices.Equal(got, row.want) {
			t.Errorf("%s: got %.200q, %v, want %.200q", name, got, err, row.want)
		}
	}
}
