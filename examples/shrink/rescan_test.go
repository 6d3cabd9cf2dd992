//go:build unix

package shrink

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
)

// arrKind holds the names in which Sonarr and Radarr differ.
type arrKind struct{ program, list, command, field string }

var (
	sonarr = arrKind{"sonarr", "series", "RescanSeries", "seriesId"}
	radarr = arrKind{"radarr", "movie", "RescanMovie", "movieId"}
)

// arr is a mock of Sonarr 4.0.19 and of Radarr 6.1.0 (commit 1b9662d58), written after reading these files in their src folders:
//
//   - Sonarr.Http/Authentication/ApiKeyAuthenticationHandler.cs, Radarr.Http/Authentication/AuthenticationBuilderExtensions.cs
//   - Sonarr.Api.V3/Series/SeriesController.cs, Radarr.Api.V3/Movies/MovieController.cs: the list
//   - Commands/CommandController.cs in both, NzbDrone.Core/Messaging/Commands/CommandStatus.cs: commands run in the background
//   - NzbDrone.Core/MediaFiles/Commands/Rescan{Series,Movie}Command.cs: without its id, a command scans the whole library
//   - NzbDrone.Core/MediaFiles/DiskScanService.cs, Extras/Files/ExtraFileService.cs: a scan deletes the extras of missing films
type arr struct {
	kind arrKind

	mu       sync.Mutex // guards the fields below
	folders  []string   // the id of each is its index plus one
	orphans  []string   // local paths of the extra files that a scan deletes
	statuses []string   // what the command goes through
	scanned  []int
}

func (a *arr) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if r.Header.Get("X-Api-Key") != apiKey {
		w.WriteHeader(http.StatusUnauthorized)
		return
	}

	switch r.Method + " " + r.URL.RequestURI() {
	case "GET /api/v3/" + a.kind.list:
		list := []map[string]any{}
		for i, folder := range a.folders {
			list = append(list, map[string]any{"id": i + 1, "title": "The Office", "path": folder})
		}
		json.NewEncoder(w).Encode(list)
	case "POST /api/v3/command":
		a.startCommand(w, r)
	case "GET /api/v3/command/77":
		a.advanceCommand(w)
	default:
		w.WriteHeader(http.StatusNotFound)
	}
}

func (a *arr) startCommand(w http.ResponseWriter, r *http.Request) {
	var command map[string]any
	if !readJSON(w, r, &command) {
		return
	}
	id, hasID := command[a.kind.field].(float64)
	if command["name"] != a.kind.command || !hasID || len(command) != 2 {
		w.WriteHeader(http.StatusBadRequest)
		return
	}

	a.scanned = append(a.scanned, int(id))
	w.WriteHeader(http.StatusCreated)
	fmt.Fprint(w, `{"id": 77, "status": "queued"}`)
}

// advanceCommand deletes the orphans as late as possible, so that a hook that does not wait loses them.
func (a *arr) advanceCommand(w http.ResponseWriter) {
	status := a.statuses[0]
	a.statuses = a.statuses[1:]
	if len(a.statuses) == 0 {
		for _, file := range a.orphans {
			os.Remove(file)
		}
	}
	if status == "crashed" {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	fmt.Fprintf(w, `{"id": 77, "status": %q}`, status)
}

func (a *arr) wantScanned(t *testing.T, want ...int) {
	t.Helper()
	a.mu.Lock()
	defer a.mu.Unlock()
	if !slices.Equal(a.scanned, want) {
		t.Errorf("got scans of %v, want %v", a.scanned, want)
	}
}

// addOrphans writes files into the library that the scan deletes. Each contains its own name.
func (a *arr) addOrphans(t *testing.T, library string, names ...string) {
	t.Helper()
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, name := range names {
		file := filepath.Join(library, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(name), 0o644); err != nil {
			t.Fatal(err)
		}
		a.orphans = append(a.orphans, file)
	}
}

func wantFile(t *testing.T, file, want string) {
	t.Helper()
	if got, err := os.ReadFile(file); string(got) != want {
		t.Errorf("got %q and %v, want %q", got, err, want)
	}
}

func TestRescanFindsTheFolderAndKeepsSubtitles(t *testing.T) {
	for _, kind := range []arrKind{sonarr, radarr} {
		t.Run(kind.program, func(t *testing.T) {
			mock := &arr{
				kind:     kind,
				folders:  []string{"/media/UK/-Am", "/media/UK/" + oddName, "/media/UK/", "/media/US/" + oddName},
				statuses: []string{"queued", "started", "completed"},
			}
			h := newHook(t, kind.program, mock)
			folder := "UK/" + oddName
			film := folder + "/Season 1/" + oddName
			subtitles := []string{film + ".en.srt", film + ".nfo", folder + "/Season 2/Another film.ASS"}
			mock.addOrphans(t, h.library, subtitles...)

			h.mustRun(t, film+".avi", film+".mkv")

			mock.wantScanned(t, 2)
			for _, name := range subtitles {
				wantFile(t, filepath.Join(h.library, name), name)
			}
			if left, _ := os.ReadDir(h.temp); len(left) > 0 {
				t.Errorf("got %v, want no temporary files", left)
			}
		})
	}
}

func TestRescanNeedsNoPathMapping(t *testing.T) {
	library := t.TempDir()
	mock := &arr{kind: radarr, folders: []string{library}, statuses: []string{"completed"}}
	h := newHook(t, "radarr", mock)
	h.library = library
	delete(h.env, "RADARR_PATH_FROM")
	delete(h.env, "RADARR_PATH_TO")

	h.mustRun(t, "Film.mkv", "Film.mkv")
	mock.wantScanned(t, 1)
}

func TestRescanRefusesAnUnknownFolder(t *testing.T) {
	mock := &arr{kind: sonarr, folders: []string{"/media/Show"}}
	output, err := newHook(t, "sonarr", mock).run(t, "Show 2/1.mkv", "Show 2/1.mkv")
	if want := "no series contains /media/Show 2/1.mkv"; err == nil || !strings.Contains(output, want) {
		t.Errorf("got %v and %q, want a failure with %q", err, output, want)
	}
	mock.wantScanned(t)
}

func TestRescanThatFailsKeepsTheCopies(t *testing.T) {
	for _, status := range []string{"failed", "crashed"} {
		t.Run(status, func(t *testing.T) {
			mock := &arr{kind: sonarr, folders: []string{"/media/Show"}, statuses: []string{status}}
			h := newHook(t, "sonarr", mock)
			mock.addOrphans(t, h.library, "Show/1.srt")

			output, err := h.run(t, "Show/1.avi", "Show/1.mkv")

			_, copies, found := strings.Cut(output, "copies of the subtitle files are in ")
			if err == nil || !found {
				t.Fatalf("got %v and %q, want a failure that names the copies", err, output)
			}
			wantFile(t, filepath.Join(strings.TrimSpace(copies), "1.srt"), "Show/1.srt")
		})
	}
}
