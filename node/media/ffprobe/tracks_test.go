package ffprobe

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"malla/node/media"
)

func TestTracksAreChosenByPurpose(t *testing.T) {
	const (
		film  = `"codec_type":"video","codec_name":"h264","width":640,"height":480,"avg_frame_rate":"25/1","duration":"6","nb_frames":"150"`
		sound = `"codec_type":"audio","codec_name":"pcm_s16le","channels":1,"sample_rate":"48000","duration":"6","nb_frames":"9"`
		still = film + `,"codec_name":"mjpeg","duration":"0.04","nb_frames":"1"`
	)
	for name, row := range map[string]struct {
		container  media.Container
		streams    []string
		more, want string
	}{
		"a cover comes first":    {media.MOV, []string{still, film}, "", "cover video 6"},
		"a song has a cover":     {media.MOV, []string{still, sound}, "", "cover audio 6"},
		"two angles stay":        {media.MOV, []string{film, film}, "", "video video 6"},
		"two microphones stay":   {media.MOV, []string{film, sound, sound}, "", "video audio audio 6"},
		"channels are merged":    {media.MXF, []string{film, sound, sound, sound}, "", "video audio channel audio 6"},
		"a track has no samples": {media.MOV, []string{film, sound + `,"nb_frames":""`, sound}, "", "video empty audio 6"},
		"television precedes radio": {media.MPEGTS, []string{sound, film},
			`,"programs":[{"streams":[{"index":0}]},{"streams":[{"index":1}]}]`, "programme video 6"},
		"data outlasts the film":     {media.MOV, []string{film, `"codec_type":"data"`}, `,"format":{"duration":"602"}`, "video data 6"},
		"old statistics cut nothing": {media.Matroska, []string{film, `"codec_type":"subtitle"`}, `,"format":{"duration":"602"}`, "video subtitle 602"},
	} {
		var streams []string
		for n, s := range row.streams {
			streams = append(streams, fmt.Sprintf(`{"index":%d,%s}`, n, s))
		}
		info, err := Parse([]byte(`{"streams":[`+strings.Join(streams, ",")+"]"+row.more+"}"), row.container, 1)
		got := ""
		for _, s := range info.Streams {
			if s.Cover {
				s.Type = "cover"
			}
			got += cmp.Or(string(s.Unused), s.Type) + " "
		}
		got += fmt.Sprint(info.Duration)
		if err != nil || got != row.want {
			t.Errorf("%s: got %q and the error %v, want %q", name, got, err, row.want)
		}
	}
}

func TestAudioTrackChoicePrefersTheMainOne(t *testing.T) {
	type track struct{ title, flags string }
	for _, row := range []struct {
		what   string
		tracks []track
		want   int
		title  string // of the first track
	}{
		{"the first of two", []track{{}, {}}, 0, ""},
		{"the default one", []track{{}, {"", "default"}}, 1, ""},
		{"an audio description first", []track{{"", "default visual_impaired"}, {}}, 1, "Audio description"},
		{"a description of a broadcaster", []track{{"", "descriptions"}, {}}, 1, "Audio description"},
		{"one with a title of its own", []track{{"English 2.0", "visual_impaired"}, {}}, 1, "English 2.0 (Audio description)"},
		{"a commentary first", []track{{"", "default comment"}, {"", "dub"}}, 1, "Commentary"},
		{"clearer speech first", []track{{"", "hearing_impaired"}, {}}, 1, "For the hard of hearing"},
		{"by its title", []track{{"Audiodescripción", "default"}, {"Castellano", ""}}, 1, "Audiodescripción"},
		{"the original before an unknown one", []track{{}, {"", "original"}}, 1, ""},
		{"the default before the original", []track{{"", "default"}, {"", "original"}}, 0, ""},
		{"nothing else", []track{{"Commentary", ""}, {"AD", "default"}}, 1, "Commentary"},
	} {
		var streams []string
		for i, tr := range row.tracks {
			flags := `"attached_pic": 0`
			for flag := range strings.FieldsSeq(tr.flags) {
				flags += fmt.Sprintf(`, %q: 1`, flag)
			}
			streams = append(streams, fmt.Sprintf(`{"index": %d, "codec_type": "audio", "codec_name": "aac", "channels": 2, "sample_rate": "48000", "tags": {"title": %q}, "disposition": {%s}}`, i, tr.title, flags))
		}
		info, err := parseProbe([]byte(`{"streams": [`+strings.Join(streams, ",")+`]}`), media.Matroska)
		if err != nil {
			t.Fatal(err)
		}
		if heard, ok := info.Audio(); !ok || heard.Index != row.want || info.Streams[0].Title != row.title {
			t.Errorf("%s: track %d is heard, want %d; the first is called %q, want %q", row.what, heard.Index, row.want, info.Streams[0].Title, row.title)
		}
	}
}
