package cli

import (
	"encoding/json"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"malla/httpapi/cli/exit"
	"malla/httpapi/cli/transcode"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// writeCutFilms writes in/whole.mkv, and its first half as in/short.mkv.
func (r *transcodeRig) writeCutFilms() {
	r.makeMedia("in/whole.mkv", "-f lavfi -i testsrc2=s=160x120:r=25:d=6 -preset ultrafast -g 25")
	whole := r.contents("in")["whole.mkv"]
	lays(r.t, r.at("in/short.mkv"), []byte(whole[:len(whole)/2]))
}

// transcodeLines runs malla transcode --json, and returns the line of each source and the totals.
func (r *transcodeRig) transcodeLines(wantCode int, args ...string) (bySource map[string]transcode.Result, total transcode.Summary) {
	r.t.Helper()
	out, said, code := r.run("", append([]string{"transcode", "--json"}, args...)...)
	lines := strings.Split(strings.TrimSpace(out), "\n")
	if err := json.Unmarshal([]byte(lines[len(lines)-1]), &total); err != nil || code != wantCode {
		r.t.Fatalf("got the exit code %d, %s, %s, want %d and the totals", code, out, said, wantCode)
	}
	bySource = map[string]transcode.Result{}
	for _, line := range lines[:len(lines)-1] {
		var result transcode.Result
		if err := json.Unmarshal([]byte(line), &result); err != nil {
			r.t.Fatal(err)
		}
		bySource[result.Source] = result
	}
	return bySource, total
}

func TestIncompleteResultsEndAFolderInEveryRun(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.writeCutFilms()
		short, args := r.at("in/short.mkv"), []string{r.at("in"), r.at("out"), "--format", "mp4"}
		for _, totals := range []string{"Converted 2 files", "Already finished: 2 files"} {
			_, said, code := r.run("", append([]string{"transcode"}, args...)...)
			_, end, _ := strings.Cut(said, totals)
			_, list, _ := strings.Cut(end, "Incomplete: 1 file. Keep its original.\n  "+short+": ")
			if code != exit.Done || !strings.Contains(list, "damaged") || strings.Count(said, strings.TrimSpace(list)) != 1 {
				t.Errorf("got %d, %q, want 0, %q and then the flaw of short.mkv, once", code, said, totals)
			}
		}

		results, total := r.transcodeLines(exit.Done, args...)
		if got := results[short]; got.Status != "skipped" || !got.Incomplete || len(got.Flaws) == 0 || len(got.FlawNotes) == 0 {
			t.Errorf("got %+v, want it skipped, with its flaws", got)
		}
		if total.Skipped != 2 || total.Incomplete != 1 || len(total.Listed) != 1 || total.Listed[0].Source != short {
			t.Errorf("got %+v, want 2 skipped, and short.mkv as incomplete", total)
		}

		results, total = r.transcodeLines(exit.Failed, append(args, "--strict")...)
		if got := results[short]; got.Status != "failed" || !got.Incomplete || total.Skipped != 1 || total.Failed != 1 || total.Incomplete != 1 {
			t.Errorf("with --strict: got %+v and %+v, want only short.mkv failed", got, total)
		}
		r.wantFiles("out", "short.mp4", "whole.mp4")
	})
}

func TestIncompleteResultIsNotSavedWithStrict(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.writeCutFilms()
		lays(t, r.at("out/a.mp4"), []byte("mine"))
		command := []string{"transcode", r.at("in/short.mkv"), r.at("out/a.mp4"), "--overwrite"}
		for range 2 {
			r.fails(exit.Failed, "incomplete, so it was not saved", append(command, "--strict")...)
		}
		if got := r.contents("out"); len(got) != 1 || got["a.mp4"] != "mine" || r.jobs() != 1 {
			t.Errorf("got %d files after %d jobs, want the earlier file unchanged, and one job", len(got), r.jobs())
		}
		r.wantEmptyMesh()

		lays(t, r.at("in/short.mkv"), []byte(r.contents("in")["whole.mkv"]))
		r.ok(append(command, "--strict")...)
	})
}

func TestIncompleteResultOfAnOlderReleaseDoesNotPassStrict(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.writeCutFilms()
		args := []string{r.at("in"), r.at("out"), "--format", "mp4"}
		r.transcodeLines(exit.Done, args...)
		records, _ := filepath.Glob(filepath.Join(r.env.ConfigDir, "transcoded", "*"))
		for _, name := range records {
			lays(t, name, regexp.MustCompile(`,"checked":true|,"flaw\w+":\[.*?\]`).ReplaceAll(mediatest.Read(t, name), nil))
		}

		for _, want := range []string{"converted", "skipped"} {
			results, _ := r.transcodeLines(exit.Failed, append(args, "--strict")...)
			if short, whole := results[r.at("in/short.mkv")], results[r.at("in/whole.mkv")]; short.Status != "failed" || whole.Status != want {
				t.Errorf("got short.mkv %s and whole.mkv %s, want them failed and %s", short.Status, whole.Status, want)
			}
		}
		r.wantFiles("out", "short.mp4", "whole.mp4")

		results, _ := r.transcodeLines(exit.Done, args...)
		if short := results[r.at("in/short.mkv")]; len(short.Flaws) == 0 {
			t.Errorf("without --strict: got %+v, want the flaws that --strict has found", short)
		}
	})
}

func TestIncompleteResultsOfConvertAndWait(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.writeCutFilms()
		r.ok("put", r.at("in/short.mkv"), r.at("in/whole.mkv"))
		command := []string{"convert", "short.mkv", "whole.mkv", "mp4", "--idempotency-key", "once"}
		r.fails(ExitUsage, "add --wait", append(command, "--strict")...)
		out, said, code := r.run("", append(command, "--wait")...)
		if code != exit.Done || out != "short_converted.mp4\nwhole_converted.mp4\n" || !strings.Contains(said, "Keep its original.\n  short.mkv: ") {
			t.Errorf("got %d, %q, %q, want both results, and short.mkv as incomplete", code, out, said)
		}

		jobs := strings.Fields(r.ok(command...))
		for _, strict := range [][]string{append(command, "--wait", "--strict"), append([]string{"wait", "--strict"}, jobs...)} {
			out, said, code := r.run("", strict...)
			if code != exit.Failed || out != "whole_converted.mp4\n" || !strings.Contains(said, "short.mkv: the result is incomplete") {
				t.Errorf("%v: got %d, %q, %q, want a failure for short.mkv only", strict, code, out, said)
			}
		}
	})
}
