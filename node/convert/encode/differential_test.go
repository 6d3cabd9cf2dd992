package encode

import (
	"fmt"
	"maps"
	"math"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// TestDifferential converts random films, and compares what other programs say about source and result. Each difference
// must be asked for, in a note, or in the manual. Each note about a track's header must have a difference.
func TestDifferential(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	for n := range 40 {
		t.Run(strconv.Itoa(n), func(t *testing.T) {
			suite.LongExcept(t, "2")
			t.Parallel()
			dice := &filmDice{Rand: suite.Rand(t), t: t}
			r, in := ffmpegtest.Runner(t), dice.film()
			task := Task{Params: ffmpeg.Params{Input: in, Info: ffmpegtest.Probe(t, r, in), Threads: 1}, Request: dice.request()}
			t.Logf("to %s", task.Request.Canonical())

			source := describeFilm(t, in)
			for _, made := range resultsOf(t, r, task) {
				c := filmPair{plan: plan.New(task.Request, task.Info), in: source, out: describeFilm(t, made.path), notes: made.notes}
				for _, complaint := range c.complaints() {
					t.Errorf("%s: %s; notes: %s", filepath.Base(made.path), complaint, codesOf(made.notes))
				}
			}
		})
	}
}

// A notedResult is a converted file and all notes of its job.
type notedResult struct {
	path  string
	notes []note.Note
}

// resultsOf converts in one piece, and in segments if a mesh could do that.
func resultsOf(t *testing.T, r *ffmpeg.Runner, p Task) []notedResult {
	t.Helper()
	e, dir, planned := New(r), t.TempDir(), plan.New(p.Request, p.Info)
	var notes []note.Note
	must := func(report Report, err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("%s: %v%s", filepath.Base(p.Output), err, ffmpegtest.Details(err))
		}
		notes = note.Add(notes, report.Notes...)
	}
	p.Output = filepath.Join(dir, "whole."+p.Request.Format.Name)
	must(e.Convert(t.Context(), p, nil))
	whole := notedResult{p.Output, notes}
	if planned.Splitter(1e9, nil).WhyUnsplit() != "" {
		return []notedResult{whole}
	}

	x := ffmpegtest.Index(t, r, p.Input, p.Info)
	j := Join{Segments: everyKey(x), Rest: filepath.Join(dir, "rest")}
	if planned.IsTrimmed() {
		cuts, err := planned.Splitter(30e9/float64(planned.Units()), []int{1, 1}).Split(x) // as if it took 30 s
		if j.Segments = cuts.Segments; err != nil || cuts.Whole != "" {
			return []notedResult{whole}
		}
	}
	notes, p.Output = planned.Notes(), j.Rest
	must(e.Audio(t.Context(), p, nil))
	for i, s := range j.Segments {
		p.Output = filepath.Join(dir, "part"+strconv.Itoa(i))
		must(e.Segment(t.Context(), p, x, s, nil))
		j.Parts = append(j.Parts, p.Output)
	}
	p.Input, p.Output = "", filepath.Join(dir, "split."+p.Request.Format.Name)
	must(e.Assemble(t.Context(), p, x, j, nil))
	return []notedResult{whole, {p.Output, notes}}
}

func codesOf(notes []note.Note) (codes []string) {
	for _, n := range notes {
		if n.Lost {
			codes = append(codes, strings.TrimSpace(n.Code+" "+n.Args["track"]))
		}
	}
	return codes
}

// A filmPair holds a source and one result.
type filmPair struct {
	plan    plan.Plan
	in, out filmFacts
	notes   []note.Note
}

// A difference is a fact that has changed.
type difference struct {
	track                string // as in notes; empty for the file
	source               plan.Track
	result               facts // of that track
	name                 string
	was, now             string
	wasSecond, nowSecond []float64
}

func (d difference) is(pattern string) bool {
	return regexp.MustCompile("^(" + pattern + ")$").MatchString(d.name)
}

func (c filmPair) complaints() (all []string) {
	found := c.differences(difference{}, c.in.facts, c.out.facts)
	for _, kind := range []string{"video", "audio", "subtitle"} {
		kept := c.plan.Tracks.Kept(kind)
		if len(kept) != len(c.out.tracks[kind]) {
			return []string{fmt.Sprintf("got %d %s tracks, want %d", len(c.out.tracks[kind]), kind, len(kept))}
		}
		for i, track := range kept {
			of := difference{track: note.Track(kind, i, len(kept)), source: track, result: c.out.tracks[kind][i]}
			found = append(found, c.differences(of, c.sourceOf(track), c.out.tracks[kind][i])...)
		}
	}

	for _, d := range found {
		if !c.isAskedFor(d) && !c.isNoted(d) && !c.isInManual(d) {
			all = append(all, fmt.Sprintf("%s %s: got %q, want %q", d.track, d.name, d.now, d.was))
		}
	}
	return slices.Concat(all, c.untrueNotes(found), c.unnotedTracks(), c.wrongChoices())
}

func (c filmPair) sourceOf(track plan.Track) facts {
	before := slices.DeleteFunc(slices.Clone(c.plan.Input.Streams), func(s media.Stream) bool {
		return s.Type != track.Type || s.Cover || s.Index >= track.Index
	})
	return c.in.tracks[track.Type][len(before)]
}

// firstFrame returns the time of the source's frame with which the result begins.
func (c filmPair) firstFrame() float64 {
	at, _ := slices.BinarySearch(c.in.frames, c.in.start+c.plan.From)
	if c.plan.From == 0 {
		at = 0
	}
	return c.in.frames[at]
}

// differences counts times from the first frame of the result.
func (c filmPair) differences(of difference, in, out facts) (all []difference) {
	const tolerance = 0.003 // seconds: both files round to milliseconds, and encoders blur the start of a beep
	for _, name := range namesIn(in.texts, out.texts) {
		if of.name, of.was, of.now = name, in.texts[name], out.texts[name]; of.was != of.now {
			all = append(all, of)
		}
	}

	for _, name := range namesIn(in.times, out.times) {
		was, now := countedFrom(in.times[name], c.firstFrame()), countedFrom(out.times[name], c.out.frames[0])
		// A chapter that is under way when the file begins is at its start.
		opens := strings.Contains(name, "chapter") && len(was) == 1 && len(now) == 1 && was[0] <= tolerance && now[0] <= tolerance
		if !opens && !slices.EqualFunc(was, now, func(a, b float64) bool { return math.Abs(a-b) <= tolerance }) {
			of.wasSecond, of.nowSecond = was, now
			of.name, of.was, of.now = name, fmt.Sprintf("%.3f", was), fmt.Sprintf("%.3f", now)
			all = append(all, of)
		}
	}
	return all
}

func namesIn[V any](a, b map[string]V) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b)))))
}

func countedFrom(times []float64, zero float64) (since []float64) {
	for _, at := range times {
		since = append(since, at-zero)
	}
	return since
}

func (c filmPair) isAskedFor(d difference) bool {
	o, audio := c.plan.Options, d.source.Type == "audio"
	switch {
	case audio && o.Audio != "":
		return d.is("default|disabled|channels") || d.is("name") && strings.HasSuffix(d.now, " (mono)")
	case audio:
		return o.AudioLanguages != "" && d.is("default")
	case d.source.Type == "subtitle":
		return o.Subtitle != "" && d.is("default|disabled") || strings.Contains(o.Subtitle, "forced") && d.is("forced")
	case !c.plan.IsTrimmed():
		return false
	case d.is(".*chapter .*") && d.now == "[]":
		return d.wasSecond[0] < 0 || c.plan.To != 0 && d.wasSecond[0] > c.plan.To-c.plan.From-media.ShortestChapter
	}
	return d.is("editions")
}

// noteFacts maps the code of a note to the facts that it is about.
var noteFacts = map[string]string{
	"language_missing": "language", "region_missing": "language", "track_name_missing": "name", "forced_flag_missing": "forced",
	"hearing_flag_missing": "hearing_impaired", "visual_flag_missing": "visual_impaired|text_descriptions",
	"commentary_flag_missing": "commentary", "original_flag_missing": "original", "cues_outside_range": "cues",
	"editions_missing": "other edition's .*", "hidden_chapters_missing": "(hidden|nested) .*chapter .*", "chapter_order_missing": "ordered",
	"attachments_dropped": "attachment .*", "extra_images": "attachment .*jpg", "cover_unsupported": "cover|attachment .*jpg",
	"tags_missing": "tag .*|genre|comment",
}

func (d difference) backs(n note.Note) bool {
	if d.is("cues") && strings.Count(d.now, ".") == strings.Count(d.was, ".") { // they have moved
		return false
	}
	return noteFacts[n.Code] != "" && d.is(noteFacts[n.Code]) && (n.Args["track"] == "" || n.Args["track"] == d.track)
}

func (c filmPair) isNoted(d difference) bool { return slices.ContainsFunc(c.notes, d.backs) }

// unexpected matches the codes of notes that no intact film should get.
var unexpected = regexp.MustCompile(`_(failed|simplified)$`)

func (c filmPair) untrueNotes(found []difference) (all []string) {
	for _, n := range c.notes {
		backed := slices.ContainsFunc(found, func(d difference) bool { return d.backs(n) })
		if noteFacts[n.Code] != "" && !backed || note.IsFlaw(n.Code) || unexpected.MatchString(n.Code) {
			all = append(all, fmt.Sprintf("nothing explains the note %q", n.Text))
		}
	}
	return all
}

// unnotedTracks finds tracks that are left out, unasked and without a note.
func (c filmPair) unnotedTracks() (all []string) {
	noted := slices.ContainsFunc(c.notes, func(n note.Note) bool { return n.Code == "subtitles_unsupported" })
	for _, t := range c.plan.Tracks {
		asked := t.Reason.Code == "unwanted" || t.Reason.Code == "unlisted"
		if t.Action == plan.Drop && c.in.tracks[t.Kind()] != nil && !asked && !(noted && t.IsBitmap()) {
			all = append(all, fmt.Sprintf("stream %d was left out, because %s", t.Index, t.Reason.Text))
		}
	}
	return all
}

// wrongChoices finds audio tracks or subtitles of an MP4 that would play at once, and a film that would play no audio.
func (c filmPair) wrongChoices() (all []string) {
	for kind, least := range map[string]int{"audio": 1, "subtitle": 0} {
		enabled, groups := 0, map[string]bool{}
		for _, track := range c.out.tracks[kind] {
			groups[track.texts["group"]] = true
			if track.texts["default"] != "" {
				enabled++
			}
		}
		if wrong := enabled < least || enabled > 1 || len(groups) > 1 || groups[""]; wrong && !c.out.matroska && len(groups) > 0 {
			all = append(all, fmt.Sprintf("got %d enabled %s tracks in the groups %v, want at most one, in one group", enabled, kind, groups))
		}
	}
	return all
}

// listedDifferences has the rows of the manual's list, by their subjects.
var listedDifferences = map[string]func(filmPair, difference) bool{
	"Default audio": func(c filmPair, d difference) bool {
		main, _ := c.plan.MainAudio()
		becomes := d.now != "" && d.source.Index == main.Index
		return d.source.Type == "audio" && d.is("default") && (becomes || d.now == "" && d.source.IsExtra())
	},
	"Enabled tracks": func(c filmPair, d difference) bool {
		onlyOne := d.source.Type != "subtitle" || d.now == "" && (c.hasDefault("subtitle") || c.sourceOf(d.source).texts["disabled"] != "")
		return d.is("group") || !c.out.matroska && (d.is("disabled") || d.is("default") && onlyOne)
	},
	"Forced subtitles": func(c filmPair, d difference) bool {
		becomesDefault := d.source.Type == "subtitle" && d.is("default") && d.now != ""
		return !c.out.matroska && becomesDefault && c.sourceOf(d.source).texts["forced"] != ""
	},
	"Descriptions": func(c filmPair, d difference) bool {
		describes := func(track facts) bool { return track.texts["visual_impaired"]+track.texts["text_descriptions"] != "" }
		return !c.keepsAll() && d.is("visual_impaired|text_descriptions") && describes(d.result) && describes(c.sourceOf(d.source))
	},
	"Names of tracks": func(c filmPair, d difference) bool {
		kept, _, _ := strings.Cut(d.now, " (Audio description)")
		kept, _, _ = strings.Cut(kept, " (Commentary)")
		kept, _, _ = strings.Cut(kept, " (For the hard of hearing)")
		purposeOnly := d.was == "" && d.source.IsExtra()
		shortened := len(d.was) > media.MaxTitleBytes && kept != "" && strings.HasPrefix(d.was, kept)
		return d.is("name") && !c.keepsAll() && (purposeOnly || shortened || kept == d.was)
	},
	"Chapter times": func(c filmPair, d difference) bool {
		const priming = 0.026 // seconds
		early := len(d.wasSecond) == 1 && len(d.nowSecond) == 1 && math.Abs(d.wasSecond[0]-d.nowSecond[0]) < priming
		return d.is(".*chapter .*") && c.out.matroska && c.plan.From != 0 && early
	},
	"Tags and chapters": func(c filmPair, d difference) bool {
		isCover := d.is("attachment .*jpg") && c.out.texts["cover"] != ""
		return !c.keepsAll() && (d.is("tag .*|editions") || isCover)
	},
}

func (c filmPair) hasDefault(kind string) bool {
	return slices.ContainsFunc(c.out.tracks[kind], func(track facts) bool { return track.texts["default"] != "" })
}

// keepsAll reports whether the conversion is from MKV to MKV.
func (c filmPair) keepsAll() bool {
	return c.in.matroska && c.plan.Format.Container == media.Matroska
}

func (c filmPair) isInManual(d difference) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(listedDifferences)), func(covers func(filmPair, difference) bool) bool { return covers(c, d) })
}

func TestDifferentialListIsInTheManual(t *testing.T) {
	_, list, _ := strings.Cut(string(mediatest.Read(t, "../../../docs/reference/conversions.md")), "## Changes without a note")
	for subject := range listedDifferences {
		if !strings.Contains(list, "| "+subject+" |") {
			t.Errorf("the manual has no row %q", subject)
		}
	}
}
