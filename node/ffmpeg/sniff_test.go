package ffmpeg_test

import (
	"bytes"
	"testing"

	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediafile"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func TestSniffKnowsWhatFFmpegWrites(t *testing.T) {
	suite.Slow(t)
	tone := func(more ...string) []string { return append(append([]string{}, ffmpegtest.ToneArgs...), more...) }
	pic := func(more ...string) []string { return append(append([]string{}, ffmpegtest.FilmArgs...), more...) }
	rows := []struct {
		file string
		args []string
		want media.Container
	}{
		{"a.mp4", pic(), media.MOV}, {"a.mov", pic(), media.MOV}, {"a.m4a", tone(), media.MOV},
		{"a.3gp", pic("-s", "176x144", "-r", "15", "-ac", "1", "-c:v", "mpeg4", "-c:a", "aac"), media.MOV},
		{"frag.mp4", pic("-movflags", "frag_keyframe+empty_moov"), media.MOV},
		{"a.mkv", pic(), media.Matroska}, {"a.mka", tone(), media.Matroska}, {"a.webm", pic("-c:v", "libvpx", "-c:a", "libopus"), media.WebM},
		{"a.avi", pic(), media.AVI}, {"a.flv", pic("-ar", "44100"), media.FLV}, {"a.ts", pic(), media.MPEGTS},
		{"a.m2ts", pic("-mpegts_m2ts_mode", "1"), media.MPEGTS},
		{"a.mpg", pic(), media.MPEGPS}, {"a.vob", pic("-f", "vob"), media.MPEGPS},
		{"a.wmv", pic(), media.ASF}, {"a.wma", tone(), media.ASF},
		{"a.ogg", tone("-c:a", "libvorbis"), media.Ogg}, {"a.opus", tone("-c:a", "libopus"), media.Ogg},
		{"a.mp3", tone(), media.MP3}, {"bare.mp3", tone("-id3v2_version", "0", "-write_xing", "0"), media.MP3},
		{"low.mp3", tone("-ar", "11025", "-b:a", "8k", "-id3v2_version", "0"), media.MP3}, {"a.mp2", tone("-f", "mp2"), media.MP3},
		{"a.wav", tone(), media.WAV}, {"rf64.wav", tone("-rf64", "always"), media.WAV}, {"a.flac", tone(), media.FLAC},
		{"a.aac", tone(), media.AAC}, {"tagged.aac", tone("-write_id3v2", "1", "-metadata", "title=x"), media.AAC}, {"a.aiff", tone(), media.AIFF},
	}
	for _, row := range rows {
		t.Run(row.file, func(t *testing.T) {
			t.Parallel()
			head := mediatest.Read(t, ffmpegtest.Make(t, row.file, row.args...))
			if got, ok := mediafile.Sniff(head); !ok || got != row.want {
				t.Errorf("got %q %v, want %q", got, ok, row.want)
			}
			if got, ok := mediafile.Sniff(head[:min(len(head), 4096)]); !ok || got != row.want {
				t.Errorf("first 4 KiB: got %q %v, want %q", got, ok, row.want)
			}
		})
	}
}

func TestSniffRefusesWhatIsNotMedia(t *testing.T) {
	for name, data := range mediatest.NotMedia(t) {
		if c, ok := mediafile.Sniff(data); ok {
			t.Errorf("%s is taken for %s", name, c)
		}
	}
}

// Musepack and Monkey's Audio have no encoder in FFmpeg: these are the first
// bytes that their own programs write.
func TestSniffKnowsWhatFFmpegCannotWrite(t *testing.T) {
	for head, want := range map[string]media.Container{
		"MP+\x07\x71\x00\x00\x00": media.MPC7, "MPCKSH\x0e": media.MPC8, "MAC \x96\x0f\x00\x00": media.APE,
	} {
		if got, _ := mediafile.Sniff(append([]byte(head), make([]byte, 64)...)); got != want {
			t.Errorf("%q is taken for %q, want %s", head, got, want)
		}
	}
}

func TestSniffLooksBehindTagsAndJunk(t *testing.T) {
	suite.Slow(t)
	mp3 := mediatest.Read(t, ffmpegtest.Make(t, "a.mp3", append(append([]string{}, ffmpegtest.ToneArgs...), "-id3v2_version", "0")...))
	tag := func(size int) []byte {
		head := []byte{'I', 'D', '3', 4, 0, 0, byte(size >> 21 & 0x7f), byte(size >> 14 & 0x7f), byte(size >> 7 & 0x7f), byte(size & 0x7f)}
		return append(head, make([]byte, size)...)
	}
	aacFile := mediatest.Read(t, ffmpegtest.Make(t, "a.aac", ffmpegtest.ToneArgs...))
	rows := []struct {
		name string
		data []byte
		want media.Container
	}{
		{"a cover of 300 kB in the tag", append(tag(300_000), mp3...), media.MP3},
		{"ADTS behind a big tag", append(tag(300_000), aacFile...), media.AAC},
		{"True Audio behind a tag", append(tag(2000), mediatest.Read(t, ffmpegtest.Make(t, "a.tta", ffmpegtest.ToneArgs...))...), media.TTA},
		{"two tags", append(tag(100), append(tag(70_000), mp3...)...), media.MP3},
		{"zeros behind the tag", append(tag(2000), append(make([]byte, 9000), mp3...)...), media.MP3},
		{"1000 bytes of junk", append(bytes.Repeat([]byte("junk"), 250), mp3...), media.MP3},
		{"a tag and then a film", append(tag(70_000), mediatest.Read(t, ffmpegtest.Film(t))...), ""},
		{"a tag and then text", append(tag(70_000), mediatest.NotMedia(t)["text"]...), ""},
	}
	for _, row := range rows {
		c, ok, _, err := mediafile.SniffReader(bytes.NewReader(row.data))
		if err != nil || c != row.want || ok != (row.want != "") {
			t.Errorf("%s: got %q %v %v, want %q", row.name, c, ok, err, row.want)
		}
	}
}
