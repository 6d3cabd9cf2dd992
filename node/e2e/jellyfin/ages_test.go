package jellyfin_test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/node/nodetest"
)

// fetch sends a request with the given Authorization header, and returns the body.
func (h *home) fetch(node int, request, authorization string) []byte {
	method, address, _ := strings.Cut(request, " ")
	req := must(http.NewRequestWithContext(h.t.Context(), method, h.Node(node).URL()+address, nil))
	req.Header.Set("Authorization", authorization)
	req.Header.Set("Depth", "1")
	res := must(http.DefaultClient.Do(req))
	defer res.Body.Close()
	return must(io.ReadAll(res.Body))
}

func (h *home) edit(name, tag string, value *string) {
	must(h.ana.Edit(h.t.Context(), h.items[name].ID, api.MediaChange{Tags: map[string]*string{tag: value}}))
}

func TestAgeLimitInEveryProtocol(t *testing.T) {
	t.Parallel()
	h, ctx, video := newHome(t, 2), t.Context(), clip(t, "a.mp4", 200)
	admin := h.Node(0).Admin()
	files := map[string]string{} // title -> file name
	add := func(title, folder, name string) {
		files[title] = name
		h.put(folder+"/"+name, video)
	}
	rate := func(where, rating string) { h.put(where, []byte("<x><mpaa>"+rating+"</mpaa></x>")) }
	limit := func(age int) { must(admin.ChangeUser(ctx, "leo", api.AccountChange{MaxAge: &age})) }
	add("Bambi", "Films/Bambi (1942)", "Bambi (1942).mp4")
	rate("Films/Bambi (1942)/movie.nfo", "FSK 0")
	add("Heat", "Films", "Heat (1995).mp4")
	rate("Films/Heat (1995).nfo", "Rated R")
	add("Unrated", "Films", "Unrated (2001).mp4")
	add("Ebb", "Series/Tide/Season 1", "Tide S01E01 Ebb.mp4")
	add("Storm", "Series/Tide/Season 1", "Tide S01E02 Storm.mp4")
	rate("Series/Tide/Season 1/Tide S01E02 Storm.nfo", "TV-MA")
	rate("Series/Tide/tvshow.nfo", "DE:12")
	h.Node(0).User("leo")
	must(admin.ChangeUser(ctx, "ana", api.AccountChange{House: new(true)}))
	must(admin.ChangeUser(ctx, "leo", api.AccountChange{Role: new("child")}))
	if _, err := admin.ChangeUser(ctx, "ana", api.AccountChange{MaxAge: new(12)}); err == nil || !strings.Contains(err.Error(), "children") {
		t.Errorf("an age limit for an adult: %v, want an error and \"children\" in it", err)
	}

	var leo *api.Client
	nodetest.Eventually(t, "the other node knows the child", func() error {
		leo = h.Node(1).User("leo")
		_, err := leo.Me(ctx)
		return err
	})
	tv, password := h.app(1, "tv").signIn(leo), must(leo.AddApp(ctx, api.NewApp{Name: "files"}))
	basic := http.Request{Header: http.Header{}}
	basic.SetBasicAuth(password.Username, password.Password)
	rest := func(address string) []byte { return h.fetch(1, "GET "+address, "Bearer "+leo.Token) }
	dav := func(request string) []byte { return h.fetch(1, request, basic.Header.Get("Authorization")) }
	tvIDs, signed := map[string]string{}, map[string]string{} // title -> what leo obtained while he had access

	// sees waits until every way of finding or reading a video gives exactly the wanted ones.
	sees := func(when string, want ...string) {
		t.Helper()
		nodetest.Eventually(t, when, func() error {
			inApp := tv.page("/Items?recursive=true")
			for _, item := range inApp["Items"].([]any) {
				tvIDs[at(item, "Name").(string)] = at(item, "Id").(string)
			}
			for title, name := range files {
				id := h.items[name].ID
				if link, err := leo.SignURL(ctx, id, 5); err == nil && signed[title] == "" {
					signed[title] = link.URL
				}
				_, streamed := tv.anonymous().send("GET /Videos/"+tvIDs[title]+"/stream?static=true", nil)
				for way, got := range map[string]bool{
					"the list":          bytes.Contains(rest("/media?whose=all&limit=50"), []byte(id)),
					"search":            bytes.Contains(rest("/search?q="+title), []byte(id)),
					"download":          bytes.Equal(rest("/media/"+id), video),
					"a signed URL":      signed[title] != "" && bytes.Equal(h.fetch(1, "GET "+signed[title], ""), video),
					"Jellyfin's list":   strings.Contains(names(inApp), title),
					"Jellyfin's search": names(tv.page("/Items?searchTerm="+title)) == title,
					"Jellyfin's stream": bytes.Equal(streamed, video),
					"WebDAV's list":     bytes.Contains(dav("PROPFIND /dav/@ana/"), []byte(title)),
					"WebDAV's download": bytes.Equal(dav("GET /dav/@ana/"+url.PathEscape(name)), video),
					"Subsonic":          bytes.Equal(h.fetch(1, "GET /rest/download?v=1.16.1&c=test&id="+id+"&apiKey="+url.QueryEscape(password.Key), ""), video),
				} {
					if got != strings.Contains(fmt.Sprint(want), title) {
						return fmt.Errorf("%s gives %s: %v", way, title, got)
					}
				}
			}
			return nil
		})
	}
	sees("without a limit")
	limit(18)
	sees("up to 18", "Bambi", "Heat", "Ebb", "Storm")
	limit(12)
	sees("up to 12", "Bambi", "Ebb")

	add("Coco", "Films/Coco (2017)", "Coco (2017).mp4")
	rate("Films/Coco (2017)/upload.tmp", "PG") // has no tags, like a file that an older version imported
	nfo := h.items["upload.tmp"].ID
	must(h.ana.Edit(ctx, nfo, api.MediaChange{Path: "Films/Coco (2017)/movie.nfo"}))
	sees("a later addition", "Bambi", "Ebb", "Coco")
	h.edit(files["Bambi"], "age_rating", new("PG-13"))
	h.edit(files["Heat"], "age_rating", new("12"))
	sees("edited ratings", "Heat", "Ebb", "Coco")
	h.edit(files["Bambi"], "age_rating", nil)
	h.edit(files["Heat"], "age_rating", nil)
	must(h.ana.Edit(ctx, nfo, api.MediaChange{Path: "Films/movie.nfo"}))
	sees("a movie.nfo moved to a folder with several films", "Bambi", "Ebb")
	must(h.ana.Delete(ctx, h.items["tvshow.nfo"].ID))
	sees("the series' rating deleted", "Bambi")
	rate("Series/Tide/tvshow.nfo", "TV-Y7")
	sees("the series rated again", "Bambi", "Ebb")
	limit(-1)
	sees("the limit removed")
}
