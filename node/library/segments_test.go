package library

import (
	"fmt"
	"slices"
	"testing"

	"malla/cluster/state"
)

type testChapter struct {
	start, end int // seconds
	title      string
}

// testChapters is a [CaptionReader] for a video with these chapters.
type testChapters []testChapter

func (all testChapters) ReadCaptions(state.Media, string) ([]byte, error) {
	vtt := []byte("WEBVTT\n")
	for _, c := range all {
		vtt = fmt.Appendf(vtt, "\n00:%02d:%02d.000 --> 00:%02d:%02d.000\n%s\n", c.start/60, c.start%60, c.end/60, c.end%60, c.title)
	}
	return vtt, nil
}

func (all testChapters) segments(duration float64, detected *state.Intro) []Segment {
	return Segments(all, &state.Media{Content: state.Content{Kind: "video", Duration: duration, Chapters: len(all)}, Derived: state.Derived{Intro: detected}})
}

func TestSegmentsDoNotSkipTheStory(t *testing.T) {
	detected := &state.Intro{Start: 20, End: 50}
	for name, row := range map[string]struct {
		duration float64
		chapters testChapters
		detected *state.Intro
		want     []Segment
	}{
		"an intro is most of the episode": {
			420, testChapters{{0, 400, "Intro"}, {400, 420, "Credits"}}, nil, []Segment{{CreditsSegment, 400, 420}},
		},
		"an intro is short, but most of the clip": {100, testChapters{{0, 90, "Intro"}}, nil, nil},
		"an opening lasts six minutes":            {3000, testChapters{{0, 360, "Opening"}}, nil, nil},
		"an ending lasts six minutes":             {3000, testChapters{{2640, 3000, "Ending"}}, nil, nil},
		"credits last six minutes": {
			3000, testChapters{{2640, 3000, "Credits"}}, nil, []Segment{{CreditsSegment, 2640, 3000}},
		},
		"an intro lasts one second": {420, testChapters{{0, 1, "Intro"}}, nil, nil},
		"a chapter ends before the next starts": {
			420, testChapters{{10, 40, "Intro"}, {150, 420, "Storm"}}, nil, []Segment{{IntroSegment, 10, 40}},
		},
		"the only chapter ends before the video": {420, testChapters{{10, 40, "Intro"}}, nil, []Segment{{IntroSegment, 10, 40}}},
		"a chapter overlaps the next": {
			420, testChapters{{10, 420, "Intro"}, {40, 420, "Storm"}}, nil, []Segment{{IntroSegment, 10, 40}},
		},
		"a chapter ends after the video":   {420, testChapters{{400, 500, "Credits"}}, nil, []Segment{{CreditsSegment, 400, 420}}},
		"a chapter starts after the video": {420, testChapters{{430, 450, "Credits"}}, nil, nil},
		"Intro is the scene before Opening": {
			420,
			testChapters{{0, 150, "Intro"}, {150, 240, "Opening"}, {240, 380, "Part A"}, {380, 410, "Ending"}, {410, 420, "Preview"}},
			nil,
			[]Segment{{IntroSegment, 150, 240}, {CreditsSegment, 380, 410}, {PreviewSegment, 410, 420}},
		},
		"Ending is the scene before Credits": {
			420, testChapters{{300, 400, "Ending"}, {400, 420, "Credits"}}, nil, []Segment{{CreditsSegment, 400, 420}},
		},
		"two episodes are in one file": {
			840, testChapters{{0, 30, "OP"}, {420, 450, "OP"}}, nil, []Segment{{IntroSegment, 0, 30}, {IntroSegment, 420, 450}},
		},
		"a chapter replaces the detected intro":    {420, testChapters{{10, 40, "Intro"}}, detected, []Segment{{IntroSegment, 10, 40}}},
		"the detected intro replaces a long Intro": {420, testChapters{{0, 400, "Intro"}}, detected, []Segment{{IntroSegment, 20, 50}}},
	} {
		if got := row.chapters.segments(row.duration, row.detected); !slices.Equal(got, row.want) {
			t.Errorf("%s: got %v, want %v", name, got, row.want)
		}
	}
}

func TestSegmentsKnowTheUsualTitles(t *testing.T) {
	for want, titles := range map[string][]string{
		IntroSegment:   {"Intro", "OPENING", "OP1", "OP 2", "OP - Blue Sky", "02. Opening Credits", "Title Sequence", "Cabecera"},
		CreditsSegment: {"Ending", "ED1", "ED2 (Rain)", "End Credits", "Outro", "Créditos finales"},
		RecapSegment:   {"Recap", "Previously on…"},
		PreviewSegment: {"Preview", "Next Episode"},
		"":             {"", "1", "Chapter 1", "Prologue", "Intro End", "Opening Night", "Ed - the early years", "Post-credits", "OPERA"},
	} {
		for _, title := range titles {
			got := ""
			if all := (testChapters{{30, 60, title}}).segments(420, nil); len(all) > 0 {
				got = all[0].Type
			}
			if got != want {
				t.Errorf("%q: got %q, want %q", title, got, want)
			}
		}
	}
}
