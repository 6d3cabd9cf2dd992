package ffmpeg_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediafile"
	"malla/node/media/mediatest"
)

// crowdedFiles has songs with that many tags, by how they are written.
func crowdedFiles(t *testing.T, tags int) map[string][]byte {
	t.Helper()
	id3 := func(version byte) []byte {
		var frames []byte
		for i := range tags {
			text := fmt.Appendf(nil, "\x00%08d\x00v", i)
			frames = append(binary.BigEndian.AppendUint32(append(frames, "TXXX"...), uint32(len(text))), 0, 0)
			frames = append(frames, text...)
		}
		n := len(frames)
		return slices.Concat([]byte{'I', 'D', '3', version, 0, 0, byte(n >> 21 & 127), byte(n >> 14 & 127), byte(n >> 7 & 127), byte(n & 127)}, frames)
	}
	comments := binary.LittleEndian.AppendUint32([]byte("\x01\x00\x00\x00x"), uint32(tags))
	items := []byte{}
	for i := range tags {
		comments = append(binary.LittleEndian.AppendUint32(comments, 10), fmt.Sprintf("k%07d=v", i)...)
		items = fmt.Appendf(items, "\x01\x00\x00\x00\x00\x00\x00\x00k%07d\x00v", i)
	}
	ape := append(binary.LittleEndian.AppendUint32([]byte("APETAGEX\xd0\x07\x00\x00"), uint32(len(items)+32)), make([]byte, 16)...)
	binary.LittleEndian.PutUint32(ape[16:], uint32(tags))
	mp3 := mediatest.Read(t, ffmpegtest.Make(t, "a.mp3", ffmpegtest.With(ffmpegtest.ToneArgs, "-id3v2_version", "0", "-map_metadata", "-1")...))
	flac := mediatest.Read(t, ffmpegtest.Make(t, "a.flac", ffmpegtest.ToneArgs...))
	const header = 4 + 4 + 34 // the first block, behind which the others are left out
	sound := header
	for last := false; !last; {
		last = flac[sound]&0x80 != 0
		sound += 4 + int(flac[sound+1])<<16 + int(flac[sound+2])<<8 + int(flac[sound+3])
	}
	block := []byte{0x84, byte(len(comments) >> 16), byte(len(comments) >> 8), byte(len(comments))}
	return map[string][]byte{
		"id3v23.mp3": append(id3(3), mp3...),
		"id3v24.mp3": append(id3(4), mp3...),
		"ape.mp3":    slices.Concat(mp3, items, ape),
		"a.flac":     slices.Concat(flac[:header], block, comments, flac[sound:]),
	}
}

func TestTagLimitRefusesThousandsOfTagsAtOnce(t *testing.T) {
	r := ffmpegtest.Runner(t)
	for name, data := range crowdedFiles(t, 20_000) {
		begin := time.Now()
		info, err := r.Probe(t.Context(), mediatest.Write(t, name, data))
		if told := (*ffmpeg.Error)(nil); !errors.Is(err, ffmpeg.ErrRefused) || !errors.As(err, &told) || !told.HitLimit() {
			t.Errorf("%s after %v: %+v, %v", name, time.Since(begin), info, err)
		}
	}
	for name, data := range crowdedFiles(t, 300) {
		if mediafile.HasTooManyTags(bytes.NewReader(data), int64(len(data))) {
			t.Errorf("%s with 300 tags is too much", name)
		}
	}
}
