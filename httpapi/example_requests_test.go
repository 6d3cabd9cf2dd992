package httpapi_test

import (
	"net/url"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/httpapi/endpoint"
	s3api "malla/httpapi/s3"
	"malla/node/library"
)

// aDavRequest is a request of ana's app to a folder of hers.
func aDavRequest(r *apitest.Rig, rt endpoint.Route, q *apitest.Request) bool {
	if !ofDav(rt) {
		return false
	}
	r.Upgrade()
	r.Token("ana")
	q.Path = "/dav/Songs"
	if rt.Path == "/" {
		q.Path = "/"
	}
	if rt.Path == "/" || rt.Method == "OPTIONS" {
		return true
	}
	r.PutAt("ana", "Songs/song.mp3", "sound for programs")
	q.Header = []string{"Depth", "1", "Destination", "/dav/Others"}
	switch rt.Method {
	case "PUT", "MKCOL":
		q.Path += "/new"
	case "PROPPATCH":
		q.Body = `<propertyupdate xmlns="DAV:"><set><prop><x xmlns="y">z</x></prop></set></propertyupdate>`
	case "LOCK", "UNLOCK":
		q.Path += "/song.mp3"
		q.Body = `<lockinfo xmlns="DAV:"><lockscope><exclusive/></lockscope><locktype><write/></locktype></lockinfo>`
	}
	if rt.Method == "UNLOCK" {
		locked := r.DAV(r.AppKey("ana", true), "LOCK", "Songs/song.mp3", q.Body.(string)).Want(200)
		q.Body, q.Header = nil, append(q.Header, "Lock-Token", locked.Header.Get("Lock-Token"))
	}
	q.Header = append(q.Header, r.AppKey("ana", true)...)
	return true
}

// aLinkRequest fills in a request to a route of a public link of ana's, if it is one.
func aLinkRequest(r *apitest.Rig, rt endpoint.Route, q *apitest.Request) bool {
	if !strings.HasPrefix(rt.Path, endpoint.LinkPath) && rt.Path != "/oembed" {
		return false
	}
	r.Upgrade()
	id := r.AddSong("ana", "linked.mp3", map[string]string{"title": "One"})
	r.AddPreviews(id)
	_, token := r.AddShare("ana", api.NewShare{Media: []string{id}, ShareTerms: api.ShareTerms{Embed: new(true)}})
	q.Path = strings.NewReplacer(":token", token, "episodes/:name", "episodes/"+id+".mp3", "covers/:name",
		"covers/"+id+".jpg", ":ref", id, ":n", "0", "*part", endpoint.MasterPart).Replace(rt.Path)
	q.Body = api.ShownPassword{Password: apitest.Password}
	if strings.HasSuffix(rt.Path, "/files") {
		q.Path, q.Body = q.Path+"?name=song.mp3", "sound"
	}
	if rt.Path == "/oembed" {
		q.Path += "?url=" + url.QueryEscape("https://media.example.org/w/"+token)
	}
	return true
}

// aMusicRequest fills in a request to a route of this file's about something of
// ana's, if it is one.
func aMusicRequest(r *apitest.Rig, rt endpoint.Route, q *apitest.Request) bool {
	item := func() string {
		r.Upgrade()
		return r.AddSong("ana", "song.mp3", map[string]string{"album": "One", "artist": "Ana"})
	}
	album := func() string {
		return apitest.Read[api.Media](r.Do(apitest.Request{Method: "GET", Path: "/media/" + item() + "/info", As: "ana"})).AlbumID
	}
	list := func() string {
		return apitest.Read[api.Playlist](r.Do(apitest.Request{
			Method: "POST", Path: "/playlists", As: "ana", Body: api.NewPlaylist{Name: "mix", Media: []string{item()}},
		}).Want(200)).ID
	}
	switch rt.Path {
	case "/media/:ref/poster", "/media/:ref/thumbs.vtt", "/media/:ref/thumbs/:n", "/media/:ref/waveform.json":
		id := item()
		r.AddPreviews(id)
		q.Path = strings.NewReplacer(":ref", id, ":n", "0").Replace(rt.Path)
	case "/media":
		q.Body = map[string]any{"media": []string{item()}, "tags": map[string]string{"title": "T"}}
		return rt.Method == "PATCH"
	case "/media/:ref/position":
		q.Path, q.Body = "/media/"+item()+"/position", map[string]any{"seconds": 1}
	case "/media/:ref/taste":
		q.Path, q.Body = "/media/"+item()+"/taste", api.TasteChange{Rating: new(80)}
	case "/media/:ref/plays":
		q.Path, q.Body = "/media/"+item()+"/plays", api.NewPlay{}
	case "/preferences":
		if rt.Method == "PATCH" {
			q.Body = map[string]string{"audio_language": "es"}
		}
	case "/albums/:id/taste":
		q.Path, q.Body = "/albums/"+album()+"/taste", api.TasteChange{Favourite: new(true)}
	case "/artists/:id/taste":
		k, _ := state.ParseAlbumKey(album())
		q.Path, q.Body = "/artists/"+k.ArtistKey().String()+"/taste", api.TasteChange{Favourite: new(true)}
	case "/media/:ref/grants":
		r.Token("eve")
		q.Path, q.Body = "/media/"+item()+"/grants", api.Opening{User: "eve"}
	case "/media/:ref":
		q.Path, q.Body = "/media/"+item(), api.MediaChange{Name: "other.mp3"}
		return rt.Method == "PATCH"
	case "/albums/:id/grants":
		q.Path, q.Body = "/albums/"+album()+"/grants", api.Opening{User: library.Everyone}
	case "/playlists":
		q.Body = api.NewPlaylist{Name: "mix", Media: []string{item()}}
		return rt.Method == "POST"
	case "/playlists/:id":
		if q.Path = "/playlists/" + list(); rt.Method == "PATCH" {
			q.Body = map[string]any{"name": "other"}
		}
	case "/playlists/:id/m3u":
		q.Path = "/playlists/" + list() + "/m3u"
	case "/playlists/:id/grants":
		q.Path, q.Body = "/playlists/"+list()+"/grants", api.Opening{User: library.Everyone}
	case "/archive":
		if q.Path = "/archive?media=" + item(); rt.Method == "POST" {
			q.Header = []string{"Content-Type", "application/x-www-form-urlencoded"}
			q.Path, q.Body, _ = strings.Cut(q.Path, "?")
		}
	case "/grants":
		r.Upgrade()
		q.Body = api.Opening{User: library.Everyone}
	case "/grants/:id":
		r.Upgrade()
		r.Token("ana")
		q.Path = "/grants/" +
			apitest.Read[api.Grant](r.Do(apitest.Request{Method: "POST", Path: "/grants", As: "ana", Body: api.Opening{User: library.Everyone}}).Want(200)).ID
	default:
		return false
	}
	return true
}

// anAutomationRequest completes a request about a preset, a rule or a webhook of ana's, and reports whether the route is for those.
func anAutomationRequest(r *apitest.Rig, rt endpoint.Route, q *apitest.Request) bool {
	first, _, _ := strings.Cut(rt.Path[1:], "/")
	rule := api.NewRule{Folder: new("/"), Preset: "phone"}
	body, ok := map[string]any{
		"presets": api.NewPreset{Name: "car", Format: "mp3"}, "rules": rule, "rule-previews": rule,
		"webhooks": api.NewWebhook{URL: "https://example.com/", Events: []string{"job.failed"}},
	}[first]
	if !ok {
		return false
	}
	r.Upgrade()
	id := apitest.Read[struct{ ID string }](r.Do(apitest.Request{Method: "POST", Path: "/" + first, As: "ana", Body: body}).Want(200)).ID
	q.Path = strings.NewReplacer(":id", id, ":name", "car", ":n", "1").Replace(q.Path)
	switch {
	case first == "webhooks" && rt.Path != "/webhooks":
		r.Do(apitest.Request{Method: "POST", Path: "/webhooks/" + id + "/test", As: "ana"}).Want(200)
	case rt.Method == "PATCH":
		q.Body = api.RuleChange{}
	case rt.Method == "POST" && rt.Path == "/"+first:
		q.Body = body
	}
	return true
}

// aRequest is a request to a route about something of ana's.
func aRequest(r *apitest.Rig, rt endpoint.Route) apitest.Request {
	r.T.Helper()
	q := apitest.Request{Method: rt.Method, Path: rt.Path}
	replace := func(param, value string) { q.Path = strings.Replace(q.Path, param, value, 1) }
	switch {
	case aLinkRequest(r, rt, &q), aDavRequest(r, rt, &q), anS3Request(r, rt, &q), anAutomationRequest(r, rt, &q):
	case strings.HasPrefix(rt.Path, "/media/:ref/match"):
		r.Upgrade()
		r.Token("root")
		r.Do(apitest.Request{Method: "PATCH", Path: "/settings", As: "root", Body: map[string]any{"tmdb_key": "key"}}).Want(200)
		replace(":ref", r.Put("ana", "Heat (1995).mp4", "film").ID)
		q.Body = api.MatchChoice{ID: "949"}
	case rt.Path == "/preferences" && rt.Method == "PATCH":
		r.Upgrade()
		q.Body = api.PreferencesChange{AudioLanguage: new("es")}
	case rt.Path == "/series/:id/taste":
		r.Upgrade()
		replace(":id", r.Put("ana", "Sea S01E01.mp4", "film").SeriesID)
		q.Body = api.TasteChange{Favourite: new(true)}
	case rt.Path == "/series/:id":
		r.Upgrade()
		replace(":id", r.Put("ana", "Sea S01E01.mp4", "film").SeriesID)
		q.Body = api.SeriesChange{AgeRating: new("12")}
	case strings.HasPrefix(rt.Path, "/space/"):
		replace(":id", r.AddReplaced("ana"))
	case strings.HasPrefix(rt.Path, "/check"):
		r.Put("ana", "film.mkv", "film")
		q.Body = map[string]any{"/check": api.CheckRequest{InputFile: "film.mkv"}, "/check/inputs": api.InputSearch{Sizes: []int64{4}}}[rt.Path]
	case rt.Path == "/jobs/:id/comparison":
		r.Put("ana", "film.mkv", "film")
		job := r.Queue("ana", "film.mkv")
		r.Assign(job)
		r.Finish(job, "smaller")
		replace(":id", job)
	case rt.Path == "/convert/preview" || rt.Path == "/convert/estimate":
		r.Put("ana", "film.mkv", "film")
		q.Body = api.ConvertRequest{InputFile: "film.mkv", OutputFormat: "mp4"}
	case rt.Path == "/convert/outcomes":
		r.Put("ana", "song.wav", "sound")
		q.Body = api.ConvertRequest{InputFiles: []string{"song.wav"}, Outputs: []api.Output{{OutputFormat: "aac"}}}
	case rt.Path != "/convert" && rt.Path != "/convert/plan" && aMusicRequest(r, rt, &q):
	case strings.Contains(rt.Path, ":ref") || rt.Path == "/convert" || rt.Path == "/convert/plan":
		if rt.Path == "/media/:ref/words" {
			r.Upgrade()
			r.PutAt("ana", "A/song.lrc", "la", "beside", "true")
			r.PutAt("ana", "A/song.mp3", "sound")
		}
		replace(":ref", r.Put("ana", "song.mp3", "sound").ID)
		replace("*part", endpoint.MasterPart)
		q.Body = api.ConvertRequest{InputFile: "song.mp3", OutputFormat: "mp3"}
	case strings.HasPrefix(rt.Path, "/temp-files"), strings.HasPrefix(rt.Path, "/convert/"):
		r.Upgrade()
		replace(":id",
			apitest.Read[api.TempFile](r.Do(apitest.Request{Method: "POST", Path: "/temp-files?name=song.wav", As: "ana", Body: "sound"}).Want(200)).ID)
		q.Body = map[string]any{
			"/temp-files": "sound", "/convert/check": api.ConvertRequest{OutputFormat: "mp3"},
			"/convert/inputs": api.InputSearch{Sizes: []int64{5}},
		}[rt.Path]
	case strings.HasPrefix(rt.Path, "/batches"):
		r.Upgrade()
		ask := api.ConvertRequest{InputFile: r.Put("ana", "song.wav", "sound").ID, OutputFormat: "mp3", Batch: "album-1"}
		job := apitest.Read[api.Converting](r.Do(apitest.Request{Method: "POST", Path: "/convert", As: "ana", Body: ask}).Want(200))
		r.Assign(job.JobID)
		r.Finish(job.JobID, "converted")
		replace(":id", ask.Batch)
	case strings.HasPrefix(rt.Path, "/search"):
		q.Path += "?q=song"
	case rt.Path == "/debug/pprof/*profile":
		replace("*profile", "goroutine")
	case rt.Method == "PATCH" && rt.Path == "/nodes/:id":
		r.Upgrade()
		r.Log.Propose(r.T.Context(), state.RegisterNode{ID: "n1", Name: "worker_a", Level: state.Level, At: time.Now()})
		replace(":id", "worker_a")
		q.Body = api.NodeChange{Paused: new(true)}
	case strings.HasPrefix(rt.Path, "/nodes/"):
		r.Log.Propose(r.T.Context(), state.RegisterNode{ID: "n1", Name: "worker_a", At: time.Now()})
		r.Log.Propose(r.T.Context(), state.RegisterNode{ID: "n2", Name: "worker_b", At: time.Now()})
		replace(":id", "worker_a")
	case rt.Path == "/settings":
		r.Upgrade()
		q.Body = struct{}{}
		r.Token("ana")
	case strings.HasPrefix(rt.Path, "/cluster/join-codes"):
		r.Upgrade()
	case rt.Path == "/cluster/secret/rotate":
		q.Body = api.RotateRequest{}
		r.Token("ana")
	case strings.HasPrefix(rt.Path, "/sources"):
		r.Upgrade()
		r.Token("root")
		r.Log.Propose(r.T.Context(), state.RegisterNode{ID: "n1", Name: "worker_a", Level: state.Level, At: time.Now()})
		r.Log.Propose(r.T.Context(), state.AddSource{Source: state.Source{ID: "s", Node: "n1", Dir: "/mnt/a", Owner: r.User("root").ID}})
		replace(":id", "s")
		q.Body = api.NewSource{Dir: "/mnt/b", Node: "n1"}
		if rt.Method == "PATCH" {
			q.Body = api.SourceChange{Copies: new(1)}
		}
	case strings.HasPrefix(rt.Path, "/folders/"):
		r.Upgrade()
		r.PutAt("ana", "Songs/song.mp3", "sound")
		replace("*path", "Songs")
		q.Body = api.FolderChange{Path: "Old/Songs"}
	case strings.HasPrefix(rt.Path, api.WaitingPath):
		replace(":id", waitingUpload(r, "ana"))
	case strings.HasPrefix(rt.Path, "/pins"):
		r.Upgrade()
		r.PutAt("ana", "Songs/song.mp3", "sound")
		r.Log.Propose(r.T.Context(), state.RegisterNode{ID: "n1", Name: "worker_a", Level: state.Level, At: time.Now()})
		q.Body = api.NewPin{Folder: new("Songs")}
		replace(":id", apitest.Read[api.Pin](r.Do(apitest.Request{Method: "POST", Path: "/pins", As: "ana", Body: q.Body}).Want(200)).ID)
	case strings.HasPrefix(rt.Path, "/trash/"):
		item := r.Put("ana", "song.mp3", "sound")
		r.Do(apitest.Request{Method: "DELETE", Path: "/media/song.mp3", As: "ana"}).Want(200)
		replace(":id", item.ID)
	case strings.HasPrefix(rt.Path, "/jobs/"):
		replace(":id", r.Queue("ana", "song.mp3"))
		q.Body = api.JobChange{Priority: "low"}
	case strings.HasPrefix(rt.Path, "/files/"):
		q.Header = []string{"Tus-Resumable", "1.0.0"}
		if strings.HasPrefix(rt.Path, "/files/:id") {
			replace("/files/:id", r.Do(apitest.Request{Method: "POST", Path: "/files/", As: "ana",
				Header: []string{"Tus-Resumable", "1.0.0", "Upload-Length", "10", "Upload-Metadata", "filename YS5tcDM="}}).Want(201).Header.Get("Location"))
		}
	case strings.HasPrefix(rt.Path, "/users") || strings.HasPrefix(rt.Path, "/invitations") || rt.Path == "/auth/reset":
		r.Upgrade()
		r.Token("ana")
		replace(":id", "ana")
		q.Body = struct{}{}
	case rt.Path == "/auth/quick-connect":
		r.Upgrade()
		r.Token("ana")
		login := state.Token{ID: "tv", Name: "TV", Scopes: []state.TokenScope{state.TokenApps}, Device: "tv"}
		if _, err := r.Log.Propose(r.T.Context(), state.BeginPairing{
			Pairing: state.Pairing{Code: "123456", Secret: "s", Login: login}, At: r.Clock.Now(),
		}); err != nil {
			r.T.Fatal(err)
		}
		q.Body = api.QuickConnect{Code: "123456"}
	case rt.Path == "/auth/provider":
		r.Upgrade()
		r.Token("ana")
		q.Body = struct{}{}
	case strings.HasPrefix(rt.Path, "/auth/sessions") || strings.HasPrefix(rt.Path, "/auth/tokens") || rt.Path == "/auth/apps":
		r.Upgrade()
		q.Body = api.NewScriptToken{Name: "cron", Scopes: []string{"read"}}
		if rt.Path == "/auth/apps" {
			q.Body = api.NewApp{Name: "phone"}
		}
		if rt.Path == "/auth/tokens/:id" {
			r.Do(apitest.Request{Method: "POST", Path: "/auth/tokens", As: "ana", Body: q.Body}).Want(200)
			replace(":id", "cron")
		}
		replace(":id", "current")
	case strings.HasPrefix(rt.Path, "/shares") || rt.Path == "/s/:token":
		r.Upgrade()
		r.Put("ana", "song.mp3", "sound")
		if q.Body = struct{}{}; rt.Path == "/shares" {
			q.Body = api.NewShare{Media: []string{"song.mp3"}}
		}
		made := apitest.Read[api.Shared](r.Do(apitest.Request{Method: "POST", Path: "/share/song.mp3", As: "ana"}).Want(200))
		replace(":id", made.ID)
		replace(":token", made.URL[len(made.URL)-32:])
	default:
		r.Token("ana")
	}
	return q
}

// anS3Request is a request about a file of ana's.
func anS3Request(r *apitest.Rig, rt endpoint.Route, q *apitest.Request) bool {
	if !s3api.Serves(rt.Path) {
		return false
	}
	r.Upgrade()
	r.PutAt("ana", "Songs/song.mp3", "sound for programs")
	q.Path = strings.Replace(rt.Path, "*path", "Songs/song.mp3", 1)
	switch {
	case rt.Method == "POST" && rt.Path == "/"+s3api.LibraryBucket:
		q.Path += "?delete"
		q.Body = "<Delete><Object><Key>Songs/song.mp3</Key></Object></Delete>"
	case rt.Method == "POST":
		q.Path += "?uploads"
	case rt.Method == "PUT" && rt.Path != "/"+s3api.LibraryBucket:
		q.Body = "text of a program"
	}
	return true
}

// waitingUpload returns the id of a new waiting upload.
func waitingUpload(r *apitest.Rig, user string) string {
	r.Token(user)
	defer r.GoOffline()()
	body, kind := apitest.Form(r.T, "concert.mp3", "live sound")
	return apitest.Read[api.OfflineUpload](r.Do(apitest.Request{
		Method: "POST", Path: "/upload", As: user, Body: body,
		Header: []string{"Content-Type", kind, "Prefer", api.RespondAsync},
	}).Want(202)).ID
}
