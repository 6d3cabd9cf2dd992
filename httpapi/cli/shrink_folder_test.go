package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"malla/blobs/retry"
	"malla/httpapi/api"
	"malla/httpapi/cli/exit"
	"malla/httpapi/cli/shrink"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/mount"
	"malla/node/nodetest/suite"
	"malla/node/originals"
)

var longAgo = time.Date(1999, 1, 2, 3, 4, 6, 0, time.UTC)

const wasteful = "-c:v libx264 -preset ultrafast -qp 1 -g 1"

// film writes a second of video with a tone.
func (r *transcodeRig) film(name, args string) {
	r.t.Helper()
	made := ffmpegtest.Make(r.t, "film"+strings.ToLower(filepath.Ext(name)),
		strings.Fields("-f lavfi -i testsrc2=s=128x96:r=10:d=1 -f lavfi -i sine=d=1 -b:a 32k "+args)...)
	r.old(name, mediatest.Read(r.t, made))
}

// old writes a file that nobody has touched for years.
func (r *transcodeRig) old(name string, data []byte) {
	r.t.Helper()
	lays(r.t, r.at(name), data)
	if err := os.Chtimes(r.at(name), longAgo, longAgo); err != nil {
		r.t.Fatal(err)
	}
}

// shrinks runs the command on the folder films. It returns the lines of --json by the name of the film, and the totals.
func (r *transcodeRig) shrinks(wantCode int, args ...string) (lines map[string]shrink.Result, total shrink.Summary) {
	r.t.Helper()
	out, said, code := r.run("", append([]string{"shrink", r.at("films"), "--json"}, args...)...)
	lines = map[string]shrink.Result{}
	for text := range strings.Lines(out) {
		var line shrink.Result
		if json.Unmarshal([]byte(text), &line) == nil && line.Path != "" {
			lines[filepath.Base(line.Path)] = line
		} else if err := json.Unmarshal([]byte(text), &total); err != nil {
			r.t.Fatal(err)
		}
	}
	if code != wantCode {
		r.t.Fatalf("shrink %v: got code %d, %s%s, want %d", args, code, out, said, wantCode)
	}
	return lines, total
}

// wantResults compares the reason, or else the status, of each film.
func wantResults(t *testing.T, lines map[string]shrink.Result, want map[string]string) {
	t.Helper()
	got := map[string]string{}
	for name, line := range lines {
		if got[name] = line.Status; line.Reason != "" {
			got[name] = line.Reason
		}
	}
	if !maps.Equal(got, want) {
		t.Errorf("got %+v, want %v", lines, want)
	}
}

func TestShrinkReplacesALibraryAndUndoesThat(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		const odd = "-i $(x) 'ü' 100%.MP4"
		r.film("films/A/"+odd, wasteful)
		r.film("films/A/Old.avi", "-c:v mpeg4 -q:v 1 -g 1 -c:a ac3")
		r.film("films/Lean.mkv", "-c:v libx264 -crf 40")
		for _, name := range []string{"Seeded.mkv", "Lean.avi", "Disc/BDMV/STREAM/1.m2ts", "Text.mkv"} {
			r.old("films/"+name, []byte("no film"))
		}
		if err := os.Link(r.at("films/Seeded.mkv"), r.at("seed")); err != nil {
			t.Fatal(err)
		}
		before := r.contents("films")
		want := map[string]string{
			odd: "shrunk", "Old.avi": "shrunk", "Lean.mkv": "small_saving",
			"Seeded.mkv": "hard_links", "Lean.avi": "name_taken", "1.m2ts": "part_of_disc", "Text.mkv": "damaged",
		}
		lines, total := r.shrinks(exit.Done)
		wantResults(t, lines, want)
		r.wantEmptyMesh()

		for name, newName := range map[string]string{odd: odd, "Old.avi": "Old.mkv"} {
			path := r.at("films/A/" + newName)
			video, _ := ffmpegtest.Probe(t, ffmpegtest.Runner(t), mediatest.Write(t, "a", mediatest.Read(t, path))).Video()
			info, err := os.Stat(path)
			if err != nil || video.Codec != "hevc" || !info.ModTime().Equal(longAgo) || info.Size() != lines[name].NewSize {
				t.Errorf("%s: got %v, %s and %v", newName, info, video.Codec, err)
			}
			if string(mediatest.Read(t, lines[name].Original)) != before["A/"+name] || lines[name].Score < 80 {
				t.Errorf("%s: the original is not kept, or there is no score: %+v", name, lines[name])
			}
		}
		if week := time.Until(total.KeptUntil); total.Kept != 2 || total.Saved <= 0 || week < 6*24*time.Hour || week > originals.DefaultKeep {
			t.Errorf("got the totals %+v", total)
		}
		if len(total.Nodes) == 0 {
			t.Errorf("got the totals %+v, want the nodes that have encoded", total)
		}

		delete(want, "Old.avi")
		want[odd], want["Old.mkv"] = "already_shrunk", "already_shrunk"
		jobs := r.jobs()
		lines, _ = r.shrinks(exit.Done)
		wantResults(t, lines, want)
		if err := os.RemoveAll(filepath.Join(r.env.ConfigDir, "shrunk")); err != nil { // as on another computer
			t.Fatal(err)
		}
		want["Lean.mkv"] = "condition"
		lines, _ = r.shrinks(exit.Done, "--codec", "hevc")
		if wantResults(t, lines, want); r.jobs() != jobs {
			t.Errorf("later runs have made %d jobs", r.jobs()-jobs)
		}

		newShell(t).ok("shrink", r.at("films/A/Old.avi"), "--undo")
		r.ok("shrink", r.at("films"), "--undo")
		if got := r.contents("films"); !maps.Equal(got, before) {
			t.Errorf("after undoing, there are %d files, want the %d originals", len(got), len(before))
		}
		if lines, _ = r.shrinks(exit.Done, "--codec", "h264"); lines[odd].Reason != "restored" {
			t.Errorf("got %+v for a restored film", lines[odd])
		}
		r.fails(exit.NotFound, "no originals are kept", "shrink", r.at("films"), "--undo")
	})
}

// filmWithTracks has Spanish, English and a commentary, and forced and other subtitles.
func (r *transcodeRig) filmWithTracks(name string) {
	text := mediatest.Write(r.t, "a.srt", []byte("1\n00:00:00,200 --> 00:00:00,600\nHello\n"))
	made := ffmpegtest.Make(r.t, "tracks.mkv", strings.Fields("-f lavfi -i testsrc2=s=128x96:r=10:d=1 -f lavfi -i sine=d=1 -i "+text+
		" -map 0 -map 1 -map 1 -map 1 -map 2 -map 2 -c:a ac3 -b:a 32k -c:s copy "+wasteful+
		" -metadata:s:a:0 language=spa -metadata:s:a:0 title=Latino -metadata:s:a:1 language=eng -metadata:s:a:2 language=eng"+
		" -disposition:a:2 comment -metadata:s:s language=eng -disposition:s:0 0 -disposition:s:1 forced")...)
	r.old(name, mediatest.Read(r.t, made))
}

var removingTracks = strings.Fields("--video-codec copy --audio-languages en --subtitle-languages none --drop-tracks commentary")

func TestShrinkRemovesOnlyTheNamedTracks(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.filmWithTracks("films/Film.mkv")
		r.film("films/French.mkv", wasteful+" -metadata:s:a language=fre")
		log, args := r.at("log"), removingTracks
		if runtime.GOOS != "windows" {
			hook := ffmpegtest.Script(t, "hook", "#!/bin/sh\n"+`echo "$MALLA_EVENT $# $MALLA_FILE $MALLA_ORIGINAL." >>`+log)
			args = append([]string{"--after", hook}, args...)
		}
		lines, total := r.shrinks(exit.Done, append(args, "--keep", "0")...)
		wantResults(t, lines, map[string]string{"Film.mkv": "shrunk", "French.mkv": "nothing_to_remove"})
		r.wantFiles("films", "Film.mkv", "French.mkv")

		s := ffmpegtest.Probe(t, ffmpegtest.Runner(t), r.at("films/Film.mkv")).Streams
		if len(s) != 3 || s[0].Codec != "h264" || s[0].Shrunk || s[1].Language != "eng" || s[1].Commentary || !s[2].Forced || total.Kept != 0 {
			t.Errorf("got the tracks %+v and %+v, want the video, English, and the forced subtitles", s, total)
		}
		if told, _ := os.ReadFile(log); runtime.GOOS != "windows" && string(told) != "shrunk 0 "+r.at("films/Film.mkv")+" .\n" {
			t.Errorf("the program was told %q", told)
		}
	})
}

func TestShrinkQueuesTheLargestSavingFirst(t *testing.T) {
	suite.Long(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		for i, name := range []string{"B.mkv", "C.mkv", "A.mkv"} {
			r.film("films/"+name, fmt.Sprintf("-vf loop=%d:10 %s", 4-2*i, wasteful))
		}
		r.shrinks(exit.Done, "--preset", "ultrafast")
		if newestFirst := regexp.MustCompile(`(?s)A\.mkv.*C\.mkv.*B\.mkv`); !newestFirst.MatchString(r.ok("jobs", "--json")) {
			t.Errorf("got the jobs %s, want B, C and A in that order", r.ok("jobs"))
		}
	})
}

func TestShrinkRecognisesItsResultsInEachFormat(t *testing.T) {
	suite.Long(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		for _, name := range []string{"a.mp4", "b.mov", "c.mkv"} {
			r.film("films/"+name, wasteful)
		}
		for _, want := range []string{"shrunk", "already_shrunk"} {
			lines, _ := r.shrinks(exit.Done, "--again", "--video-codec", "h264")
			wantResults(t, lines, map[string]string{"a.mp4": want, "b.mov": want, "c.mkv": want})
		}
	})
}

func TestShrinkLeavesAFilmThatChangesMeanwhile(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.filmWithTracks("films/Film.mkv")
		r.before("GET /temp-files/", func() {
			r.old("upgrade", []byte("a better version"))
			if err := os.Rename(r.at("upgrade"), r.at("films/Film.mkv")); err != nil {
				t.Error(err)
			}
		})
		lines, _ := r.shrinks(exit.Done, removingTracks...)
		wantResults(t, lines, map[string]string{"Film.mkv": "being_written"})
		if got := r.contents("films"); !maps.Equal(got, map[string]string{"Film.mkv": "a better version"}) {
			t.Errorf("the folder has %d files, want only the new film", len(got))
		}
		r.wantEmptyMesh()
	})
}

func TestShrinkSkipsADamagedFilm(t *testing.T) {
	suite.Long(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.film("whole.mkv", "-vf loop=3:10 "+wasteful)
		whole := mediatest.Read(t, r.at("whole.mkv"))
		r.old("films/Cut.mkv", whole[:len(whole)/2])
		lines, _ := r.shrinks(exit.Done, "--preset", "ultrafast")
		wantResults(t, lines, map[string]string{"Cut.mkv": "damaged"})
		r.wantFiles("films", "Cut.mkv")
	})
}

// replacedBefore lays out a film that was shrunk, and whose original is due.
func (r *transcodeRig) replacedBefore(name string) originals.Kept {
	r.old(name, []byte("the original of "+name))
	r.old("films/.part", []byte(name))
	source, err := originals.Look(r.at(name))
	if err != nil {
		r.t.Fatal(err)
	}
	k, err := originals.Replace(originals.Replacement{Source: source, Result: r.at("films/.part"), Name: filepath.Base(name), Keep: -time.Second})
	if err != nil {
		r.t.Fatal(err)
	}
	return k
}

func TestShrinkDeletesOnlyOriginalsWhoseResultExists(t *testing.T) {
	r := &transcodeRig{shell: newShell(t), dir: t.TempDir()}
	r.env.StartNode = func(context.Context, string) (TempNode, error) { return TempNode{}, errors.New("no film needs a node") }
	due, lonely := r.replacedBefore("films/Due.mkv"), r.replacedBefore("films/Gone.mkv")
	if err := os.Remove(lonely.ResultPath()); err != nil {
		t.Fatal(err)
	}
	lays(t, r.at("films/Ignored/.ignore"), nil)
	ignored := r.replacedBefore("films/Ignored/Film.mkv")
	young := []string{"--min-age", "30000"}
	if _, total := r.shrinks(exit.Done, append(young, "--dry-run")...); total.Kept != 3 {
		t.Errorf("a dry run gives %+v", total)
	}
	for _, args := range [][]string{young, {"--purge"}} {
		_, total := r.shrinks(exit.Done, args...)
		_, deleted := os.Stat(due.Path())
		if _, err := os.Stat(lonely.Path()); err != nil || deleted == nil || total.Held != 1 {
			t.Errorf("%v: got %+v, %v and %v, want only the original without a result to stay", args, total, err, deleted)
		}
	}
	r.shrinks(exit.Done, "--purge", "--force")
	r.wantFiles("films", "Due.mkv", "Ignored/.ignore", "Ignored/"+string(ignored.Result.Name))
}

func TestShrinkRefusesWhatWouldLoseSomething(t *testing.T) {
	r := &transcodeRig{shell: newShell(t), dir: t.TempDir()}
	r.env.StartNode = func(context.Context, string) (TempNode, error) { return TempNode{}, errors.New("no film needs a node") }
	r.old("films/.malla-originals/a/Film.mkv", []byte("film"))
	for args, want := range map[string]string{
		"--encoder-params fps=3": "fps is not accepted here; omit it",
		"--purpose phone":        "would lose something",
		"--purpose web":          "--video-codec, --crf, --target-ssim",
		"--purpose podcast":      "must be for video",
		"--purpose nonsense":     "--purpose: no such preset; choose save-space or av1",
		"--audio-languages none": "never loses its last audio track",
		"--video-codec copy":     "add --audio-languages",
		"--drop-tracks 2":        "--drop-tracks: must be commentary",
		"--drop-tracks a2":       "only for a single film",
		"--purge --min-age 3":    "no conditions",
		"--min-saving 0.2":       "whole percentage",
		"--keep 3m":              "days or hours",
		"--force":                "only with --purge",
		"--after no-such-thing":  "executable file",
	} {
		r.fails(exit.BadUsage, want, append([]string{"shrink", r.at("films")}, strings.Fields(args)...)...)
	}
	r.fails(exit.BadUsage, "among the kept originals", "shrink", r.at("films/.malla-originals/a"))
	r.fails(exit.NotFound, "has no films", "shrink", r.at("films"))
	r.fails(exit.NotFound, "no such file", "shrink", r.at("nothing"))
}

func TestShrinkDryRunChangesNothing(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := &transcodeRig{shell: newShell(t), dir: t.TempDir()}
	r.film("films/Fat.mkv", wasteful)
	r.film("films/Lean.mkv", "-c:v libx264 -crf 40")
	before := r.contents("films")
	out, said, code := r.run("", "shrink", r.at("films"), "--dry-run")
	withCard, _, _ := r.run("", "shrink", r.at("films/Fat.mkv"), "--dry-run", "--encoder", "hardware")
	if !strings.Contains(withCard, "kB to about") {
		t.Errorf("with a card: got %q, want the estimate of the processor", withCard)
	}
	for _, want := range []string{`Fat.mkv: \d+ kB to about \d+ kB`, `Lean.mkv: the result would probably have`, `Found 2 films`, `Would shrink 1 film`} {
		if !regexp.MustCompile(want).MatchString(out+said) || code != exit.Done || !maps.Equal(r.contents("films"), before) {
			t.Errorf("got code %d and\n%s%s\nwant %q", code, out, said, want)
		}
	}
}

func TestShrinkWatchesForNewFilms(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.filmWithTracks("films/First.mkv")
		r.filmWithTracks("Second.mkv")
		ctx, stop := context.WithCancel(t.Context())
		r.env.ctx = ctx
		r.hook = func(req *http.Request) {
			if req.Method != http.MethodDelete {
				return
			}
			_ = os.Rename(r.at("Second.mkv"), r.at("films/Second.mkv")) // once
			if kept, _, _ := originals.List(r.at("films")); len(kept) == 2 {
				stop()
			}
		}
		lines, _ := r.shrinks(exit.Interrupted, append([]string{"--watch", "--interval", "2s"}, removingTracks...)...)
		wantResults(t, lines, map[string]string{"First.mkv": "shrunk", "Second.mkv": "shrunk"})
	})
}

func TestShrinkLetsTheMachineSleepWhileItOnlyWatches(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.filmWithTracks("films/First.mkv")
		ctx, stop := context.WithTimeout(t.Context(), time.Hour)
		defer stop()
		var shrunkBeforeRest []originals.Kept
		r.env.ctx, r.env.StayAwake = ctx, func(ctx context.Context, busy func() bool) error {
			for busy() && retry.Sleep(ctx, time.Second) {
			}
			if ctx.Err() == nil {
				shrunkBeforeRest, _, _ = originals.List(r.at("films"))
			}
			stop()
			return ctx.Err()
		}
		r.shrinks(exit.Interrupted, append([]string{"--watch"}, removingTracks...)...)
		if len(shrunkBeforeRest) != 1 {
			t.Errorf("got %d films shrunk when the machine might sleep, want 1", len(shrunkBeforeRest))
		}
	})
}

func TestShrinkShowsAWayForwardOnAFullDisk(t *testing.T) {
	suite.Long(t)
	disk := mount.Temp(t, "-t", "tmpfs", "-o", "size=1m", "tmpfs")
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.dir = disk
		r.filmWithTracks("films/A.mkv")
		r.filmWithTracks("films/B.mkv")
		r.old("other", make([]byte, 1<<20-len(r.contents("films")["A.mkv"])*7/2))
		r.fails(exit.Failed, "--keep 0", append([]string{"shrink", r.at("films")}, removingTracks...)...)
		r.shrinks(exit.Done, "--purge")
		lines, _ := r.shrinks(exit.Done, removingTracks...)
		wantResults(t, lines, map[string]string{"A.mkv": "nothing_to_remove", "B.mkv": "shrunk"})
	})
}

func TestShrinkRequestNeedsValidTerms(t *testing.T) {
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		client := &api.Client{Base: r.mesh.Node(0).URL(), HTTP: r.env.HTTP}
		if _, err := client.Login(t.Context(), "ana", "correct horse"); err != nil {
			t.Fatal(err)
		}
		for field, ask := range map[string]api.ConvertRequest{
			"replace":                    {Purpose: "save-space", Replace: &api.Replace{}},
			"replace.min_saving_percent": {Purpose: "save-space", Temporary: true, Replace: &api.Replace{MinSaving: new(100)}},
			"purpose":                    {Purpose: "phone", Temporary: true, Replace: &api.Replace{}},
		} {
			if problem, ok := errors.AsType[*api.Problem](client.CheckConversion(t.Context(), ask)); !ok || problem.Field != field {
				t.Errorf("got %v, want an error about %s", problem, field)
			}
		}
	})
}
