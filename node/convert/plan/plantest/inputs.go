// Package plantest describes files of many shapes, for tests of planning that need no FFmpeg.
package plantest

import (
	"cmp"
	"slices"

	"malla/node/media"
)

// An Input is the description of a file that does not exist.
type Input struct {
	Name string
	media.Info
}

const seconds = 120

// Inputs returns films and songs with everything that a plan must tell apart.
func Inputs() []Input {
	hdr := media.Color{Range: "tv", Matrix: "bt2020nc", Transfer: "smpte2084", Primaries: "bt2020"}
	cover := media.Stream{Type: "video", Codec: "mjpeg", Width: 600, Height: 600, Cover: true, Default: true}
	stereo := audio(media.Stream{Codec: "aac", Profile: "LC", BitRate: 160_000})
	surround := audio(media.Stream{Codec: "ac3", Channels: 6, Layout: "5.1(side)", Language: "spa", BitRate: 448_000})
	return []Input{
		file("rip", media.Info{Container: media.Matroska}, video(media.Stream{Height: 800, Default: true}), stereo),
		file("blu-ray", media.Info{Container: media.Matroska, Chapters: 12, Tags: map[string]string{"title": "Film", "director": "Nobody"}},
			video(media.Stream{Title: "Feature", Color: media.Color{Matrix: "bt709"}}),
			audio(media.Stream{Codec: "truehd", Channels: 8, Layout: "7.1", Samples: media.Samples24, Language: "eng", Title: "Atmos", Default: true}),
			surround, audio(media.Stream{Codec: "aac", Profile: "LC", Language: "eng", Title: "Commentary"}),
			audio(media.Stream{Codec: "ac4", Language: "deu"}),
			subtitles("hdmv_pgs_subtitle", "eng", media.Traits{}), subtitles("hdmv_pgs_subtitle", "eng", media.Traits{Forced: true}),
			subtitles("subrip", "spa", media.Traits{HearingImpaired: true}), cover, cover),
		file("anime", media.Info{Container: media.Matroska}, video(media.Stream{Codec: "hevc", PixFmt: "yuv420p10le"}),
			audio(media.Stream{Codec: "flac", Samples: media.Samples16, Language: "jpn"}), audio(media.Stream{Codec: "opus", Language: "eng"}),
			media.Stream{Type: "subtitle", Codec: "ass", Language: "eng", Default: true},
			media.Stream{Type: "subtitle", Codec: "ass", Language: "fre", Default: true},
			media.Stream{Type: "attachment", Codec: media.TrueType}, media.Stream{Type: "attachment"}),
		file("hdr", media.Info{Container: media.Matroska}, video(media.Stream{Codec: "hevc", PixFmt: "yuv420p10le", Width: 3840, Height: 2160, Color: hdr,
			Traits: media.Traits{Mastering: media.Mastering{Max: 10_000_000, Min: 50}, Light: media.LightLevel{MaxCLL: 1000, MaxFALL: 400}, HDR10Plus: true}}),
			audio(media.Stream{Codec: "dts", Profile: "DTS-HD MA", Channels: 7, Layout: "6.1(back)"})),
		file("phone", media.Info{Container: media.MOV, Tags: map[string]string{"location": "+40.4-003.7/", "make": "Maker"}},
			video(media.Stream{Codec: "hevc", PixFmt: "yuv420p10le", Rotation: 90, Color: hdr, Traits: media.Traits{DolbyVision: true}}), stereo,
			media.Stream{Type: "data"}, media.Stream{Type: "data", Codec: media.Timecode}),
		file("episode", media.Info{Container: media.MOV, Chapters: 1, Tags: map[string]string{"show": "Show", "title": "Pilot"}},
			video(media.Stream{BitRate: 4e6, Traits: media.Traits{Outlasted: true}}), stereo, surround, subtitles("mov_text", "en", media.Traits{}),
			media.Stream{Type: "data", Codec: "bin_data"}, video(media.Stream{Codec: "mjpeg", Traits: media.Traits{Unused: media.Thumbnails}}), cover),
		file("dvd", media.Info{Container: media.MPEGPS},
			video(media.Stream{Codec: "mpeg2video", Width: 720, Height: 576, SampleAspect: 64.0 / 45, Interlaced: true}),
			surround, subtitles("dvd_subtitle", "eng", media.Traits{})),
		file("broadcast", media.Info{Container: media.MPEGTS},
			video(media.Stream{Interlaced: true, Start: 0.5, Color: media.Color{Matrix: "bt709"}, Traits: media.Traits{ClosedCaptions: true}}),
			audio(media.Stream{Codec: "mp2", Language: "eng"}), audio(media.Stream{Codec: "ac3", Start: 2}), subtitles("dvb_teletext", "eng", media.Traits{}),
			subtitles("dvb_subtitle", "eng", media.Traits{}), video(media.Stream{Traits: media.Traits{Unused: media.OtherProgramme}}),
			audio(media.Stream{Codec: "mp2", Traits: media.Traits{Unused: media.OtherProgramme}}),
			audio(media.Stream{Codec: "mp2", Traits: media.Traits{Unused: media.Empty}})),
		file("spliced", media.Info{Container: media.MPEGTS}, video(media.Stream{Traits: media.Traits{Spliced: true}}), stereo),
		file("tape", media.Info{Container: media.AVI},
			video(media.Stream{Codec: "dvvideo", PixFmt: "yuv411p", Width: 720, Height: 480, Interlaced: true, Rotation: 180}),
			audio(media.Stream{Codec: "pcm_s16le", SampleRate: 32_000})),
		file("screen", media.Info{Container: media.MOV}, video(media.Stream{Codec: "png", PixFmt: "rgba", Width: 1279, Height: 719})),
		file("sphere", media.Info{Container: media.WebM},
			video(media.Stream{Codec: "vp9", Color: media.Color{Range: "pc"}, Traits: media.Traits{Projection: media.Equirectangular, Stereo: "top_bottom"}}),
			video(media.Stream{Codec: "vp9", Width: 48, Height: 32}), audio(media.Stream{Codec: "opus", Channels: 4, Layout: "unknown"})),
		file("studio", media.Info{Container: media.MXF}, video(media.Stream{Codec: "prores", PixFmt: "yuv422p10le", Width: 80, Height: 48}),
			audio(media.Stream{Codec: "pcm_s24le", Samples: media.Samples24, Traits: media.Traits{Merged: 2}})),
		file("crowded", media.Info{Container: media.Matroska}, slices.Concat([]media.Stream{video(media.Stream{})}, slices.Repeat([]media.Stream{stereo}, 17),
			[]media.Stream{surround}, slices.Repeat([]media.Stream{subtitles("subrip", "eng", media.Traits{})}, 34))...),
		file("song", media.Info{Container: media.MP3, Tags: map[string]string{"title": "Song"}}, audio(media.Stream{Codec: "mp3", SampleRate: 44_100}), cover),
		file("master", media.Info{Container: media.FLAC}, audio(media.Stream{Codec: "flac", SampleRate: 96_000, Samples: media.Samples24}), cover, cover),
		file("field", media.Info{Container: media.WAV}, audio(media.Stream{Codec: "pcm_f32le", Channels: 3, Layout: "unknown", Samples: media.SamplesFloat})),
		file("audiobook", media.Info{Container: media.MOV, Chapters: 30}, stereo, media.Stream{Type: "video", Codec: "bmp", Cover: true}),
		file("voice", media.Info{Container: media.Ogg, Estimated: true}, audio(media.Stream{Codec: "opus", Channels: 1, Layout: "mono", SampleRate: 4000})),
	}
}

// Index returns an index of the input's video, with a keyframe every two seconds.
func (in Input) Index() media.Index {
	x := media.Index{TimeBase: media.Rational{Num: 1, Den: 1000}, Rate: media.Rational{Num: 25, Den: 1}, Size: in.Size}
	if in.Container.IsMPEG() {
		x.Loose, x.Unfit = true, in.Container.Uncuttable()
	}
	for i := range 25 * seconds {
		x.Pictures = append(x.Pictures, int64(i)*40)
		if i%50 == 0 {
			x.Keys = append(x.Keys, media.Key{Picture: i, Pos: int64(i) * 20_000, Gap: 2000})
		}
	}
	return x
}

func file(name string, info media.Info, streams ...media.Stream) Input {
	info.Kind, info.Duration, info.Size, info.Streams = media.Audio, seconds, seconds*500_000, streams
	for i := range streams {
		streams[i].Index = i
	}
	if _, ok := info.Video(); ok {
		info.Kind = media.Video
	}
	return Input{name, info}
}

func video(s media.Stream) media.Stream {
	s.Type, s.Codec, s.PixFmt = "video", cmp.Or(s.Codec, "h264"), cmp.Or(s.PixFmt, "yuv420p")
	s.Width, s.Height, s.FPS, s.Duration = cmp.Or(s.Width, 1920), cmp.Or(s.Height, 1080), 25, seconds
	return s
}

func audio(s media.Stream) media.Stream {
	s.Type, s.Channels, s.Layout = "audio", cmp.Or(s.Channels, 2), cmp.Or(s.Layout, "stereo")
	s.SampleRate, s.Duration = cmp.Or(s.SampleRate, 48_000), seconds-s.Start
	return s
}

func subtitles(codec, language string, traits media.Traits) media.Stream {
	return media.Stream{Type: "subtitle", Codec: codec, Language: language, Traits: traits}
}
