package media

import (
	"cmp"
	"fmt"
	"strings"
)

// Codecs returns the file's codecs parameter for browsers (RFC 6381), such as "avc1.640028,
// mp4a.40.2". Levels are derived from size and frame rate, not read from the file. A codec without
// an RFC 6381 name keeps FFmpeg's.
func (i Info) Codecs() string {
	var all []string
	if film, ok := i.Video(); ok {
		all = append(all, film.CodecString())
	}
	if sound, ok := i.Audio(); ok {
		all = append(all, sound.CodecString())
	}
	return strings.Join(all, ", ")
}

// audioCodecStrings maps FFmpeg's audio codec names to those of RFC 6381.
var audioCodecStrings = map[string]string{
	"aac": "mp4a.40.2", "mp3": "mp4a.40.34", "ac3": "ac-3", "eac3": "ec-3", "opus": "opus", "vorbis": "vorbis", "flac": "flac", "alac": "alac",
	"pcm_u8": "1", "pcm_s16le": "1", "pcm_s24le": "1", "pcm_s32le": "1", // WAV format tag (RFC 2361)
}

// avcProfiles maps H.264 profile names to their profile and constraint bytes.
var avcProfiles = map[string]string{
	"Constrained Baseline": "42e0", "Baseline": "4200", "Main": "4d40", "Extended": "5800", "High": "6400", "High 10": "6e00", "High 10 Intra": "6e10",
	"High 4:2:2": "7a00", "High 4:2:2 Intra": "7a10", "High 4:4:4 Predictive": "f400",
}

// CodecString returns the stream's codec in RFC 6381 form.
func (s Stream) CodecString() string {
	depth := "08"
	if s.Depth() != "8" {
		depth = "10"
	}
	switch {
	case s.Color.Dolby() && s.Codec == "hevc":
		return fmt.Sprintf("dvh1.05.%02d", s.level(dolbyLevels))
	case s.Color.Dolby() && s.Codec == "av1":
		return fmt.Sprintf("dav1.10.%02d", s.level(dolbyLevels))
	}
	switch s.Codec {
	case "h264":
		profile := cmp.Or(avcProfiles[s.Profile], "6400")
		return fmt.Sprintf("avc1.%s%02x", profile, s.level(avcLevels))
	case "hevc":
		profile := "1.6"
		switch {
		case s.Profile == "Main 10" || s.Profile == "" && depth == "10":
			profile = "2.4"
		case s.Profile == "Rext":
			profile = "4.10"
		}
		return fmt.Sprintf("hvc1.%s.L%d.B0", profile, 3*s.level(avcLevels))
	case "vp9":
		profile := strings.TrimPrefix(s.Profile, "Profile ")
		if len(profile) != 1 {
			profile = "0"
		}
		return fmt.Sprintf("vp09.0%s.%d.%s", profile, s.level(avcLevels), depth)
	case "av1":
		profile := map[string]int{"High": 1, "Professional": 2}[s.Profile]
		return fmt.Sprintf("av01.%d.%02dM.%s", profile, s.level(av1Levels), depth)
	}
	if name := audioCodecStrings[s.Codec]; name != "" {
		if s.Codec == "aac" && strings.HasPrefix(s.Profile, "HE-AAC") {
			return "mp4a.40.5"
		}
		return name
	}
	return s.Codec
}

// A level is a codec level, which limits frame size and pixel rate.
type level struct {
	number int
	pixels int     // per frame
	rate   float64 // pixels per second
}

// avcLevels lists the H.264 levels (table A-1), multiplied by ten. HEVC and VP9 allow more at each
// level, so these are safe for them too.
var avcLevels = []level{
	{30, 1620 * 256, 40500 * 256}, {31, 3600 * 256, 108000 * 256}, {32, 5120 * 256, 216000 * 256}, {40, 8192 * 256, 245760 * 256},
	{42, 8704 * 256, 522240 * 256}, {51, 36864 * 256, 983040 * 256}, {52, 36864 * 256, 2073600 * 256},
}

// av1Levels lists the AV1 levels (annex A.3), by the index used in files.
var av1Levels = []level{
	{4, 665856, 19975680}, {5, 1065024, 31950720}, {8, 2359296, 70778880}, {9, 2359296, 141557760}, {12, 8912896, 267386880},
	{13, 8912896, 534773760}, {14, 8912896, 1069547520},
}

// dolbyLevels lists the Dolby Vision levels.
var dolbyLevels = []level{
	{1, 1280 * 720, 22118400}, {2, 1280 * 720, 27648000}, {3, 1920 * 1080, 49766400}, {4, 1920 * 1080, 62208000}, {5, 1920 * 1080, 124416000},
	{6, 3840 * 2160, 199065600}, {7, 3840 * 2160, 248832000}, {8, 3840 * 2160, 398131200}, {9, 3840 * 2160, 497664000},
	{10, 3840 * 2160, 995328000}, {11, 7680 * 4320, 995328000}, {12, 7680 * 4320, 1990656000}, {13, 7680 * 4320, 3981312000},
}

// AVCLevel returns the lowest H.264 level that suffices for the stream, multiplied by ten.
func (s Stream) AVCLevel() int { return s.level(avcLevels) }

// level returns the lowest of levels that suffices for the stream, or else the highest.
func (s Stream) level(levels []level) int {
	fps := cmp.Or(s.FPS, DefaultFPS)
	pixels := s.Width * s.Height
	for _, l := range levels {
		if pixels <= l.pixels && float64(pixels)*fps <= l.rate*1.01 {
			return l.number
		}
	}
	return levels[len(levels)-1].number
}

// StreamingFormat returns the sample rate and the number of channels, one or two, with which an audio track
// is streamed to clients that do not play the original.
func (s Stream) StreamingFormat() (rate, channels int) {
	rate = 48_000
	if s.SampleRate%11_025 == 0 {
		rate = 44_100
	}
	return rate, max(1, min(s.Channels, 2))
}

// AACConfig returns the AAC-LC AudioSpecificConfig (ISO/IEC 14496-3, section 1.6.2.1) for 44.1 or 48 kHz.
func AACConfig(rate, channels int) []byte {
	const lc, at48000, at44100 = 2, 3, 4
	number := at48000
	if rate == 44_100 {
		number = at44100
	}
	return []byte{byte(lc<<3 | number>>1), byte(number<<7 | channels<<3)}
}
