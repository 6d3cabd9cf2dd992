package ffmpeg

import (
	"cmp"
	"encoding/json"

	"malla/node/media"
)

// A Conversion is a target format and its options, with all defaults filled in. It decides whether
// a file can be converted, what happens to each stream, what that costs and which encoders it
// needs. Create one with [NewConversion], [ParseRequest] or [SelfRemux].
type Conversion struct {
	options      Options // as the user chose them, without defaults
	format       Format
	video        VideoCodec // for video formats
	audio        audioCodec
	crf          int     // if the codec has it
	preset       string  // if the codec has it
	profile      string  // of H.264, for old players; empty: the encoder's own choice
	encoder      string  // software or hardware, if the codec has both
	videoBitrate int     // bits/s, in two passes; 0: by crf
	sizeMB       float64 // the output's largest size in millions of bytes; 0: whatever it comes to
	shortSide    int     // limit of the shorter side in pixels; 0: unchanged
	fps          float64 // frame rate; 0: unchanged
	deinterlace  string  // whether to deinterlace, if the codec has the option
	hdr          string  // whether to convert HDR to SDR, if the codec has the option
	bitrate      int     // audio bits/s; see [Conversion.bitrateOf]
	channels     int     // 0: as they are
	loudness     float64 // LUFS by EBU R128; 0: as it is
	compression  int     // of FLAC
	quality      float64 // of Vorbis
	from, to     float64 // seconds of the input; to 0: its end
	copy         string  // whether compatible streams may be copied
	mended       []int   // stream indexes of audio that has gaps, so it is not copied
	verbatim     bool    // audio is copied with its gaps

	audioCodec        string // if the format has a choice
	videoBitDepth     int    // 0: see [Conversion.tenBit]
	sampleRate        int    // Hz; 0: unchanged if the codec allows
	bitDepth          int    // of lossless audio; 0: unchanged
	audioLanguages    string // see [parseLanguages]; empty: all
	subtitleLanguages string // likewise
	crop              string // see [cropSyntax]
	burnSubtitles     string // see [burnSyntax]

	burned      media.Stream // see [Conversion.burnedTrack]; set by [prepare]
	roughStart  float64      // seconds of an MPEG stream that are skipped by seeking; from counts after them
	filterStart int64        // microseconds from the start of the input to the time 0 of the filters

	broadcast     bool             // the video may change its colour matrix midway
	segmentFilter string           // filter that drops frames outside the segment; may be empty
	hwEncoder     hardwareEncoder  // zero: encode in software
	pass          int              // 1 or 2 in two-pass encoding; otherwise 0
	measured      map[int]loudness // loudness from the first pass by stream index; silent streams are absent
	excess        map[int]float64  // decibels by which streams above full scale are lowered, by stream index
	fed           bool             // the audio comes from a feeder; see [runFed]

	targetSSIM  float64 // the CRF is searched on samples; 0: it is given
	crfFraction float64 // added to crf; see [Conversion.AtCRF]
	keepsTree   bool    // see [x264TreeArgs]
	looksAhead  bool    // a segment has two passes at its CRF: libvpx and libaom need them for their best reference frames

	longLeadIn bool // see [Conversion.WithLongLeadIn]

	gapless media.Gapless      // of the input
	times   []media.TrackTimes // of the input, by stream index; may be nil
}

// NewConversion parses a format name and its options. Missing or null options take their defaults,
// and numbers may be strings ("23"). Every error is an [*OptionError]. Unknown options, and options
// that the format does not accept, are errors.
func NewConversion(format string, options json.RawMessage) (Conversion, error) {
	o, err := readOptions(format, options)
	if err != nil {
		return Conversion{}, err
	}
	return resolve(format, o)
}

// Format returns the output format.
func (s Conversion) Format() Format { return s.format }

// Options returns the options that the user chose. [NewConversion] accepts their JSON encoding.
func (s Conversion) Options() Options { return s.options }

// UsesHardware reports whether the video is to be encoded in hardware.
func (s Conversion) UsesHardware() bool { return s.encoder == hardware }

// resolve validates o and fills in the defaults.
func resolve(format string, o Options) (Conversion, error) {
	f, err := Lookup(format)
	if err != nil {
		return Conversion{}, err
	}
	s := Conversion{options: o, format: f, audio: f.audio, compression: flacCompression}
	if f.Kind == media.Video {
		var ok bool
		if s.video, ok = f.codec(o.VideoCodec); !ok {
			opt, _ := option(f.Options, "video_codec")
			_, err := opt.read(o.VideoCodec)
			return Conversion{}, err
		}
		s.audio = f.audioCodecFor(s.video)
		if o.VideoCodec != "" && o.VideoCodec != anyAV1 {
			s.options.VideoCodec = s.video.Name // which nodes of every version know
		}
	}
	s.bitrate = s.audio.bitrate
	allowed := f.allowed(o.codec())
	for _, row := range optionTable {
		given := row.chosen(&o)
		opt, ok := option(allowed, row.Name)
		if !ok && given != "" {
			return Conversion{}, &OptionError{Field: "options." + row.Name, Reason: f.notApplicable(row.Name, o)}
		}
		if given = cmp.Or(given, opt.Default); given == "" {
			continue
		}
		v, err := opt.read(given)
		if err != nil {
			return Conversion{}, err
		}
		v.put(row.setting(&s))
	}
	if s.audioCodec == alac.codec {
		s.audio = alac
	}
	return s, s.checkConflicts(o)
}

// checkConflicts checks for conflicts between options.
func (s *Conversion) checkConflicts(o Options) error {
	for _, row := range optionTable {
		if s.mustCopyAudio() && !row.unaffected.Sound && o.has(row.Name) {
			return &OptionError{Field: "options." + row.Name, Reason: "cannot be combined with the audio_codec copy; omit one of them"}
		}
		for _, other := range row.conflicts {
			if o.has(row.Name) && o.has(other) {
				return &OptionError{Field: "options." + row.Name, Reason: "cannot be combined with " + other + "; omit one of them"}
			}
		}
	}
	if s.SearchesCRF() && s.encoder == hardware {
		return &OptionError{Field: "options.target_ssim", Reason: "needs a software encoder; omit it or encoder"}
	}
	if s.to != 0 && s.to <= s.from {
		return &OptionError{Field: "options.to", Reason: "must be later than from"}
	}
	if s.profile != "" && s.profile != "high" && s.crf == 0 && o.CRF != nil {
		return &OptionError{Field: "options.crf", Reason: "must be 1 or more for the profile " + s.profile + ", which cannot be lossless"}
	}
	if s.videoBitDepth == 10 && (s.profile != "" || s.encoder == hardware) {
		return &OptionError{Field: "options.video_bit_depth", Reason: "cannot be 10 with a profile or a hardware encoder; omit one of them"}
	}
	if s.audioLanguages == noTracks && s.format.Kind == media.Audio {
		return &OptionError{Field: "options.audio_languages", Reason: "cannot be none for an audio format; omit it or name a language"}
	}
	if s.audio.encoder == vorbis.encoder && s.sizeMB != 0 && s.sampleRate != 0 && s.sampleRate != 44_100 && s.sampleRate != 48_000 {
		return &OptionError{Field: "options.sample_rate", Reason: "must be 44100 or 48000 for ogg with size_mb"}
	}
	if s.sizeMB != 0 && o.AudioBitrate == 0 {
		s.bitrate = 0 // derived from the size later
	}
	return nil
}

// hasTargetRate reports whether the video has a target bitrate or size instead of a target quality.
func (s Conversion) hasTargetRate() bool {
	return s.format.Kind == media.Video && (s.videoBitrate != 0 || s.sizeMB != 0)
}

// Level9Field returns a field of the request that nodes below format level 9 cannot follow, or "".
func (s Conversion) Level9Field() string {
	switch {
	case s.format.Name == opus.codec:
		return "output_format"
	case s.video.codec == anyAV1:
		return "options.video_codec"
	}
	for _, row := range optionTable {
		if row.level9 && row.chosen(&s.options) != "" {
			return "options." + row.Name
		}
	}
	return ""
}
