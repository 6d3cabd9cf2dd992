package subsonic

import (
	"net/url"
	"testing"

	"malla/blobs"
	"malla/cluster/state"
)

func TestTranscodingOfASong(t *testing.T) {
	mp3 := state.Media{Name: "Song.MP3", Content: state.Content{Kind: "audio", Streams: state.StreamsOf(state.Stream{Type: "cover"}, state.Stream{Type: "audio", Codec: "mp3", BitRate: 192_000})}}
	flac := state.Media{Name: "song.flac", Content: state.Content{Kind: "audio", Duration: 10, Blob: blobs.Blob{Size: 1_000_000}, Streams: state.StreamsOf(state.Stream{Type: "audio", Codec: "flac"})}}
	opus := state.Media{Name: "song.opus", Content: state.Content{Kind: "audio", Streams: state.StreamsOf(state.Stream{Type: "audio", Codec: "opus"})}}
	film := state.Media{Name: "film.mp4", Content: state.Content{Kind: "video", BitRate: 9_000_000}}
	for _, row := range []struct {
		what string
		m    *state.Media
		args string
		want Transcoding
	}{
		{"nothing is asked for", &flac, "", Transcoding{}},
		{"no limit", &flac, "maxBitRate=0", Transcoding{}},
		{"the file itself", &flac, "maxBitRate=128&format=raw", Transcoding{}},
		{"a low limit", &flac, "maxBitRate=128", Transcoding{"mp3", 128, 0}},
		{"a limit above the file", &flac, "maxBitRate=900", Transcoding{}},
		{"the same limit", &mp3, "maxBitRate=192&format=mp3", Transcoding{}},
		{"another format alone", &flac, "format=mp3", Transcoding{"mp3", 192, 0}},
		{"the format that it has", &mp3, "format=mp3", Transcoding{}},
		{"the codec that it has", &opus, "format=ogg", Transcoding{}},
		{"a limit that nothing reaches", &flac, "maxBitRate=500&format=opus", Transcoding{"opus", 320, 0}},
		{"AAC as apps call it", &flac, "maxBitRate=96&format=m4a", Transcoding{"aac", 96, 0}},
		{"a format that nobody knows", &flac, "format=xyz", Transcoding{"mp3", 192, 0}},
		{"from the middle", &mp3, "timeOffset=61.5&maxBitRate=256", Transcoding{"mp3", 256, 61.5}},
		{"nonsense", &mp3, "timeOffset=NaN&maxBitRate=-4", Transcoding{}},
		{"a film", &film, "maxBitRate=128", Transcoding{}},
	} {
		args, err := url.ParseQuery(row.args)
		if err != nil {
			t.Fatal(err)
		}
		if got := TranscodingOf(row.m, args); got != row.want {
			t.Errorf("%s: %+v, want %+v", row.what, got, row.want)
		}
	}
}
