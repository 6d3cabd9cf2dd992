package jellyfin_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/node/nodetest"
)

func subRip(text string) []byte { return []byte("1\n00:00:01,000 --> 00:00:03,500\n" + text + "\n") }

// putBilingual uploads the film Pond. Its tracks are: 0 a file with Spanish subtitles, 1 the video, 2 English audio, 3 Spanish
// audio in 5.1, and 4 forced English subtitles.
func (h *home) putBilingual() {
	forced := nodetest.File(h.t, "forced.srt", subRip("Forced"))
	h.put("Films/Pond (2010)/Pond (2010).mkv", clip(h.t, "pond.mkv", 200, "-i", forced, "-map", "0", "-map", "1", "-map", "1", "-map", "2", "-ac:a:1", "6",
		"-metadata:s:a:0", "language=eng", "-metadata:s:a:1", "language=spa", "-metadata:s:s:0", "language=eng", "-disposition:s:0", "forced"))
	h.put("Films/Pond (2010)/Pond (2010).es.srt", subRip("<i>Hola</i> & <script><span>adiós</span>"))
}

// play returns the media source that the app gets for a request.
func (a *app) play(id string, ask object) any {
	a.t.Helper()
	return at(a.call("POST /Items/"+id+"/PlaybackInfo", "play", ask), "MediaSources", 0)
}

// found returns what the first group of a pattern matches in the master playlist at an address.
func (a *app) found(pattern string, address any) (all []string) {
	a.t.Helper()
	for _, m := range regexp.MustCompile(pattern).FindAllSubmatch(a.anonymous().want(200, fmt.Sprint("GET ", address), nil), -1) {
		all = append(all, string(m[1]))
	}
	return all
}

func converting(video, audio string, channels any, limits ...object) object {
	return object{"DeviceProfile": object{
		"TranscodingProfiles": []object{{"Type": "Video", "Container": "mp4", "VideoCodec": video, "AudioCodec": audio, "MaxAudioChannels": channels}},
		"CodecProfiles":       limits,
	}}
}

func limit(kind, codec, property string, most any) object {
	return object{"Type": kind, "Codec": codec, "Conditions": []object{{"Property": property, "Condition": "LessThanEqual", "Value": most}}}
}

func TestPlayback(t *testing.T) {
	t.Parallel()
	h := newHome(t, 1)
	h.putBilingual()
	for name, run := range map[string]func(*testing.T, *home, *app, string){
		"scalar types": playScalars, "track numbers": playTrackNumbers, "subtitle formats": playSubtitles, "languages": playLanguages,
		"one audio track": playChosenAudio, "video codecs": playVideoCodecs, "surround": playSurround, "MPEG-TS": playTransportStream,
	} {
		t.Run(name, func(t *testing.T) {
			must(h.ana.SetPreferences(t.Context(), api.PreferencesChange{AudioLanguage: new(""), SubtitleLanguage: new(""), SubtitleMode: new("forced")}))
			a := h.app(0, name)
			a.t = t
			run(t, h, a.signIn(h.ana), a.id("Pond"))
		})
	}
}

func TestPlaybackDoesNotStartWithACommentary(t *testing.T) {
	t.Parallel()
	h := newHome(t, 1)
	h.put("Films/Pond (2010).mkv", clip(t, "commented.mkv", 200, "-map", "0", "-map", "1", "-map", "1", "-metadata:s:a:0", "language=eng", "-metadata:s:a:1", "language=spa", "-disposition:a:1", "comment"))
	must(h.ana.SetPreferences(t.Context(), api.PreferencesChange{AudioLanguage: new("es")}))
	a := h.app(0, "tv").signIn(h.ana)
	equal(t, "audio", at(a.play(a.id("Pond"), nil), "DefaultAudioStreamIndex"), 1)
	address := at(a.play(a.id("Pond"), object{"EnableDirectPlay": false, "AudioStreamIndex": 2}), "TranscodingUrl")
	equal(t, "its mark in the playlist", a.found(`LANGUAGE="es".*CHARACTERISTICS="([^"]*)`, address), "[public.auxiliary-content]")
}

func playScalars(t *testing.T, _ *home, a *app, id string) {
	for most, direct := range map[any]bool{2: false, "2": false, 6: true, 6.5: true} {
		ask := object{"AudioStreamIndex": "3", "SubtitleStreamIndex": "", "EnableDirectPlay": 1, "MaxStreamingBitrate": nil, "DeviceProfile": object{
			"DirectPlayProfiles": []object{{"Type": 1, "Container": []string{"mp4", "mkv"}}}, "CodecProfiles": []object{limit("VideoAudio", "aac", "AudioChannels", most)},
		}}
		equal(t, fmt.Sprintf("direct play with the limit %#v", most), at(a.play(id, ask), "SupportsDirectPlay"), direct)
	}
	equal(t, "direct play when turned off by a string", at(a.play(id, object{"EnableDirectPlay": "False"}), "SupportsDirectPlay"), false)
	a.want(204, "POST /Sessions/Playing/Progress", object{"ItemId": id, "PositionTicks": "", "Failed": 0, "MediaSourceId": 7})
	a.want(400, "POST /Items/"+id+"/PlaybackInfo", object{"AudioStreamIndex": "third"})
	equal(t, "what Kodi asks before a film", a.call("GET /System/Configuration/encoding", "", nil)["EnableSubtitleExtraction"], true)
}

func playTrackNumbers(t *testing.T, _ *home, a *app, id string) {
	source, got := a.play(id, nil), ""
	for i, s := range at(source, "MediaStreams").([]any) {
		got += fmt.Sprintln(at(s, "Index") == float64(i), at(s, "Type"), at(s, "IsExternal"), at(s, "Path"))
	}
	equal(t, "tracks", got, "true Subtitle true /Pond (2010).0.srt\ntrue Video false <nil>\ntrue Audio false <nil>\ntrue Audio false <nil>\ntrue Subtitle false <nil>\n")
	equal(t, "audio and subtitles", []any{at(source, "DefaultAudioStreamIndex"), at(source, "DefaultSubtitleStreamIndex")}, "[2 4]")
	equal(t, "subtitles when turned off", at(a.play(id, object{"SubtitleStreamIndex": -1}), "DefaultSubtitleStreamIndex"), -1)
	browser := object{"CodecProfiles": []object{{"Type": "VideoAudio", "Conditions": []object{{"Property": "IsSecondaryAudio", "Condition": "Equals", "Value": false}}}}}
	for track, direct := range map[int]bool{2: true, 3: false} {
		equal(t, fmt.Sprint("a browser plays track ", track), at(a.play(id, object{"DeviceProfile": browser, "AudioStreamIndex": track}), "SupportsDirectPlay"), direct)
	}
}

func playSubtitles(t *testing.T, _ *home, a *app, id string) {
	reading := func(format, method string) object {
		return object{"DeviceProfile": object{"DirectPlayProfiles": []object{{"Type": "Video"}}, "SubtitleProfiles": []object{{"Format": format, "Method": method}}}}
	}
	address := fmt.Sprint("GET ", at(a.play(id, reading("vtt", "External")), "MediaStreams", 0, "DeliveryUrl"))
	equal(t, "WebVTT", strings.HasPrefix(string(a.anonymous().want(200, address, nil)), "WEBVTT"), true)
	var track struct{ TrackEvents []object }
	if err := json.Unmarshal(a.anonymous().want(200, strings.Replace(address, ".vtt", ".js", 1), nil), &track); err != nil {
		t.Fatal(err)
	}
	const text = "<i>Hola</i> &amp; &lt;script&gt;adiós"
	equal(t, "JSON", track.TrackEvents, []object{{"Id": "1", "Text": text, "StartPositionTicks": 1e7, "EndPositionTicks": 3.5e7}})

	source := a.play(id, reading("vtt", "Hls"))
	equal(t, "method for Apple's player", at(source, "MediaStreams", 4, "DeliveryMethod"), "Hls")
	equal(t, "subtitles in the playlist", a.found(`TYPE=SUBTITLES.*LANGUAGE="(\w+)",DEFAULT=YES`, at(source, "TranscodingUrl")), "[en]")
}

func playLanguages(t *testing.T, h *home, a *app, id string) {
	for _, row := range []struct{ audio, subtitles, mode, want string }{
		{"spa", "", "Default", "[3 -1]"}, {"fre", "spa", "Smart", "[2 0]"}, {"spa", "spa", "Smart", "[3 -1]"},
		{"", "spa", "Always", "[2 0]"}, {"", "", "None", "[2 -1]"}, {"", "spa", "OnlyForced", "[2 4]"},
	} {
		a.want(204, "POST /Users/Configuration", object{"AudioLanguagePreference": row.audio, "SubtitleLanguagePreference": row.subtitles, "SubtitleMode": row.mode})
		source := a.play(id, nil)
		equal(t, fmt.Sprint("tracks for ", row), []any{at(source, "DefaultAudioStreamIndex"), at(source, "DefaultSubtitleStreamIndex")}, row.want)
		equal(t, "mode", at(a.call("GET /Users/Me", "User", nil), "Configuration", "SubtitleMode"), row.mode)
	}
	equal(t, "on the web page", must(h.ana.Preferences(t.Context())), api.Preferences{SubtitleLanguage: "es", SubtitleMode: "forced"})
	must(h.ana.SetPreferences(t.Context(), api.PreferencesChange{AudioLanguage: new("es-MX"), SubtitleMode: new("never")}))
	config := a.call("GET /Users/Me", "User", nil)["Configuration"]
	equal(t, "from the web page", []any{at(config, "AudioLanguagePreference"), at(config, "SubtitleMode")}, "[spa None]")
	a.want(204, "POST /Users/Configuration", config)
	equal(t, "the region, after an app has saved", must(h.ana.Preferences(t.Context())).AudioLanguage, "es-MX")
}

func playChosenAudio(t *testing.T, _ *home, a *app, id string) {
	const languages = `TYPE=(?:AUDIO|SUBTITLES).*LANGUAGE="(\w+)`
	address := fmt.Sprint(at(a.play(id, object{"EnableDirectPlay": false}), "TranscodingUrl"))
	equal(t, "tracks", a.found(languages, address), "[en]")
	equal(t, "with the number that Kodi appends", a.found(languages, address+"&AudioStreamIndex=3"), "[es]")
	equal(t, "chosen in the request", a.found(languages, at(a.play(id, object{"EnableDirectPlay": false, "AudioStreamIndex": 3}), "TranscodingUrl")), "[es]")
	equal(t, "references to subtitles", a.found(`(SUBTITLES)`, address), "[]")
}

func playVideoCodecs(t *testing.T, _ *home, a *app, id string) {
	for name, row := range map[string]struct {
		ask  object
		copy bool
	}{
		"its codec": {converting("hevc,h264", "aac", 2), true}, "another codec": {converting("hevc", "aac", 2), false},
		"too wide": {converting("h264", "aac", 2, limit("Video", "h264", "Width", 100)), false},
	} {
		qualities := a.found(`(?m)^(\w+)\.m3u8`, at(a.play(id, row.ask), "TranscodingUrl"))
		equal(t, fmt.Sprint(name, ": the original is among ", qualities), qualities[0] == "copy", row.copy)
	}
}

func playSurround(t *testing.T, _ *home, a *app, id string) {
	for name, row := range map[string]struct {
		ask   object
		track int
		want  string
	}{
		"AC-3": {converting("h264", "aac,ac3", "8"), 3, "ac3,6"}, "AAC": {converting("h264", "aac", 6), 3, "aac,6"},
		"a stereo device": {converting("h264", "aac,ac3", 2), 3, "aac,2"}, "a mono track": {converting("h264", "aac,ac3", 6), 2, "aac,1"},
		"a slow connection":  {object{"MaxStreamingBitrate": 720_000, "DeviceProfile": converting("h264", "aac,ac3", 6)["DeviceProfile"]}, 3, "aac,2"},
		"AAC only in stereo": {converting("h264", "aac", 6, limit("VideoAudio", "aac", "AudioChannels", 2)), 3, "aac,2"},
	} {
		row.ask["AudioStreamIndex"] = row.track
		address := at(a.play(id, row.ask), "TranscodingUrl")
		out, err := exec.CommandContext(t.Context(), "ffprobe", "-v", "error", "-select_streams", "a", "-show_entries", "stream=codec_name,channels", "-of", "csv=p=0", fmt.Sprint(a.url, address)).CombinedOutput()
		if got := strings.Fields(string(out)); err != nil || len(got) == 0 || strings.TrimSuffix(got[0], ",") != row.want {
			t.Errorf("%s: got %q, %v, want %s", name, out, err, row.want)
		}
		equal(t, name+": channels in the playlist", a.found(`CHANNELS="(\d)`, address), "["+row.want[4:]+"]")
		equal(t, name+": codec in the playlist", a.found(`CODECS="[^,]*,([^"]*)`, address)[0] == "ac-3", row.want[:3] == "ac3")
	}
}

// Kodi plays with FFmpeg, which reaches the end of the stream at the first seek if that is fragmented MP4.
func playTransportStream(t *testing.T, _ *home, a *app, id string) {
	for _, row := range []struct{ video, audio, want string }{{"h264", "aac,ac3", "ts-copy-a2d"}, {"vp9", "aac", "ts-v360-a2s"}} {
		source := a.play(id, object{"AudioStreamIndex": 3, "DeviceProfile": object{"TranscodingProfiles": []object{
			{"Type": "Video", "Container": "mp4", "Protocol": "http"}, {"Type": "Video", "Container": "m3u8", "VideoCodec": row.video, "AudioCodec": row.audio},
		}}})
		address := at(source, "TranscodingUrl")
		equal(t, "container", at(source, "TranscodingContainer"), "ts")
		equal(t, "playlists", a.found(`([\w-]+)\.m3u8`, address), "["+row.want+"]")
		out, err := exec.CommandContext(t.Context(), "ffprobe", "-v", "error", "-read_intervals", "15%18", "-show_entries", "frame=media_type,pts_time", "-of", "csv=p=0", fmt.Sprint(a.url, address)).CombinedOutput()
		if err != nil || !bytes.Contains(out, []byte("video,17")) || !bytes.Contains(out, []byte("audio,17")) || bytes.Contains(out, []byte("video,5.")) {
			t.Errorf("%s after a seek: %v\n%s", row.want, err, out)
		}
	}
}
