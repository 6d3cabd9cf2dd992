package spec

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"malla/node/ffmpeg"
)

func requestWith(format string, pairs ...string) (Request, error) {
	options := map[string]string{}
	for i := 0; i < len(pairs); i += 2 {
		options[pairs[i]] = pairs[i+1]
	}
	text, _ := json.Marshal(options)
	return NewRequest(format, text)
}

func TestEncoderParamsAreWrittenAgain(t *testing.T) {
	for _, row := range []struct{ codec, typed, want string }{
		{"h264", " PSY_RD=1.0,.15 : aq-mode=3:", "aq-mode=3:psy-rd=1,0.15"},
		{"h264", "no-mbtree:fast-pskip=false:no-deblock:open-gop", "fast-pskip=0:mbtree=0:no-deblock=1:open-gop=1"},
		{"h264", "keyint=12:min-keyint=1:ref=1:bframes=0:qcomp=0.8:aq-strength=0.5:dct-decimate=0:fast-pskip=0:deblock=-2,-2",
			"aq-strength=0.5:bframes=0:dct-decimate=0:deblock=-2,-2:fast-pskip=0:min-keyint=1:qcomp=0.8:ref=1"},
		{"h264", "qpmin=4:cabac=0:b-pyramid=none:weightb=0:weightp=0:vbv-maxrate=9500:vbv-bufsize=9500", "b-pyramid=none:cabac=0:qpmin=4:weightb=0:weightp=0"},
		{"h264", "b-adapt=2:b-pyramid=0", "b-adapt=2:b-pyramid=0"},
		{"hevc", "no-sao=1:psy-rdoq=4.0", "psy-rdoq=4:sao=0"},
		{"av1", "tune=0:film-grain=8:keyint=10s", "tune=0"},
	} {
		r, err := requestWith("mkv", "video_codec", row.codec, "encoder_params", row.typed)
		if err != nil || r.Video.Params != row.want {
			t.Errorf("%s: got %q, %v, want %q", row.typed, r.Video.Params, err, row.want)
		}
	}
}

func TestEncoderSettingsAreRefusedByName(t *testing.T) {
	for _, row := range []struct{ options, want string }{
		{`"encoder_params":"stats=/tmp/x"`, "stats names a file"},
		{`"encoder_params":"dump_yuv=x"`, "dump-yuv names a file"},
		{`"video_codec":"hevc","encoder_params":"film-grain=8"`, "film-grain names a file"},
		{`"encoder_params":"zones=0,9,q=1"`, "zones would keep the segments"},
		{`"encoder_params":"threads=2"`, "threads is set by malla"},
		{`"encoder_params":"crf=2"`, "use options.crf"},
		{`"encoder_params":"aq-mod=2"`, "aq-mod is not a parameter of libx264"},
		{`"encoder_params":"aq-mode=9"`, "aq-mode must be a whole number in 0..3"},
		{`"encoder_params":"deblock=-1:-1"`, "a comma between two values"},
		{`"encoder_params":"mbtree=1:no-mbtree"`, "mbtree is set twice"},
		{`"encoder_params":"keyint=50","keyframe_interval":2`, "keyint cannot be combined with options.keyframe_interval"},
		{`"encoder_params":"bframes=3","profile":"baseline"`, "bframes must be 0 for the profile baseline"},
		{`"encoder_params":"vbv-bufsize=900"`, "needs vbv-maxrate"},
		{`"encoder_params":"psy-rd=1","encoder":"hardware"`, "psy-rd does not apply to hardware"},
		{`"video_codec":"vp9","encoder_params":"aq-mode=1"`, "options.encoder_params: does not apply to the codec"},
		{`"video_codec":"hevc","tune":"film"`, "options.tune: choose one of animation"},
		{`"preset":"phone"`, "purpose takes presets"},
		{`"preset":5`, "options.preset: choose one of ultrafast"},
		{`"video_codec":"av1","max_bitrate":"1M","encoder_params":"aq-mode=0"`, "with aq-mode=0"},
		{`"per_scene":true,"crf":20`, "options.per_scene: cannot be combined with crf"},
		{`"per_scene":true,"size_mb":20`, "options.per_scene: cannot be combined with size_mb"},
		{`"per_scene":true,"encoder":"hardware"`, "options.per_scene: needs a software encoder"},
		{`"max_bitrate":"1M","video_bitrate":"2M"`, "options.max_bitrate: must be at least"},
		{`"video_codec":"copy","crf":20`, "options.crf: does not apply to the codec copy"},
		{`"video_codec":"copy","from":20`, "options.from: cannot be combined with the video_codec copy"},
		{`"audio":"0"`, "each track must begin with the number"},
		{`"audio":"1:title=x"`, "no setting title"},
		{`"audio":"1:codec=copy,channels=2"`, "a copy cannot have other settings"},
		{`"audio":"1:codec=flac,bitrate=1M"`, "bitrate does not apply to flac"},
		{`"audio":"1:codec=mp3,channels=6"`, "channels for mp3: choose one of 1, 2"},
		{`"audio":"1:default;2:default"`, "only one track can be the default"},
		{`"audio":"1:codec=copy","from":1`, "a copy cannot be trimmed"},
		{`"audio":[]`, "must list a track"},
		{`"audio_codec":"ac3","sample_rate":22050`, "options.sample_rate: choose one of 32000, 44100, 48000"},
		{`"audio_codec":"flac","size_mb":9`, "options.size_mb: cannot be combined"},
		{`"subtitle":"1:codec=copy"`, "choose from default, forced"},
	} {
		if _, err := NewRequest("mkv", json.RawMessage("{"+row.options+"}")); err == nil || !strings.Contains(err.Error(), row.want) {
			t.Errorf("%s: got %v, want %q in it", row.options, err, row.want)
		}
	}
}

func TestEncoderSettingsOverrideAPresetWithItsCodec(t *testing.T) {
	r, err := ParseWithPreset("mine", "mkv", json.RawMessage(`{"video_codec":"av1","target_ssim":0.98,"per_scene":true}`), "",
		json.RawMessage(`{"film_grain":8,"preset":4,"crf":60}`))
	if v := r.Video; err != nil || v.FilmGrain != 8 || v.SVTSpeed() != 4 || v.CRF != 60 || v.PerScene {
		t.Errorf("got %+v, %v, want the options for AV1, and no target", r.Options, err)
	}
}

// checkStored checks that the stored options give the same request again.
func checkStored(t *testing.T, r Request) {
	stored, _ := json.Marshal(r.Options)
	if again, err := NewRequest(r.Format.Name, stored); err != nil || again.Options != r.Options {
		t.Errorf("%s is read as %+v, %v", stored, again.Options, err)
	}
}

func FuzzEncoderParamsHaveOnlyListedNamesAndPlainValues(f *testing.F) {
	for _, seed := range []string{"aq-mode=3:psy-rd=1.0,0.1", `me=umh\:stats=x`, "partitions=p8x8,i4x4", "no-psy:keyint=2s",
		"ref='1:csv=x'", "ref=1 -i x", "deblock=-0,1"} {
		f.Add(seed)
	}
	plain := regexp.MustCompile(`^-?[a-z0-9.]+(,-?[a-z0-9.]+)*$`)
	f.Fuzz(func(t *testing.T, typed string) {
		for codec, listed := range encoderParams {
			r, err := requestWith("mkv", "video_codec", codec, "encoder_params", typed)
			if err != nil {
				continue
			}
			checkStored(t, r)
			for param := range strings.FieldsFuncSeq(r.Video.Params, func(r rune) bool { return r == ':' }) {
				name, value, _ := strings.Cut(param, "=")
				if _, ok := listed[name]; !ok || !plain.MatchString(value) {
					t.Errorf("%q gives %s the parameter %q", typed, codec, param)
				}
			}
		}
	})
}

func FuzzTracksHaveOnlyKnownCodecsAndNumbers(f *testing.F) {
	for _, seed := range []string{"1:codec=aac,channels=2;1:codec=copy", `["eng:bitrate=1M,default", "2"]`, "file:forced=no",
		"1:codec=aac -i x", "x-private", "+1"} {
		f.Add(seed)
	}
	plain := regexp.MustCompile(`^[a-z0-9_=,:;]*$`)
	f.Fuzz(func(t *testing.T, typed string) {
		for _, name := range []string{"audio", "subtitle"} {
			r, err := requestWith("mkv", name, typed)
			if err != nil {
				continue
			}
			if checkStored(t, r); !plain.MatchString(r.Options.Audio + r.Options.Subtitle) {
				t.Errorf("%q is stored as %+v", typed, r.Options)
			}
			for _, track := range r.AudioTracks {
				if c, ok := r.Format.audioCodec(track.Settings.Codec.ID); !ok || c.Encoder != track.Settings.Codec.Encoder ||
					track.Settings.Bitrate > c.MaxBitrate {
					t.Errorf("%q gives %+v", typed, track)
				}
			}
		}
	})
}

func TestPerSceneNeedsNoTarget(t *testing.T) {
	r, err := ParseRequest(SaveSpace, "", json.RawMessage(`{"per_scene":true}`))
	if err != nil || r.Video.Metric != ffmpeg.Visual || !r.SearchesCRF() || r.Untouched().Film {
		t.Errorf("got %+v and %v, want a search for the visual score", r.Video, err)
	}
	r, _ = NewRequest("mkv", json.RawMessage(`{"per_scene":true}`))
	if field, needs := r.FieldAbove(10); field != "options.per_scene" || needs != 11 {
		t.Errorf("got the field %q for level %d, want per_scene for 11", field, needs)
	}
	r, err = ParseWithPreset("mine", "mkv", json.RawMessage(`{"per_scene":true}`), "", json.RawMessage(`{"crf":20}`))
	if err != nil || r.Video.PerScene || r.SearchesCRF() {
		t.Errorf("got %+v and %v, want the CRF instead of the preset's scenes", r.Video, err)
	}
	if r, err = NewRequest("mkv", json.RawMessage(`{"per_scene":false,"crf":20}`)); err != nil || r.SearchesCRF() {
		t.Errorf("got %+v and %v, want the CRF", r.Video, err)
	}
}
