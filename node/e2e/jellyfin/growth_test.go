package jellyfin_test

import (
	"fmt"
	"math"
	"net/http"
	"runtime"
	"testing"

	"malla/httpapi/api"
	"malla/node/nodetest"
)

// The work of a request is counted in the allocations of the whole process, so this test is not parallel.
func TestRequestsDoNotGrowWithTheLibrary(t *testing.T) {
	const episodes = 10
	h := newHome(t, 1)
	video := ffmpeg(t, "e.mp4", "-f", "lavfi", "-i", "testsrc=s=64x48:r=5:d=1", "-c:v", "libx264", "-preset", "ultrafast")
	folder := func(n int) string { return fmt.Sprintf("Series/Tide%c%c/", 'a'+n/10, 'a'+n%10) }
	for e := range byte(episodes) {
		h.put(fmt.Sprintf("%sSeason 1/S01E%02d.mp4", folder(0), e+1), append(video, 0, 0, 0, 9, 'f', 'r', 'e', 'e', e))
	}
	tv, dav := h.app(0, "tv").signIn(h.ana), must(h.ana.AddApp(t.Context(), api.NewApp{Name: "dav", Files: true}))
	const firstEpisode = "/Items?Recursive=true&IncludeItemTypes=Episode&Limit=1"
	series := 1
	grow := func(upTo int) {
		for ; series < upTo; series++ { // copies take far less time than uploads
			req := must(http.NewRequestWithContext(t.Context(), "COPY", h.Node(0).URL()+"/dav/"+folder(0), nil))
			req.SetBasicAuth(dav.Username, dav.Password)
			req.Header.Set("Destination", h.Node(0).URL()+"/dav/"+folder(series))
			res := must(http.DefaultClient.Do(req))
			if res.Body.Close(); res.StatusCode != http.StatusCreated {
				t.Fatalf("copy: got %s, want 201", res.Status)
			}
		}
		equal(t, "episodes", tv.page(firstEpisode)["TotalRecordCount"], series*episodes)
	}
	ratings := 0
	// The least of several counts leaves out the node's background work.
	cost := func(request string) uint64 {
		least := uint64(math.MaxUint64)
		for range 9 {
			ratings++
			must(h.ana.SetTaste(t.Context(), h.items["S01E10.mp4"].ID, api.TasteChange{Rating: new(1 + ratings%100)}))
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			tv.want(http.StatusOK, request, nil)
			runtime.ReadMemStats(&after)
			least = min(least, after.Mallocs-before.Mallocs)
		}
		return least
	}
	grow(6)
	small := map[string]uint64{}
	for _, request := range []string{
		"GET /UserItems/Resume?Limit=20", fmt.Sprint("GET /Items/", at(tv.page(firstEpisode), "Items", 0, "Id")),
		"GET " + firstEpisode + "&Filters=IsUnplayed&SortBy=DatePlayed,CommunityRating", "GET /Items?Recursive=true&Filters=IsFavorite",
	} {
		small[request] = cost(request)
	}
	grow(60)
	for request, few := range small {
		nodetest.Eventually(t, request+" costs about the same", func() error {
			if many := cost(request); many > few*3/2 {
				return fmt.Errorf("got %d allocations, and %d with ten times the library, want at most half as many more", few, many)
			}
			return nil
		})
	}
}
