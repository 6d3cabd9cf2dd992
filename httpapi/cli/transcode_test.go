package cli

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"malla/httpapi/api"
	"malla/httpapi/cli/exit"
	"malla/httpapi/cli/local"
	"malla/node"
	"malla/node/nodetest"
	"malla/node/nodetest/mount"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// A transcodeRig is a user with a mesh and a folder. It sees the requests of their commands.
type transcodeRig struct {
	*shell
	mesh     *nodetest.Mesh
	dir      string
	network  http.RoundTripper
	uploaded atomic.Int64 // bytes
	hook     func(*http.Request)
	refuse   func(request string) int // returns a status to answer with, or 0; may be nil
}

func withTranscodeRig(t *testing.T, nodes int, test func(*testing.T, *transcodeRig), changes ...func(int, *node.Config)) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) { test(t, newTranscodeRig(t, nodes, changes...)) })
}

func newTranscodeRig(t *testing.T, nodes int, changes ...func(int, *node.Config)) *transcodeRig {
	r := &transcodeRig{mesh: nodetest.New(t, nodes, changes...), dir: t.TempDir(), hook: func(*http.Request) {}}
	r.shell = signUpAt(t, r.mesh.Node(0).URL())
	r.network, r.env.HTTP = cmp.Or(simnet.Client(t).Transport, http.DefaultTransport), &http.Client{Transport: r}
	return r
}

func (r *transcodeRig) RoundTrip(req *http.Request) (*http.Response, error) {
	if r.hook(req); strings.HasPrefix(req.URL.Path, api.FilesPath) {
		r.uploaded.Add(req.ContentLength)
	}
	if r.refuse != nil {
		if status := r.refuse(req.Method + " " + req.URL.Path); status != 0 {
			return &http.Response{StatusCode: status, Header: http.Header{}, Body: http.NoBody, Request: req}, nil
		}
	}
	return r.network.RoundTrip(req)
}

// before calls do before the next request that starts with a text such as "GET /jobs/".
func (r *transcodeRig) before(request string, do func()) {
	once := sync.OnceFunc(do)
	r.hook = func(req *http.Request) {
		if strings.HasPrefix(req.Method+" "+req.URL.Path, request) {
			once()
		}
	}
}

// interrupt runs a command, and presses Ctrl-C before a request.
func (r *transcodeRig) interrupt(s *shell, request string, args ...string) {
	r.t.Helper()
	ctx, cancel := context.WithCancel(r.t.Context())
	r.before(request, cancel)
	s.env.ctx = ctx
	s.fails(exit.Interrupted, "To resume", args...)
	s.env.ctx = r.t.Context()
}

func (r *transcodeRig) at(name string) string { return filepath.Join(r.dir, name) }

// songs writes a different short song under each name.
func (r *transcodeRig) songs(names ...string) {
	for i, name := range names {
		lays(r.t, r.at(name), tone(0.3, float64(300+10*i)))
	}
}

func (r *transcodeRig) contents(folder string) map[string]string {
	r.t.Helper()
	all := map[string]string{}
	if err := filepath.WalkDir(r.at(folder), func(path string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() {
			return err
		}
		data, err := os.ReadFile(path)
		all[filepath.ToSlash(path[len(r.at(folder))+1:])] = string(data)
		return err
	}); err != nil {
		r.t.Fatal(err)
	}
	return all
}

func (r *transcodeRig) wantFiles(folder string, want ...string) {
	r.t.Helper()
	if got := slices.Sorted(maps.Keys(r.contents(folder))); !slices.Equal(got, slices.Sorted(slices.Values(want))) {
		r.t.Errorf("%s has %q, want %q", folder, got, want)
	}
}

func (r *transcodeRig) wantEmptyMesh() {
	r.t.Helper()
	var used api.Usage
	if out := r.ok("usage", "--json"); json.Unmarshal([]byte(out), &used) != nil || used.Bytes.Used+used.Jobs.Used+used.Uploads.Used != 0 {
		r.t.Errorf("the mesh still has something: %s", out)
	}
}

func (r *transcodeRig) jobs() int { return strings.Count(r.ok("jobs", "--json"), `"input_file"`) }

func TestTranscodeMirrorsAFolder(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		odd := "-i $(x) 'ü'\n%s\x1b"
		if runtime.GOOS == "linux" {
			odd += "\xe9"
		}
		long := strings.Repeat("é", 125)
		r.songs("in/A/"+odd+".wav", "in/"+long+".wav", "in/twice.aiff", "in/twice.wav")
		lays(t, r.at("in/A/bad.mp3"), []byte("no sound"))
		lays(t, r.at("in/cover.jpg"), []byte("picture"))
		sources := r.contents("in")
		for _, summary := range []string{"Converted 3 files", "Already finished: 3 files"} {
			out, said, code := r.run("", "transcode", r.at("in"), r.at("out"), "--format", "flac")
			for _, want := range []string{summary, "bad.mp3: ", "twice.wav: another source also becomes", "2 of 5 files failed", "not audio or video (1)"} {
				if code != exit.Failed || !strings.Contains(said, want) || strings.Contains(out+said, "\x1b") {
					t.Errorf("got %d, %q, want %q", code, said, want)
				}
			}
		}
		r.wantFiles("out", "A/"+odd+".flac", long+".flac", "twice.flac")
		if !strings.HasPrefix(r.contents("out")["twice.flac"], "fLaC") || !maps.Equal(sources, r.contents("in")) || r.jobs() != 3 {
			t.Errorf("wrong result, changed sources, or not 3 jobs but %d", r.jobs())
		}
		r.wantEmptyMesh()
	})
}

func TestTranscodeOverwritesOnlyOnRequest(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.songs("a.wav", "a.mp3")
		command := []string{"transcode", r.at("a.wav"), r.at("a.mp3")}
		r.fails(exit.Failed, "exists: add --overwrite", command...)
		if err := os.Chmod(r.at("a.mp3"), 0o600); err != nil {
			t.Fatal(err)
		}
		r.ok(append(command, "--overwrite")...)
		if info, err := os.Stat(r.at("a.mp3")); err != nil || info.Mode().Perm() != 0o600 && runtime.GOOS != "windows" {
			t.Errorf("got %v, %v, want a private file", info, err)
		}
		r.songs("a.wav") // the same content
		if out, want := r.ok(append(command, "--overwrite", "--json")...), `"status":"skipped"`; !strings.Contains(out, want) {
			t.Errorf("the second run: %s, want %q in it", out, want)
		}
		r.fails(exit.Failed, "other options", append(command, "--bitrate", "64k")...)
		lays(t, r.at("a.wav"), tone(0.3, 999)) // with the same size and time
		r.fails(exit.Failed, "another source", command...)

		r.before("GET /temp-files/", func() { lays(t, r.at("b.mp3"), []byte("mine")) })
		r.fails(exit.Failed, "written it meanwhile", "transcode", r.at("a.wav"), r.at("b.mp3"))
		if r.wantFiles(".", "a.wav", "a.mp3", "b.mp3"); r.contents(".")["b.mp3"] != "mine" {
			t.Error("b.mp3 was replaced")
		}
	})
}

func TestTranscodeNeverChangesASource(t *testing.T) {
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.songs("in/a.wav", "in/a.flac", "in/sub/a.flac", "far/x.flac", "links/x.aiff", "top/b.flac")
		for link, target := range map[string]string{"alias": "in", "top/album": "../in", "links/y.wav": "../far/x.flac", "same.wav": "in/a.wav"} {
			if err := os.Symlink(target, r.at(link)); err != nil {
				t.Fatal(err)
			}
		}
		sources := r.contents(".")
		for _, c := range [][3]string{
			{"in/a.wav", "in/a.wav", "wav"}, {"in/a.wav", "alias", "wav"}, {"same.wav", "in/a.wav", "wav"},
			{"in", "alias", "flac"}, {"in", "in/sub", "flac"}, {"links", "far", "flac"}, {"top", "top", "flac"},
		} {
			r.fails(exit.Failed, "among the sources", "transcode", r.at(c[0]), r.at(c[1]), "-f", c[2], "--overwrite")
		}
		now := r.contents(".")
		if delete(now, "far/y.flac"); !maps.Equal(sources, now) {
			t.Errorf("the files have changed: %q", slices.Sorted(maps.Keys(now)))
		}
	})
}

func TestTranscodeNoticesDestinationsThatALinkJoins(t *testing.T) {
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.songs("in/x/a.wav", "in/y/a.wav", "out/x/b.wav")
		if err := os.Symlink("x", r.at("out/y")); err != nil {
			t.Fatal(err)
		}
		r.fails(exit.Failed, "another source also becomes", "transcode", r.at("in"), r.at("out"), "-f", "flac", "--overwrite")
	})
}

func TestTranscodeIntoTheSourceFolder(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.songs("one/a.wav", "two/a.wav")
		for range 2 {
			r.ok("transcode", r.at("one"), r.at("one/small"), "-f", "wav")
			r.ok("transcode", r.at("two"), r.at("two"), "-f", "flac")
		}
		r.fails(exit.Failed, "move or delete it", "transcode", r.at("two"), r.at("two"), "-f", "flac", "--channels", "2", "--overwrite")
		r.wantFiles(".", "one/a.wav", "one/small/a.wav", "two/a.wav", "two/a.flac")
	})
}

func TestTranscodeMakesNoCopiesOfCopies(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.songs("a.wav")
		for _, c := range [][2]string{{".", "flac"}, {"Phone", "wav"}, {"Car", "wav"}, {"Phone", "wav"}} {
			r.ok("transcode", r.dir, r.at(c[0]), "-f", c[1])
		}
		r.wantFiles(".", "a.wav", "a.flac", "Phone/a.wav", "Car/a.wav")
	})
}

func TestTranscodeConvertsACopyWhoseOriginalIsNoSource(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.songs("in/.raw/a.wav", "in/new/b.wav")
		r.ok("transcode", r.at("in/.raw"), r.at("in/album"), "-f", "flac")
		r.ok("transcode", r.at("in/new"), r.at("in/album"), "-f", "flac")
		lays(t, r.at("in/new/b.wav"), tone(0.2, 999))
		r.ok("transcode", r.at("in"), r.at("out"), "-f", "wav")
		r.wantFiles("out", "album/a.wav", "album/b.wav", "new/b.wav")
	})
}

func TestTranscodeKeepsAResultThatBecameTheOriginal(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.songs("a.wav")
		r.ok("transcode", r.dir, r.dir, "-f", "flac")
		if err := os.Remove(r.at("a.wav")); err != nil {
			t.Fatal(err)
		}
		r.ok("transcode", r.dir, r.dir, "-f", "flac") // nothing to do
		r.ok("transcode", r.at("a.flac"), r.at("a.wav"), "--to", "0.1")
		before := r.contents(".")
		if r.fails(exit.Failed, "only copy", "transcode", r.dir, r.dir, "-f", "flac", "--overwrite"); !maps.Equal(before, r.contents(".")) {
			t.Error("a.flac was replaced")
		}
	})
}

func TestTranscodeRefusesMistakesBeforeTheUpload(t *testing.T) {
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.songs("a.wav")
		for args, want := range map[string]string{
			"b.xyz": "cannot write .xyz", "b": "add --format", "b.mp3 -f flac": "does not fit", "b -f xyz": "--format", "b -p xyz": "--purpose",
			"new/b.mp3 --bitrate loud": "bitrate",
		} {
			words := strings.Fields(args)
			r.fails(ExitUsage, want, append([]string{"transcode", r.at("a.wav"), r.at(words[0])}, words[1:]...)...)
		}
		r.fails(exit.NotFound, "no such file", "transcode", r.at("none.wav"), r.at("b.mp3"))
		r.fails(ExitUsage, "choose a folder", "transcode", r.dir, r.at("a.wav"))
		r.fails(exit.Failed, "cannot write to", "transcode", r.at("a.wav"), r.at("a.wav/b.mp3"))
		if r.wantFiles(".", "a.wav"); r.uploaded.Load() != 0 {
			t.Error("the file was uploaded")
		}
	})
}

func TestTranscodeNoticesAChangedSource(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		for _, c := range []struct {
			request       string
			before, after float64 // seconds
		}{{"POST /files/", 1, 0.5}, {"PATCH /files/", 600, 1}, {"GET /jobs/", 1, 2}, {"GET /temp-files/", 1, 1}} {
			lays(t, r.at("a.wav"), tone(c.before, 440))
			r.before(c.request, func() { lays(t, r.at("a.wav"), tone(c.after, 220)) })
			r.fails(exit.Failed, "changed during the conversion", "transcode", r.at("a.wav"), r.at("a.flac"))
			r.wantFiles(".", "a.wav")
			r.wantEmptyMesh()
		}
	})
}

func TestTranscodeResumes(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.songs("a.wav")
		for _, request := range []string{"GET /jobs/", "GET /temp-files/"} {
			r.interrupt(r.shell, request, "transcode", r.at("a.wav"), r.at("a.flac"))
			r.wantFiles(".", "a.wav")
		}
		if out := r.ok("ls", "-1") + r.ok("trash"); strings.Contains(out, "a.wav") || strings.Contains(out, ".flac") {
			t.Errorf("the library or the trash has %q", out)
		}
		lays(t, r.at(".malla-"+local.ShortHash("a.flac")+".part"), []byte("left by a crash"))
		r.ok("transcode", r.at("a.wav"), r.at("a.flac"))
		if got, want := r.uploaded.Load(), int64(len(tone(0.3, 0))); got != want || r.jobs() != 1 {
			t.Errorf("uploaded %d bytes for %d jobs, want %d for one", got, r.jobs(), want)
		}
		r.wantFiles(".", "a.wav", "a.flac")
		r.wantEmptyMesh()
	})
}

func TestTranscodeLeavesNothingThatCannotBeDeleted(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.songs("a.wav")
		r.interrupt(r.shell, "GET /temp-files/", "transcode", r.at("a.wav"), r.at("a.flac"))
		if out, want := r.ok("usage"), "--delete-temporary"; !strings.Contains(out, want) {
			t.Errorf("got %s, want %q in it", out, want)
		}
		r.ok("usage", "--delete-temporary")
		r.wantEmptyMesh()
	})
}

func TestTranscodeUsesAFileOfTheLibrary(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.songs("Artist/Album/01 a.wav")
		r.ok("transcode", r.at("Artist"), r.at("first"), "-f", "flac")
		r.ok("put", r.at("Artist"))
		library := r.ok("ls", "-1")
		r.uploaded.Store(0)
		r.ok("transcode", r.at("Artist"), r.at("second"), "-f", "flac")
		if same := maps.Equal(r.contents("first"), r.contents("second")); !same || r.uploaded.Load() != 0 || r.ok("ls", "-1") != library {
			t.Errorf("same result: %t, uploaded: %d, library: %q", same, r.uploaded.Load(), r.ok("ls", "-1"))
		}
	})
}

func TestTranscodeOntoAFullDisk(t *testing.T) {
	suite.Slow(t)
	disk := mount.Temp(t, "-t", "tmpfs", "-o", "size=64k", "tmpfs")
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		source := nodetest.File(t, "a.wav", tone(2, 440))
		r.dir = disk
		lays(t, r.at("b.wav"), []byte("old"))
		lays(t, r.at("filler"), bytes.Repeat([]byte{1}, 48<<10))
		r.fails(exit.Failed, "no space left", "transcode", source, r.at("b.wav"), "--overwrite")
		if r.wantFiles(".", "b.wav", "filler"); r.contents(".")["b.wav"] != "old" {
			t.Error("the old file is lost")
		}
		lays(t, r.at("filler"), nil)
		r.ok("transcode", source, r.at("b.wav"), "--overwrite")
		if r.wantEmptyMesh(); r.jobs() != 1 {
			t.Errorf("it was converted %d times, want 1", r.jobs())
		}
	})
}

func TestTranscodeAFolderThatExceedsTheQuota(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		nd := r.mesh.Node(0)
		nd.Set(nd.Admin(), map[string]any{"limit_bytes": 16000, "limit_jobs": 3})
		r.songs("in/1.wav", "in/2.wav", "in/3.wav", "in/4.wav", "in/5.wav")
		r.ok("transcode", r.at("in"), r.at("out"), "-f", "wav", "--channels", "2")
		r.wantFiles("out", "1.wav", "2.wav", "3.wav", "4.wav", "5.wav")
		r.wantEmptyMesh()
	})
}

func TestTranscodeOutlivesItsNode(t *testing.T) {
	suite.Slow(t)
	for _, request := range []string{"PATCH /files/", "GET /jobs/", "GET /temp-files/", "DELETE /temp-files/"} {
		t.Run(request, func(t *testing.T) {
			withTranscodeRig(t, 3, func(t *testing.T, r *transcodeRig) {
				lays(t, r.at("a.wav"), tone(600, 440))
				var killed atomic.Bool
				r.hook = func(req *http.Request) {
					if strings.HasPrefix(req.Method+" "+req.URL.Path, request) && !killed.Swap(true) {
						r.mesh.Node(0).Kill()
					}
				}
				r.ok("transcode", r.at("a.wav"), r.at("a.flac"))
				r.wantFiles(".", "a.wav", "a.flac")
				r.wantEmptyMesh()
			})
		})
	}
}

func TestTranscodeFreesTheDisksButKeepsTheLibrary(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 3, func(t *testing.T, r *transcodeRig) {
		chunks := func() (n int) {
			for i := range r.mesh.Len() {
				found, _ := filepath.Glob(filepath.Join(r.mesh.Node(i).Data(), "blobs/chunks/*/*"))
				n += len(found)
			}
			return n
		}
		r.songs("in/1.wav", "in/2.wav", "in/3.wav")
		lays(t, r.at("in/long.wav"), tone(600, 440))
		r.ok("transcode", r.at("in"), r.at("out"), "-f", "flac")
		time.Sleep(20 * time.Second) // simulated
		const distinct = 17          // eight manifests, and a chunk more for the long song
		if n := chunks(); n < 2*distinct || n >= 3*distinct {
			t.Errorf("%d copies of %d chunks, want n at least %v and n less than %v", n, distinct, 2*distinct, 3*distinct)
		}
		r.ok("put", r.at("in/1.wav"))
		time.Sleep(3 * time.Minute) // simulated
		if n := chunks(); n != 6 || r.ok("get", "1.wav", "-o", "-") != r.contents("in")["1.wav"] {
			t.Errorf("%d chunks are left, want three copies of one song and its manifest", n)
		}
	})
}

func TestTranscodeRepeatsAResultThatCannotBeRead(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.songs("a.wav")
		var first atomic.Value
		r.refuse = func(request string) int {
			if strings.HasPrefix(request, "GET /temp-files/") && (first.CompareAndSwap(nil, request) || first.Load() == request) {
				return http.StatusServiceUnavailable
			}
			return 0
		}
		r.ok("transcode", r.at("a.wav"), r.at("a.flac"))
		r.wantFiles(".", "a.wav", "a.flac")
		r.wantEmptyMesh()
	})
}

func TestTranscodeWaitsForTheSpaceOfFinishedFiles(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.songs("in/1.wav", "in/2.wav")
		var uploads atomic.Int64
		began := time.Now()
		r.refuse = func(request string) int {
			if request == "POST /files/" && uploads.Add(1) > 1 && time.Since(began) < 2*time.Minute {
				return http.StatusInsufficientStorage
			}
			return 0
		}
		r.ok("transcode", r.at("in"), r.at("out"), "-f", "flac")
		r.wantFiles("out", "1.flac", "2.flac")
	})
}

func TestTranscodeKeepsATemporaryNodeUntilItsWorkIsUsed(t *testing.T) {
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.songs("a.wav", "a.flac")
		account, err := (&api.Client{Base: r.mesh.Node(0).URL(), HTTP: r.env.HTTP}).Signup(t.Context(), "transcode", "correct horse")
		if err != nil {
			t.Fatal(err)
		}
		var kept []bool
		alone := newShell(t)
		alone.env.HTTP = r.env.HTTP
		alone.env.StartNode = func(context.Context, string) (TempNode, error) {
			stop := func(keep bool) error { kept = append(kept, keep); return nil }
			return TempNode{URL: r.mesh.Node(0).URL(), Token: account.AccessToken, Resumed: true, Stop: stop}, nil
		}
		r.interrupt(alone, "GET /jobs/", "transcode", r.at("a.wav"), r.at("a.flac"), "--overwrite")
		alone.fails(exit.Failed, "--overwrite", "transcode", r.at("a.wav"), r.at("a.flac"))
		alone.ok("transcode", r.at("a.wav"), r.at("a.flac"), "--overwrite")
		alone.fails(exit.Failed, "--overwrite", "transcode", r.at("a.wav"), r.at("a.flac"), "--channels", "2")
		if want := []bool{true, true, false, false}; !slices.Equal(kept, want) {
			t.Errorf("kept its data: %v, want %v", kept, want)
		}
	})
}
