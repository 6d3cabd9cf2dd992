package encode

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/node/convert/note"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// audioOutcome returns a word for each audio track of an output: "same" if it has the input's bytes, or else its codec.
func audioOutcome(t *testing.T, r *ffmpeg.Runner, in, out string) string {
	t.Helper()
	hashes := func(path string) []string {
		return strings.Fields(string(mediatest.Read(t, ffmpegtest.Make(t, "hashes", "-i", path, "-map", "0:a", "-c", "copy", "-copyinkf", "-f", "streamhash"))))
	}
	before, after := hashes(in), hashes(out)
	var words []string
	for _, s := range ffmpegtest.Probe(t, r, out).Streams {
		if i := len(words); s.IsAudio() && before[i] == after[i] {
			words = append(words, "same")
		} else if s.IsAudio() {
			words = append(words, s.Codec)
		}
	}
	return strings.Join(words, " ")
}

func TestAudioIsCopiedTrackByTrack(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	const disc = "truehd dca ac3 eac3 flac libopus aac pcm_s24le libvorbis"
	gap := []string{"-filter:a:1", "asetpts='PTS+gte(T,1)*0.3/TB'"}
	for _, row := range []struct {
		name, in, encoders string
		more               []string
		format, codec      string
		want, note         string // want: empty if all tracks are the same
	}{
		{"disc", "in.mkv", disc, nil, "mkv", "", "", ""},
		{"mkvmerge", "in.mkv", disc, nil, "mkv", "", "", ""},
		{"mkvmerge to MP4", "in.mkv", "dca ac3 eac3 flac aac", nil, "mp4", "copy", "", ""},
		{"mkvmerge to AVI", "in.mkv", "ac3 pcm_s16le", nil, "avi", "copy", "", "subtitle track was left out"},
		{"mkvmerge with late Opus", "in.mkv", "libopus ac3", []string{"-af", "asetpts=PTS+0.4/TB"}, "mp4", "copy", "", ""},
		{"Opus first", "in.mkv", "libopus ac3", nil, "mkv", "", "", ""},
		{"TrueHD cut between its headers", "in.mkv", "truehd", []string{"-bsf:a", "noise=drop='lt(n\\,3)'"}, "mkv", "", "", ""},
		{"mixed", "in.mkv", "ac3 aac truehd", nil, "mp4", "", "aac same aac", "Audio track 3 was lossless"},
		{"a gap in one track", "in.mkv", "truehd aac", gap, "mkv", "", "same aac", "encoded again"},
		{"a gap on request", "in.mkv", "aac ac3", gap, "mkv", "copy", "", ""},
		{"a gap of unknown origin", "in.ts", "ac3 mp2", gap, "mkv", "copy", "", "Audio track 2 has gaps"},
		{"MP4 to MKV", "in.mp4", "ac3 aac", nil, "mkv", "", "aac same", ""},
		{"MP4 to MKV on request", "in.mp4", "ac3 aac alac", nil, "mkv", "copy", "", ""},
		{"MP4 on request", "in.mkv", "dca ac3 eac3 flac alac libopus aac libmp3lame", nil, "mp4", "copy", "", ""},
		{"E-AC-3 with short frames", "in.mkv", "eac3", []string{"-b:a", "1536k"}, "mkv", "", "", ""},
		{"MP2 in MP4", "in.ts", "mp2", nil, "mp4", "copy", "", ""},
		{"TrueHD in MP4", "in.mkv", "truehd", nil, "mp4", "copy", "", ""},
		{"MOV on request", "in.mov", "pcm_s16be pcm_s24le alac ac3", nil, "mov", "copy", "", ""},
		{"WebM on request", "in.mkv", "libvorbis libopus", nil, "webm", "copy", "", ""},
		{"AVI on request", "in.mkv", "ac3 libmp3lame pcm_s16le", nil, "avi", "copy", "", ""},
		{"from AVI", "in.avi", "libmp3lame ac3 pcm_s16le", nil, "mkv", "copy", "", ""},
		{"from a broadcast", "in.ts", "ac3 mp2", nil, "mkv", "copy", "", ""},
		{"from a broadcast to MP4", "in.ts", "ac3 mp2 aac", nil, "mp4", "copy", "same same aac", ""}, // without the ADTS headers
	} {
		t.Run(row.name, func(t *testing.T) {
			suite.LongExcept(t, "disc", "mixed")
			r, in := ffmpegtest.Runner(t), ffmpegtest.FilmWithTracks(t, row.in, row.encoders, row.more...)
			if strings.HasPrefix(row.name, "mkvmerge") {
				in = mergedAgain(t, in)
			}
			if row.want == "" {
				row.want = strings.TrimSpace(strings.Repeat("same ", len(strings.Fields(row.encoders))))
			}
			o := spec.Options{Resolution: "240p", AudioCodec: row.codec}
			p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: ffmpegtest.Probe(t, r, in), Threads: 1},
				Request: spectest.To(row.format, o)}
			report, err := New(r).Convert(t.Context(), p, nil)
			if err != nil {
				t.Fatal(err, ffmpegtest.Details(err))
			}
			notes := slices.DeleteFunc(note.Texts(report.Notes), func(note string) bool { return strings.HasSuffix(note, " was copied without encoding.") })
			if len(notes) != min(1, len(row.note)) || !strings.Contains(fmt.Sprint(notes), row.note) {
				t.Errorf("got the notes %q, want %q", notes, row.note)
			}
			if got := audioOutcome(t, r, in, p.Output); got != row.want {
				t.Errorf("whole: got %q, want %q", got, row.want)
			}
			x := ffmpegtest.Index(t, r, in, p.Info)
			if !x.CanSplit() {
				return
			}
			joined, err := encodeInPieces(t, r, p, x, everyKey(x))
			if err != nil {
				t.Fatal(err)
			}
			if got := audioOutcome(t, r, in, joined); got != row.want {
				t.Errorf("split: got %q, want %q", got, row.want)
			}
		})
	}
}

// mergedAgain returns a file as mkvmerge writes it, with laced blocks, and adds subtitles.
func mergedAgain(t *testing.T, in string) string {
	t.Helper()
	out := filepath.Join(t.TempDir(), "merged.mkv")
	text := mediatest.Write(t, "in.srt", []byte("1\n00:00:00,100 --> 00:00:00,500\nA\n\n2\n00:00:02,500 --> 00:00:02,900\nB\n"))
	said, err := exec.CommandContext(t.Context(), suite.Tool(t, "mkvmerge"), "-q", "-o", out, in, text).CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, said)
	}
	return out
}

func TestAudioIsCopiedIntoEveryAudioFormat(t *testing.T) {
	suite.Long(t)
	r := ffmpegtest.Runner(t)
	for _, row := range []string{"m4a ac3", "m4a alac", "ogg libopus", "ogg flac", "opus libopus", "wav pcm_u8", "flac flac", "mp3 libmp3lame"} {
		format, encoder, _ := strings.Cut(row, " ")
		in := ffmpegtest.FilmWithTracks(t, "in.mkv", encoder, "-metadata", "title=Film")
		if got := audioOutcome(t, r, in, convertedTo(t, r, in, format, spec.Options{AudioCodec: spec.CopyCodec})); got != "same" {
			t.Errorf("%s: got %s, want the same track", row, got)
		}
	}
}

// withMiddleHidden makes a MOV whose edit list plays the first and the third second of its audio.
func withMiddleHidden(t *testing.T) string {
	t.Helper()
	data := mediatest.Read(t, ffmpegtest.FilmWithTracks(t, "in.mov", "pcm_s16le", "-ar", "8000", "-af", "asetpts=PTS+0.5/TB")) // the delay makes a second entry
	entries := data[bytes.LastIndex(data, []byte("elst"))+12:]
	for i, n := range []uint32{1000, 0, 1 << 16, 1000, 16000, 1 << 16} { // milliseconds, first sample, speed
		binary.BigEndian.PutUint32(entries[4*i:], n)
	}
	return mediatest.Write(t, "edited.mov", data)
}

func TestAudioCopyThatWouldLoseSyncIsRefused(t *testing.T) {
	suite.Slow(t)
	const gap = "asetpts='PTS+gte(T,1)*0.3/TB'"
	r := ffmpegtest.Runner(t)
	for _, row := range []struct{ in, format, want string }{
		{ffmpegtest.FilmWithTracks(t, "in.mkv", "ac3", "-af", "asetpts=PTS+0.4/TB"), "avi", "does not start with the video"},
		{ffmpegtest.FilmWithTracks(t, "in.mkv", "ac3", "-af", gap), "avi", "has gaps"},
		{ffmpegtest.FilmWithTracks(t, "in.mkv", "pcm_s16le", "-af", gap), "mov", "has gaps"},
		{ffmpegtest.FilmWithTracks(t, "in.mkv", "ac3", "-bsf:a", "setts=ts=TS*25/24"), "avi", "has gaps"},
		{ffmpegtest.FilmWithTracks(t, "in.mkv", "pcm_s24le", "-bsf:a", "setts=ts=TS*25/24"), "mov", "has gaps"},
		{ffmpegtest.Make(t, "cut.mov", "-ss", "0.12", "-i", ffmpegtest.FilmWithTracks(t, "in.mov", "pcm_s16le"), "-c", "copy"), "mkv", "hides"},
		{withMiddleHidden(t), "mkv", "has parts that the file hides"},
		{ffmpegtest.Make(t, "cut.mp4", "-ss", "1.7", "-i", ffmpegtest.FilmWithTracks(t, "in.mp4", "aac"), "-c", "copy"), "mkv", "hides"},
	} {
		p := Task{Params: ffmpeg.Params{Input: row.in, Output: filepath.Join(t.TempDir(), "out"), Info: ffmpegtest.Probe(t, r, row.in)},
			Request: spectest.To(row.format, spec.Options{AudioCodec: spec.CopyCodec})}
		if _, err := New(r).Convert(t.Context(), p, nil); !errors.Is(err, ffmpeg.ErrUnfit) || !strings.Contains(err.Error(), row.want) {
			t.Errorf("%s: got %v, want %q", row.format, err, row.want)
		}
	}
}
