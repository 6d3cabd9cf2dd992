package state

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

func videoOf(size int, streams ...Stream) Content {
	c := content(strings.Repeat("v", size))
	c.Kind, c.Duration, c.Chapters, c.Streams = "video", 100, 2, StreamsOf(streams...)
	return c
}

var (
	ruledVideo = Stream{Type: "video", Codec: "h264", Width: 1920, Height: 1080}
	ruledAudio = Stream{Type: "audio", Codec: "ac3", Channels: 6, Index: 1}
	ruledText  = Stream{Type: "subtitle", Codec: "subrip", Index: 2}
)

// ruled returns a story with the video m1 in the folder Films, and the rule r1 for that folder.
func ruled(t *testing.T, change func(*ConversionRule)) *story { return withRule(agreed(t), change) }

func withRule(st *story, change func(*ConversionRule)) *story {
	st.ok(AddMedia{ID: "m1", Owner: "u1", Name: "a.avi", Place: "Films/a.avi", Content: videoOf(100, ruledVideo, ruledAudio, ruledText), At: now})
	f, _ := st.s.View().FolderAt("u1", "Films")
	r := ConversionRule{ID: "r1", Owner: "u1", Folder: f.ID, Path: "Films", Preset: Preset{Name: "small", Kind: "video", Format: "mkv"}, CreatedAt: now}
	change(&r)
	st.ok(AddRule{r})
	return st
}

func replacing(r *ConversionRule) { r.Replace, r.MinSSIM = true, 0.98 }

func ruleJob(id string, of MediaID) AddJob {
	job := convert(id)
	job.Media, job.Rule, job.Output = of, "r1", MediaID(id+"-out")
	return job
}

// runRuleJob assigns a job of r1 for m1, and returns the command that finishes it.
func (st *story) runRuleJob(id string, out Content) FinishTask {
	st.t.Helper()
	st.ok(ruleJob(id, "m1"))
	st.ok(AssignTasks{Assignments: []Assignment{{Task: TaskID(id + "-t"), Node: "n1"}}, At: now})
	finish := FinishTask{Task: TaskID(id + "-t"), Attempt: 1, Output: out, Media: MediaID(id + "-out"), Measured: Measurement{SSIM: 0.98}, At: now}
	if v := st.s.View(); v.Level() >= FilmLevel {
		finish.Verdict = &Verdict{For: v.Item("m1").Version()}
	}
	return finish
}

func TestRuleKeepsTheOriginalUnlessTheResultIsSmallerAndAsGood(t *testing.T) {
	stereo, smaller := ruledAudio, ruledVideo
	stereo.Channels, smaller.Width, smaller.Height = 2, 1280, 720
	for want, change := range map[string]func(*story, *FinishTask){
		"81 % of its size":  func(_ *story, f *FinishTask) { f.Output = videoOf(81, ruledVideo, ruledAudio, ruledText) },
		"subtitle track 2":  func(_ *story, f *FinishTask) { f.Output = videoOf(50, ruledVideo, ruledAudio) },
		"audio track 1":     func(_ *story, f *FinishTask) { f.Output = videoOf(50, ruledVideo, stereo, ruledText) },
		"video track 0":     func(_ *story, f *FinishTask) { f.Output = videoOf(50, smaller, ruledAudio, ruledText) },
		"another length":    func(_ *story, f *FinishTask) { f.Output.Duration = 90 },
		"fewer chapters":    func(_ *story, f *FinishTask) { f.Output.Chapters = 0 },
		"HDR was converted": func(_ *story, f *FinishTask) { f.Notes = []string{"HDR was converted to SDR."} },
		"below the limit":   func(_ *story, f *FinishTask) { f.Measured.SSIM = 0.979 },
		"not be measured":   func(_ *story, f *FinishTask) { f.Measured.SSIM = 0 },
		"not compared":      func(_ *story, f *FinishTask) { f.Verdict = nil },
		"no good":           func(_ *story, f *FinishTask) { f.Verdict.Objection = "no good" },
		"it has changed":    func(_ *story, f *FinishTask) { f.Verdict.For.SHA256[0]++ },
		"a file named a.mkv": func(st *story, _ *FinishTask) {
			st.ok(CopyFiles{Owner: "u1", Files: []Copy{{From: "m1", ID: "m2", Path: "Films/a.mkv"}}, At: now})
		},
		"changed or moved": func(st *story, _ *FinishTask) {
			st.ok(PlaceFiles{Owner: "u1", Files: []Placement{{ID: "m1", Path: "Keep/a.avi"}}})
		},
	} {
		level := FilmLevel - 1 // where the state is the judge
		if slices.Contains([]string{"not compared", "no good", "it has changed", "a file named a.mkv", "changed or moved"}, want) {
			level = FilmLevel
		}
		st := withRule(agreedAt(t, level), replacing)
		finish := st.runRuleJob("j1", videoOf(50, ruledVideo, ruledAudio, ruledText))
		change(st, &finish)
		st.ok(finish)
		v := st.s.View()
		f := slices.Collect(v.RuleFilesOf("m1"))[0]
		if v.Item("m1").Size() != 100 || v.Item("j1-out") != nil || f.State != ConversionSkipped || !strings.Contains(f.Reason, want) {
			t.Errorf("%s: got %d bytes, %+v", want, v.Item("m1").Size(), f)
		}
		st.refused(ruleJob("j2", "m1"), Conflict)
	}
}

func TestRuleReplacesAnOriginalOnlyOnce(t *testing.T) {
	st := ruled(t, replacing)
	st.ok(st.runRuleJob("j1", videoOf(80, ruledVideo, ruledAudio, ruledText)))
	v := st.s.View()
	r, _ := v.Rule("r1")
	old, _ := v.Trashed("j1-out")
	if m := v.Item("m1"); v.PathOf(m) != "Films/a.mkv" || m.Size() != 80 || r.Saved != 20 || old.Media.Size() != 100 || old.Goes.Sub(now) != MinReplacedKeep {
		t.Fatalf("got %+v, %+v, and in the trash %+v", m, r, old)
	}
	st.ok(CopyFiles{Owner: "u1", Files: []Copy{{From: "m1", ID: "copy", Path: "Films/b.mkv"}}, At: now})
	st.ok(RemoveRule{ID: "r1", Owner: "u1", At: now})
	r.Preset.Format = "mp4"
	st.ok(AddRule{r})
	st.refused(ruleJob("j2", "m1"), Conflict)
	st.refused(ruleJob("j2", "copy"), Conflict)

	st.ok(RemoveMedia{ID: "m1", Owner: "u1", At: now})
	st.ok(RestoreMedia{ID: "j1-out", Owner: "u1"})
	st.refused(ruleJob("j2", "j1-out"), Conflict)
	st.refused(ruleJob("j2", "copy"), Conflict)
}

func TestRuleReplacementIsUndoneOnlyOnce(t *testing.T) {
	st := ruled(t, replacing)
	st.ok(st.runRuleJob("j1", videoOf(80, ruledVideo, ruledAudio, ruledText)))
	st.refused(RestoreOriginal{ID: "j1-out", Owner: "u2"}, NotFound)
	st.ok(RestoreOriginal{ID: "j1-out", Owner: "u1"})
	st.refused(RestoreOriginal{ID: "j1-out", Owner: "u1"}, Conflict)
	if v := st.s.View(); v.Item("m1").Size() != 100 || v.CountMedia("u1", "") != 1 {
		t.Errorf("got %+v among %d files, want only the original", v.Item("m1"), v.CountMedia("u1", ""))
	}
}

func TestRuleReplacementIsUndoneByRestoringTheOriginal(t *testing.T) {
	st := ruled(t, replacing)
	st.ok(st.runRuleJob("j1", videoOf(80, ruledVideo, ruledAudio, ruledText)))
	st.ok(PlaceFiles{Owner: "u1", Files: []Placement{{ID: "m1", Path: "Films/b.mkv"}}})
	st.ok(RestoreMedia{ID: "j1-out", Owner: "u1"})
	v := st.s.View()
	r, _ := v.Rule("r1")
	smaller, _ := v.Trashed("j1-out")
	if m := v.Item("m1"); v.PathOf(m) != "Films/b.avi" || m.Size() != 100 || r.Saved != 0 || r.Replaced != 0 || smaller.Media.Size() != 80 || v.CountMedia("u1", "") != 1 {
		t.Fatalf("got %+v, %+v, and in the trash %+v", m, r, smaller)
	}
	st.refused(ruleJob("j2", "m1"), Conflict)
	st.ok(CopyFiles{Owner: "u1", Files: []Copy{{From: "m1", ID: "renamed", Path: "Films/c.avi"}}, At: now})
	st.ok(RemoveMedia{ID: "m1", Owner: "u1", At: now})
	st.ok(RestoreMedia{ID: "j1-out", Owner: "u1"})
	st.refused(ruleJob("j2", "renamed"), Conflict)
	st.refused(ruleJob("j2", "j1-out"), Conflict)
}

func TestRuleKeepsLosslessSound(t *testing.T) {
	for _, row := range []struct {
		in, out Stream
		lost    bool
	}{
		{Stream{Codec: "truehd"}, Stream{Codec: "aac"}, true},
		{Stream{Codec: "pcm_s24le"}, Stream{Codec: "aac"}, true},
		{Stream{Codec: "wavpack", PixFmt: "16"}, Stream{Codec: "opus"}, true},
		{Stream{Codec: "dts", Profile: "DTS-HD MA"}, Stream{Codec: "aac"}, true},
		{Stream{Codec: "pcm_s16le"}, Stream{Codec: "flac"}, false},
		{Stream{Codec: "ac3"}, Stream{Codec: "aac"}, false},
	} {
		row.in.Type, row.out.Type = "audio", "audio"
		if loss := lossOf(new(videoOf(100, row.in)), new(videoOf(50, row.out))); (loss != "") != row.lost {
			t.Errorf("%s to %s: got %q", row.in.Codec, row.out.Codec, loss)
		}
	}
}

func TestRuleLeavesAVersionWhoseFolderWasMoved(t *testing.T) {
	st := ruled(t, func(*ConversionRule) {})
	st.ok(st.runRuleJob("j1", videoOf(50, ruledVideo)))
	st.ok(MoveFolder{Owner: "u1", ID: st.s.View().Item("j1-out").Folder, Path: "Films/Keep"})
	st.ok(RemoveMedia{ID: "m1", Owner: "u1", At: now})
	if st.s.View().Item("j1-out") == nil {
		t.Fatal("the version is gone")
	}
	st.refused(ruleJob("j2", "j1-out"), Conflict)
}

func TestRulePassesToAnHeirPaused(t *testing.T) {
	st := ruled(t, func(*ConversionRule) {})
	st.ok(st.runRuleJob("j1", videoOf(50, ruledVideo)))
	st.ok(MoveFolder{Owner: "u1", ID: st.s.View().Item("m1").Folder, Path: "Movies"})
	for range 10 {
		st.ok(GiveLibrary{From: "u1", To: "u2", Limit: 1})
	}
	v := st.s.View()
	r, _ := v.Rule("r1")
	if f, _ := v.RuleFile("m1", r.Target); r.Owner != "u2" || !r.Paused || v.VersionOf(&f) == nil || !v.IsBelow(v.Item("m1"), v.RuleFolder(&r)) {
		t.Errorf("got %+v and %+v", r, f)
	}
}

func TestRuleVersionGoesWithItsOriginal(t *testing.T) {
	for name, row := range map[string]struct {
		before Command
		stays  bool
	}{
		"as it was made":        {MarkFile{Owner: "u1", File: "m1"}, false},
		"moved by the owner":    {PlaceFiles{Owner: "u1", Files: []Placement{{ID: "j1-out", Path: "Mine/a.mkv"}}}, true},
		"renamed by a copy":     {CopyFiles{Owner: "u1", Files: []Copy{{From: "m1", ID: "m2", Path: "Films/b.avi"}}, At: now}, true},
		"overwritten in WebDAV": {AddMedia{ID: "own", Owner: "u1", Name: "a_small.mkv", Place: "Versions/small/Films/a_small.mkv", Put: &Put{}, Content: videoOf(7, ruledVideo), At: now}, true},
	} {
		st := ruled(t, func(*ConversionRule) {})
		st.ok(st.runRuleJob("j1", videoOf(50, ruledVideo)))
		st.refused(ruleJob("j2", "j1-out"), Conflict)
		st.ok(row.before)
		st.ok(RemoveMedia{ID: "m1", Owner: "u1", Keep: time.Hour, At: now})
		v := st.s.View()
		if left := v.CountMedia("u1", "") - len(slices.Collect(v.ItemsWithContent(videoOf(100).Blob.Ref))); (left == 1) != row.stays || len(slices.Collect(v.TrashOf("u1"))) != 2-left {
			t.Errorf("%s: %d files are left", name, left)
		}
	}
}

func TestRuleGivesUpOnABadFile(t *testing.T) {
	st := ruled(t, func(*ConversionRule) {})
	for round := range 3 {
		for n := range MaxRuleFailures {
			finish := st.runRuleJob(fmt.Sprint("j", round, n), Content{})
			st.ok(FailTask{Task: finish.Task, Attempt: 1, Reason: "damaged", Final: true, At: now})
		}
		st.refused(ruleJob("again", "m1"), Conflict)
		st.ok(RetryRule{ID: "r1", Owner: "u1", Index: st.index, Limit: 10})
	}
	if n := st.s.View().CountJobs("u1", Failed); n != keptRuleJobs {
		t.Errorf("%d jobs are left, want %d", n, keptRuleJobs)
	}
}

func TestRuleStopsAtItsStorageLimit(t *testing.T) {
	st := ruled(t, func(r *ConversionRule) { r.MaxBytes = 49 })
	st.ok(st.runRuleJob("j1", videoOf(50, ruledVideo)))
	if r, _ := st.s.View().Rule("r1"); !r.Full || st.s.View().Item("j1-out") != nil {
		t.Errorf("got %+v", r)
	}
	st.refused(ruleJob("j2", "m1"), Conflict)
	st.ok(ChangeRule{ID: "r1", Owner: "u1", MaxBytes: new(int64(50)), At: now})
	if st.ok(st.runRuleJob("j2", videoOf(50, ruledVideo))); st.s.View().Item("j2-out") == nil {
		t.Error("the file has no version within a higher limit")
	}
}

func TestRuleNeverTakesItsVersionInThePlaceOfTheOriginal(t *testing.T) {
	for id, over := range map[MediaID]Command{
		"j1-out": PlaceFiles{Owner: "u1", Files: []Placement{{ID: "j1-out", Path: "Films/a.avi"}}, Over: true, Keep: time.Hour, At: now},
		"copy":   CopyFiles{Owner: "u1", Files: []Copy{{From: "j1-out", ID: "copy", Path: "Films/b.mkv"}}, At: now},
	} {
		st := ruled(t, func(*ConversionRule) {})
		st.ok(st.runRuleJob("j1", videoOf(50, ruledVideo)))
		if st.ok(over); id == "copy" {
			st.ok(RemoveMedia{ID: "m1", Owner: "u1", At: now})
		}
		st.refused(ruleJob("j2", id), Conflict)
		for gone := range removals.Each(st.s.View().records, "id", "") {
			if gone.Media == id {
				t.Errorf("%s was removed", id)
			}
		}
	}
}

func TestRuleOriginalReturnsWithoutAnOldAgeRating(t *testing.T) {
	for keep, want := range map[time.Duration]string{time.Hour: "R", 0: ""} {
		st := ruled(t, replacing)
		rate := func(rating string) {
			st.ok(EditMedia{ID: "m1", Owner: "u1", Tags: map[string]*string{AgeRatingTag: &rating}})
		}
		rate("G")
		st.ok(st.runRuleJob("j1", videoOf(80, ruledVideo, ruledAudio, ruledText)))
		rate("R")
		st.ok(RemoveMedia{ID: "m1", Owner: "u1", Keep: keep, At: now})
		st.ok(RestoreMedia{ID: "j1-out", Owner: "u1"})
		if got := st.s.View().Item("j1-out").Edited.Map()[AgeRatingTag]; got != want {
			t.Errorf("got the rating %q, want %q", got, want)
		}
	}
}

func agreedAt(t *testing.T, level int) *story {
	st := begin(t)
	st.ok(RegisterNode{ID: "n1", Name: "node1", Level: Level, At: now})
	st.ok(RegisterNode{ID: "n2", Name: "node2", Level: Level, At: now})
	st.ok(RaiseLevel{To: level})
	return st
}

func TestRuleKeepsTheFolderThatItHadBeforeTheUpgrade(t *testing.T) {
	st := withRule(agreedAt(t, FilmLevel-1), func(r *ConversionRule) { r.Folder = "deleted" })
	st.raise()
	v := st.s.View()
	if r, _ := v.Rule("r1"); v.RuleFolder(&r) != v.Item("m1").Folder {
		t.Errorf("got %+v, want the folder Films", r)
	}
}
