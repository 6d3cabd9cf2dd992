package jellyfin_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/node"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest"
)

type object = map[string]any

// A home is a mesh that allows Jellyfin apps, with the user ana.
type home struct {
	*nodetest.Mesh
	t     *testing.T
	ana   *api.Client
	items map[string]api.Media // by file name
}

func newHome(t *testing.T, nodes int, changes ...func(int, *node.Config)) *home {
	m := nodetest.New(t, nodes, changes...)
	m.Node(0).Set(m.Node(0).Admin(), object{"jellyfin": true})
	return &home{m, t, m.Node(0).User("ana"), map[string]api.Media{}}
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// put uploads a file of ana's.
func (h *home) put(where string, data []byte) {
	name := path.Base(where)
	sidecar := !strings.HasSuffix(name, ".mp4") && !strings.HasSuffix(name, ".mkv")
	h.items[name] = must(h.ana.UploadFile(h.t.Context(), api.File{Name: name, Path: where, Body: bytes.NewReader(data), Size: int64(len(data)), Beside: sidecar}))
}

// rest sends a request such as "POST /grants" to malla's own API, as ana.
func (h *home) rest(request, body string) object {
	method, address, _ := strings.Cut(request, " ")
	req := must(http.NewRequestWithContext(h.t.Context(), method, h.Node(0).URL()+address, strings.NewReader(body)))
	req.Header.Set("Authorization", "Bearer "+h.ana.Token)
	return decode(h.t, must(http.DefaultClient.Do(req)))
}

// ffmpeg returns the file that FFmpeg writes.
func ffmpeg(t *testing.T, name string, args ...string) []byte {
	t.Helper()
	return must(os.ReadFile(ffmpegtest.Make(t, name, args...)))
}

// clip returns 20 seconds of H.264 and AAC, different for each pitch. more may add inputs.
func clip(t *testing.T, name string, pitch int, more ...string) []byte {
	args := append([]string{"-f", "lavfi", "-i", "testsrc=s=160x90:r=5:d=20", "-f", "lavfi", "-i", fmt.Sprintf("sine=f=%d:d=20:r=8000", pitch)}, more...)
	return ffmpeg(t, name, append(args, "-c:v", "libx264", "-preset", "ultrafast", "-g", "10", "-pix_fmt", "yuv420p", "-c:a", "aac")...)
}

// fill uploads two films and a series, and returns the file of the film Heat.
func (h *home) fill() []byte {
	t := h.t
	chapters := nodetest.File(t, "chapters.txt", []byte(";FFMETADATA1\n[CHAPTER]\nTIMEBASE=1/1\nSTART=0\nEND=4\ntitle=Intro\n[CHAPTER]\nTIMEBASE=1/1\nSTART=4\nEND=20\ntitle=The job\n"))
	english := nodetest.File(t, "en.srt", []byte("1\n00:00:01,000 --> 00:00:03,000\nGood evening\n"))
	heat := clip(t, "heat.mkv", 200, "-i", chapters, "-i", english, "-map", "0", "-map", "1", "-map", "3", "-map_chapters", "2", "-c:s", "srt")
	h.put("Films/Heat (1995)/Heat (1995).mkv", heat)
	h.put("Films/Heat (1995)/Heat (1995).es.vtt", []byte("WEBVTT\n\n00:01.000 --> 00:03.000\nBuenas noches\n"))
	h.put("Films/Heat (1995)/movie.nfo", []byte("<movie><plot>A thief and a detective.</plot><genre>Crime</genre><mpaa>Rated R</mpaa><rating>8,3</rating><actor><name>A. Actor</name><role>Thief</role></actor></movie>"))
	h.put("Films/Heat (1995)/poster.jpg", ffmpeg(t, "poster.jpg", "-f", "lavfi", "-i", "testsrc=s=400x600", "-frames:v", "1"))
	h.put("Films/Arrival (2016).mp4", clip(t, "a.mp4", 250))
	for i, name := range []string{"Season 1/Tide S01E01 Ebb.mp4", "Season 1/Tide S01E02 Flow.mp4", "Season 2/Tide S02E01 Storm.mp4"} {
		h.put("Series/Tide/"+name, clip(t, "e.mp4", 300+50*i))
	}
	return heat
}

// An app sends requests as a Jellyfin app does.
type app struct {
	t      *testing.T
	url    string
	header string // name of the authorization header
	device string
	token  string
}

func (h *home) app(node int, device string) *app {
	return &app{t: h.t, url: h.Node(node).URL() + "/jellyfin", header: "Authorization", device: device}
}

// signIn signs the app in with a new app password, which has the name of the device.
func (a *app) signIn(user *api.Client) *app {
	a.t.Helper()
	made := must(user.AddApp(a.t.Context(), api.NewApp{Name: a.device}))
	a.token = a.call("POST /Users/AuthenticateByName", "login", object{"Username": made.Username, "Pw": made.Password})["AccessToken"].(string)
	return a
}

// anonymous returns the app's player, which has no token.
func (a *app) anonymous() *app { return &app{t: a.t, url: a.url} }

// send sends a request such as "GET /Items", and returns the status and the body.
func (a *app) send(request string, body any) (int, []byte) {
	a.t.Helper()
	method, address, _ := strings.Cut(request, " ")
	var text []byte
	if body != nil {
		text = must(json.Marshal(body))
	}
	req := must(http.NewRequestWithContext(a.t.Context(), method, a.url+address, bytes.NewReader(text)))
	if a.header != "" {
		req.Header.Set(a.header, fmt.Sprintf(`MediaBrowser Client="Test%%20App", Device="%s", DeviceId=%[1]s, Version="1.0", Token="%s"`, a.device, a.token))
	}
	res := must(http.DefaultClient.Do(req))
	defer res.Body.Close()
	return res.StatusCode, must(io.ReadAll(res.Body))
}

// want sends a request and returns the body, which must come with the given status.
func (a *app) want(status int, request string, body any) []byte {
	a.t.Helper()
	got, text := a.send(request, body)
	if got != status {
		a.t.Fatalf("%s: status %d, want %d: %.300s", request, got, status, text)
	}
	return text
}

// call sends a request, and checks that the response is JSON of the given shape. An array is returned
// as the field Items.
func (a *app) call(request, shape string, body any) object {
	a.t.Helper()
	var v any
	if text := a.want(http.StatusOK, request, body); json.Unmarshal(text, &v) != nil {
		a.t.Fatalf("%s: not JSON: %.300s", request, text)
	}
	if _, isArray := v.([]any); isArray != strings.HasPrefix(shape, "[]") {
		a.t.Fatalf("%s: %v is no %s", request, v, shape)
	}
	checkShape(a.t, request, strings.TrimPrefix(shape, "[]"), v)
	if o, ok := v.(object); ok {
		return o
	}
	return object{"Items": v}
}

func (a *app) page(address string) object {
	a.t.Helper()
	return a.call("GET "+address, "page", nil)
}

// id returns the ID of the item with the given name.
func (a *app) id(name string) string {
	a.t.Helper()
	for _, address := range []string{"/UserViews", "/Items?recursive=true", "/Genres"} {
		for _, item := range a.page(address)["Items"].([]any) {
			if at(item, "Name") == name {
				return at(item, "Id").(string)
			}
		}
	}
	a.t.Fatalf("there is no item %q", name)
	return ""
}

// at returns a value within JSON, by field names and indexes.
func at(v any, path ...any) any {
	for _, step := range path {
		o, _ := v.(object)
		list, _ := v.([]any)
		v = nil
		if name, ok := step.(string); ok {
			v = o[name]
		} else if i := step.(int); i < len(list) {
			v = list[i]
		}
	}
	return v
}

// names returns the names in a list.
func names(page object) string {
	var all []string
	for _, item := range page["Items"].([]any) {
		all = append(all, at(item, "Name").(string))
	}
	return strings.Join(all, ", ")
}

func equal(t *testing.T, what string, got, want any) {
	t.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("%s: %v, want %v", what, got, want)
	}
}

// required lists the fields without which Jellyfin's Kotlin SDK rejects a response, or an app does not
// work. Nested objects are listed by the name of their field.
var required = map[string]string{
	"info":  "Id ServerName ProductName Version LocalAddress StartupWizardCompleted",
	"admin": "Id HasPendingRestart IsShuttingDown SupportsLibraryMonitor WebSocketPortNumber",
	"login": "User SessionInfo AccessToken ServerId",
	"page":  "Items TotalRecordCount StartIndex",
	"play":  "MediaSources PlaySessionId",
	"code":  "Authenticated Secret Code DeviceId DeviceName AppName AppVersion DateAdded",
	"prefs": "RememberIndexing PrimaryImageHeight PrimaryImageWidth CustomPrefs ScrollDirection ShowBackdrop RememberSorting SortOrder ShowSidebar",
	"brand": "SplashscreenEnabled",

	"Items": "Id Type", "People": "Id", "GenreItems": "Id", "Chapters": "StartPositionTicks ImageDateModified",
	"UserData":     "PlaybackPositionTicks PlayCount IsFavorite Played Key ItemId",
	"User":         "Id HasPassword HasConfiguredPassword HasConfiguredEasyPassword Configuration Policy",
	"SessionInfo":  "PlayableMediaTypes UserId LastActivityDate LastPlaybackCheckIn IsActive SupportsMediaControl SupportsRemoteControl HasCustomDeviceName SupportedCommands",
	"MediaStreams": "Type Index IsInterlaced IsDefault IsForced IsHearingImpaired IsOriginal IsExternal IsTextSubtitleStream SupportsExternalStream",
	"MediaSources": `Id Protocol Type IsRemote ReadAtNativeFramerate IgnoreDts IgnoreIndex GenPtsInput SupportsTranscoding SupportsDirectStream SupportsDirectPlay
		IsInfiniteStream RequiresOpening RequiresClosing RequiresLooping SupportsProbing TranscodingSubProtocol HasSegments`,
	"Configuration": `PlayDefaultAudioTrack DisplayMissingEpisodes GroupedFolders SubtitleMode DisplayCollectionsView EnableLocalPassword OrderedViews
		LatestItemsExcludes MyMediaExcludes HidePlayedInLatest RememberAudioSelections RememberSubtitleSelections EnableNextEpisodeAutoPlay`,
	"Policy": `IsAdministrator IsHidden IsDisabled EnableUserPreferenceAccess EnableRemoteControlOfOtherUsers EnableSharedDeviceControl EnableRemoteAccess
		EnableLiveTvManagement EnableLiveTvAccess EnableMediaPlayback EnableAudioPlaybackTranscoding EnableVideoPlaybackTranscoding EnablePlaybackRemuxing
		ForceRemoteSourceTranscoding EnableContentDeletion EnableContentDownloading EnableSyncTranscoding EnableMediaConversion EnableAllDevices EnableAllChannels
		EnableAllFolders InvalidLoginAttemptCount LoginAttemptsBeforeLockout MaxActiveSessions EnablePublicSharing RemoteClientBitrateLimit
		AuthenticationProviderId PasswordResetProviderId SyncPlayAccess`,
}

var (
	uuid       = regexp.MustCompile(`^[0-9a-f]{32}$`)
	uuidFields = regexp.MustCompile(`^(|Item|User|Server|Parent|Series|Season|ParentBackdropItem)Id$`)
	perType    = map[any]string{"Episode": "SeriesId SeasonId SeriesName UserData", "Season": "SeriesId UserData"}
)

func checkShape(t *testing.T, where, shape string, v any) {
	t.Helper()
	switch v := v.(type) {
	case nil:
		t.Errorf("%s is null", where)
	case []any:
		for _, one := range v {
			checkShape(t, where, shape, one)
		}
	case object:
		for name := range strings.FieldsSeq(required[shape] + " " + perType[cmp.Or(v["Type"], any(""))]) {
			if _, ok := v[name]; !ok {
				t.Errorf("%s lacks %s", where, name)
			}
		}
		for name, value := range v {
			if shape != "prefs" && uuidFields.MatchString(name) && !uuid.MatchString(fmt.Sprint(value)) {
				t.Errorf("%s.%s is no UUID: %v", where, name, value)
			}
			checkShape(t, where+"."+name, name, value)
		}
	}
}

// decode reads a successful JSON response.
func decode(t *testing.T, res *http.Response) (o object) {
	t.Helper()
	defer res.Body.Close()
	if err := json.NewDecoder(res.Body).Decode(&o); err != nil || res.StatusCode != http.StatusOK {
		t.Fatalf("%s: %s, %v, %v", res.Request.URL.Path, res.Status, o, err)
	}
	return o
}
