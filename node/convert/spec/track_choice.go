package spec

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"malla/node/media"
)

// The options audio and subtitle list the tracks of the output, separated by semicolons. Each names its source, and
// may have settings: "1:codec=aac,channels=2;es:codec=copy".

// A TrackSource selects a track of the input: its number from 1 among those of its type, a language, or [BurnFile].
type TrackSource string

// An AudioTrack is an audio track of the output.
type AudioTrack struct {
	Source   TrackSource
	Settings AudioSettings
	Copy     bool // it must be copied
	Default  bool

	NamesCodec bool // so a track in another codec is not copied
	Changes    bool // it has settings of its own that need encoding
	OwnBitrate bool // the user chose Settings.Bitrate, so it is for all channels together
}

// A SubtitleTrack is a subtitle track of the output. A nil flag stays as it is in the input.
type SubtitleTrack struct {
	Source          TrackSource
	Default, Forced *bool
}

// A trackText is a track with the canonical text of its settings.
type trackText struct {
	source   TrackSource
	settings map[string]string
}

// A trackSyntax describes one of the two options.
type trackSyntax struct {
	most     int
	sources  string // for error messages
	settings []string
}

var (
	audioTracks = trackSyntax{maxAudioTracks, "the number of an audio track from 1, or a language such as en",
		[]string{"codec", "channels", "bitrate", "sample_rate", "bit_depth", "default"}}
	subtitleTracks = trackSyntax{MaxSubtitles, "the number of a subtitle track from 1, a language such as en, or file", []string{"default", "forced"}}
)

// canonical implements [textSyntax].
func (s trackSyntax) canonical(text string) (string, error) {
	tracks, err := s.parse(text)
	var all []string
	for _, t := range tracks {
		var settings []string
		for _, name := range s.settings {
			if value, ok := t.settings[name]; ok {
				settings = append(settings, name+"="+value)
			}
		}
		all = append(all, strings.TrimSuffix(string(t.source)+":"+strings.Join(settings, ","), ":"))
	}
	return strings.Join(all, ";"), err
}

func (s trackSyntax) parse(text string) (tracks []trackText, err error) {
	if list := []json.RawMessage{}; strings.HasPrefix(text, "[") && json.Unmarshal([]byte(text), &list) == nil {
		if text = ""; len(list) == 0 {
			return nil, errors.New("must list a track; to keep none, set audio_languages or subtitle_languages to none")
		}
		for _, one := range list {
			text += plainText(one) + ";" // a request has at most [maxOptions] bytes
		}
	}
	defaults := 0
	for one := range strings.SplitSeq(text, ";") {
		if strings.TrimSpace(one) == "" {
			continue
		}
		t, err := s.parseTrack(one)
		if err != nil {
			return nil, err
		}
		if tracks = append(tracks, t); t.settings["default"] == On {
			defaults++
		}
	}
	switch {
	case len(tracks) > s.most:
		return nil, fmt.Errorf("has %d tracks, but a result can have %d", len(tracks), s.most)
	case defaults > 1:
		return nil, errors.New("only one track can be the default")
	}
	return tracks, nil
}

func (s trackSyntax) parseTrack(text string) (trackText, error) {
	source, settings, _ := strings.Cut(text, ":")
	source, err := burnSyntax(strings.TrimSpace(source))
	if err != nil || source == BurnForced || source == BurnFile && s.most == maxAudioTracks {
		return trackText{}, fmt.Errorf("each track must begin with %s, as in 1:%s", s.sources, s.settings[len(s.settings)-1])
	}
	t := trackText{TrackSource(source), map[string]string{}}
	for setting := range strings.FieldsFuncSeq(settings, func(r rune) bool { return r == ',' || r == ':' }) {
		name, given, hasValue := strings.Cut(setting, "=")
		name = strings.ReplaceAll(strings.TrimSpace(name), "-", "_")
		if !slices.Contains(s.settings, name) {
			return t, fmt.Errorf("a track has no setting %s; choose from %s", safeName(name), strings.Join(s.settings, ", "))
		}
		if _, twice := t.settings[name]; twice {
			return t, fmt.Errorf("track %s has %s twice; omit one", source, name)
		}
		if !hasValue {
			given = On
		}
		if t.settings[name], err = trackSetting(name, strings.TrimSpace(given)); err != nil {
			return t, fmt.Errorf("%s of track %s: %w", name, source, err)
		}
	}
	return t, nil
}

// trackSetting returns the canonical text of a value. [Format.audioTrack] checks it against the codec.
func trackSetting(name, given string) (string, error) {
	switch name {
	case "default", "forced":
		if word := switchWord(given); word == On || word == off {
			return word, nil
		}
		return "", errors.New("must be true or false")
	case "codec":
		if given == CopyCodec || slices.ContainsFunc(choosableAudio, func(c AudioCodec) bool { return c.ID == given }) {
			return given, nil
		}
		return "", errors.New("choose one of " + strings.Join(audioCodecNames(choosableAudio), ", "))
	case "bitrate":
		if n, ok := parseBitrate(given); ok && n > 0 && n <= MostVideoRate {
			return Bitrate(n).String(), nil
		}
		return "", errors.New("must be a bitrate such as 192k")
	}
	if n, err := strconv.Atoi(given); err == nil && n > 0 {
		return strconv.Itoa(n), nil
	}
	return "", errors.New("must be a whole number from 1")
}

// resolveTracks sets the lists of tracks from their options.
func (r *Request) resolveTracks(audio, subtitles string) error {
	texts, _ := subtitleTracks.parse(subtitles)
	for _, t := range texts {
		flag := func(name string) *bool {
			if value, ok := t.settings[name]; ok {
				return new(value == On)
			}
			return nil
		}
		r.SubtitleTracks = append(r.SubtitleTracks, SubtitleTrack{t.source, flag("default"), flag("forced")})
	}
	sounds, _ := audioTracks.parse(audio)
	for _, t := range sounds {
		if r.Format.Kind == media.Audio && (len(sounds) > 1 || len(t.settings) > 0) {
			return &OptionError{Field: "options.audio",
				Reason: r.Format.Name + " has only one track; name it without settings, and use the other options for those"}
		}
		track, err := r.audioTrack(t)
		if err != nil {
			return &OptionError{Field: "options.audio", Reason: fmt.Sprintf("track %s: %v", t.source, err)}
		}
		r.AudioTracks = append(r.AudioTracks, track)
	}
	first := slices.IndexFunc(sounds, func(t trackText) bool { return t.settings["default"] != off })
	if first >= 0 && !slices.ContainsFunc(r.AudioTracks, func(t AudioTrack) bool { return t.Default }) {
		r.AudioTracks[first].Default = true
	}
	return nil
}

// audioTrack completes the settings of a track with those of the request, as far as they suit its codec.
func (r Request) audioTrack(t trackText) (AudioTrack, error) {
	track := AudioTrack{Source: t.source, Settings: r.Audio, Default: t.settings["default"] == On}
	named := t.settings["codec"]
	track.Changes = cmp.Or(t.settings["channels"], t.settings["bitrate"], t.settings["sample_rate"], t.settings["bit_depth"]) != ""
	track.Copy = named == CopyCodec || named == "" && r.MustCopyAudio() && !track.Changes
	track.NamesCodec = named != "" || r.NamesAudioCodec()
	switch {
	case r.Format.Kind == media.Audio:
		return track, nil
	case track.Copy && track.Changes:
		return track, errors.New("a copy cannot have other settings; omit them or choose a codec")
	case track.Copy && r.SizeMB != 0:
		return track, errors.New("a copy cannot be combined with size_mb; choose a codec")
	case track.Copy && (r.From != 0 || r.To != 0):
		return track, errors.New("a copy cannot be trimmed; choose a codec")
	case track.Copy:
		track.Settings = AudioSettings{Codec: r.Audio.Codec}
		return track, nil
	}
	codec, ok := r.Format.audioCodec(cmp.Or(named, r.Audio.Codec.ID))
	if !ok {
		return track, fmt.Errorf("%s cannot hold %s; choose one of %s", r.Format.Name, named, strings.Join(audioCodecNames(r.Format.audioCodecs), ", "))
	}
	if r.SizeMB != 0 && codec.MaxBitrate == 0 {
		return track, errors.New(codec.ID + " cannot be combined with size_mb; choose another codec")
	}
	s := &track.Settings
	*s = AudioSettings{Codec: codec, Bitrate: codec.bitrate, Loudness: r.Audio.Loudness, Compression: flacCompression}
	if r.SizeMB != 0 { // the video gets the rest, so this must be known
		s.Bitrate = cmp.Or(s.Bitrate, usualStereoRate)
	}
	for _, field := range []struct {
		setting, option string
		to              *int
	}{{"channels", "channels", &s.Channels}, {"bitrate", "audio_bitrate", &s.Bitrate},
		{"sample_rate", "sample_rate", &s.SampleRate}, {"bit_depth", "bit_depth", &s.BitDepth}} {
		own := t.settings[field.setting]
		given := cmp.Or(own, row(field.option).chosen(&r.Options))
		opt, applies := option(codec.videoFormatOptions(), field.option)
		if !applies && own != "" {
			return track, fmt.Errorf("%s does not apply to %s; omit it", field.setting, codec.ID)
		}
		if !applies || given == "" {
			continue
		}
		v, err := opt.read(given)
		if refusal, ok := errors.AsType[*OptionError](err); ok {
			return track, fmt.Errorf("%s for %s: %s", field.setting, codec.ID, refusal.Reason)
		}
		v.put(field.to)
		track.OwnBitrate = track.OwnBitrate || field.to == &s.Bitrate
	}
	return track, nil
}
