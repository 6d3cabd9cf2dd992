package rules_test

import (
	"bytes"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"malla/httpapi/api"
	"malla/node/nodetest"
)

// space waits until the videos of a folder have these states and reasons, and returns its report with the files by path.
func (h *home) space(folder string, want map[string]string) (report api.SpaceReport, files map[string]api.SpaceFile) {
	h.t.Helper()
	nodetest.Eventually(h.t, fmt.Sprint("the videos are ", want), func() error {
		report, files = must(h.SpaceReport(h.t.Context(), url.Values{"folder": {folder}})), map[string]api.SpaceFile{}
		got := map[string]string{}
		for _, f := range report.Files {
			files[f.Path], got[f.Path] = f, strings.TrimSpace(string(f.State)+" "+string(f.Reason))
		}
		if fmt.Sprint(got) != fmt.Sprint(want) {
			return fmt.Errorf("got %v", got)
		}
		return nil
	})
	return report, files
}

func TestSpaceIsReportedComparedAndUndoneThroughAnotherNode(t *testing.T) {
	t.Parallel()
	d, ctx := newHome(t, 2).serve(1, "noise.wav"), t.Context()
	served, uploaded, cut := recording{ending: "avi"}.make(t), recording{ending: "mp4"}.make(t), recording{ending: "mkv"}.make(t)
	d.write("a.avi", served)
	d.write("cut.mkv", cut[:len(cut)/2])
	d.scan()
	d.put("Up/b.mp4", uploaded)

	before, files := d.space("/", map[string]string{"Nas/a.avi": "waiting not_allowed", "Nas/cut.mkv": "waiting not_allowed", "Up/b.mp4": "waiting no_rule"})
	if before.Expected >= before.Bytes || fmt.Sprint(before.ReadOnly) != fmt.Sprint([]api.ReadOnlyFolder{{Path: "Nas", Videos: 2}}) {
		t.Errorf("got %+v, want a saving, and the folder without its place on the disk", before)
	}
	must(d.CheckFile(ctx, api.CheckRequest{InputFile: files["Nas/cut.mkv"].ID, Remember: true}, func(float64) {}))

	d.allow(true)
	rule := d.add(api.NewRule{Folder: new("/"), Preset: "save-space", Replace: true})
	after, files := d.space("/", map[string]string{"Nas/a.mkv": "replaced", "Nas/cut.mkv": "damaged", "Up/b.mkv": "replaced"})
	if r := d.idle(rule); r.Skipped+r.Failed > 0 || files["Nas/cut.mkv"].DamageAt == nil {
		t.Errorf("got %+v and %+v, want the damaged film left alone, with the time of its damage", r, files["Nas/cut.mkv"])
	}
	if after.Saved != before.Bytes-after.Bytes || after.Kept != int64(len(served)+len(uploaded)) || after.Rule.ID != rule {
		t.Errorf("got %+v, want the saving, both originals and the rule", after)
	}

	for _, f := range []api.SpaceFile{files["Nas/a.mkv"], files["Up/b.mkv"]} {
		shown, err := d.CompareWithOriginal(ctx, f.ID)
		if err != nil || shown.Original.Width != 160 || shown.Result.Width != 160 || time.Until(f.UndoUntil) < 6*24*time.Hour {
			t.Errorf("%s: got %v, %d and %d pixels and %v, want two pictures and a week", f.Path, err, shown.Original.Width, shown.Result.Width, f.UndoUntil)
		}
	}
	for _, j := range must(d.Jobs(ctx, api.Completed, 0)) { // the page compares such a job in that way
		if _, err := d.CompareWithOriginal(ctx, j.InputID); err != nil || !j.Proved {
			t.Errorf("got %v for the input of the job %+v, want a proved job and a comparison", err, j)
		}
	}

	result := must(os.ReadFile(d.at("a.mkv")))
	changeUnseen(t, d.at("a.mkv"), slices.Concat(result[:len(result)/2], make([]byte, len(result)/4)))
	must(d.CheckFile(ctx, api.CheckRequest{InputFile: files["Nas/a.mkv"].ID, Remember: true}, func(float64) {}))
	if _, files := d.space("Nas", map[string]string{"Nas/a.mkv": "damaged", "Nas/cut.mkv": "damaged"}); files["Nas/a.mkv"].UndoUntil.IsZero() {
		t.Errorf("got %+v, want the original of the damaged result on offer", files["Nas/a.mkv"])
	}
	if err := d.UndoReplacement(ctx, files["Nas/a.mkv"].ID); !strings.Contains(fmt.Sprint(err), "look in .malla-originals") {
		t.Errorf("got %v for a file that malla does not recognise, want the place of its original", err)
	}
	changeUnseen(t, d.at("a.mkv"), result)

	d.allow(false)
	if err := d.UndoReplacement(ctx, files["Nas/a.mkv"].ID); !strings.Contains(fmt.Sprint(err), "does not allow replacing") {
		t.Errorf("got %v, want nothing written to a read-only folder", err)
	}
	d.allow(true)
	check(d.UndoReplacement(ctx, files["Nas/a.mkv"].ID))
	var undoing sync.WaitGroup
	answers := make([]error, 8)
	for i := range answers {
		undoing.Go(func() { answers[i] = d.UndoReplacement(ctx, files["Up/b.mkv"].ID) })
	}
	undoing.Wait()
	if !slices.Contains(answers, nil) || strings.Count(fmt.Sprint(answers), "no original") != len(answers)-1 {
		t.Errorf("got %v for requests at the same time, want one accepted and the others refused", answers)
	}
	undone, _ := d.space("/", map[string]string{"Nas/a.avi": "stays restored", "Nas/cut.mkv": "damaged", "Up/b.mp4": "stays restored"})
	if undone.Saved != 0 || !bytes.Equal(must(os.ReadFile(d.at("a.avi"))), served) || !bytes.Equal(d.get("/media/"+files["Up/b.mkv"].ID), uploaded) {
		t.Errorf("got %+v, want both originals back", undone)
	}
	if err := d.UndoReplacement(ctx, files["Up/b.mkv"].ID); !strings.Contains(fmt.Sprint(err), "no original") {
		t.Errorf("got %v, want a second undo refused", err)
	}
}

// changeUnseen overwrites the start of a file as a failing disk would: its size and time stay, and no watcher of its folder is told.
func changeUnseen(t *testing.T, path string, data []byte) {
	t.Helper()
	info, link := must(os.Stat(path)), filepath.Join(t.TempDir(), "link")
	check(os.Link(path, link))
	file := must(os.OpenFile(link, os.O_WRONLY, 0))
	must(file.Write(data))
	check(errors.Join(file.Close(), os.Chtimes(link, info.ModTime(), info.ModTime()), os.Remove(link)))
}
