// Package spec defines what users can ask for: formats, codecs, options and presets. A [Request] is a
// valid choice among them.
//
// User input never becomes an argument of FFmpeg: names are looked up in tables, and numbers are parsed and
// formatted again. A problem with a request is an [*OptionError], which names the field and the fix.
package spec

import (
	"cmp"
	"encoding/json"
	"strings"

	"malla/node/convert/visual"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// A Request is what the user asked for: a format and its options, with all defaults filled in. It knows
// nothing about a file. Create one with [NewRequest], [ParseRequest] or [Resolve].
type Request struct {
	Options Options // as the user chose them, without defaults
	Format  Format
	Video   VideoSettings // of a video format
	Audio   AudioSettings

	SizeMB   float64 // the output's largest size in millions of bytes; 0: whatever it comes to
	From, To float64 // seconds of the input; To 0: its end
	Copy     string  // whether compatible tracks may be copied
	Verbatim bool    // audio is copied with its gaps
	Preserve bool    // the bit depth and the audio stay as they are, even if fewer players support them

	AudioLanguages    string // see [parseLanguages]; empty: all
	SubtitleLanguages string // likewise
	DropTracks        string // see [dropList]
	BurnSubtitles     string // see [burnSyntax]
	CameraData        string // whether to attach [media.CameraFile]

	AudioTracks    []AudioTrack    // of the output; nil: they are not listed
	SubtitleTracks []SubtitleTrack // likewise

	audioCodec string // if the format has a choice
}

// VideoSettings say how to encode a video. Those that the codec has no option for are zero.
type VideoSettings struct {
	Codec      VideoCodec
	Encoder    string // software, hardware or auto
	Card       string // the hardware encoder that the job has got; empty: any
	Preset     string
	Profile    string  // of H.264, for old players; empty: the encoder's own choice
	CRF        float64 // has a fraction only after [Request.AtCRF]
	Bitrate    int     // bits/s, in two passes; 0: by CRF
	Target     float64 // score in Metric for which the CRF is searched; 0: the CRF is given
	Metric     ffmpeg.Metric
	PerScene   bool // each scene gets its own CRF
	BitDepth   int  // 0: it depends on the codec and the input
	KeepsTree  bool // x264 uses its macroblock tree even with the fastest preset
	LooksAhead bool // a segment has two passes at its CRF: libvpx and libaom need them for their best reference frames

	Tune       string
	FilmGrain  int     // strength of synthetic grain
	Level      string  // see [VideoSettings.ChosenLevel]
	MaxBitrate int     // bits/s; 0: unlimited
	Buffer     int     // bits that a player stores at that rate; 0: those of two seconds
	KeySeconds float64 // longest time between keyframes; 0: KeyFrames applies
	KeyFrames  int     // 0: the encoder's default
	Params     string  // canonical parameters of the encoder, without those that became other fields

	MaxFPS      float64 // 0: unlimited
	ShortSide   int     // limit of the shorter side in pixels; 0: unchanged
	FPS         float64 // 0: unchanged
	Crop        string  // see [cropSyntax]
	Deinterlace string
	ScanType    string // of the input
	Denoise     string // its strength; empty: off
	HDR         string // whether to convert HDR to SDR

	DropDolbyLayer bool

	Ladder string // see [rungList]; empty: samples choose the rungs
	Rungs  []Rung // that they have chosen, the highest first; nil: all that the input allows
}

// AudioSettings say how to encode audio tracks.
type AudioSettings struct {
	Codec       AudioCodec
	Bitrate     int     // bits/s; 0: the encoder or the size decides
	Channels    int     // 0: as they are
	SampleRate  int     // Hz; 0: unchanged if the codec allows
	BitDepth    int     // of lossless audio; 0: unchanged
	Loudness    float64 // LUFS by EBU R128; 0: as it is
	Compression int     // of FLAC
	Quality     float64 // of Vorbis
}

// NewRequest parses a format name and its options. Missing or null options take their defaults,
// and numbers may be strings ("23"). Every error is an [*OptionError]. Unknown options, and options
// that the format does not accept, are errors.
func NewRequest(format string, options json.RawMessage) (Request, error) {
	o, err := readOptions(format, options)
	if err != nil {
		return Request{}, err
	}
	return Resolve(format, o)
}

// Resolve validates o and fills in the defaults.
func Resolve(format string, o Options) (Request, error) {
	f, err := Lookup(format)
	if err != nil {
		return Request{}, err
	}
	r := Request{Options: o, Format: f, Audio: AudioSettings{Compression: flacCompression}}
	if f.Kind == media.Video {
		var ok bool
		r.Video.Codec, ok = f.codec(o.VideoCodec)
		if !ok {
			opt, _ := option(f.Options, "video_codec")
			_, err := opt.read(o.VideoCodec)
			return Request{}, err
		}
		if o.VideoCodec != "" && o.VideoCodec != AnyAV1 {
			r.Options.VideoCodec = r.Video.Codec.Name // which nodes of every version know
		}
	}
	r.Audio.Codec = f.audioCodecFor(r.Video.Codec, o.AudioCodec)
	r.Audio.Bitrate = r.Audio.Codec.bitrate
	allowed := f.allowed(o)
	for _, row := range optionTable {
		given := row.chosen(&o)
		opt, ok := option(allowed, row.Name)
		if !ok && given != "" {
			return Request{}, &OptionError{Field: "options." + row.Name, Reason: f.notApplicable(row.Name, o)}
		}
		given = cmp.Or(given, opt.Default)
		if given == "" {
			continue
		}
		v, err := opt.read(given)
		if err != nil {
			return Request{}, err
		}
		v.put(row.setting(&r))
	}
	if f.IsLadder() {
		r.withLadderSettings()
	}
	r.Video.Metric = o.metric()
	if r.Video.Metric == ffmpeg.Visual {
		r.Video.Target = visual.Limit
	}
	if err := cmp.Or(r.checkConflicts(o), r.resolveParams(), r.checkEncoderSettings()); err != nil {
		return r, err
	}
	return r, r.resolveTracks(r.Options.Audio, r.Options.Subtitle)
}

// checkConflicts checks for conflicts between options.
func (r *Request) checkConflicts(o Options) error {
	for _, row := range optionTable {
		if r.MustCopyAudio() && !row.unaffected.Sound && o.has(row.Name) {
			return &OptionError{Field: "options." + row.Name, Reason: "cannot be combined with the audio_codec copy; omit one of them"}
		}
		if r.MustCopyVideo() && !row.unaffected.Film && o.has(row.Name) {
			return &OptionError{Field: "options." + row.Name, Reason: "cannot be combined with the video_codec copy; omit one of them"}
		}
		for _, other := range row.conflicts {
			if o.has(row.Name) && o.has(other) {
				return &OptionError{Field: "options." + row.Name, Reason: "cannot be combined with " + other + "; omit one of them"}
			}
		}
	}
	if r.To != 0 && r.To <= r.From {
		return &OptionError{Field: "options.to", Reason: "must be later than from"}
	}
	if r.Video.Profile != "" && r.Video.Profile != "high" && r.Video.CRF == 0 && o.CRF != nil {
		return &OptionError{Field: "options.crf", Reason: "must be 1 or more for the profile " + r.Video.Profile + ", which cannot be lossless"}
	}
	if r.Video.BitDepth == 10 && (r.Video.Profile != "" || r.Video.Encoder == Hardware && r.Video.Codec.Name == X264.Name) {
		return &OptionError{Field: "options.video_bit_depth", Reason: "cannot be 10 with a profile or a hardware encoder for H.264; omit one of them"}
	}
	if r.AudioLanguages == NoTracks && r.Format.Kind == media.Audio {
		return &OptionError{Field: "options.audio_languages", Reason: "cannot be none for an audio format; omit it or name a language"}
	}
	if r.Audio.Codec.Encoder == Vorbis.Encoder && r.SizeMB != 0 && r.Audio.SampleRate != 0 && r.Audio.SampleRate != 44_100 && r.Audio.SampleRate != 48_000 {
		return &OptionError{Field: "options.sample_rate", Reason: "must be 44100 or 48000 for ogg with size_mb"}
	}
	if r.SizeMB != 0 && r.Audio.Codec.MaxBitrate == 0 {
		return &OptionError{Field: "options.size_mb", Reason: "cannot be combined with the audio_codec " + r.Audio.Codec.ID + "; omit one of them"}
	}
	if r.SizeMB != 0 && o.AudioBitrate == 0 && !r.Audio.Codec.IsDolby() {
		r.Audio.Bitrate = 0 // derived from the size later
	}
	return nil
}

// checkEncoderSettings checks that the video encoder can follow all settings together.
func (r *Request) checkEncoderSettings() error {
	v := r.Video
	for _, name := range []string{"target_ssim", "target_vmaf", "target_xpsnr", "tune", "level", "film_grain"} {
		if v.Encoder == Hardware && r.Options.has(name) {
			return &OptionError{Field: "options." + name, Reason: "needs a software encoder; omit it or options.encoder"}
		}
	}
	limited := v.MaxBitrate != 0 || v.Level != "" || r.Format.IsLadder()
	lossless := v.Codec.Name == X264.Name && r.Options.CRF != nil && v.CRF == 0
	adaptive, chosen := v.Param("aq-mode")
	switch {
	case limited && v.Codec.Name == SVTAV1.Name && chosen && adaptive == 0:
		return &OptionError{Field: "options.encoder_params", Reason: "with aq-mode=0, SVT-AV1 keeps no level or max_bitrate; omit one of them"}
	case r.Format.IsLadder() && v.HDR == HDRKeep && v.Codec.ID == X264.ID:
		return &OptionError{Field: "options.hdr", Reason: "browsers play no HDR in H.264; omit it, or choose the video_codec hevc, av1 or vp9"}
	case v.PerScene && v.Encoder == Hardware:
		return &OptionError{Field: "options.per_scene", Reason: "needs a software encoder; omit it or options.encoder"}
	case v.PerScene && r.Options.fixedRate() != "":
		return &OptionError{Field: "options.per_scene", Reason: "cannot be combined with " + r.Options.fixedRate() + "; omit one of them"}
	case v.MaxBitrate != 0 && v.MaxBitrate < v.Bitrate:
		return &OptionError{Field: "options.max_bitrate", Reason: "must be at least the video_bitrate"}
	case limited && lossless && v.Encoder != Hardware:
		return &OptionError{Field: "options.crf", Reason: "must be 1 or more with a level or a highest bit rate, because 0 is lossless"}
	case limited && v.Codec.Name == SVTAV1.Name && r.HasTargetRate() && v.Encoder != Hardware:
		return &OptionError{Field: "options.video_codec",
			Reason: "SVT-AV1 keeps a level or a max_bitrate only with a constant quality; omit them, or video_bitrate and size_mb"}
	}
	return nil
}

// FieldAbove returns a field of the request that nodes of a format level cannot follow, and the level that
// it needs. The field is empty if there is none.
func (r Request) FieldAbove(level int) (field string, needs int) {
	switch {
	case level < 11 && r.Format.IsLadder():
		return "output_format", 11
	case level < 9 && r.Format.Name == Opus.ID:
		return "output_format", 9
	case level < 9 && r.Video.Codec.ID == AnyAV1:
		return "options.video_codec", 9
	}
	for _, row := range optionTable {
		if level < row.level && row.chosen(&r.Options) != "" {
			return "options." + row.Name, row.level
		}
	}
	if level < 11 && r.Video.Metric == ffmpeg.Visual {
		return "options.per_scene", 11
	}
	if level < 11 && r.Options.Encoder == Auto {
		return "options.encoder", 11
	}
	if level < 10 && r.BurnSubtitles == BurnFile {
		return "options.burn_subtitles", 10
	}
	_, numbered := ParseNumber(r.Video.Preset)
	switch {
	case level >= 10:
	case r.Options.AudioCodec != "" && (r.Format.Name != "m4a" || r.audioCodec != AAC.ID && r.audioCodec != ALAC.ID):
		return "options.audio_codec", 10
	case r.MustCopyVideo():
		return "options.video_codec", 10
	case numbered:
		return "options.preset", 10
	case r.Options.Encoder != "" && r.Video.Codec.ID == AnyAV1, r.UsesHardware() && r.Video.BitDepth == 10:
		return "options.encoder", 10
	}
	return "", 0
}

// Encoders lists the encoders that a node's ffmpeg must have for the conversion.
func (r Request) Encoders() []string {
	if r.Format.Kind != media.Video {
		return []string{r.Audio.Codec.Encoder}
	}
	names := []string{r.VideoEncoder(), r.Audio.Codec.Encoder}
	if r.MustCopyVideo() {
		names = names[1:]
	}
	for _, track := range r.AudioTracks {
		names = append(names, track.Settings.Codec.Encoder)
	}
	names = append(names, r.Video.Metric.Needs()...)
	if r.BurnSubtitles != "" {
		names = append(names, ffmpeg.Libass)
	}
	return names
}

// VideoEncoder returns the name of the video encoder, or that for any hardware encoder of its codec.
func (r Request) VideoEncoder() string {
	if r.UsesHardware() {
		return ffmpeg.AnyHardware(r.Video.Codec.ID)
	}
	return r.Video.Codec.Name
}

// CostClass returns the key under which the mesh learns what conversions cost: the encoder and the
// settings that affect its speed.
func (r Request) CostClass() string {
	class := r.EncoderClass()
	switch {
	case r.Format.Kind == media.Audio && r.Audio.Loudness != 0:
		return class + " loudness"
	case r.HasTargetRate() && r.Video.Encoder != Hardware:
		return class + " passes"
	case r.Video.PerScene:
		return class + " scenes"
	case r.Format.IsLadder():
		return class + " ladder"
	}
	return class
}

// EncoderClass returns the encoder that does most of the work, with its preset.
func (r Request) EncoderClass() string {
	switch {
	case r.Format.Kind == media.Audio:
		return r.Audio.Codec.Encoder
	case r.Video.Encoder == Hardware:
		return cmp.Or(r.Video.Card, ffmpeg.AnyHardware(r.Video.Codec.ID))
	}
	return strings.TrimSpace(r.Video.Codec.Name + " " + r.Video.Preset)
}
