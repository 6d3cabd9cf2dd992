package space

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/convert"
	"malla/node/convert/note"
	"malla/node/convert/replace"
	"malla/node/folders"
	"malla/node/media"
	"malla/node/originals"
	"malla/node/rules"
)

var now = time.Date(2026, 1, 4, 12, 0, 0, 0, time.UTC)

// A shelf is the library of one user.
type shelf struct {
	testing.TB
	state  *state.State
	index  uint64
	preset state.Preset
}

func newShelf(t testing.TB) *shelf {
	preset, err := convert.AsPreset(state.Conversion{Purpose: "save-space"})
	if err != nil {
		t.Fatal(err)
	}
	preset.Name = "save-space"
	s := &shelf{TB: t, state: state.New(), preset: preset}
	s.do(state.RegisterNode{ID: "n", Name: "one", Level: state.Level, At: now})
	s.do(state.RaiseLevel{To: state.Level})
	s.do(state.AddUser{ID: "u", Name: "ana", Password: "hash", At: now})
	return s
}

func (s *shelf) do(cmd state.Command) {
	s.Helper()
	s.index++
	entry, err := state.Encode(fmt.Sprint("request-", s.index), cmd)
	if err != nil {
		s.Fatal(err)
	}
	outcomes, err := s.state.ApplyAll(s.index, entry)
	if err != nil || outcomes[0].Refusal != nil {
		s.Fatalf("%T: got %v, %v, want no error", cmd, err, outcomes)
	}
}

// add adds a film of 100 minutes in full HD. Its name is also its ID.
func (s *shelf) add(folder, name string, gigabytes int64, video state.Stream) state.Content {
	video.Type, video.PixFmt, video.Width, video.Height, video.FPS = "video", "yuv420p", 1920, 1080, 23.976
	ref := blobs.RefOf([]byte(name))
	content := state.Content{
		Blob: blobs.Blob{Ref: ref, SHA256: ref, Size: gigabytes * 1e9}, Kind: "video", Container: "matroska", Duration: 6000, Detailed: true,
		Streams: state.StreamsOf(video,
			state.Stream{Index: 1, Type: "audio", Codec: "ac3", Channels: 6, SampleRate: 48000, BitRate: 640_000},
			state.Stream{Index: 2, Type: "audio", Codec: "flac", Channels: 2, SampleRate: 48000}),
	}
	s.do(state.AddMedia{ID: state.MediaID(name), Owner: "u", Name: name + ".mkv", Place: folder + "/" + name + ".mkv", Content: content, At: now})
	return content
}

func (s *shelf) addRule(id state.RuleID, folder string, conditions state.Conditions) {
	f, _ := s.state.View().FolderAt("u", folder)
	s.do(state.AddRule{Rule: state.ConversionRule{ID: id, Owner: "u", Folder: f.ID, Preset: s.preset, If: conditions, Replace: true}})
}

func (s *shelf) report(folder string, q Query) (api.SpaceReport, state.RuleID) {
	s.Helper()
	f, _ := s.state.View().FolderAt("u", folder)
	q.Owner, q.Folder, q.Preset, q.Limit = "u", f.ID, s.preset, cmp.Or(q.Limit, 50)
	report, rule, err := Reporter{View: s.state.View(), Alive: func(state.NodeID) bool { return true }, Now: now}.Report(q)
	if err != nil {
		s.Fatal(err)
	}
	return report, rule
}

func statesOf(r api.SpaceReport) (all []string) {
	for _, f := range r.Files {
		all = append(all, fmt.Sprint(f.ID, " ", f.State, " ", f.Reason))
	}
	return all
}

var h264, hevc = state.Stream{Codec: "h264"}, state.Stream{Codec: "hevc"}

func TestReportListsTheLargestSavingsFirstInPages(t *testing.T) {
	s := newShelf(t)
	s.add("Films", "small", 2, h264)
	large := s.add("Films/New", "large", 30, h264)
	s.add("Films", "shrunk", 40, state.Stream{Codec: "hevc", Traits: media.Traits{Shrunk: true}.Encode()})
	s.add("Films", "medium", 15, hevc)
	s.add("Others", "elsewhere", 50, h264)

	want := []string{"large waiting no_rule", "medium waiting no_rule", "shrunk stays already_shrunk", "small waiting no_rule"}
	all, _ := s.report("Films", Query{})
	first, _ := s.report("Films", Query{Limit: 3})
	second, _ := s.report("Films", Query{Limit: 3, Cursor: first.Next})
	if got := slices.Concat(statesOf(first), statesOf(second)); !slices.Equal(got, want) || second.Next != "" {
		t.Errorf("got %q and the cursor %q, want %q", got, second.Next, want)
	}
	if got := fmt.Sprint(all.Codecs); got != "[{hevc 2 55000000000} {h264 2 32000000000}]" {
		t.Errorf("got %s, want both codecs by size", got)
	}
	if want := 42e9 + 2*all.Files[0].Expected; all.Expected != want || all.Files[3].Expected != 0 {
		t.Errorf("got %d bytes afterwards, want %d: the small film stays as it is", all.Expected, want)
	}

	whole, _, _ := rules.ReplacingPlan(s.preset, large)
	if got, want := all.Files[0].Expected, whole.Size().Guess(); math.Abs(float64(got-want)) > 0.01*float64(want) {
		t.Errorf("got %d bytes, want the %d of the film's own plan", got, want)
	}
}

func TestReportFollowsRulesAndChecks(t *testing.T) {
	s := newShelf(t)
	s.add("Films/Old", "due", 50, h264)
	s.add("Films/Old", "other", 40, hevc)
	skipped, broken := s.add("Films/Old", "skipped", 30, h264), s.add("Films/Old", "broken", 20, h264)
	s.addRule("r", "Films", state.Conditions{NotCodecs: []string{"hevc"}})
	s.do(state.NoteRuleFailure{Rule: "r", Media: "skipped", Blob: skipped.Blob.Ref, State: state.ConversionSkipped, Reason: kept(originals.ErrHardLinks)})
	s.do(state.NoteFileCheck{Owner: "u", Check: state.FileCheck{Media: "broken", Blob: broken.Blob.Ref, Damaged: true, At: now}})

	want := []string{"due waiting ", "other stays condition", "skipped stays hard_links", "broken damaged "}
	if got, rule := s.report("Films/Old", Query{}); !slices.Equal(statesOf(got), want) || rule != "r" || got.Unchecked != 3 {
		t.Errorf("got %q, the rule %q and %d unchecked, want %q, r and 3", statesOf(got), rule, got.Unchecked, want)
	}
	s.do(state.ChangeRule{ID: "r", Owner: "u", Paused: new(true)})
	if got, _ := s.report("Films", Query{State: api.SpaceWaiting}); !slices.Equal(statesOf(got), []string{"due waiting paused"}) {
		t.Errorf("got %q, want only the paused film", statesOf(got))
	}
	if got, rule := s.report("", Query{Unchecked: true}); len(got.Files) != 3 || rule != "" {
		t.Errorf("got %q and the rule %q, want three films and no rule for the whole library", statesOf(got), rule)
	}
}

func TestReportNamesTheRulesThatCount(t *testing.T) {
	s := newShelf(t)
	s.add("Up/Keep", "kept", 50, h264)
	s.add("Others", "other", 40, h264)
	s.addRule("near", "Up/Keep", state.Conditions{})
	s.do(state.ChangeRule{ID: "near", Owner: "u", Paused: new(true)})
	if got, _ := s.report("", Query{}); fmt.Sprint(got.RulesBelow, got.WithoutRule) != "[{Up/Keep true}] 1" {
		t.Errorf("got the rules %v and %d videos without one, want the paused rule and 1", got.RulesBelow, got.WithoutRule)
	}

	s.addRule("far", "Up", state.Conditions{})
	if _, rule := s.report("Up/Keep", Query{}); rule != "far" {
		t.Errorf("got the rule %q, want the one that runs", rule)
	}
}

func kept(why error) string { return state.OriginalKept + why.Error() + "." }

func TestObjectionsGetTheirCodes(t *testing.T) {
	for text, want := range map[string]string{
		kept(replace.TooLarge("has", 93, 80)):                                    "stays small_saving -1",
		kept(folders.ErrOnDisc):                                                  "stays part_of_disc -1",
		state.OriginalKept + state.ObjectionNameTaken + "a.mkv.":                 "stays name_taken -1",
		kept(replace.Objection("the result looks different at 0:10")):            "stays would_differ -1",
		kept(replace.Damaged(note.DecodingErrors.With("41:07-41:09").Text)):      "damaged  2467",
		kept(replace.Damaged(note.PartMissing.With("2.5", "1:00:02").Text)):      "damaged  3602",
		kept(replace.Damaged(note.EndsEarly.With("12.5", "60").Text)):            "damaged  12.5",
		kept(replace.Damaged(note.ChannelsMissing.With("Audio", "2", "6").Text)): "damaged  -1",
		"canceled": "stays canceled -1",
	} {
		s := statusOfObjection(text)
		if got := fmt.Sprint(s.state, " ", s.reason, " ", *cmp.Or(s.damageAt, new(-1.0))); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func BenchmarkReport(b *testing.B) {
	s := newShelf(b)
	for n := range 20_000 {
		s.add(fmt.Sprint("Films/", n/3), fmt.Sprint("film ", n), int64(1+n%40), h264)
	}
	s.addRule("r", "Films", state.Conditions{})
	for b.Loop() {
		s.report("Films", Query{})
	}
}
