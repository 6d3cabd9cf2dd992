package cli

import (
	"archive/zip"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"malla/httpapi/cli/exit"
	"malla/node/nodetest/suite"
)

// writeClip writes a film whose ladder takes little time.
func (r *transcodeRig) writeClip(name string) {
	r.makeMedia(name, "-f lavfi -i testsrc2=s=426x240:r=5:d=1 -f lavfi -i sine=d=1 -c:v mpeg4 -c:a mp2")
}

// toLadder returns the arguments of malla transcode for a ladder.
func (r *transcodeRig) toLadder(from, to, rungs string, flags ...string) []string {
	return append([]string{"transcode", r.at(from), r.dir + "/" + to, "--format", "hls", "--preset", "ultrafast", "--ladder", rungs}, flags...)
}

func (r *transcodeRig) wantSaid(text string, args ...string) {
	r.t.Helper()
	r.fails(0, text, args...)
}

func TestTranscodeLadderBecomesAFolder(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.writeClip("film.mkv")
		two, one := r.toLadder("film.mkv", "site/film/", "240p,144p"), r.toLadder("film.mkv", "site/film", "144p", "--overwrite")
		r.interrupt(r.shell, "GET /temp-files/", two...)
		if _, err := os.Lstat(r.at("site/film")); err == nil {
			t.Fatal("an interrupted command has left a folder")
		}
		r.wantSaid("Master playlist: "+r.at("site/film/master.m3u8"), two...)
		made := r.contents("site")
		if made["film/240p/1.m4s"] == "" || made["film/144p/1.m4s"] == "" || r.jobs() != 1 {
			t.Fatalf("got %d files from %d jobs, want both rungs from one", len(made), r.jobs())
		}
		if beside, _ := os.ReadDir(r.at("site")); len(beside) != 1 {
			t.Errorf("got %v, want only the ladder", beside)
		}

		lays(t, r.at("site/film/index.html"), []byte("mine"))
		r.wantSaid("Already finished", two...)
		r.fails(exit.Failed, "index.html is not part of the ladder", one...)
		r.fails(exit.Failed, "a folder of its own", r.toLadder("film.mkv", "site", "144p", "--overwrite")...)
		r.fails(exit.Failed, "holds the source", r.toLadder("film.mkv", "", "144p", "--overwrite")...)
		r.fails(exit.Failed, "is not a folder", r.toLadder("film.mkv", "site/film/index.html", "144p", "--overwrite")...)
		r.fails(exit.BadUsage, "name that folder", r.toLadder("film.mkv", "site/master.m3u8", "144p")...)
		os.Remove(r.at("site/film/index.html"))
		r.fails(exit.Failed, "add --overwrite", r.toLadder("film.mkv", "site/film", "144p")...)

		lays(t, r.at("site/film/subtitles-1/captions.vtt"), []byte("WEBVTT\n\n00:00.000 --> 00:01.000\nBonjour\n"))
		lays(t, r.at("site/film/master.m3u8"), []byte(made["film/master.m3u8"]+`#EXT-X-MEDIA:TYPE=SUBTITLES,URI="subtitles-1/index.m3u8"`))
		r.fails(exit.Failed, "subtitles-1 is not part of the ladder", one...)
		r.fails(exit.Failed, "holds a subtitle file", append(one, "--subtitle-file", r.at("site/film/subtitles-1/captions.vtt"))...)
		os.RemoveAll(r.at("site/film/subtitles-1"))
		lays(t, r.at("site/film/master.m3u8"), []byte(made["film/master.m3u8"]))

		r.before("GET /temp-files/", func() { lays(t, r.at("site/film/late.html"), []byte("mine")) })
		r.fails(exit.Failed, "written it meanwhile", one...)
		if err := os.Remove(r.at("site/film/late.html")); err != nil || !maps.Equal(r.contents("site"), made) {
			t.Fatalf("a refused command has changed the folder: %v", err)
		}
		r.ok(one...)
		if now := r.contents("site"); now["film/144p/1.m4s"] == "" || now["film/240p/1.m4s"] != "" || r.jobs() != 2 {
			t.Errorf("got %d files from %d jobs, want only the new rung, from a second job", len(now), r.jobs())
		}
		r.wantEmptyMesh()
	})
}

func TestTranscodeLaddersOfAFolder(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.writeClip("films/2020/a.mkv")
		r.fails(exit.BadUsage, "only one film", r.toLadder("films", "all.zip", "144p")...)
		if got := r.ok(r.toLadder("films", "films", "144p")...); got != r.at("films/2020/a")+"\n" {
			t.Errorf("got %q, want the folder beside the film", got)
		}
		r.wantSaid("part of a ladder", r.toLadder("films", "films", "144p")...)
		r.fails(exit.Failed, "may be the only copy", r.toLadder("films", "films", "240p", "--overwrite")...)

		r.ok("transcode", r.at("films/2020/a.mkv"), r.at("a.zip"), "--preset", "ultrafast", "--ladder", "144p")
		archive, err := zip.OpenReader(r.at("a.zip"))
		if err != nil {
			t.Fatal(err)
		}
		defer archive.Close()
		var names []string
		for _, entry := range archive.File {
			names = append(names, entry.Name)
		}
		r.wantFiles("films/2020/a", names...)

		r.writeClip("films/2020.mkv")
		r.fails(exit.Failed, "inside each other", r.toLadder("films", "site", "144p", "--dry-run")...)
	})
}

func TestLadderInTheLibrary(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		const name = "film_converted.hls.zip"
		r.writeClip("film.mkv")
		r.ok("put", r.at("film.mkv"))
		convert := []string{"convert", "film.mkv", "--format", "hls", "--preset", "ultrafast", "--ladder", "144p", "--wait"}
		if got := r.ok(convert...); !strings.Contains(got, name) {
			t.Fatalf("got %q, want %s", got, name)
		}
		r.ok("get", name, "--dir", r.at("got"))
		archive, err := zip.OpenReader(filepath.Join(r.at("got"), name))
		if err != nil {
			t.Fatal(err)
		}
		archive.Close()

		r.fails(exit.Failed, "is a video for a web site", "convert", name, "--format", "mp4")
		if got := r.ok("ls"); strings.Contains(got, name) {
			t.Errorf("got %s, want only media", got)
		}
		r.ok("rm", name, "--yes")
		r.ok("trash", "restore", name)
		r.ok("mv", name, "site/")
		if got := r.ok("ls", "site/"); !strings.Contains(got, name) {
			t.Errorf("got %s, want the ladder in its folder", got)
		}
	})
}
