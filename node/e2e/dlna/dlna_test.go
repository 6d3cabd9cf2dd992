package dlna_test

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/huin/goupnp"
	"github.com/huin/goupnp/dcps/av1"

	"malla/httpapi"
	"malla/node"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest"
	"malla/node/nodetest/netns"
	"malla/node/nodetest/suite"
)

func TestMain(m *testing.M) { os.Exit(netns.Run(m.Run)) }

// An object is what a television reads of one.
type object struct {
	ID     string `xml:"id,attr"`
	Parent string `xml:"parentID,attr"`
	Title  string `xml:"title"`
	Class  string `xml:"class"`
	Artist string `xml:"artist"`
	Cover  string `xml:"albumArtURI"`
	Res    []struct {
		Protocol string `xml:"protocolInfo,attr"`
		Size     int64  `xml:"size,attr"`
		Duration string `xml:"duration,attr"`
		URL      string `xml:",chardata"`
	} `xml:"res"`
}

// A television finds the mesh in its network, and reads its folders.
type television struct {
	*testing.T
	device string
	at     string
	*av1.ContentDirectory1
}

const mediaServer = "urn:schemas-upnp-org:device:MediaServer:1"

// look finds what servers there are, which must be one.
func look(t *testing.T) (tv television, err error) {
	found, err := goupnp.DiscoverDevicesCtx(t.Context(), mediaServer)
	if err != nil {
		return tv, err
	}
	if len(found) != 1 {
		return tv, fmt.Errorf("there are %d servers: %v", len(found), found)
	}
	if found[0].Err != nil {
		return tv, found[0].Err
	}
	clients, err := av1.NewContentDirectory1ClientsFromRootDevice(found[0].Root, found[0].Location)
	if err != nil {
		return tv, err
	}
	return television{t, found[0].Root.Device.UDN, found[0].Location.String(), clients[0]}, nil
}

// objects reads an answer.
func (tv television) objects(text string) (all []object) {
	tv.Helper()
	var lite struct {
		Containers []object `xml:"container"`
		Items      []object `xml:"item"`
	}
	if err := xml.Unmarshal([]byte(text), &lite); err != nil {
		tv.Fatalf("%v in %s", err, text)
	}
	return append(lite.Containers, lite.Items...)
}

// in lists a folder.
func (tv television) in(id string) []object {
	tv.Helper()
	text, n, total, _, err := tv.Browse(id, "BrowseDirectChildren", "*", 0, 0, "")
	if err != nil {
		tv.Fatalf("what is in %s: %v", id, err)
	}
	all := tv.objects(text)
	if int(n) != len(all) || int(total) != len(all) {
		tv.Errorf("%s has %d things, and is said to have %d of %d", id, len(all), n, total)
	}
	for _, o := range all {
		if o.Parent != id {
			tv.Errorf("%s says that it is in %s, and is in %s", o.ID, o.Parent, id)
		}
		if alone, _, _, _, err := tv.Browse(o.ID, "BrowseMetadata", "*", 0, 0, ""); err != nil || len(tv.objects(alone)) != 1 || tv.objects(alone)[0].Title != o.Title {
			tv.Errorf("%s alone is %s, %v", o.ID, alone, err)
		}
	}
	return all
}

// walk lists everything, by the titles on the way.
func (tv television) walk(id, way string, all map[string]object) map[string]object {
	tv.Helper()
	for _, o := range tv.in(id) {
		all[way+o.Title] = o
		if strings.HasPrefix(o.Class, "object.container") {
			tv.walk(o.ID, way+o.Title+"/", all)
		}
	}
	return all
}

// asks tries what televisions ask for beside whole folders.
func asks(tv television) {
	tv.Helper()
	titles := func(text string, total uint32, err error) (all []string) {
		tv.Helper()
		if err != nil {
			tv.Error(err)
			return nil
		}
		for _, o := range tv.objects(text) {
			all = append(all, o.Title)
		}
		return append(all, fmt.Sprint("of ", total))
	}
	part, _, total, _, err := tv.Browse("0", "BrowseDirectChildren", "*", 1, 2, "-dc:title")
	if got := titles(part, total, err); !slices.Equal(got, []string{"Music", "Films", "of 3"}) {
		tv.Errorf("a part of the first folder, backwards, is %q", got)
	}
	for criteria, want := range map[string][]string{
		`upnp:class derivedfrom "object.item.audioItem" and dc:title contains "rain"`: {"Rain", "of 1"},
		`dc:title contains "pond" or upnp:artist contains "pond"`:                     {"The Pond (1998)", "of 1"},
		`dc:title contains "Secret"`:                                                  {"of 0"},
		`upnp:class derivedfrom "object.item.imageItem"`:                              {"of 0"},
	} {
		found, _, total, _, err := tv.Search("0", criteria, "*", 0, 0, "")
		if got := titles(found, total, err); !slices.Equal(got, want) {
			tv.Errorf("%s finds %q, want %q", criteria, got, want)
		}
	}
	for _, id := range []string{"1", "0/nothing", "0/music/albums/x", "0/music/songs/none", "0/../0"} {
		if text, _, _, _, err := tv.Browse(id, "BrowseMetadata", "*", 0, 0, ""); err == nil || !strings.Contains(err.Error(), "701") {
			tv.Errorf("%q is %s, %v", id, text, err)
		}
	}
}

// made is a file that ffmpeg makes of four seconds of pictures and sound.
func made(t *testing.T, name string, args ...string) httpapi.File {
	t.Helper()
	inputs := []string{"-f", "lavfi", "-i", "testsrc2=size=320x180:rate=25:duration=4", "-f", "lavfi", "-i", "sine=sample_rate=44100:duration=4"}
	f, err := os.Open(ffmpegtest.Make(t, name, append(inputs, args...)...))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { f.Close() })
	s, err := f.Stat()
	if err != nil {
		t.Fatal(err)
	}
	return httpapi.File{Name: name, Body: f, Size: s.Size()}
}

func TestTelevisionsSeeWhatWasChosen(t *testing.T) {
	if err := netns.Home(); err != nil {
		t.Skip(err)
	}
	suite.Slow(t) // a search takes seconds, during which there is nothing to do
	m := nodetest.New(t, 2, nodetest.Looks, func(_ int, cfg *node.Config) { cfg.DLNA = ":0" })
	root := m.Node(0).Admin()
	ana, ben := m.Node(1).User("ana"), m.Node(1).User("ben")
	song := func(title string) []string {
		return []string{"-map", "1", "-metadata", "title=" + title, "-metadata", "artist=Tom & <Ann>", "-metadata", "album=First", "-metadata", "genre=Folk", "-metadata", "track=1"}
	}
	upload := func(c *httpapi.Client, f httpapi.File) httpapi.Media {
		t.Helper()
		item, err := c.UploadFile(t.Context(), f)
		if err != nil {
			t.Fatal(err)
		}
		return item
	}
	rain := upload(ana, made(t, "song.flac", song("Rain")...))
	words := nodetest.File(t, "words.srt", []byte("1\n00:00:01,000 --> 00:00:02,500\nTom & Ann\n"))
	upload(ana, made(t, "The Pond (1998).mkv", "-i", words, "-c:v", "mpeg4", "-c:a", "ac3", "-c:s", "srt"))
	upload(ana, made(t, "The Hill S01E02 Mist.mp4"))
	hidden := upload(ben, made(t, "secret.mp3", song("Secret")...))

	if found, err := goupnp.DiscoverDevicesCtx(t.Context(), mediaServer); err != nil || len(found) != 0 {
		t.Errorf("before anybody turned it on there are %v, %v, want none", found, err)
	}
	var tv television
	find := func(what string, fits func() error) {
		t.Helper()
		nodetest.Eventually(t, what, func() (err error) {
			if tv, err = look(t); err != nil {
				return err
			}
			return fits()
		})
	}
	list, err := root.AddPlaylist(t.Context(), httpapi.NewPlaylist{Name: "Party", Media: []string{upload(root, made(t, "party.mp3", song("Party")...)).ID}})
	if err != nil {
		t.Fatal(err)
	}
	m.Node(0).Set(root, map[string]any{"televisions": "playlist:" + list.ID})
	find("there is one server", func() error { return nil })
	if all := tv.walk("0", "", map[string]object{}); len(all) != 2 || all["Party/Party"].Class != "object.item.audioItem.musicTrack" {
		t.Errorf("of a playlist there is %v", all)
	}
	m.Node(0).Set(root, map[string]any{"televisions": "user:ana"})
	find("the server shows something else", func() error {
		_, _, _, _, err := tv.Browse("0/music", "BrowseMetadata", "*", 0, 0, "")
		return err
	})
	asks(tv)
	all := tv.walk("0", "", map[string]object{})
	for way := range all {
		if strings.Contains(way, "Secret") {
			t.Errorf("a song of somebody else is shown at %s", way)
		}
	}
	for _, way := range []string{"Music/Artists/Tom & <Ann>/First/Rain", "Music/Albums/First/Rain", "Music/Genres/Folk/Rain", "Music/Songs/Rain", "Films/The Pond (1998)", "Series/The Hill/2. Mist"} {
		if o, there := all[way]; !there || len(o.Res) != 2 {
			t.Errorf("%s is %+v, want 2 Res", way, o)
		}
	}
	base := strings.TrimSuffix(tv.at, "/device.xml")
	hears(t, base, func() { upload(ana, made(t, "later.mp3", song("Later")...)) })
	for path, want := range map[string]int{
		"/file/" + hidden.ID + ".mp3": http.StatusNotFound, "/whole/" + hidden.ID + ".aac": http.StatusNotFound, "/cover/item/" + hidden.ID + ".jpg": http.StatusNotFound,
		"/file/" + rain.ID + ".flac": http.StatusOK, "/icon.png": http.StatusOK, "/service/ConnectionManager/actions.xml": http.StatusOK,
	} {
		if resp := get(t, base+path, ""); resp.StatusCode != want {
			t.Errorf("%s is answered with %s, want %d", path, resp.Status, want)
		}
	}
	plays(t, all["Films/The Pond (1998)"], []string{"mpeg4,100", "ac3,115"}, []string{"h264,100", "aac,173"})
	plays(t, all["Music/Songs/Rain"], []string{"flac,39"}, []string{"aac,172"})

	samsung(t, base, all["Films/The Pond (1998)"])
	windows(t, tv)

	// The node that announces dies.
	for i := range m.Len() {
		if len(m.Node(i).Logged("this node announces", tv.at)) > 0 {
			m.Node(i).Kill()
			break
		}
	}
	before := tv
	find("another node goes on", func() error {
		if tv.at == before.at {
			return fmt.Errorf("it is still at %s", tv.at)
		}
		return nil
	})
	if tv.device != before.device {
		t.Errorf("it is %s, and was %s", tv.device, before.device)
	}
	film := all["Films/The Pond (1998)"]
	if again, _, _, _, err := tv.Browse(film.ID, "BrowseMetadata", "*", 0, 0, ""); err != nil || tv.objects(again)[0].Title != film.Title {
		t.Errorf("the film is %s, %v", again, err)
	}
}

// samsung asks as televisions of Samsung's do.
func samsung(t *testing.T, base string, film object) {
	t.Helper()
	ask := func(method, url, body string, header ...string) (*http.Response, string) {
		t.Helper()
		req, err := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("User-Agent", "DLNADOC/1.50 SEC_HHP_[TV] Samsung Q7 Series/1.0")
		for _, name := range header {
			req.Header[name] = []string{"1"}
		}
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		text, err := io.ReadAll(resp.Body)
		if err != nil {
			t.Fatal(err)
		}
		return resp, string(text)
	}
	const browse = `<?xml version="1.0"?><s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/"><s:Body><u:Browse xmlns:u="urn:schemas-upnp-org:service:ContentDirectory:1">` +
		"<ObjectID>%s</ObjectID><BrowseFlag>BrowseDirectChildren</BrowseFlag><Filter>*</Filter><StartingIndex>0</StartingIndex><RequestedCount>30</RequestedCount><SortCriteria></SortCriteria></u:Browse></s:Body></s:Envelope>"
	for id, want := range map[string]string{"": `parentID=&quot;0&quot;`, "0": "&gt;Music&lt;", "0/films": "http-get:*:video/x-mkv:"} {
		if _, text := ask("POST", base+"/service/ContentDirectory/control", fmt.Sprintf(browse, id)); !strings.Contains(text, want) || strings.Contains(text, "&#") {
			t.Errorf("in the folder %q there is %s", id, text)
		}
	}
	resp, _ := ask("HEAD", film.Res[0].URL, "", "getCaptionInfo.sec", "getMediaInfo.sec")
	if resp.Header.Get("Content-Type") != "video/x-mkv" || !strings.HasPrefix(resp.Header.Get("MediaInfo.sec"), "SEC_Duration=4") {
		t.Errorf("the film comes with %v", resp.Header)
	}
	if _, text := ask("GET", resp.Header.Get("CaptionInfo.sec"), ""); !strings.HasPrefix(text, "1\r\n00:00:01,00") || !strings.HasSuffix(text, "\r\nTom & Ann\r\n\r\n") {
		t.Errorf("its subtitles at %s are %q, want text with the prefix \"1\\r\\n00:00:01,00\" and text with the suffix \"\\r\\nTom & Ann\\r\\n\\r\\n\"",
			resp.Header.Get("CaptionInfo.sec"), text)
	}
}

// windows asks whether it may list the server, as Explorer does.
func windows(t *testing.T, tv television) {
	t.Helper()
	for _, s := range tv.RootDevice.Device.Services {
		if s.ServiceType != "urn:microsoft.com:service:X_MS_MediaReceiverRegistrar:1" {
			continue
		}
		if known, err := s.RequestSCPD(); err != nil || known.GetAction("RegisterDevice") == nil || known.GetStateVariable("AuthorizationGrantedUpdateID") == nil {
			t.Errorf("the service for Windows is %+v, %v", known, err)
		}
		var may struct{ Result string }
		if err, want := s.NewSOAPClient().PerformActionCtx(t.Context(), s.ServiceType, "IsAuthorized", &struct{ DeviceID string }{}, &may), "1"; err != nil ||
			may.Result != want {
			t.Errorf("Windows may see it: %q, %v, want may.Result %q", may.Result, err, want)
		}
		return
	}
	t.Error("there is no service for Windows")
}

// hears subscribes to changes, as televisions do, and waits to be told of one.
func hears(t *testing.T, base string, change func()) {
	t.Helper()
	events := make(chan string, 10)
	here := httptest.NewUnstartedServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		events <- r.Header.Get("SEQ") + string(body)
	}))
	l, err := net.Listen("tcp4", netns.HomeAddr+":0")
	if err != nil {
		t.Fatal(err)
	}
	here.Listener.Close()
	here.Listener = l
	here.Start()
	defer here.Close()
	for to, want := range map[string]int{here.URL: http.StatusOK, "http://127.0.0.1:1/": http.StatusPreconditionFailed} {
		req, err := http.NewRequestWithContext(t.Context(), "SUBSCRIBE", base+"/service/ContentDirectory/events", nil)
		if err != nil {
			t.Fatal(err)
		}
		req.Header = http.Header{"Callback": {"<" + to + ">"}, "Nt": {"upnp:event"}}
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		if resp.Body.Close(); resp.StatusCode != want {
			t.Errorf("a subscription for %s is answered with %s", to, resp.Status)
		}
	}
	first := <-events
	change()
	if second := <-events; first[0] != '0' || second[0] != '1' || first[1:] == second[1:] || !strings.Contains(second, "<SystemUpdateID>") {
		t.Errorf("the events are %s and %s", first, second)
	}
}

// get asks for an address as televisions do.
func get(t *testing.T, url, bytes string) *http.Response {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	if bytes != "" {
		req.Header.Set("Range", "bytes="+bytes)
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { resp.Body.Close() })
	return resp
}

// plays fetches an item in both forms, whole and in parts. They have those tracks, with so many
// pictures and packets.
func plays(t *testing.T, o object, want ...[]string) {
	t.Helper()
	for i, res := range o.Res {
		resp := get(t, res.URL, "")
		data, err := io.ReadAll(resp.Body)
		if err != nil || resp.StatusCode != http.StatusOK || int64(len(data)) != resp.ContentLength || res.Size != 0 && res.Size != resp.ContentLength {
			t.Errorf("%s has %d bytes of %d: %s, %v", res.URL, len(data), resp.ContentLength, resp.Status, err)
			continue
		}
		if !strings.HasSuffix(res.Protocol, resp.Header.Get("contentFeatures.dlna.org")) || resp.Header.Get("transferMode.dlna.org") != "Streaming" {
			t.Errorf("%s comes with %v, and was told as %s", res.URL, resp.Header, res.Protocol)
		}
		for _, from := range []int{1, len(data) / 2, len(data) - 100} {
			part := get(t, res.URL, fmt.Sprintf("%d-%d", from, from+99))
			if got, err := io.ReadAll(part.Body); err != nil || part.StatusCode != http.StatusPartialContent || !bytes.Equal(got, data[from:min(from+100, len(data))]) {
				t.Errorf("%s from byte %d on is something else: %s, %v", res.URL, from, part.Status, err)
			}
		}
		path := nodetest.File(t, fmt.Sprint("got", i), data)
		said, err := exec.CommandContext(t.Context(), "ffprobe", "-v", "error", "-count_packets", "-show_entries", "stream=codec_name,nb_read_packets", "-of", "csv=p=0", path).CombinedOutput()
		if tracks := strings.Fields(string(said)); err != nil || len(tracks) < len(want[i]) || !slices.Equal(tracks[:len(want[i])], want[i]) { // of MPEG-TS they are told twice
			t.Errorf("%s has %q, %v; want %q", res.URL, said, err, want[i])
		}
	}
}
