package ffmpeg

import (
	"slices"
	"strings"

	"malla/node/media"
)

// A Format is an output format, as shown in the UI and accepted by [NewConversion].
type Format struct {
	Name        string          `json:"name"` // also the file's extension
	Kind        media.MediaKind `json:"kind"`
	Type        string          `json:"type"`                   // MIME type
	Text        string          `json:"text"`                   // what it is good for, in a few words
	Options     []Option        `json:"options"`                // with the default video codec
	VideoCodecs []VideoCodec    `json:"video_codecs,omitempty"` // the default one first

	container    media.Container // what [media.Sniff] calls the result
	muxer        string          // ffmpeg's name
	muxArgs      []string        // its options
	audio        audioCodec
	caps         capabilities
	codecOptions map[string][]Option // options by the value of video_codec or audio_codec
}

// formats lists the formats and their defaults. Their capabilities were tested with
// FFmpeg 5.1: its MOV muxer drops covers, and its Ogg and FLAC muxers write no chapters.
var formats = []Format{
	audioFormat(Format{Name: "mp3", Type: "audio/mpeg", Text: "plays everywhere",
		container: media.MP3, muxer: "mp3", muxArgs: []string{"-id3v2_version", "3"}, audio: lame,
		caps: capabilities{covers: jpegAndPNG, chapters: true, tags: true, camera: true}}, "bitrate", "size_mb"),
	audioFormat(Format{Name: "flac", Type: "audio/flac", Text: "lossless, compressed",
		container: media.FLAC, muxer: "flac", audio: flac,
		caps: capabilities{covers: jpegAndPNG, tags: true, camera: true}}, "compression"),
	audioFormat(Format{Name: "wav", Type: "audio/wav", Text: "lossless, large",
		container: media.WAV, muxer: "wav", muxArgs: []string{"-rf64", "auto"}, audio: pcm,
		caps: capabilities{tags: true}}),
	audioFormat(Format{Name: "aac", Type: "audio/aac", Text: "compact",
		container: media.AAC, muxer: "adts", audio: adts}, "bitrate", "size_mb"),
	audioFormat(Format{Name: "ogg", Type: "audio/ogg", Text: "open, Vorbis",
		container: media.Ogg, muxer: "ogg", audio: vorbis,
		caps: capabilities{covers: jpegAndPNG, tags: true, camera: true}}, "quality", "size_mb"),
	withALAC(audioFormat(Format{Name: "m4a", Type: "audio/mp4", Text: "AAC for phones",
		container: media.MOV, muxer: "ipod", muxArgs: fastStart, audio: aac,
		caps: capabilities{covers: jpegAndPNG, chapters: true, tags: true}}, "bitrate", "size_mb")),
	audioFormat(Format{Name: "opus", Type: "audio/ogg", Text: "open, smallest",
		container: media.Ogg, muxer: "opus", audio: opus.at(128_000),
		caps: capabilities{covers: jpegAndPNG, tags: true, camera: true}}, "bitrate", "size_mb"),
	videoFormat(Format{Name: "mp4", Type: "video/mp4", Text: "plays everywhere",
		container: media.MOV, muxer: "mp4", muxArgs: fastStart, audio: aac.at(128_000),
		caps: capabilities{texts: texts("mov_text", nil), covers: jpegAndPNG, chapters: true, tags: true, camera: true}}, x264, x265, mpeg4, svtAV1, aomAV1),
	videoFormat(Format{Name: "avi", Type: "video/x-msvideo", Text: "for old players",
		container: media.AVI, muxer: "avi", audio: lame.at(128_000),
		caps: capabilities{tags: true}}, mpeg4, x264),
	videoFormat(Format{Name: "mkv", Type: "video/x-matroska", Text: "Matroska",
		container: media.Matroska, muxer: "matroska", audio: aac,
		caps: capabilities{texts: texts("srt", styled), bitmaps: bitmaps, files: files, covers: jpegAndPNG, chapters: true, tags: true, camera: true}},
		x264, x265, mpeg4, vp9, vp8, ffv1, svtAV1, aomAV1),
	videoFormat(Format{Name: "webm", Type: "video/webm", Text: "open, VP9",
		container: media.WebM, muxer: "webm", audio: opus,
		caps: capabilities{texts: texts("webvtt", nil), chapters: true, tags: true, camera: true}}, vp9, vp8, svtAV1, aomAV1),
	videoFormat(Format{Name: "mov", Type: "video/quicktime", Text: "QuickTime",
		container: media.MOV, muxer: "mov", muxArgs: fastStart, audio: aac,
		caps: capabilities{texts: texts("mov_text", nil), chapters: true, tags: true, camera: true}}, x264, x265, mpeg4),
}

// fastStart moves the index to the front, so that playback can begin before the download ends.
var fastStart = []string{"-movflags", "+faststart"}

// audioFormat completes an audio format. options names its format-specific options.
func audioFormat(f Format, options ...string) Format {
	f.Kind, f.caps.sounds = media.Audio, 1
	own := f.audio.sampleOptions()
	for _, name := range options {
		own = append(own, f.audio.bounded(optionNamed(name)))
	}
	f.Options = f.options(VideoCodec{}, own)
	return f
}

// withALAC adds the choice of Apple Lossless to an audio format.
func withALAC(f Format) Format {
	choice := optionNamed("audio_codec").withDefault(aac.codec)
	choice.Values = []string{aac.codec, alac.codec, copyCodec}
	f.Options = f.options(VideoCodec{}, append([]Option{choice}, f.Options...))
	f.codecOptions = map[string][]Option{alac.codec: f.options(VideoCodec{}, append(alac.sampleOptions(), choice))}
	return f
}

// videoFormat completes a video format.
func videoFormat(f Format, codecs ...VideoCodec) Format {
	f.Kind, f.caps.sounds = media.Video, maxAudioTracks
	f.VideoCodecs = codecs
	f.codecOptions = map[string][]Option{}
	choice := optionNamed("video_codec")
	choice.Default = codecs[0].Name
	for _, c := range codecs {
		choice.Values = append(choice.Values, c.Name)
	}
	for _, c := range codecs {
		if !slices.Contains(choice.Values, c.codec) {
			choice.Values = append(choice.Values, c.codec)
		}
	}
	for _, name := range choice.Values {
		c, _ := f.codec(name)
		f.codecOptions[name] = f.options(c, slices.Concat(c.Options, f.audioCodecFor(c).videoFormatOptions(), []Option{choice}))
	}
	f.Options = f.codecOptions[choice.Default]
	return f
}

// options returns the given options and the common ones that apply to the format and codec.
func (f Format) options(codec VideoCodec, given []Option) []Option {
	var list []Option
	for _, row := range optionTable {
		if o, ok := option(given, row.Name); ok {
			list = append(list, o)
		} else if row.appliesTo != nil && row.appliesTo(f, codec) {
			list = append(list, row.Option)
		}
	}
	return list
}

// allowed returns the options accepted with a codec. An empty name means the default codec.
func (f Format) allowed(codec string) []Option {
	if list, ok := f.codecOptions[codec]; ok {
		return list
	}
	return f.Options
}

// audioCodecFor returns the audio codec to pair with a video codec.
func (f Format) audioCodecFor(codec VideoCodec) audioCodec {
	if codec.audio.encoder != "" {
		return codec.audio
	}
	return f.audio
}

// Formats returns the output formats, audio first. The caller may modify the slice, but not what
// its elements refer to.
func Formats() []Format { return slices.Clone(formats) }

// Lookup finds a format by name, ignoring case. Its error is an [*OptionError] that lists the valid
// names.
func Lookup(name string) (Format, error) {
	i := slices.IndexFunc(formats, func(f Format) bool { return strings.EqualFold(f.Name, name) })
	if i < 0 {
		return Format{}, &OptionError{Field: "output_format", Reason: "choose one of " + formatNames("")}
	}
	return formats[i], nil
}

// formatNames lists the formats of a kind, or all.
func formatNames(kind media.MediaKind) string {
	var names []string
	for _, f := range formats {
		if kind == "" || f.Kind == kind {
			names = append(names, f.Name)
		}
	}
	return strings.Join(names, ", ")
}

// codec finds a video codec of the format by its own name or its encoder's. The empty name is the default.
func (f Format) codec(name string) (VideoCodec, bool) {
	if name == "" && len(f.VideoCodecs) > 0 {
		return f.VideoCodecs[0], true
	}
	i := slices.IndexFunc(f.VideoCodecs, func(c VideoCodec) bool { return c.Name == name || c.codec == name })
	if i < 0 {
		return VideoCodec{}, false
	}
	return f.VideoCodecs[i], true
}

// A CodecChoice is a value of video_codec or audio_codec, with the options that then apply.
type CodecChoice struct {
	Name, Label string
	Options     []Option
}

// Codecs returns one choice for each codec, the default first, or nil if there is nothing to choose.
func (f Format) Codecs() (all []CodecChoice) {
	offer := func(name, label string) { all = append(all, CodecChoice{name, label, f.allowed(name)}) }
	for _, c := range f.VideoCodecs {
		switch c.Name {
		case aomAV1.Name:
		case svtAV1.Name:
			offer(anyAV1, c.label)
		default:
			offer(c.Name, c.label)
		}
	}
	choice, _ := option(f.Options, "audio_codec")
	for _, name := range choice.Values {
		if name != copyCodec {
			offer(name, strings.ToUpper(name))
		}
	}
	return all
}
