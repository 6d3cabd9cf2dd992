package library

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"malla/cluster/state"
	"malla/node/library/sidecar"
)

// A CaptionReader reads a WebVTT part of an item's stream.
type CaptionReader interface {
	ReadCaptions(m state.Media, part string) ([]byte, error)
}

// Chapters returns the chapters in order. A video plays without them, so errors are ignored.
func Chapters(r CaptionReader, m *state.Media) []sidecar.Chapter {
	if m.Content.Chapters == 0 {
		return nil
	}
	vtt, _ := r.ReadCaptions(*m, "chapters.vtt")
	return sidecar.Chapters(vtt)
}

// Types of segments.
const (
	IntroSegment   = "intro"
	CreditsSegment = "credits"
	RecapSegment   = "recap"
	PreviewSegment = "preview"
)

// A Segment is a part of a video that players offer to skip.
type Segment struct {
	Type       string
	Start, End float64 // seconds
}

// minSegment is the length in seconds of the shortest chapter that is worth a button.
const minSegment = 3

// A chapterRule says which chapters are segments of a type.
type chapterRule struct {
	segment string
	longest float64  // seconds; a longer chapter contains a part of the story
	titles  []string // as [chapterName] returns them
}

// chapterRules lists the usual titles. Of the rules for one type, only the first that finds a chapter
// applies: next to "Opening" and "Credits", "Intro" and "Ending" are the first and the last scene.
var chapterRules = []chapterRule{
	{IntroSegment, 300, []string{
		"opening credits", "opening titles", "opening theme", "opening song", "title sequence", "main titles", "theme song", "op",
		"cabecera", "creditos iniciales", "vorspann", "generique de debut",
	}},
	{IntroSegment, 180, []string{"opening", "apertura"}},
	{IntroSegment, 180, []string{"intro"}},
	{CreditsSegment, 900, []string{
		"credits", "end credits", "ending credits", "closing credits", "end titles", "ending theme", "ending song", "ed",
		"creditos", "creditos finales", "abspann", "generique de fin",
	}},
	{CreditsSegment, 180, []string{"outro", "ending"}},
	{RecapSegment, 300, []string{"recap", "previously", "previously on", "resumen", "anteriormente"}},
	{PreviewSegment, 180, []string{"preview", "next episode", "next episode preview", "next time", "avance"}},
}

// themeSong matches the short names of an opening or ending, which the song's title may follow. It
// requires capitals, because Ed is also a name.
var themeSong = regexp.MustCompile(`^(OP|ED) ?\d* ?[-–:("]`)

// chapterName returns a chapter's title in lower case, without accents, numbers and punctuation.
func chapterName(title string) string {
	if found := themeSong.FindStringSubmatch(title); found != nil {
		title = found[1]
	}
	return strings.Join(strings.FieldsFunc(state.Folded(title), func(r rune) bool { return !unicode.IsLetter(r) }), " ")
}

// find returns the chapters with one of the rule's titles and a plausible length. No segment is longer
// than half the video.
func (rule chapterRule) find(chapters []sidecar.Chapter, duration float64) (found []Segment) {
	for i, c := range chapters {
		end := min(c.End, duration)
		if i+1 < len(chapters) {
			end = min(end, chapters[i+1].Start)
		}
		length := end - c.Start
		if length >= minSegment && length <= min(rule.longest, duration/2) && slices.Contains(rule.titles, chapterName(c.Title)) {
			found = append(found, Segment{rule.segment, c.Start, end})
		}
	}
	return found
}

// MayHaveSegments reports whether [Segments] can find any, without reading the file.
func MayHaveSegments(m *state.Media) bool {
	return m.Content.Kind == "video" && (m.Content.Chapters > 0 || hasDetectedIntro(m))
}

func hasDetectedIntro(m *state.Media) bool { return m.Intro != nil && m.Intro.End > 0 }

// Segments returns the segments of a video in order: the chapters with the title and the length of
// one, and the detected intro unless a chapter is the intro.
func Segments(r CaptionReader, m *state.Media) (all []Segment) {
	if !MayHaveSegments(m) {
		return nil
	}
	lacks := func(segment string) bool {
		return !slices.ContainsFunc(all, func(s Segment) bool { return s.Type == segment })
	}
	chapters := Chapters(r, m)
	for _, rule := range chapterRules {
		if lacks(rule.segment) {
			all = append(all, rule.find(chapters, m.Content.Duration)...)
		}
	}
	if hasDetectedIntro(m) && lacks(IntroSegment) {
		all = append(all, Segment{IntroSegment, m.Intro.Start, m.Intro.End})
	}
	slices.SortStableFunc(all, func(a, b Segment) int { return cmp.Compare(a.Start, b.Start) })
	return all
}
