package spec

import (
	"errors"
	"strconv"

	"malla/node/media"
)

// Options holds a user's choices for a conversion. Zero fields take the format's default. Values
// come only from [NewRequest], so they are numbers or names from our tables. Options are stored
// with jobs: do not change the names or types of the fields.
type Options struct {
	Bitrate      Bitrate  `json:"bitrate,omitempty"`
	Compression  *int     `json:"compression,omitempty"`
	Quality      *float64 `json:"quality,omitempty"`
	VideoCodec   string   `json:"video_codec,omitempty"`
	CRF          *int     `json:"crf,omitempty"`
	Preset       string   `json:"preset,omitempty"`
	Profile      string   `json:"profile,omitempty"`
	Encoder      string   `json:"encoder,omitempty"`
	VideoBitrate Bitrate  `json:"video_bitrate,omitempty"`
	SizeMB       float64  `json:"size_mb,omitempty"`
	TargetSSIM   float64  `json:"target_ssim,omitempty"`
	Resolution   string   `json:"resolution,omitempty"`
	FPS          float64  `json:"fps,omitempty"`
	Deinterlace  string   `json:"deinterlace,omitempty"`
	HDR          string   `json:"hdr,omitempty"`
	AudioBitrate Bitrate  `json:"audio_bitrate,omitempty"`
	Channels     int      `json:"channels,omitempty"`
	Loudness     float64  `json:"loudness,omitempty"`
	From         float64  `json:"from,omitempty"`
	To           float64  `json:"to,omitempty"`
	Copy         string   `json:"copy,omitempty"`

	AudioCodec        string `json:"audio_codec,omitempty"`
	VideoBitDepth     int    `json:"video_bit_depth,omitempty"`
	SampleRate        int    `json:"sample_rate,omitempty"`
	BitDepth          int    `json:"bit_depth,omitempty"`
	AudioLanguages    string `json:"audio_languages,omitempty"`
	SubtitleLanguages string `json:"subtitle_languages,omitempty"`
	BurnSubtitles     string `json:"burn_subtitles,omitempty"`
	Crop              string `json:"crop,omitempty"`
	Denoise           string `json:"denoise,omitempty"`
	CameraData        string `json:"camera_data,omitempty"`
	ScanType          string `json:"scan_type,omitempty"`

	Audio            string  `json:"audio,omitempty"`
	Subtitle         string  `json:"subtitle,omitempty"`
	Tune             string  `json:"tune,omitempty"`
	FilmGrain        int     `json:"film_grain,omitempty"`
	Level            string  `json:"level,omitempty"`
	MaxBitrate       Bitrate `json:"max_bitrate,omitempty"`
	MaxFPS           float64 `json:"max_fps,omitempty"`
	KeyframeInterval float64 `json:"keyframe_interval,omitempty"`
	EncoderParams    string  `json:"encoder_params,omitempty"`
	TargetVMAF       float64 `json:"target_vmaf,omitempty"`
	TargetXPSNR      float64 `json:"target_xpsnr,omitempty"`
	PerScene         string  `json:"per_scene,omitempty"`

	Preserve       string `json:"preserve,omitempty"`
	DropTracks     string `json:"drop_tracks,omitempty"`
	DropDolbyLayer string `json:"drop_dolby_layer,omitempty"`
	Ladder         string `json:"ladder,omitempty"`
}

// An optionRow defines an option. Packages plan and encode implement its effect.
type optionRow struct {
	Option
	choice     func(*Options) any            // the field with the user's choice
	setting    func(*Request) any            // the field with the value after defaults
	appliesTo  func(Format, VideoCodec) bool // which formats accept it; nil: those that name it
	unaffected Copying                       // streams that it does not affect
	conflicts  []string                      // conflicting options
	inRecipe   bool                          // [Request.Canonical] writes it explicitly
	level      int                           // nodes below this format level do not know it
	syntax     textSyntax                    // of the types text and list
	spelling   func(string) string           // turns other spellings of a choice into the usual one; may be nil
}

// A textSyntax returns the canonical form of a text in lower case, or the reason for users why it is invalid.
type textSyntax func(string) (string, error)

// syntaxOf returns a syntax that has one reason for all errors.
func syntaxOf(wanted string, parse func(string) (canonical string, ok bool)) textSyntax {
	return func(text string) (string, error) {
		if word, ok := parse(text); ok {
			return word, nil
		}
		return "", errors.New("must be " + wanted)
	}
}

var languageList = syntaxOf("language codes such as en,es or eng,spa, or none", parseLanguages)

// anyParams leaves the parameters to [Request.resolveParams], which knows the codec.
func anyParams(text string) (string, error) { return text, nil }

// Values for optionRow.unaffected.
var (
	videoOnly = Copying{Film: true}
	audioOnly = Copying{Sound: true}
	both      = Copying{Film: true, Sound: true}
)

// Values for optionRow.appliesTo.
func everyFormat(Format, VideoCodec) bool       { return true }
func everyVideo(f Format, _ VideoCodec) bool    { return f.Kind == media.Video }
func encodedVideo(f Format, c VideoCodec) bool  { return f.Kind == media.Video && c.Name != CopyCodec }
func lossyVideo(f Format, c VideoCodec) bool    { return encodedVideo(f, c) && !c.Lossless }
func isLadder(f Format, _ VideoCodec) bool      { return f.IsLadder() }
func attachesFiles(f Format, _ VideoCodec) bool { return f.Caps.Files[media.AnyFile] }

// optionTable lists all options in the order of the UI and of recipes. The codec comes first
// because it determines which others apply.
var optionTable = []optionRow{
	{
		Option: Option{Name: "video_codec", Type: "choice", Group: VideoGroup,
			Label: "Video codec", Example: "hevc", Meaning: map[string]string{CopyCodec: "keep the original"}},
		choice:     func(o *Options) any { return &o.VideoCodec },
		setting:    func(r *Request) any { return nil },
		unaffected: both,
		inRecipe:   true,
	},
	{
		Option: Option{Name: "audio_codec", Type: "choice", Group: AudioGroup,
			Label: "Audio codec", Hint: "A copy keeps the full quality, and so do FLAC and ALAC", Example: CopyCodec,
			Meaning: map[string]string{CopyCodec: "keep the original"}},
		choice:     func(o *Options) any { return &o.AudioCodec },
		setting:    func(r *Request) any { return &r.audioCodec },
		unaffected: both,
		inRecipe:   true,
		level:      9,
	},
	{
		Option: Option{Name: "bitrate", Type: "bitrate", Group: AudioGroup, Default: "192k",
			Label: "Bit rate", Hint: "Higher sounds better and makes larger files"},
		choice:     func(o *Options) any { return &o.Bitrate },
		setting:    func(r *Request) any { return &r.Audio.Bitrate },
		unaffected: videoOnly,
		inRecipe:   true,
	},
	{
		Option: Option{Name: "compression", Type: "integer", Group: AudioGroup, Default: strconv.Itoa(flacCompression), Max: 12,
			Label: "Compression", Hint: "Higher is smaller and slower; the quality is the same"},
		choice:     func(o *Options) any { return &o.Compression },
		setting:    func(r *Request) any { return &r.Audio.Compression },
		unaffected: videoOnly,
		inRecipe:   true,
	},
	{
		Option: Option{Name: "quality", Type: "number", Group: AudioGroup, Default: "5", Min: -1, Max: 10,
			Label: "Quality", Hint: "Higher sounds better and makes larger files"},
		choice:     func(o *Options) any { return &o.Quality },
		setting:    func(r *Request) any { return &r.Audio.Quality },
		unaffected: videoOnly,
		inRecipe:   true,
	},
	{
		Option: Option{Name: "crf", Type: "integer", Group: VideoGroup, Default: "23", Max: 51,
			Label: "Constant quality (CRF)", Hint: "Lower looks better and makes larger files"},
		choice:     func(o *Options) any { return &o.CRF },
		setting:    func(r *Request) any { return &r.Video.CRF },
		unaffected: audioOnly,
		inRecipe:   true,
	},
	{
		Option: Option{Name: "preset", Type: "choice", Group: VideoGroup, Default: "medium", Values: Presets,
			Label: "Encoder speed", Hint: "Slower makes smaller files of the same quality"},
		choice:     func(o *Options) any { return &o.Preset },
		setting:    func(r *Request) any { return &r.Video.Preset },
		unaffected: audioOnly,
		inRecipe:   true,
	},
	{
		Option: Option{Name: "profile", Type: "choice", Group: ExpertGroup, Values: []string{"baseline", "main", "high"},
			Label: "Profile", Hint: "Lower profiles play on older devices", Example: "main"},
		choice:     func(o *Options) any { return &o.Profile },
		setting:    func(r *Request) any { return &r.Video.Profile },
		unaffected: audioOnly,
	},
	{
		Option: Option{Name: "encoder", Type: "choice", Group: VideoGroup, Default: Software, Values: []string{Software, Hardware, Auto},
			Label: "Encoder", Hint: "Hardware is faster, but makes larger files",
			Meaning: map[string]string{Hardware: "a graphics card", Auto: "cards and processors"}},
		choice:     func(o *Options) any { return &o.Encoder },
		setting:    func(r *Request) any { return &r.Video.Encoder },
		unaffected: audioOnly,
	},
	{
		Option: Option{Name: "video_bitrate", Type: "bitrate", Group: VideoGroup, Min: LeastVideoRate, Max: MostVideoRate,
			Label: "Video bit rate", Hint: "Uses two passes instead of constant quality", Example: "2000k"},
		choice:     func(o *Options) any { return &o.VideoBitrate },
		setting:    func(r *Request) any { return &r.Video.Bitrate },
		unaffected: audioOnly,
		conflicts:  []string{"crf"},
	},
	{
		Option: Option{Name: "size_mb", Type: "number", Group: VideoGroup, Min: LeastSize, Max: 60_000, Unit: "MB",
			Label: "Maximum size", Hint: "The bit rate is chosen so that the result fits", Example: "25"},
		choice:    func(o *Options) any { return &o.SizeMB },
		setting:   func(r *Request) any { return &r.SizeMB },
		conflicts: []string{"video_bitrate", "crf", "bitrate", "quality"},
	},
	{
		Option: Option{Name: "target_ssim", Type: "number", Group: VideoGroup, Min: 0.8, Max: 0.999,
			Label: "Target quality (SSIM)", Hint: "Finds the CRF on samples; 1 would equal the original", Example: "0.98"},
		choice:     func(o *Options) any { return &o.TargetSSIM },
		setting:    func(r *Request) any { return &r.Video.Target },
		unaffected: audioOnly,
		conflicts:  []string{"crf", "video_bitrate", "size_mb"},
	},
	{
		Option: Option{Name: "target_vmaf", Type: "number", Group: VideoGroup, Min: 50, Max: 99,
			Label: "Target quality (VMAF)", Hint: "Finds the CRF on samples; needs an FFmpeg with libvmaf", Example: "95"},
		choice:     func(o *Options) any { return &o.TargetVMAF },
		setting:    func(r *Request) any { return &r.Video.Target },
		unaffected: audioOnly,
		conflicts:  []string{"crf", "video_bitrate", "size_mb", "target_ssim"},
		level:      10,
	},
	{
		Option: Option{Name: "target_xpsnr", Type: "number", Group: VideoGroup, Min: 20, Max: 60, Unit: "dB",
			Label: "Target quality (XPSNR)", Hint: "Finds the CRF on samples; needs FFmpeg 7.1 or later", Example: "40"},
		choice:     func(o *Options) any { return &o.TargetXPSNR },
		setting:    func(r *Request) any { return &r.Video.Target },
		unaffected: audioOnly,
		conflicts:  []string{"crf", "video_bitrate", "size_mb", "target_ssim", "target_vmaf"},
		level:      10,
	},
	{
		Option: Option{Name: "per_scene", Type: "switch", Group: VideoGroup, Default: off, Values: []string{off, On},
			Label: "Quality for each scene", Hint: "Gives each scene the CRF at which it looks like the original, or reaches the target quality", Example: On,
			Meaning: map[string]string{off: "one CRF for the film", On: "a CRF for each scene"}},
		choice:     func(o *Options) any { return &o.PerScene },
		setting:    func(r *Request) any { return &r.Video.PerScene },
		unaffected: both,
		spelling:   switchWord,
		level:      10,
	},
	{
		Option: Option{Name: "max_bitrate", Type: "bitrate", Group: ExpertGroup, Min: LeastVideoRate, Max: MostVideoRate,
			Label: "Highest video bit rate", Hint: "Limits the peaks, for players with a buffer of two seconds", Example: "8000k"},
		choice:     func(o *Options) any { return &o.MaxBitrate },
		setting:    func(r *Request) any { return &r.Video.MaxBitrate },
		unaffected: audioOnly,
		level:      10,
	},
	{
		Option: Option{Name: "level", Type: "choice", Group: ExpertGroup,
			Label: "Level", Hint: "Keeps the video within what a device can play", Example: "4.1"},
		choice:     func(o *Options) any { return &o.Level },
		setting:    func(r *Request) any { return &r.Video.Level },
		unaffected: audioOnly,
		spelling:   levelWord,
		level:      10,
	},
	{
		Option: Option{Name: "tune", Type: "choice", Group: ExpertGroup,
			Label: "Tune", Hint: "Adapts the encoder to a kind of video", Example: "animation"},
		choice:     func(o *Options) any { return &o.Tune },
		setting:    func(r *Request) any { return &r.Video.Tune },
		unaffected: audioOnly,
		level:      10,
	},
	{
		Option: Option{Name: "film_grain", Type: "integer", Group: ExpertGroup, Max: 50,
			Label: "Film grain", Hint: "Players add this much grain, which costs almost no space", Example: "8"},
		choice:     func(o *Options) any { return &o.FilmGrain },
		setting:    func(r *Request) any { return &r.Video.FilmGrain },
		unaffected: audioOnly,
		level:      10,
	},
	{
		Option: Option{Name: "keyframe_interval", Type: "number", Group: ExpertGroup, Min: minKeySeconds, Max: maxKeySeconds, Unit: "s",
			Label: "Keyframe interval", Hint: "The longest time between keyframes; shorter seeks faster and makes larger files", Example: "2"},
		choice:     func(o *Options) any { return &o.KeyframeInterval },
		setting:    func(r *Request) any { return &r.Video.KeySeconds },
		appliesTo:  lossyVideo,
		unaffected: audioOnly,
		level:      10,
	},
	{
		Option: Option{Name: "encoder_params", Type: "text", Group: ExpertGroup,
			Label: "Encoder parameters", Hint: "Settings of x264, x265 or SVT-AV1, such as aq-mode=3:psy-rd=1.0", Example: "aq-mode=2"},
		choice:     func(o *Options) any { return &o.EncoderParams },
		setting:    func(r *Request) any { return &r.Video.Params },
		unaffected: audioOnly,
		syntax:     anyParams,
		level:      10,
	},
	{
		Option: Option{Name: "resolution", Type: "choice", Group: PictureGroup, Values: []string{"2160p", "1440p", "1080p", "720p", "480p", "360p", "240p"},
			Label: "Resolution", Hint: "Limits the shorter side; never upscales", Example: "720p"},
		choice:     func(o *Options) any { return &o.Resolution },
		setting:    func(r *Request) any { return &r.Video.ShortSide },
		appliesTo:  encodedVideo,
		unaffected: audioOnly,
	},
	{
		Option: Option{Name: "ladder", Type: "text", Group: PictureGroup,
			Label: "Rungs", Hint: "The sizes to make, such as 1080p,720p,360p; by default, samples choose them", Example: "1080p,720p,360p"},
		choice:     func(o *Options) any { return &o.Ladder },
		setting:    func(r *Request) any { return &r.Video.Ladder },
		appliesTo:  isLadder,
		unaffected: audioOnly,
		syntax:     rungList,
		level:      11,
	},
	{
		Option: Option{Name: "crop", Type: "text", Group: PictureGroup,
			Label: "Crop", Hint: "Use auto to remove black bars, or pixels as top:bottom:left:right", Example: "auto"},
		choice:     func(o *Options) any { return &o.Crop },
		setting:    func(r *Request) any { return &r.Video.Crop },
		appliesTo:  lossyVideo,
		unaffected: audioOnly,
		syntax:     cropSyntax,
		level:      9,
	},
	{
		Option: Option{Name: "fps", Type: "number", Group: PictureGroup, Min: 1, Max: 120,
			Label: "Frame rate", Hint: "Same as the original by default", Example: "25"},
		choice:     func(o *Options) any { return &o.FPS },
		setting:    func(r *Request) any { return &r.Video.FPS },
		appliesTo:  encodedVideo,
		unaffected: audioOnly,
	},
	{
		Option: Option{Name: "max_fps", Type: "number", Group: PictureGroup, Min: 1, Max: 120,
			Label: "Highest frame rate", Hint: "Lowers a higher frame rate, and keeps any other", Example: "30"},
		choice:     func(o *Options) any { return &o.MaxFPS },
		setting:    func(r *Request) any { return &r.Video.MaxFPS },
		appliesTo:  encodedVideo,
		unaffected: audioOnly,
		conflicts:  []string{"fps"},
		level:      10,
	},
	{
		Option: Option{Name: "deinterlace", Type: "choice", Group: PictureGroup, Default: DeinterlaceAuto, Values: []string{DeinterlaceAuto, DeinterlaceNever},
			Label: "Interlaced video", Hint: "Removes the stripes from camcorder, tape and TV recordings",
			Meaning: map[string]string{DeinterlaceAuto: "deinterlace", DeinterlaceNever: "keep interlaced"}},
		choice:     func(o *Options) any { return &o.Deinterlace },
		setting:    func(r *Request) any { return &r.Video.Deinterlace },
		appliesTo:  lossyVideo,
		unaffected: both,
	},
	{
		Option: Option{Name: "scan_type", Type: "choice", Group: ExpertGroup, Default: ScanAuto,
			Values: []string{ScanAuto, Progressive, Interlaced, TopFieldFirst, BottomFieldFirst, Mixed, Telecine},
			Label:  "Scan type", Hint: "What the original is; choose it only if malla gets it wrong",
			Meaning: map[string]string{ScanAuto: "detect", Progressive: "whole pictures", Interlaced: "two fields in each picture",
				TopFieldFirst: "top field first", BottomFieldFirst: "bottom field first", Mixed: "partly interlaced", Telecine: "film on an NTSC DVD"}},
		choice:     func(o *Options) any { return &o.ScanType },
		setting:    func(r *Request) any { return &r.Video.ScanType },
		appliesTo:  lossyVideo,
		unaffected: both,
		level:      10,
	},
	{
		Option: Option{Name: "denoise", Type: "choice", Group: PictureGroup, Values: []string{"light", "medium", "strong"},
			Label: "Reduce noise", Hint: "Makes noisy video smaller, but also removes fine detail", Example: "light",
			Meaning: map[string]string{"light": "for film grain", "medium": "for dim rooms", "strong": "for tapes"}},
		choice:     func(o *Options) any { return &o.Denoise },
		setting:    func(r *Request) any { return &r.Video.Denoise },
		appliesTo:  lossyVideo,
		unaffected: audioOnly,
		level:      10,
	},
	{
		Option: Option{Name: "hdr", Type: "choice", Group: PictureGroup, Default: HDRConvert, Values: []string{HDRConvert, HDRKeep},
			Label: "HDR video", Hint: "HDR from new phones and cameras looks pale on other screens",
			Meaning: map[string]string{HDRConvert: "convert to SDR", HDRKeep: "keep HDR"}},
		choice:     func(o *Options) any { return &o.HDR },
		setting:    func(r *Request) any { return &r.Video.HDR },
		appliesTo:  lossyVideo,
		unaffected: both,
	},
	{
		Option: Option{Name: "video_bit_depth", Type: "choice", Group: VideoGroup, Values: []string{"8", "10"},
			Label: "Video bit depth", Hint: "10 bits avoid banding, but few devices play them in H.264", Example: "10"},
		choice:     func(o *Options) any { return &o.VideoBitDepth },
		setting:    func(r *Request) any { return &r.Video.BitDepth },
		unaffected: audioOnly,
		level:      9,
	},
	{
		Option: Option{Name: "preserve", Type: "switch", Group: VideoGroup, Default: off, Values: []string{off, On},
			Label: "Preserve formats", Hint: "Keeps the bit depth, and copies all audio that the format can hold", Example: On,
			Meaning: map[string]string{off: "suit more players", On: "keep bit depth and audio"}},
		choice:     func(o *Options) any { return &o.Preserve },
		setting:    func(r *Request) any { return &r.Preserve },
		appliesTo:  everyVideo,
		unaffected: both,
		spelling:   switchWord,
		level:      11,
	},
	{
		Option: Option{Name: "audio_bitrate", Type: "bitrate", Group: AudioGroup,
			Label: "Audio bit rate", Hint: "For each audio track; the default is for stereo, and rises with the channels", Example: "128k"},
		choice:     func(o *Options) any { return &o.AudioBitrate },
		setting:    func(r *Request) any { return &r.Audio.Bitrate },
		unaffected: videoOnly,
		inRecipe:   true,
	},
	{
		Option: Option{Name: "channels", Type: "choice", Group: AudioGroup, Values: []string{"1", "2", "6"},
			Label: "Channels", Hint: "Leave as it is unless the player needs fewer", Example: "2",
			Meaning: map[string]string{"1": "mono", "2": "stereo", "6": "5.1"}},
		choice:     func(o *Options) any { return &o.Channels },
		setting:    func(r *Request) any { return &r.Audio.Channels },
		unaffected: videoOnly,
	},
	{
		Option: Option{Name: "sample_rate", Type: "choice", Group: AudioGroup, Unit: "Hz",
			Values: []string{"8000", "11025", "16000", "22050", "24000", "32000", "44100", "48000", "88200", "96000", "176400", "192000"},
			Label:  "Sample rate", Hint: "Same as the original by default", Example: "44100"},
		choice:     func(o *Options) any { return &o.SampleRate },
		setting:    func(r *Request) any { return &r.Audio.SampleRate },
		unaffected: videoOnly,
		level:      9,
	},
	{
		Option: Option{Name: "bit_depth", Type: "choice", Group: AudioGroup, Values: []string{"16", "24"},
			Label: "Audio bit depth", Hint: "For lossless audio; CDs have 16 bits", Example: "16"},
		choice:     func(o *Options) any { return &o.BitDepth },
		setting:    func(r *Request) any { return &r.Audio.BitDepth },
		unaffected: videoOnly,
		level:      9,
	},
	{
		Option: Option{Name: "loudness", Type: "number", Group: AudioGroup, Min: -31, Max: -9, Unit: "LUFS",
			Label: "Loudness", Hint: "Normalises the volume (EBU R128): −16 for podcasts, −23 for broadcast", Example: "-16"},
		choice:     func(o *Options) any { return &o.Loudness },
		setting:    func(r *Request) any { return &r.Audio.Loudness },
		appliesTo:  everyFormat,
		unaffected: videoOnly,
	},
	{
		Option: Option{Name: "audio_languages", Type: "text", Group: AudioGroup,
			Label: "Audio languages", Hint: "The tracks to keep, such as en,es or none; the first language is the default", Example: "en,es"},
		choice:     func(o *Options) any { return &o.AudioLanguages },
		setting:    func(r *Request) any { return &r.AudioLanguages },
		appliesTo:  everyFormat,
		unaffected: both,
		syntax:     languageList,
		level:      9,
	},
	{
		Option: Option{Name: "subtitle_languages", Type: "text", Group: SubtitleGroup,
			Label: "Subtitle languages", Hint: "The tracks to keep, such as en,es or none", Example: "en,es"},
		choice:     func(o *Options) any { return &o.SubtitleLanguages },
		setting:    func(r *Request) any { return &r.SubtitleLanguages },
		appliesTo:  everyVideo,
		unaffected: both,
		syntax:     languageList,
		level:      9,
	},
	{
		Option: Option{Name: "audio", Type: "list", Group: AudioGroup,
			Label: "Audio tracks", Hint: "The tracks to make, by number or language, such as 1:codec=aac,channels=2; 1:codec=copy", Example: "1"},
		choice:     func(o *Options) any { return &o.Audio },
		setting:    func(r *Request) any { return &r.Options.Audio },
		appliesTo:  everyFormat,
		unaffected: both,
		conflicts:  []string{"audio_languages"},
		syntax:     audioTracks.canonical,
		level:      10,
	},
	{
		Option: Option{Name: "subtitle", Type: "list", Group: SubtitleGroup,
			Label: "Subtitle tracks", Hint: "The tracks to keep, by number or language, such as 2:default; es:forced", Example: "1:default"},
		choice:     func(o *Options) any { return &o.Subtitle },
		setting:    func(r *Request) any { return &r.Options.Subtitle },
		appliesTo:  everyVideo,
		unaffected: both,
		conflicts:  []string{"subtitle_languages"},
		syntax:     subtitleTracks.canonical,
		level:      10,
	},
	{
		Option: Option{Name: "drop_tracks", Type: "text", Group: ExpertGroup,
			Label: "Drop tracks", Hint: "The tracks to leave out: commentary, or a2,s1 for audio track 2 and subtitle track 1", Example: DropCommentary},
		choice:     func(o *Options) any { return &o.DropTracks },
		setting:    func(r *Request) any { return &r.DropTracks },
		appliesTo:  everyVideo,
		unaffected: both,
		conflicts:  []string{"audio", "subtitle"},
		syntax:     dropList,
		level:      11,
	},
	{
		Option: Option{Name: "drop_dolby_layer", Type: "switch", Group: ExpertGroup, Default: off, Values: []string{off, On}, Example: On,
			Label: "Drop Dolby layer", Hint: "Turns Dolby Vision profile 7 into 8.1 also in a copy, and accepts the loss of a full enhancement layer"},
		choice:     func(o *Options) any { return &o.DropDolbyLayer },
		setting:    func(r *Request) any { return &r.Video.DropDolbyLayer },
		appliesTo:  everyVideo,
		unaffected: both,
		spelling:   switchWord,
		level:      11,
	},
	{
		Option: Option{Name: "burn_subtitles", Type: "text", Group: SubtitleGroup,
			Label: "Burn in subtitles", Hint: "A language such as en, a track number, or forced", Example: "en"},
		choice:     func(o *Options) any { return &o.BurnSubtitles },
		setting:    func(r *Request) any { return &r.BurnSubtitles },
		appliesTo:  lossyVideo,
		unaffected: audioOnly,
		syntax:     burnSyntax,
		level:      9,
	},
	{
		Option: Option{Name: "camera_data", Type: "choice", Group: ExpertGroup, Default: dropCameraData, Values: []string{dropCameraData, AttachCameraData},
			Label: "Camera data", Hint: "The data tracks of an MP4 or MOV, such as faces, motion and GPS",
			Meaning: map[string]string{dropCameraData: "leave out", AttachCameraData: "keep as an attached file"}},
		choice:     func(o *Options) any { return &o.CameraData },
		setting:    func(r *Request) any { return &r.CameraData },
		appliesTo:  attachesFiles,
		unaffected: both,
		level:      10,
	},
	{
		Option: Option{Name: "from", Type: "time", Group: TrimGroup, Max: maxTime,
			Label: "From", Hint: "Start time, as hours:minutes:seconds or seconds", Example: "0:30"},
		choice:    func(o *Options) any { return &o.From },
		setting:   func(r *Request) any { return &r.From },
		appliesTo: everyFormat,
	},
	{
		Option: Option{Name: "to", Type: "time", Group: TrimGroup, Min: 0.001, Max: maxTime,
			Label: "To", Hint: "End time; the end of the file by default", Example: "1:30"},
		choice:    func(o *Options) any { return &o.To },
		setting:   func(r *Request) any { return &r.To },
		appliesTo: everyFormat,
	},
	{
		Option: Option{Name: "copy", Type: "choice", Group: ExpertGroup, Default: copyAuto, Values: []string{copyAuto, CopyNever},
			Label: "Copy compatible tracks", Hint: "Fast, and without loss of quality",
			Meaning: map[string]string{copyAuto: "if possible", CopyNever: "encode everything"}},
		choice:     func(o *Options) any { return &o.Copy },
		setting:    func(r *Request) any { return &r.Copy },
		appliesTo:  everyFormat,
		unaffected: both,
	},
}
