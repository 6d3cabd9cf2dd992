package spec

import (
	"fmt"
	"slices"
	"strings"

	"malla/node/ffmpeg"
	"malla/node/media"
)

// A Format is an output format, as shown in the UI and accepted by [NewRequest].
type Format struct {
	Name        string // also the file's extension
	Kind        media.MediaKind
	Type        string       // MIME type
	Text        string       // what it is good for, in a few words
	Options     []Option     // with the default video codec
	VideoCodecs []VideoCodec // the default one first

	Container    media.Container // what [mediafile.Sniff] calls the result
	Muxer        string          // ffmpeg's name
	MuxArgs      []string        // its options
	audio        AudioCodec
	Caps         Capabilities
	audioCodecs  []AudioCodec        // that users can choose; the default first
	codecOptions map[string][]Option // options by the value of video_codec, or of audio_codec in an audio format
}

// formats lists the formats and their defaults. Their capabilities were tested with
// FFmpeg 5.1: its MOV muxer drops covers, and its Ogg and FLAC muxers write no chapters.
var formats = []Format{
	audioFormat(Format{Name: "mp3", Type: "audio/mpeg", Text: "plays everywhere",
		Container: media.MP3, Muxer: "mp3", MuxArgs: []string{"-id3v2_version", "3"}, audio: LAME,
		Caps: Capabilities{Covers: jpegAndPNG, Chapters: true, Tags: true, Camera: true}}, "bitrate", "size_mb"),
	audioFormat(Format{Name: "flac", Type: "audio/flac", Text: "lossless, compressed",
		Container: media.FLAC, Muxer: "flac", audio: FLAC,
		Caps: Capabilities{Covers: jpegAndPNG, Tags: true, Camera: true}}, "compression"),
	audioFormat(Format{Name: "wav", Type: "audio/wav", Text: "lossless, large",
		Container: media.WAV, Muxer: "wav", MuxArgs: []string{"-rf64", "auto"}, audio: PCM,
		Caps: Capabilities{Tags: true}}),
	audioFormat(Format{Name: "aac", Type: "audio/aac", Text: "compact",
		Container: media.AAC, Muxer: "adts", audio: adts}, "bitrate", "size_mb"),
	audioFormat(Format{Name: "ogg", Type: "audio/ogg", Text: "open, Vorbis",
		Container: media.Ogg, Muxer: "ogg", audio: Vorbis,
		Caps: Capabilities{Covers: jpegAndPNG, Tags: true, Camera: true}}, "quality", "size_mb"),
	audioFormat(Format{Name: "m4a", Type: "audio/mp4", Text: "AAC for phones",
		Container: media.MOV, Muxer: "ipod", MuxArgs: fastStart, audio: AAC, audioCodecs: []AudioCodec{ALAC},
		Caps: Capabilities{Covers: jpegAndPNG, Chapters: true, Tags: true}}, "bitrate", "size_mb"),
	audioFormat(Format{Name: "opus", Type: "audio/ogg", Text: "open, smallest",
		Container: media.Ogg, Muxer: "opus", audio: Opus.at(128_000),
		Caps: Capabilities{Covers: jpegAndPNG, Tags: true, Camera: true}}, "bitrate", "size_mb"),
	videoFormat(Format{Name: "mp4", Type: "video/mp4", Text: "plays everywhere",
		Container: media.MOV, Muxer: "mp4", MuxArgs: fastStart, audio: AAC.at(128_000),
		Caps: Capabilities{texts: texts("mov_text", nil), Covers: jpegAndPNG, Chapters: true, Tags: true, Camera: true}}, X264, X265, MPEG4, SVTAV1, AOMAV1),
	videoFormat(Format{Name: "avi", Type: "video/x-msvideo", Text: "for old players",
		Container: media.AVI, Muxer: "avi", audio: LAME.at(128_000),
		Caps: Capabilities{Tags: true}}, MPEG4, X264),
	videoFormat(Format{Name: "mkv", Type: "video/x-matroska", Text: "Matroska",
		Container: media.Matroska, Muxer: "matroska", audio: AAC,
		Caps: Capabilities{texts: texts("srt", styled), bitmaps: bitmaps, Files: files, Covers: jpegAndPNG, Chapters: true, Tags: true, Camera: true}},
		X264, X265, MPEG4, VP9, VP8, FFV1, SVTAV1, AOMAV1),
	videoFormat(Format{Name: "webm", Type: "video/webm", Text: "open, VP9",
		Container: media.WebM, Muxer: "webm", audio: Opus,
		Caps: Capabilities{texts: texts("webvtt", nil), Chapters: true, Tags: true, Camera: true}}, VP9, VP8, SVTAV1, AOMAV1),
	videoFormat(Format{Name: "mov", Type: "video/quicktime", Text: "QuickTime",
		Container: media.MOV, Muxer: "mov", MuxArgs: fastStart, audio: AAC,
		Caps: Capabilities{texts: texts("mov_text", nil), Chapters: true, Tags: true, Camera: true}}, X264, X265, MPEG4),
	videoFormat(Format{Name: media.LadderFormat, Type: media.LadderType, Text: "for a web site",
		Container: media.MOV, Muxer: "mp4", audio: AAC.at(128_000),
		Caps: Capabilities{texts: texts("mov_text", nil)}}, X264, X265, VP9, SVTAV1, AOMAV1),
}

// fastStart moves the index to the front, so that playback can begin before the download ends.
var fastStart = []string{"-movflags", "+faststart"}

// audioFormat completes an audio format. options names the options of its default codec.
func audioFormat(f Format, options ...string) Format {
	f.Kind, f.Caps.Sounds = media.Audio, 1
	choice := f.listAudioCodecs()
	if len(f.audioCodecs) > 1 {
		choice.Default = f.audio.ID
	}
	f.codecOptions = map[string][]Option{}
	for _, c := range f.audioCodecs {
		own := append(c.sampleOptions(), choice)
		for _, name := range options {
			own = append(own, c.bounded(optionNamed(name)))
		}
		f.codecOptions[c.ID], options = f.options(VideoCodec{}, own), nil
		if c.ID != f.audio.ID && c.MaxBitrate != 0 {
			f.codecOptions[c.ID] = f.options(VideoCodec{}, append(own, c.bounded(optionNamed("bitrate"))))
		}
	}
	f.Options = f.codecOptions[f.audio.ID]
	return f
}

// listAudioCodecs completes f.audioCodecs, and returns the option that chooses among them.
func (f *Format) listAudioCodecs() Option {
	f.audioCodecs = slices.Insert(f.audioCodecs, 0, f.audio)
	for _, c := range choosableAudio {
		if c.ID != f.audio.ID && slices.Contains(heldAudio[f.Name], c.ID) {
			f.audioCodecs = append(f.audioCodecs, c)
		}
	}
	choice := optionNamed("audio_codec")
	choice.Values = audioCodecNames(f.audioCodecs)
	return choice
}

// audioCodec finds one of the format's audio codecs by its name.
func (f Format) audioCodec(name string) (AudioCodec, bool) {
	if i := slices.IndexFunc(f.audioCodecs, func(c AudioCodec) bool { return c.ID == name }); i >= 0 {
		return f.audioCodecs[i], true
	}
	return AudioCodec{}, false
}

// videoFormat completes a video format.
func videoFormat(f Format, codecs ...VideoCodec) Format {
	f.Kind, f.Caps.Sounds = media.Video, maxAudioTracks
	f.VideoCodecs = codecs
	f.codecOptions = map[string][]Option{}
	choice, audioChoice := optionNamed("video_codec"), f.listAudioCodecs()
	choice.Default = codecs[0].Name
	for _, c := range codecs {
		choice.Values = append(choice.Values, c.Name)
	}
	for _, c := range append(codecs, copiedVideo) {
		if _, has := f.codec(c.ID); has && !slices.Contains(choice.Values, c.ID) {
			choice.Values = append(choice.Values, c.ID)
		}
	}
	for _, name := range choice.Values {
		c, _ := f.codec(name)
		f.codecOptions[name] = f.options(c, slices.Concat(c.Options, f.audioCodecFor(c, "").videoFormatOptions(), []Option{choice, audioChoice}))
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
	if f.IsLadder() {
		return forLadder(codec, list)
	}
	return list
}

// allowed returns the options accepted with the chosen codecs.
func (f Format) allowed(o Options) []Option {
	list, ok := f.codecOptions[o.VideoCodec]
	if f.Kind == media.Audio {
		list, ok = f.codecOptions[o.AudioCodec]
	}
	if !ok {
		list = f.Options
	}
	sound, named := f.audioCodec(o.AudioCodec)
	if !named || f.Kind == media.Audio {
		return list
	}
	codec, _ := f.codec(o.VideoCodec)
	usual := f.audioCodecFor(codec, "").videoFormatOptions()
	list = slices.DeleteFunc(slices.Clone(list), func(o Option) bool { _, ok := option(usual, o.Name); return ok })
	return f.options(codec, append(list, sound.videoFormatOptions()...))
}

// audioCodecFor returns the audio codec with a name, or else the one to pair with a video codec.
func (f Format) audioCodecFor(codec VideoCodec, name string) AudioCodec {
	if named, ok := f.audioCodec(name); ok {
		return named
	}
	if codec.audio.Encoder != "" {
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
	if name == CopyCodec && f.Kind == media.Video && !f.IsLadder() {
		return copiedVideo, true
	}
	i := slices.IndexFunc(f.VideoCodecs, func(c VideoCodec) bool { return c.Name == name || c.ID == name })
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
	offer := func(name, label string) { all = append(all, CodecChoice{name, label, f.codecOptions[name]}) }
	for _, c := range f.VideoCodecs {
		switch c.Name {
		case AOMAV1.Name:
		case SVTAV1.Name:
			offer(AnyAV1, c.label)
		default:
			offer(c.Name, c.label)
		}
	}
	if _, copies := f.codec(CopyCodec); copies {
		offer(CopyCodec, copiedVideo.label)
	} else if len(f.audioCodecs) > 1 {
		for _, c := range f.audioCodecs {
			offer(c.ID, strings.ToUpper(c.ID))
		}
	}
	return all
}

// Fits returns [ffmpeg.ErrUnfit] with the reason if a file cannot be converted to the format.
func (f Format) Fits(info media.Info) error {
	_, hasVideo := info.Video()
	_, hasAudio := info.Audio()
	switch {
	case f.Kind == media.Audio && !hasAudio:
		return &ffmpeg.Error{
			Kind: ffmpeg.Unfit,
			Msg:  fmt.Sprintf("The file has no audio, so it cannot be converted to %s. Choose a video format: %s.", f.Name, formatNames(media.Video)),
		}
	case f.Kind == media.Video && !hasVideo:
		return &ffmpeg.Error{
			Kind: ffmpeg.Unfit,
			Msg:  fmt.Sprintf("The file has no video, so it cannot be converted to %s. Choose an audio format: %s.", f.Name, formatNames(media.Audio)),
		}
	}
	return nil
}
