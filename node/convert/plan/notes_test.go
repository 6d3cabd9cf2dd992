package plan

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"malla/node/convert/note"
	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/media"
	"malla/node/media/ffprobe"
)

func TestNotesNameWhatIsLost(t *testing.T) {
	rows := []struct {
		format string
		want   []string
	}{
		{"mp4", []string{
			"1 audio track was left out (unknown codec): malla cannot decode this codec.",
			"2 subtitle tracks were left out (dvd_subtitle, ger): MP4 does not support them.",
			"2 attached files were left out.", "1 data track was left out.",
			"10-bit colour was reduced to 8-bit.", "HDR was converted to SDR, for ordinary screens.",
			"Subtitle track 2 lost its fonts, effects and exact positions. MKV keeps them.",
		}},
		{"mkv", []string{
			"1 audio track was left out (unknown codec): malla cannot decode this codec.",
			"1 attached file was left out.", "1 data track was left out.",
			"10-bit colour was reduced to 8-bit.", "HDR was converted to SDR, for ordinary screens.",
		}},
		{"mp3", []string{
			"1 audio track was left out (aac, eng): MP3 supports only one.",
			"1 audio track was left out (unknown codec): malla cannot decode this codec.",
		}},
		{"wav", []string{
			"1 audio track was left out (aac, eng): WAV supports only one.",
			"1 audio track was left out (unknown codec): malla cannot decode this codec.",
			"The cover art was left out: WAV does not support it.",
			"2 chapter marks were left out: WAV does not support chapters.",
		}},
	}
	for _, row := range rows {
		if notes := note.Texts(New(spectest.To(row.format, spec.Options{}), plantest.RichFilm).Notes()); !slices.Equal(notes, row.want) {
			t.Errorf("%s: notes\n%s", row.format, strings.Join(notes, "\n"))
		}
	}
	if notes := note.Texts(New(spectest.To("webm", spec.Options{}), plantest.Film).Notes()); len(notes) != 1 || !strings.Contains(notes[0], "odd") {
		t.Errorf("notes %q, want length 1 and \"odd\" in notes[0]", notes)
	}
}

func TestNotesCoverEveryFieldOfAStream(t *testing.T) {
	covered := strings.Fields(strings.Join([]string{
		"Index Variant Type Cover Traits Unused Merged Programme Spliced Outlasted OpenEnded HeldUntil", // which streams are compared
		"Start Duration FPS",                // the check compares the times
		"BitRate",                           // follows from the options
		"Mirrored Interlaced",               // applied to the pixels; see fieldNotes
		"WrongRate MatroskaWebVTT",          // say how to read the input
		"FullLanguage Described Commentary", // check.HeaderNotes compares them
		"Shrunk",                            // names the encoder
		"Default",                           // set anew in every output
	}, " "))
	for _, p := range properties {
		covered = append(covered, strings.Fields(p.fields)...)
	}
	for _, field := range reflect.VisibleFields(reflect.TypeFor[media.Stream]()) {
		if !slices.Contains(covered, field.Name) {
			t.Errorf("a conversion could lose %s without a note: add it to properties, or say here why it needs none", field.Name)
		}
	}
}

func TestNotesNameWhatTheCheckCannotSee(t *testing.T) {
	song := media.Info{Container: media.Ogg, Kind: media.Audio, Streams: []media.Stream{
		{Type: "audio", Codec: "vorbis", Channels: 2, SampleRate: 44100, Traits: media.Traits{Spliced: true}},
		{Index: 1, Type: "audio", Codec: "vorbis", Channels: 2, SampleRate: 44100, Traits: media.Traits{Unused: media.OtherProgramme}},
	}}
	p := Revised(spectest.To("aac", spec.Options{}), song, Findings{Gapless: true})
	plantest.CheckPhrases(t, "notes", note.Texts(p.Notes()), "several programmes", "tags of the first", "gapless", "!supports only one")
}

func TestDolbyVisionIsNamed(t *testing.T) {
	const told = `{"format": {"duration": "10"}, "streams": [{"index": 0, "codec_type": "video", "codec_name": "hevc",
		"profile": "Main 10", "pix_fmt": "yuv420p10le", "width": 1920, "height": 1080,
		"avg_frame_rate": "24/1",
		"side_data_list": [{"side_data_type": "DOVI configuration record", "dv_profile": PROFILE, "dv_bl_signal_compatibility_id": BESIDES}]}]}`
	info, err := ffprobe.Parse([]byte(strings.NewReplacer("PROFILE", "5", "BESIDES", "0").Replace(told)), media.MOV, 0)
	if err != nil {
		t.Fatal(err)
	}
	if got := info.Codecs(); got != "dvh1.05.03" || info.CanCopy() {
		t.Errorf("players are asked for %s", got)
	}
	if notes, want := strings.Join(note.Texts(New(spectest.To("mp4", spec.Options{}), info).Notes()), " "), "Dolby Vision"; !strings.Contains(notes, want) {
		t.Errorf("notes: %s, want %q in it", notes, want)
	}
	if info, err = ffprobe.Parse([]byte(strings.NewReplacer("PROFILE", "8", "BESIDES", "1").Replace(told)), media.MOV, 0); err != nil ||
		strings.HasPrefix(info.Codecs(), "dv") {
		t.Errorf("%s, %v", info.Codecs(), err)
	}
}

func TestTransparencyIsKnownByThePixelFormat(t *testing.T) {
	for format, want := range map[string]bool{"gbrap10le": true, "rgba64be": true, "ya8": true,
		"yuva444p10le": true, "yuv420p": false, "gbrp": false, "yuyv422": false} {
		if transparent.MatchString(format) != want {
			t.Errorf("%s is transparent: %v", format, !want)
		}
	}
}

func TestNotesDoNotCallAJoinedRecordingLossless(t *testing.T) {
	info := plantest.Film
	info.Streams = []media.Stream{info.Streams[0], {Index: 1, Type: "audio", Codec: "flac", Samples: media.Samples16, Channels: 2, SampleRate: 48000}}
	for joined, want := range map[bool]string{false: "was lossless", true: "!was lossless"} {
		plantest.CheckPhrases(t, "notes", note.Texts(Revised(spectest.To("webm", spec.Options{}), info, Findings{Joined: joined}).Notes()), want)
	}
}

func TestNotesOfADryRunAnnounceADownmix(t *testing.T) {
	info := media.Info{Streams: []media.Stream{{Type: "audio", Codec: "ac3", Channels: 6, Layout: "5.1", SampleRate: 48000}}}
	for format, want := range map[string]string{"mp3": "from 6 channels to 2", "flac": "!channels"} {
		plantest.CheckPhrases(t, "notes", note.Texts(New(spectest.To(format, spec.Options{}), info).ChannelNotes()), want)
	}
}
