package jellyfin_test

import (
	"bytes"
	"fmt"
	"image/jpeg"
	"os/exec"
	"strings"
	"testing"

	"github.com/coder/websocket"
	"github.com/coder/websocket/wsjson"

	"malla/httpapi/api"
	"malla/node/nodetest"
)

// TestApps sends the requests of five apps to one library. Each app must get the fields that it needs.
func TestApps(t *testing.T) {
	t.Parallel()
	h := newHome(t, 1, nodetest.Looks)
	heat := h.fill()
	nodetest.Eventually(t, "all previews exist", func() error {
		for name, item := range h.items {
			if strings.Contains(name, ".m") && must(h.ana.Info(t.Context(), item.ID)).Poster == "" {
				return fmt.Errorf("%s has no poster", name)
			}
		}
		if film := must(h.ana.Info(t.Context(), h.items["Heat (1995).mkv"].ID)); !film.Portrait || film.Thumbs == "" {
			return fmt.Errorf("the film is %+v", film)
		}
		return nil
	})
	for name, run := range map[string]func(*testing.T, *home, *app, []byte){"Findroid": findroid, "AndroidTV": androidTV, "Swiftfin": swiftfin, "Infuse": infuse, "Kodi": kodi, "lists": lists} {
		t.Run(name, func(t *testing.T) {
			for file, item := range h.items {
				if strings.Contains(file, ".m") {
					if err := h.ana.SetPosition(t.Context(), item.ID, api.Progressed{Seen: new(false)}); err != nil {
						t.Fatal(err)
					}
				}
			}
			a := h.app(0, name)
			a.t = t
			info := a.call("GET /System/Info/Public", "info", nil)
			equal(t, "product", info["ProductName"], "Jellyfin Server")
			equal(t, "public users", a.call("GET /Users/Public", "[]User", nil)["Items"], "[]")
			run(t, h, a, heat)
		})
	}
}

func findroid(t *testing.T, h *home, a *app, heat []byte) {
	a.call("GET /Branding/Configuration", "brand", nil)
	a.signIn(h.ana).want(204, "POST /Sessions/Capabilities?playableMediaTypes=Video", nil)
	equal(t, "libraries", names(a.page("/Items?userId=1")), "Films, Series")
	a.page("/Items/Suggestions?limit=6&type=Movie&type=Series")
	equal(t, "latest series", names(a.call("GET /Items/Latest?limit=16&parentId="+a.id("Series"), "[]Items", nil)), "Tide")
	equal(t, "films", names(a.page("/Items?includeItemTypes=Movie&recursive=true&sortBy=SortName&sortOrder=Ascending&startIndex=0&limit=30&parentId="+a.id("Films"))), "Arrival, Heat")

	id := a.id("Heat")
	id = id[:8] + "-" + id[8:12] + "-" + id[12:16] + "-" + id[16:20] + "-" + id[20:]
	film := a.call("GET /Items/"+id, "Items", nil)
	equal(t, "description", []any{film["Overview"], film["OfficialRating"], film["CommunityRating"], film["Genres"], film["ProductionYear"], at(film, "People", 0, "Role")}, "[A thief and a detective. R 8.3 [Crime] 1995 Thief]")
	equal(t, "second chapter", at(film, "Chapters", 1, "Name"), "The job")
	poster := must(jpeg.DecodeConfig(bytes.NewReader(a.anonymous().want(200, "GET /items/"+id+"/Images/Primary?fillHeight=300", nil))))
	equal(t, "height of the poster", []any{poster.Height, poster.Width < poster.Height}, "[320 true]")

	source := at(a.call("POST /Items/"+id+"/PlaybackInfo", "play", object{"MaxStreamingBitrate": 1e9, "DeviceProfile": object{"DirectPlayProfiles": []any{}, "TranscodingProfiles": []any{}}}), "MediaSources", 0)
	equal(t, "direct play", at(source, "SupportsDirectPlay"), true)
	if !bytes.Equal(a.anonymous().want(200, fmt.Sprint("GET /Videos/", id, "/stream?static=true&mediaSourceId=", at(source, "Id")), nil), heat) {
		t.Error("the stream is not the file")
	}
	a.anonymous().want(200, "HEAD /Videos/"+id+"/stream", nil)
	spanish := at(source, "MediaStreams", 0)
	equal(t, "subtitle file", []any{at(spanish, "IsExternal"), at(spanish, "Codec"), at(spanish, "Language")}, "[true subrip spa]")
	equal(t, "subtitles", strings.Fields(string(a.anonymous().want(200, fmt.Sprint("GET ", at(spanish, "DeliveryUrl")), nil))), "[1 00:00:01,000 --> 00:00:03,000 Buenas noches]")
	intro := at(a.page("/MediaSegments/"+id), "Items", 0)
	equal(t, "intro", []any{at(intro, "Type"), int(at(intro, "EndTicks").(float64) / 1e7)}, "[Intro 4]")
	sizes := at(film, "Trickplay", at(source, "Id")).(object)
	equal(t, "thumbnail sizes", len(sizes), 1)
	for width, about := range sizes {
		sheet := must(jpeg.DecodeConfig(bytes.NewReader(a.want(200, "GET /Videos/"+id+"/Trickplay/"+width+"/0.jpg", nil))))
		equal(t, "thumbnail sheet", []any{sheet.Width, sheet.Height, at(about, "Interval")}, []any{10 * at(about, "Width").(float64), 10 * at(about, "Height").(float64), 1000})
	}

	a.want(204, "POST /Sessions/Playing", object{"ItemId": id})
	a.want(204, "POST /Sessions/Playing/Progress", object{"ItemId": id, "PositionTicks": 8e7})
	a.want(204, "POST /Sessions/Playing/Stopped", object{"ItemId": id, "PositionTicks": 0})
	equal(t, "resume", names(a.page("/UserItems/Resume?limit=12&includeItemTypes=Movie&includeItemTypes=Episode")), "Heat")
	a.call("POST /UserFavoriteItems/"+id, "UserData", nil)
	equal(t, "favourites", names(a.page("/Items?filters=IsFavorite&includeItemTypes=Movie&includeItemTypes=Series&recursive=true")), "Heat")
	web := must(h.ana.Info(t.Context(), h.items["Heat (1995).mkv"].ID))
	equal(t, "position and favourite on the web page", []any{web.Position, !web.FavouriteAt.IsZero()}, "[8 true]")
	equal(t, "no favourite", a.call("DELETE /UserFavoriteItems/"+id, "UserData", nil)["IsFavorite"], false)
}

// onlyMP4 is the profile of a device that cannot open Matroska files.
var onlyMP4 = object{
	"DirectPlayProfiles":  []object{{"Type": "Video", "Container": "mp4,m4v", "VideoCodec": "h264,hevc", "AudioCodec": "aac"}},
	"TranscodingProfiles": []object{{"Type": "Video", "Container": "mp4", "Protocol": "hls"}},
	"SubtitleProfiles":    []object{{"Format": "srt", "Method": "Embed"}, {"Format": "srt", "Method": "External"}},
}

func androidTV(t *testing.T, h *home, a *app, _ []byte) {
	equal(t, "Quick Connect", strings.TrimSpace(string(a.want(200, "GET /QuickConnect/Enabled", nil))), true)
	code := a.call("POST /QuickConnect/Initiate", "code", nil)
	must(h.ana.QuickConnect(t.Context(), api.QuickConnect{Code: code["Code"].(string)}))
	equal(t, "approved", a.call(fmt.Sprint("GET /QuickConnect/Connect?secret=", code["Secret"]), "code", nil)["Authenticated"], true)
	a.token = a.call("POST /Users/AuthenticateWithQuickConnect", "login", object{"Secret": code["Secret"]})["AccessToken"].(string)
	equal(t, "user", a.call("GET /Users/Me", "User", nil)["Name"], "ana")
	a.call("GET /DisplayPreferences/default?client=jellyfin-androidtv", "prefs", nil)
	a.page("/LiveTv/Programs/Recommended?limit=1")
	equal(t, "speed test", len(a.want(200, "GET /Playback/BitrateTest?size=1000", nil)), 1000)

	conn, _, err := websocket.Dial(t.Context(), a.url+"/socket?ApiKey="+a.token, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.CloseNow()
	for _, want := range []string{"ForceKeepAlive", "KeepAlive"} {
		var message object
		if err := wsjson.Read(t.Context(), conn, &message); err != nil || message["MessageType"] != want || message["MessageId"] == nil {
			t.Fatalf("the socket sends %v, %v; want %s", message, err, want)
		}
		if err := wsjson.Write(t.Context(), conn, object{"MessageType": "KeepAlive"}); err != nil {
			t.Fatal(err)
		}
	}

	const fields = "&fields=CanDelete&fields=Chapters&fields=Genres&fields=MediaSources&fields=MediaStreams&fields=Overview&fields=Path&fields=Trickplay"
	nextUp := "/Shows/NextUp?limit=50&enableResumable=false" + fields
	equal(t, "next up at first", names(a.page(nextUp)), "")
	a.want(204, "POST /Sessions/Playing/Stopped", object{"ItemId": a.id("Ebb"), "PositionTicks": 19.5e7})
	equal(t, "next up", names(a.page(nextUp)), "Flow")
	a.want(204, "POST /Sessions/Playing/Progress", object{"ItemId": a.id("Flow"), "PositionTicks": 9e7})
	equal(t, "next up while it is started", names(a.page(nextUp)), "")
	equal(t, "resume", names(a.page("/UserItems/Resume?limit=50&mediaTypes=Video"+fields)), "Flow")
	equal(t, "resume audio", names(a.page("/UserItems/Resume?mediaTypes=Audio")), "")
	equal(t, "queue", names(a.page("/Shows/"+a.id("Tide")+"/Episodes?isMissing=false&startItemId="+a.id("Flow")+fields)), "Flow, Storm")
	a.page("/Items/" + a.id("Flow") + "/Intros")

	source := at(a.call("POST /Items/"+a.id("Heat")+"/PlaybackInfo", "play", object{"DeviceProfile": onlyMP4, "MaxStreamingBitrate": 8e6}), "MediaSources", 0)
	equal(t, "method", []any{at(source, "SupportsDirectPlay"), at(source, "TranscodingSubProtocol")}, "[false hls]")
	out, err := exec.CommandContext(t.Context(), "ffmpeg", "-v", "error", "-i", fmt.Sprint(a.url, at(source, "TranscodingUrl")), "-map", "0:v:0", "-f", "framecrc", "-").CombinedOutput()
	if frames := bytes.Count(out, []byte("\n0,")); err != nil || frames != 100 {
		t.Errorf("a player decodes %d of 100 frames: %v: %.500s, want frames 100", frames, err, out)
	}
	if text := a.anonymous().want(200, fmt.Sprint("GET ", at(source, "MediaStreams", 3, "DeliveryUrl")), nil); !bytes.Contains(text, []byte("Good evening")) {
		t.Errorf("embedded subtitles: %s", text)
	}
	a.want(204, "DELETE /Videos/ActiveEncodings?deviceId=1&playSessionId=2", nil)
}

func swiftfin(t *testing.T, h *home, a *app, _ []byte) {
	a.signIn(h.ana).call("GET /System/Info", "admin", nil)
	a.call("GET /Sessions", "[]SessionInfo", nil)
	a.call("GET /Items/Filters2", "", nil)
	tide := a.id("Tide")
	seasons := a.page("/Shows/" + tide + "/Seasons?fields=MediaSources,ParentId")
	equal(t, "seasons", names(seasons), "Season 1, Season 2")
	first := at(seasons, "Items", 0, "Id").(string)
	equal(t, "episodes", names(a.page("/Shows/"+tide+"/Episodes?seasonId="+first)), "Ebb, Flow")
	equal(t, "first episode", names(a.page("/Shows/NextUp?seriesId="+tide)), "Ebb")
	equal(t, "played season", a.call("POST /UserPlayedItems/"+first, "UserData", nil)["Played"], true)
	equal(t, "episodes left", at(a.call("GET /Items/"+tide, "Items", nil), "UserData", "UnplayedItemCount"), 1)
	equal(t, "next episode", names(a.page("/Shows/NextUp?seriesId="+tide)), "Storm")
	equal(t, "neighbours", names(a.page("/Shows/"+tide+"/Episodes?adjacentTo="+a.id("Ebb"))), "Ebb, Flow")
	a.anonymous().want(200, "GET /Items/"+tide+"/Images/Backdrop/0?maxWidth=1920", nil)
	a.anonymous().want(404, "GET /Items/"+tide+"/Images/Logo", nil)
	a.page("/Items/" + tide + "/Similar")
	a.call("GET /Items/"+tide+"/SpecialFeatures", "[]Items", nil)
	for request, direct := range map[string]bool{"": true, "?maxStreamingBitrate=1000": false, "?enableDirectPlay=false": false} {
		source := at(a.call("POST /Items/"+a.id("Arrival")+"/PlaybackInfo"+request, "play", object{"DeviceProfile": onlyMP4}), "MediaSources", 0)
		equal(t, "direct play and stream with "+request, []any{at(source, "SupportsDirectPlay"), at(source, "TranscodingUrl") != nil}, []any{direct, !direct})
	}
}

func infuse(t *testing.T, h *home, a *app, _ []byte) {
	a.header = "X-Emby-Authorization"
	user := fmt.Sprint("/Users/", a.signIn(h.ana).call("GET /Users/Me", "User", nil)["Id"])
	equal(t, "libraries", at(a.page("/UserViews"), "Items", 1, "CollectionType"), "tvshows")
	for _, address := range []string{"/Plugins", "/Library/VirtualFolders", "/UserViews/GroupingOptions"} {
		a.call("GET "+address, "[]", nil)
	}
	a.call("GET /DisplayPreferences/usersettings?client=emby", "prefs", nil)
	equal(t, "not recursive", names(a.page(user+"/Items?ParentId="+a.id("Series")+"&Recursive=false")), "Tide")
	equal(t, "search", names(a.page(user+"/Items?SearchTerm=HEA&Recursive=true")), "Heat")
	a.page("/Persons?searchTerm=HEA")
	if text := a.want(404, "GET /Nothing/Here", nil); text[0] != '{' {
		t.Errorf("an unknown address gives %.100s, want text[0] \"{\"", text)
	}
}

func kodi(t *testing.T, h *home, a *app, _ []byte) {
	made := must(h.ana.AddApp(t.Context(), api.NewApp{Name: "kodi"}))
	login := a.call("POST /users/authenticatebyname", "login", object{"username": "ana", "pw": made.Password})
	a.token = login["AccessToken"].(string)
	user := fmt.Sprint("/Users/", at(login, "User", "Id"))
	a.want(204, "POST /Sessions/Capabilities/Full", object{"PlayableMediaTypes": "Audio,Video"})
	equal(t, "libraries", names(a.page(user+"/Views")), "Films, Series")
	all := a.page(user + "/Items?ParentId=" + a.id("Series") + "&IncludeItemTypes=Episode&SortBy=SortName&Recursive=true&Fields=Path,Genres,People,Overview,MediaSources")
	equal(t, "episodes", names(all), "Ebb, Flow, Storm")
	storm := at(all, "Items", 2)
	equal(t, "episode", []any{at(storm, "ParentIndexNumber"), at(storm, "IndexNumber"), at(storm, "SeriesName"), at(storm, "Path")}, "[2 1 Tide /Tide S02E01 Storm.mp4]")
	id := at(storm, "Id").(string)
	equal(t, "ancestors", names(a.call("GET /Items/"+id+"/Ancestors", "[]Items", nil)), "Season 2, Tide, Series")
	a.anonymous().want(200, "GET /Videos/"+id+"/stream.mp4?static=true&api_key="+a.token, nil)
	a.want(204, "POST /Sessions/Playing/Progress", object{"ItemId": id, "PositionTicks": "70000000.0"})
	equal(t, "position", at(a.call("GET "+user+"/Items/"+id, "Items", nil), "UserData", "PlaybackPositionTicks"), 7e7)
	equal(t, "play count", a.call("POST "+user+"/PlayedItems/"+id, "UserData", nil)["PlayCount"], 1)
	equal(t, "watched on the web page", must(h.ana.Info(t.Context(), h.items["Tide S02E01 Storm.mp4"].ID)).Seen, true)
}

// lists checks filters, orders and paging.
func lists(t *testing.T, h *home, a *app, _ []byte) {
	a.signIn(h.ana).call("POST /UserPlayedItems/"+a.id("Arrival"), "UserData", nil)
	for query, want := range map[string]string{
		"sortBy=SortName": "Arrival, Heat, Tide", "sortBy=SortName&sortOrder=Descending": "Tide, Heat, Arrival",
		"sortBy=ProductionYear,SortName": "Tide, Heat, Arrival", "sortBy=DateCreated&sortOrder=Descending": "Tide, Arrival, Heat",
		"sortBy=Unknown&startIndex=1&limit=1": "Heat", "startIndex=99": "", "limit=0": "", "limit=9223372036854775807&startIndex=2": "Tide",
		"filters=IsUnplayed": "Heat, Tide", "isPlayed=true": "Arrival", "filters=IsFolder": "Tide", "excludeItemTypes=Movie": "Tide",
		"years=1995,2000": "Heat", "genres=Comedy|crime": "Heat", "genreIds=" + a.id("Crime"): "Heat", "nameStartsWith=a": "Arrival",
		"personIds=" + a.id("Crime"): "", "ids=" + a.id("Tide") + ",nonsense," + a.id("Heat"): "Tide, Heat",
	} {
		equal(t, query, names(a.page("/Items?recursive=true&includeItemTypes=Movie,Series&"+query)), want)
	}
	equal(t, "total", a.page("/Items?recursive=true&limit=1")["TotalRecordCount"], 8)
	for _, query := range []string{"limit=-1", "startIndex=x", "ids=" + strings.Repeat("a,", 501)} {
		a.want(400, "GET /Items?"+query, nil)
	}
}
