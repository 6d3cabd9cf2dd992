package plan

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/media"
)

func TestCopiesOnlyWhatNeedsNoEncoding(t *testing.T) {
	film := func(c media.Container, codec, pix, sound string) media.Info {
		return media.Info{Container: c, Kind: media.Video, Duration: 1, Streams: []media.Stream{
			{Index: 0, Type: "video", Codec: codec, PixFmt: pix, Width: 64, Height: 64, FPS: 25},
			{Index: 1, Type: "audio", Codec: sound, Profile: "LC", Channels: 2, SampleRate: 48000}}}
	}
	song := func(c media.Container, codec string, channels int) media.Info {
		return media.Info{Container: c, Kind: media.Audio, Duration: 1,
			Streams: []media.Stream{{Type: "audio", Codec: codec, Channels: channels, SampleRate: 44100}}}
	}
	with := func(info media.Info, change func(*media.Info)) media.Info {
		info.Streams = slices.Clone(info.Streams)
		change(&info)
		return info
	}
	good := film(media.Matroska, "h264", "yuv420p", "aac")
	rows := []struct {
		name    string
		info    media.Info
		format  string
		options string
		want    spec.Copying
	}{
		{"the film of a Matroska file into MP4", good, "mp4", ``, spec.Copying{Film: true, Sound: true}},
		{"a codec that was asked for and is there", film(media.MOV, "hevc", "yuv420p", "aac"),
			"mkv", `{"video_codec":"libx265"}`, spec.Copying{Film: true, Sound: true}},
		{"a codec that is not the default one", film(media.MOV, "hevc", "yuv420p", "aac"), "mkv", ``, spec.Copying{Sound: true}},
		{"a sound that MP4 is not made with", film(media.Matroska, "h264", "yuv420p", "opus"), "mp4", ``, spec.Copying{Film: true}},
		{"a quality that was asked for", good, "mp4", `{"crf":20}`, spec.Copying{Sound: true}},
		{"a preset that was asked for", good, "mp4", `{"preset":"fast"}`, spec.Copying{Sound: true}},
		{"limits that it meets", good, "mp4", `{"resolution":"240p","max_fps":25,"video_bit_depth":8}`, spec.Copying{Film: true, Sound: true}},
		{"nothing to crop or burn in", good, "mp4", `{"crop":"0:0:0:0","burn_subtitles":"forced"}`, spec.Copying{Film: true, Sound: true}},
		{"a frame rate above the limit", good, "mp4", `{"max_fps":24}`, spec.Copying{Sound: true}},
		{"an unknown frame rate", with(good, func(i *media.Info) { i.Streams[0].FPS = 0 }), "mp4", `{"max_fps":60}`, spec.Copying{Sound: true}},
		{"a size above the limit", with(good, func(i *media.Info) { i.Streams[0].Width, i.Streams[0].Height = 242, 242 }),
			"mp4", `{"resolution":"240p"}`, spec.Copying{Sound: true}},
		{"another bit depth", good, "mp4", `{"video_bit_depth":10}`, spec.Copying{Sound: true}},
		{"ten bits", film(media.MOV, "h264", "yuv420p10le", "aac"), "mp4", ``, spec.Copying{Sound: true}},
		{"all colours", film(media.MOV, "h264", "yuv444p", "aac"), "mp4", ``, spec.Copying{Sound: true}},
		{"the range of a computer's screen", film(media.MOV, "h264", "yuvj420p", "aac"), "mp4", ``, spec.Copying{Sound: true}},
		{"AVI has no timestamps", film(media.AVI, "h264", "yuv420p", "aac"), "mp4", ``, spec.Copying{}},
		{"transport streams jump", film(media.MPEGTS, "h264", "yuv420p", "aac"), "mp4", ``, spec.Copying{}},
		{"AVI cannot tell the order of pictures", film(media.MOV, "mpeg4", "yuv420p", "mp3"), "avi", ``, spec.Copying{}},
		{"VP9 into WebM", film(media.WebM, "vp9", "yuv420p", "opus"), "webm", ``, spec.Copying{Film: true, Sound: true}},
		{"an odd size", with(good, func(i *media.Info) { i.Streams[0].Width = 63 }), "mp4", ``, spec.Copying{Sound: true}},
		{"turned from MP4 to MOV", with(film(media.MOV, "h264", "yuv420p", "aac"), func(i *media.Info) { i.Streams[0].Rotation = 90 }),
			"mov", ``, spec.Copying{Film: true, Sound: true}},
		{"turned from MP4 to Matroska", with(film(media.MOV, "h264", "yuv420p", "aac"), func(i *media.Info) { i.Streams[0].Rotation = 90 }),
			"mkv", ``, spec.Copying{Sound: true}},
		{"an estimated duration", with(good, func(i *media.Info) { i.Estimated = true }), "mp4", ``, spec.Copying{}},
		{"one of two sounds is another", with(good, func(i *media.Info) {
			i.Streams = append(i.Streams, media.Stream{Index: 2, Type: "audio", Codec: "mp3", Channels: 2, SampleRate: 48000})
		}), "mp4", ``, spec.Copying{Film: true}},
		{"AAC that not all players know", with(good, func(i *media.Info) { i.Streams[1].Profile = "HE-AAC" }), "mp4", ``, spec.Copying{Film: true}},
		{"MP3 to MP3", song(media.MP3, "mp3", 2), "mp3", ``, spec.Copying{Sound: true}},
		{"MP3 to MP3 of another bitrate", song(media.MP3, "mp3", 2), "mp3", `{"bitrate":"192k"}`, spec.Copying{}},
		{"FLAC to FLAC", song(media.FLAC, "flac", 8), "flac", ``, spec.Copying{Sound: true}},
		{"FLAC to FLAC of another compression", song(media.FLAC, "flac", 2), "flac", `{"compression":8}`, spec.Copying{}},
		{"Vorbis in Ogg", song(media.Ogg, "vorbis", 2), "ogg", ``, spec.Copying{Sound: true}},
		{"Opus in Ogg, which becomes Vorbis", song(media.Ogg, "opus", 2), "ogg", ``, spec.Copying{}},
		{"WAV of 24 bits", song(media.WAV, "pcm_s24le", 2), "wav", ``, spec.Copying{Sound: true}},
		{"FLAC of 24 bits", song(media.FLAC, "flac", 2), "wav", ``, spec.Copying{}},
		{"the sound of a film", film(media.MOV, "h264", "yuv420p", "mp3"), "mp3", ``, spec.Copying{Sound: true}},
	}
	for _, row := range rows {
		o, err := spectest.Options(row.format, []byte(row.options))
		if err != nil {
			t.Fatalf("%s: %v", row.name, err)
		}
		if got := New(spectest.To(row.format, o), row.info).Tracks.Copied(); got != row.want {
			t.Errorf("%s: %+v, want %+v", row.name, got, row.want)
		}
		recipe := New(spectest.To(row.format, o), row.info).Recipe()
		if strings.Contains(recipe, "film=copied") != row.want.Film || strings.Contains(recipe, "sound=copied") != row.want.Sound {
			t.Errorf("%s: recipe %q", row.name, recipe)
		}
		o.Copy = spec.CopyNever
		if got := New(spectest.To(row.format, o), row.info).Tracks.Copied(); got != (spec.Copying{}) {
			t.Errorf("%s: copied in spite of never", row.name)
		}
	}
}

func TestAudioCopyNamesWhatPreventsIt(t *testing.T) {
	for _, row := range []struct{ purpose, format, options, want string }{
		{"", "webm", "", "options.audio_codec: WEBM cannot hold audio track 1 (truehd); choose mp4, mkv"},
		{"", "mkv", `, "channels": 2`, "options.channels: cannot be combined"},
		{"", "mkv", `, "size_mb": 9`, "options.size_mb: cannot be combined"},
		{"phone", "", "", "<nil>"},
	} {
		s, err := spec.ParseRequest(row.purpose, row.format, []byte(`{"audio_codec": "copy"`+row.options+"}"))
		if err == nil {
			err = New(s, withAudio("truehd", 6)).Check()
		}
		if !strings.HasPrefix(fmt.Sprint(err), row.want) {
			t.Errorf("got %v, want %s", err, row.want)
		}
	}
}

func TestAudioCopyThatWouldLoseItsLayoutIsRefused(t *testing.T) {
	for layout, refused := range map[string]bool{
		"stereo": false, "5.1(side)": false, "7.1": false, "3.0": true, "4.0": true, "quad": true, "6.0": true, "2 channels (FC+LFE)": true,
	} {
		info := media.Info{Streams: []media.Stream{{Type: "audio", Codec: "pcm_s16le",
			SampleRate: 48000, Layout: layout, Channels: len(ffmpeg.SpeakersOf(layout))}}}
		if err := checkAudioCopy(New(spectest.To("mkv", spec.Options{AudioCodec: spec.CopyCodec}), info)); strings.Contains(fmt.Sprint(err),
			"channel layout") != refused {
			t.Errorf("%s: got %v, want it refused: %t", layout, err, refused)
		}
	}
}
