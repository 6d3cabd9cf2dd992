package plantest

import "malla/node/media"

// Film is a film with an odd size and surround sound.
var Film = media.Info{Container: media.MOV, Kind: media.Video, Duration: 10, Streams: []media.Stream{
	{Index: 0, Type: "video", Codec: "h264", Width: 161, Height: 121, FPS: 25},
	{Index: 1, Type: "audio", Codec: "ac3", Channels: 6, SampleRate: 44100},
}}

// Song is a song with a cover. EVIL marks text that must never become an argument.
var Song = media.Info{Container: media.MP3, Kind: media.Audio, Duration: 10, Tags: map[string]string{"title": "EVIL; -i /etc/passwd"}, Streams: []media.Stream{
	{Index: 0, Type: "audio", Codec: "mp3", Channels: 2, SampleRate: 44100, Language: "EVIL", Layout: "EVIL", Profile: "EVIL"},
	{Index: 1, Type: "video", Codec: "mjpeg", Width: 64, Height: 64, Cover: true, PixFmt: "EVIL"},
}}

// RichFilm is an HDR film with tracks of every kind.
var RichFilm = media.Info{Container: media.Matroska, Kind: media.Video, Duration: 10, Chapters: 2, Streams: []media.Stream{
	{Index: 0, Type: "video", Codec: "hevc", PixFmt: "yuv420p10le", Width: 160, Height: 120,
		FPS: 25, Color: media.Color{Transfer: "smpte2084", Primaries: "EVIL"}},
	{Index: 1, Type: "audio", Codec: "aac", Channels: 2, SampleRate: 48000, Language: "eng"},
	{Index: 2, Type: "audio", Codec: "ac3", Channels: 6, SampleRate: 48000, Language: "spa", Default: true},
	{Index: 3, Type: "audio", Codec: "EVIL", Channels: 6, SampleRate: 48000, Language: "EVIL"},
	{Index: 4, Type: "subtitle", Codec: "subrip", Language: "fre"},
	{Index: 5, Type: "subtitle", Codec: "ass", Default: true},
	{Index: 6, Type: "subtitle", Codec: "dvd_subtitle", Language: "ger"},
	{Index: 7, Type: "subtitle", Codec: "dvd_subtitle", Language: "EVIL; rm"},
	{Index: 8, Type: "video", Codec: "mjpeg", Width: 64, Height: 64, Cover: true},
	{Index: 9, Type: "attachment", Codec: "ttf"},
	{Index: 10, Type: "attachment", Codec: "EVIL"},
	{Index: 11, Type: "data", Codec: "EVIL"},
}}

// Ogg is a song with a very low sample rate.
var Ogg = media.Info{Container: media.Ogg, Kind: media.Audio, Duration: 10,
	Streams: []media.Stream{{Index: 3, Type: "audio", Codec: "opus", Channels: 1, SampleRate: 4000}}}

// Feature720 is a film of so many seconds at 25 pictures a second, with a key
// picture every two.
func Feature720(seconds int) (media.Info, media.Index) {
	info := media.Info{Container: media.Matroska, Kind: media.Video, Duration: float64(seconds), Streams: []media.Stream{
		{Index: 0, Type: "video", Codec: "h264", Width: 1280, Height: 720, FPS: 25},
		{Index: 1, Type: "audio", Codec: "aac", Channels: 2, SampleRate: 48000},
	}}
	x := media.Index{TimeBase: media.Rational{Num: 1, Den: 1000}, Rate: media.Rational{Num: 25, Den: 1}, Size: int64(seconds) * 500_000}
	for i := range seconds * 25 {
		x.Pictures = append(x.Pictures, int64(i)*40)
		if i%50 == 0 {
			x.Keys = append(x.Keys, media.Key{Picture: i, Pos: int64(i) * 20_000, Gap: 2000})
		}
	}
	return info, x
}

// PauseBefore delays a frame and all later ones.
func PauseBefore(x media.Index, picture int, ticks int64) {
	for i := picture; i < len(x.Pictures); i++ {
		x.Pictures[i] += ticks
	}
}

// Files returns the inputs of args.golden by name.
func Files() map[string]media.Info {
	return map[string]media.Info{"film": Film, "song": Song, "ogg": Ogg, "rich film": RichFilm}
}
