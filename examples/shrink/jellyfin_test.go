//go:build unix

package shrink

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
)

// jellyfin is a mock of Jellyfin 12.0 (commit c3ed1407ca), written after reading these files:
//
//   - Jellyfin.Server.Implementations/Security/AuthorizationContext.cs: X-Emby-Token no longer works by default
//   - Jellyfin.Api/Controllers/ItemsController.cs, Emby.Server.Implementations/Dto/DtoService.cs: no filter by path
//   - Jellyfin.Api/Controllers/ItemRefreshController.cs, MediaBrowser.Providers/Manager/MetadataService.cs and
//     MediaInfo/ProbeProvider.cs: only a full refresh reads a file whose date is unchanged
//   - Jellyfin.Api/Controllers/LibraryController.cs, Models/LibraryDtos/MediaUpdateInfo*.cs: an unknown path also gets 204
type jellyfin struct {
	paths []string // the id of each is its index

	mu     sync.Mutex // guards the field below
	events []string
}

func (j *jellyfin) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if r.Header.Get("Authorization") != `MediaBrowser Token="`+apiKey+`"` {
		w.WriteHeader(http.StatusUnauthorized)
		return
	}

	routes := http.NewServeMux()
	routes.HandleFunc("GET /Items", j.list)
	routes.HandleFunc("POST /Items/{id}/Refresh", j.refresh)
	routes.HandleFunc("POST /Library/Media/Updated", j.update)
	routes.ServeHTTP(w, r)
}

func itemID(index int) string { return fmt.Sprintf("%032x", index) }

func (j *jellyfin) list(w http.ResponseWriter, r *http.Request) {
	items := []map[string]string{{"Id": itemID(999), "Name": "An item without a file"}}
	if r.FormValue("recursive") == "true" && r.FormValue("fields") == "Path" {
		for i, path := range j.paths {
			items = append(items, map[string]string{"Id": itemID(i), "Path": path})
		}
	}
	json.NewEncoder(w).Encode(map[string]any{"Items": items, "TotalRecordCount": len(items), "StartIndex": 0})
}

func (j *jellyfin) refresh(w http.ResponseWriter, r *http.Request) {
	for i, path := range j.paths {
		if itemID(i) != r.PathValue("id") {
			continue
		}
		// Other parameters would replace the user's metadata or images.
		if r.URL.RawQuery == "metadataRefreshMode=FullRefresh" {
			j.events = append(j.events, "Refreshed "+path)
		}
		w.WriteHeader(http.StatusNoContent)
		return
	}
	w.WriteHeader(http.StatusNotFound)
}

func (j *jellyfin) update(w http.ResponseWriter, r *http.Request) {
	var body struct {
		Updates []struct{ Path, UpdateType string }
	}
	if !readJSON(w, r, &body) {
		return
	}
	for _, update := range body.Updates {
		j.events = append(j.events, update.UpdateType+" "+update.Path)
	}
	w.WriteHeader(http.StatusNoContent)
}

func (j *jellyfin) wantEvents(t *testing.T, want ...string) {
	t.Helper()
	j.mu.Lock()
	defer j.mu.Unlock()
	if !slices.Equal(j.events, want) {
		t.Errorf("got %q, want %q", j.events, want)
	}
}

func TestJellyfinRefreshesAFileThatKeptItsName(t *testing.T) {
	mock := &jellyfin{paths: []string{"/media/Other.mkv", "/media/" + oddName + ".mkv"}}
	newHook(t, "jellyfin", mock).mustRun(t, oddName+".mkv", oddName+".mkv")
	mock.wantEvents(t, "Refreshed /media/"+oddName+".mkv")
}

func TestJellyfinGetsBothPathsIfTheExtensionChanged(t *testing.T) {
	mock := &jellyfin{paths: []string{"/media/" + oddName + ".avi"}}
	newHook(t, "jellyfin", mock).mustRun(t, oddName+".avi", oddName+".mkv")
	mock.wantEvents(t, "Deleted /media/"+oddName+".avi", "Created /media/"+oddName+".mkv")
}

func TestJellyfinGetsAnUnknownFileAsNew(t *testing.T) {
	mock := &jellyfin{}
	output, err := newHook(t, "jellyfin", mock).run(t, "New.mkv", "New.mkv")
	if want := "check the path mapping"; err != nil || !strings.Contains(output, want) {
		t.Errorf("got %v and %q, want success with %q", err, output, want)
	}
	mock.wantEvents(t, "Created /media/New.mkv")
}
