package spec

import (
	"encoding/json"
	"slices"
	"strings"

	"malla/node/media"
)

// A Purpose is a conversion preset, for users who know what they want a file for but not which
// Format and options suit that.
type Purpose struct {
	Name    string          `json:"name"`
	Kind    media.MediaKind `json:"kind"`  // of the output
	Label   string          `json:"label"` // in a few words
	Text    string          `json:"text"`  // what it is good for, in one line
	Format  string          `json:"format"`
	Options Options         `json:"options"`
}

var (
	webCRF, openCRF, smallCRF = 23, 31, 28
	savingCRF, savingAV1CRF   = 18, 24
	archiveCompression        = 8
)

// SaveSpace is the name of the purpose that shrinks a film and keeps all else.
const SaveSpace = "save-space"

// purposes follow common recommendations: YouTube's and Mozilla's for web video, Google's crf for
// VP9 at 1080p, and -16 LUFS for podcast platforms.
var purposes = []Purpose{
	{Name: "phone", Kind: media.Video, Format: "mp4", Label: "For my phone",
		Text:    "Plays on every phone, including old ones: 720p, H.264 main profile, stereo.",
		Options: Options{Resolution: "720p", Profile: "main", Channels: 2, AudioBitrate: 128_000}},
	{Name: "web", Kind: media.Video, Format: "mp4", Label: "For the web",
		Text:    "Plays in every browser and starts while still loading: 1080p, H.264, stereo.",
		Options: Options{Resolution: "1080p", CRF: &webCRF, Channels: 2, AudioBitrate: 160_000}},
	{Name: "web-open", Kind: media.Video, Format: "webm", Label: "Web, open formats",
		Text:    "For web pages, in open formats. Smaller, but slower to convert: 1080p, VP9 and Opus.",
		Options: Options{Resolution: "1080p", CRF: &openCRF, Preset: "veryfast", Channels: 2, AudioBitrate: 128_000}},
	{Name: "small", Kind: media.Video, Format: "mp4", Label: "For messaging",
		Text:    "Small enough to send: 480p, basic audio quality.",
		Options: Options{Resolution: "480p", CRF: &smallCRF, Channels: 2, AudioBitrate: 64_000}},
	{Name: SaveSpace, Kind: media.Video, Format: "mkv", Label: "Save space",
		Text:    "Smaller, and looks the same: HEVC in Matroska, with the original's HDR, bit depth and audio. Rules can replace originals with it.",
		Options: Options{VideoCodec: "libx265", CRF: &savingCRF, HDR: HDRKeep, Preserve: On}},
	{Name: "av1", Kind: media.Video, Format: "mkv", Label: "Save space with AV1",
		Text:    "Like Save space, in AV1. Usually smaller, but needs a newer player.",
		Options: Options{VideoCodec: AnyAV1, CRF: &savingAV1CRF, HDR: HDRKeep, Preserve: On}},
	{Name: "lossless", Kind: media.Video, Format: "mkv", Label: "Lossless video",
		Text:    "For archiving, lossless and with checksums: FFV1 and FLAC in Matroska. Large files.",
		Options: Options{VideoCodec: "ffv1"}},
	{Name: "podcast", Kind: media.Audio, Format: "mp3", Label: "Podcast",
		Text:    "Speech for every podcast player: MP3 at 96k, at standard loudness (-16 LUFS).",
		Options: Options{Bitrate: 96_000, Channels: 2, Loudness: -16}},
	{Name: "music-archive", Kind: media.Audio, Format: "flac", Label: "Lossless music",
		Text:    "Lossless music, compressed as much as possible: FLAC.",
		Options: Options{Compression: &archiveCompression}},
}

// Purposes returns all purposes, video first. The caller may modify the slice, but not what its
// elements refer to.
func Purposes() []Purpose { return slices.Clone(purposes) }

// ParseRequest parses a request with a format, a purpose or both, and options. The user's options override
// the purpose's, and conflicting options of the purpose are dropped. Errors are as for
// [NewRequest]; the error for an unknown purpose lists the valid names.
func ParseRequest(purpose, format string, options json.RawMessage) (Request, error) {
	if purpose == "" {
		return NewRequest(format, options)
	}
	p, err := lookupPurpose(purpose)
	if err != nil {
		return Request{}, err
	}
	return p.parse(format, options)
}

// ParseWithPreset is like [ParseRequest] for a purpose that a user has defined.
func ParseWithPreset(name, itsFormat string, itsOptions json.RawMessage, format string, options json.RawMessage) (Request, error) {
	saved, err := NewRequest(itsFormat, itsOptions)
	if err != nil {
		return Request{}, err
	}
	return Purpose{Name: name, Kind: saved.Format.Kind, Format: saved.Format.Name, Options: saved.Options}.parse(format, options)
}

// parse applies a user's format, which may be empty, and options.
func (p Purpose) parse(format string, options json.RawMessage) (_ Request, err error) {
	if format != "" {
		if p, err = p.in(format); err != nil {
			return Request{}, err
		}
	}
	chosen, err := readOptionsOver(p.Options, p.Format, options)
	if err != nil {
		return Request{}, err
	}
	return p.with(chosen)
}

func lookupPurpose(name string) (Purpose, error) {
	i := slices.IndexFunc(purposes, func(p Purpose) bool { return strings.EqualFold(p.Name, name) })
	if i < 0 {
		names := make([]string, len(purposes))
		for i, p := range purposes {
			names[i] = p.Name
		}
		return Purpose{}, &OptionError{Field: "purpose", Reason: "choose one of " + strings.Join(names, ", ")}
	}
	return purposes[i], nil
}

// in returns p with another format of the same kind, if that is possible.
func (p Purpose) in(format string) (Purpose, error) {
	f, err := Lookup(format)
	if err != nil {
		return Purpose{}, err
	}
	if _, ok := f.codec(p.Options.VideoCodec); f.Kind != p.Kind || f.Kind == media.Video && !ok {
		return Purpose{}, &OptionError{Field: "output_format", Reason: "cannot be " + f.Name + " for the purpose " + p.Name + "; choose " + p.Format}
	}
	p.Format = f.Name
	return p, nil
}

// with merges the purpose's options into those that the user chose.
func (p Purpose) with(chosen Options) (Request, error) {
	f, err := Lookup(p.Format)
	if err != nil {
		return Request{}, err
	}
	o := chosen
	for _, row := range optionTable {
		usual := row.chosen(&p.Options)
		opt, taken := option(f.allowed(o), row.Name)
		taken = taken && (row.Name != "audio_codec" || slices.Contains(opt.Values, usual)) // it may be for another format
		if usual == "" || !taken || o.has(row.Name) || chosen.contradicts(row.Name) ||
			row.Name == "audio_codec" && usual == CopyCodec && chosen.changesAudio() {
			continue
		}
		if rate, ok := row.choice(&p.Options).(*Bitrate); ok && !row.unaffected.Sound && p.Options.Channels == 2 && chosen.Channels > 2 {
			usual = min(*rate*Bitrate(chosen.Channels)/2, Bitrate(opt.Max)).String()
		}
		if err := row.set(&o, opt, usual); err != nil {
			return Request{}, err
		}
	}
	return Resolve(p.Format, o)
}

// contradicts reports whether an option set in o conflicts with the named one.
func (o Options) contradicts(name string) bool {
	if o.AudioCodec == CopyCodec && row(name).unaffected == videoOnly {
		return true
	}
	if slices.ContainsFunc(Conflicts(name), o.has) {
		return true
	}
	if (name == "per_scene" && o.fixedRate() != "") || (o.PerScene == On && slices.Contains(fixedRates, name)) {
		return true
	}
	return name == "profile" && (o.CRF != nil && *o.CRF == 0 || o.VideoBitDepth == 10)
}

// changesAudio reports whether an option set in o needs the audio to be encoded.
func (o Options) changesAudio() bool {
	return slices.ContainsFunc(optionTable, func(row optionRow) bool { return !row.unaffected.Sound && o.has(row.Name) })
}
