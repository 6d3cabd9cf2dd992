package plan

import (
	"slices"
	"strings"
	"testing"

	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
)

func TestTracksHaveAnActionAndAReason(t *testing.T) {
	for _, row := range []struct{ input, format, options, tracks, filters string }{
		{"rip", "mp4", ``, "copy/compatible copy/compatible", ""},
		{"rip", "mp3", ``, "drop/audio_only encode/other_codec", ""},
		{"rip", "mkv", `{"fps":10,"resolution":"480p","crop":"2:2:0:0","audio_codec":"copy"}`, "encode/asked copy/asked", "fps crop scale"},
		{"hdr", "mkv", `{"video_codec":"hevc"}`, "encode/to_sdr copy/compatible", ""},
		{"spliced", "mp4", ``, "encode/several_parts encode/several_parts", ""},
		{"blu-ray", "mp4", `{"audio_languages":"en,de","burn_subtitles":"forced"}`, "encode/asked encode/other_codec drop/unwanted copy/compatible " +
			"drop/undecodable drop/unsupported burn/asked encode/other_codec copy/compatible drop/only_one", "subtitles"},
		{"broadcast", "mkv", `{"fps":10}`, "encode/asked encode/other_codec encode/other_codec drop/unsupported copy/compatible " +
			"drop/other_programme drop/other_programme drop/empty_track encode/other_codec", "deinterlace fps"},
	} {
		request, err := spec.NewRequest(row.format, []byte(row.options))
		if err != nil {
			t.Fatal(err)
		}
		inputs := plantest.Inputs()
		p := New(request, inputs[slices.IndexFunc(inputs, func(in plantest.Input) bool { return in.Name == row.input })].Info)
		var tracks []string
		for _, track := range p.Tracks {
			tracks = append(tracks, string(track.Action)+"/"+track.Reason.Code)
		}
		if strings.Join(tracks, " ") != row.tracks || strings.Join(p.Video.Filters(), " ") != row.filters {
			t.Errorf("got %v and %v, want %+v", tracks, p.Video.Filters(), row)
		}
	}
}
