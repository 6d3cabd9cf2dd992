package jellyfin

import (
	"bufio"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"testing"
	"unicode/utf8"

	"malla/cluster/state"
)

func TestDeviceProfile(t *testing.T) {
	var p deviceProfile
	if err := json.Unmarshal([]byte(`{
		"DirectPlayProfiles": [{"Type": "Audio"}, {"Type": "Video", "Container": "mkv,mp4", "VideoCodec": "h264,hevc", "AudioCodec": "aac,ac3"}],
		"CodecProfiles": [
			{"Type": "Video", "Codec": "h264", "Conditions": [
				{"Property": "VideoProfile", "Condition": "EqualsAny", "Value": "high|constrained baseline"},
				{"Property": "VideoLevel", "Condition": "LessThanEqual", "Value": "41"},
				{"Property": "Width", "Condition": "LessThanEqual", "Value": "1920"}]},
			{"Type": "Video", "Codec": "hevc",
				"ApplyConditions": [{"Property": "VideoRangeType", "Condition": "EqualsAny", "Value": "HDR10|DOVI"}],
				"Conditions": [{"Property": "VideoRangeType", "Condition": "NotEquals", "Value": "HDR10|DOVI"}]},
			{"Type": "VideoAudio", "Conditions": [{"Property": "AudioChannels", "Condition": "LessThanEqual", "Value": "6"}]}]}`), &p); err != nil {
		t.Fatal(err)
	}
	type stream = state.Stream
	h264, aac := stream{Codec: "h264", Profile: "Constrained Baseline", Width: 1920}, stream{Codec: "aac", Channels: 6}
	for name, c := range map[string]struct {
		container    string
		video, audio stream
		plays        bool
	}{
		"fits": {"mkv", h264, aac, true}, "silent": {"mp4", h264, stream{}, true}, "HEVC": {"mkv", stream{Codec: "hevc", Width: 3840}, aac, true},
		"container": {"avi", h264, aac, false}, "video codec": {"mkv", stream{Codec: "av1"}, aac, false}, "audio codec": {"mkv", h264, stream{Codec: "dts"}, false},
		"profile": {"mkv", stream{Codec: "h264", Profile: "High 10"}, aac, false}, "width": {"mkv", stream{Codec: "h264", Width: 3840}, aac, false},
		"HDR": {"mkv", stream{Codec: "hevc", Color: "tv/bt2020nc/smpte2084/bt2020"}, aac, false}, "channels": {"mkv", h264, stream{Codec: "aac", Channels: 8}, false},
	} {
		if got := p.plays([]string{c.container}, track{Stream: c.video}, track{Stream: c.audio}); got != c.plays {
			t.Errorf("%s: plays is %v, want %v", name, got, c.plays)
		}
	}
}

func TestParseClient(t *testing.T) {
	for header, want := range map[string]client{
		`MediaBrowser Client="Android TV", Device="Ana%27s+TV, left", DeviceId="1", Version="0.19", Token="t"`: {"Android TV", "0.19", "Ana's TV, left", "1", "t"},
		`MediaBrowser DeviceId=1, client=Kodi,token=t`:                                                         {app: "Kodi", deviceID: "1", token: "t"},
		`Emby Device="100%"`: {device: "100%"},
		`Bearer x`:           {},
	} {
		if got := parseClient(http.Header{"Authorization": {header}}); got != want {
			t.Errorf("%s: %+v, want %+v", header, got, want)
		}
	}
}

func FuzzRequest(f *testing.F) {
	f.Add(`MediaBrowser Client="%00%ff", Device=`+strings.Repeat("é", 300), "/Videos/1/stream.mp4")
	f.Add(`Token="`, "//items/İ/images/")
	key := newCipher([]byte("key"))
	f.Fuzz(func(t *testing.T, header, path string) {
		name := parseClient(http.Header{"Authorization": {header}}).newToken().Name
		if len(name) > state.MaxNameLen || !utf8.ValidString(name) || strings.ContainsRune(name, 0) {
			t.Errorf("the login is named %q", name)
		}
		if rt, params := findRoute("GET", path); rt != nil && rt.access == byID {
			decodeID(key, params[0])
		}
	})
}

func TestDiscovery(t *testing.T) {
	server, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	asked := 0
	go ServeDiscovery(server, "mesh", func(app netip.Addr) string {
		if asked++; asked == 1 {
			return "" // as for a device outside the home
		}
		return fmt.Sprintf("http://%s:%d", app, asked)
	})
	app, err := net.DialUDP("udp4", nil, server.LocalAddr().(*net.UDPAddr))
	if err != nil {
		t.Fatal(err)
	}
	defer app.Close()
	for _, message := range []string{"hello", "who is JellyfinServer?", "Who is JellyfinServer?"} {
		fmt.Fprint(app, message)
	}
	var answer struct{ Address, ID, Name string }
	err = json.NewDecoder(bufio.NewReader(app)).Decode(&answer) // a short read would discard the rest of the datagram
	if err != nil || answer.Address != "http://127.0.0.1:2/jellyfin" || answer.ID != serverID("mesh") || answer.Name == "" {
		t.Errorf("the answer is %+v, %v", answer, err)
	}
}

func FuzzBody(f *testing.F) {
	f.Add(`{"DeviceProfile": {"CodecProfiles": [{"Type": 1, "Conditions": [{"Property": 0, "Condition": 2, "Value": [2, true, null]}]}]}, "AudioStreamIndex": " 1e99"}`)
	f.Add(`{"SortOrder": -1, "CustomPrefs": {"a": []}, "ShowSidebar": "", "OrderedViews": 0}`)
	f.Fuzz(func(t *testing.T, body string) {
		var ask playbackRequest
		if json.Unmarshal([]byte(body), &ask) == nil {
			t := track{Stream: state.Stream{Codec: "aac", Channels: 6}}
			ask.DeviceProfile.plays(mp4Stream, t, t)
			ask.DeviceProfile.surroundCodec()
			tracks{t}.at(ask.AudioStreamIndex.int())
		}
		var fields map[string]json.RawMessage
		for _, f := range []form{displayForm, configurationForm} {
			if json.Unmarshal([]byte(body), &fields) != nil {
				return
			}
			values, _ := f.read(fields)
			if _, err := json.Marshal(values); err != nil {
				t.Error(err)
			}
		}
	})
}
