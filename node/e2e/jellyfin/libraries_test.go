package jellyfin_test

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/node/nodetest/suite"
)

// output runs a program and returns what it prints.
func output(t *testing.T, name string, args ...string) string {
	t.Helper()
	program := exec.CommandContext(t.Context(), name, args...)
	program.Stderr = t.Output()
	out, err := program.Output()
	if err != nil {
		t.Fatalf("%s: %v: %s", name, err, out)
	}
	return strings.TrimSpace(string(out))
}

// TestAPIClient runs the library that jellyfin-web and the apps for Samsung and LG use.
func TestAPIClient(t *testing.T) {
	t.Parallel()
	library := suite.NodeModule(t, "jellyfin-apiclient")
	h := newHome(t, 1)
	h.putBilingual()
	h.put("Films/Pond (2010)/movie.nfo", []byte("<movie><genre>Drama</genre><actor><name>A. Actor</name></actor></movie>"))
	made := must(h.ana.AddApp(t.Context(), api.NewApp{Name: "tv"}))
	equal(t, "what the app saw", output(t, "node", "testdata/apiclient.cjs", library, h.Node(0).URL()+"/jellyfin", made.Username, made.Password),
		`{"views":["Films","Series"],"ofActor":["Pond"],"genres":["Drama"],"row":"resume","audio":3,"converted":true,"cue":"Forced","favourite":true,"resume":["Pond"]}`)
}

// TestVLCHasTheTrackNumbers selects tracks as Swiftfin does: by their Index minus the number of subtitle files.
func TestVLCHasTheTrackNumbers(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	if exec.CommandContext(t.Context(), "python3", "testdata/vlc_tracks.py").Run() != nil {
		suite.Missing(t, "libVLC and Python 3")
	}
	h := newHome(t, 1)
	h.putBilingual()
	a := h.app(0, "phone").signIn(h.ana)
	id, want := a.id("Pond"), ""
	streams, files := at(a.play(id, nil), "MediaStreams").([]any), 0
	for _, s := range streams {
		if at(s, "IsExternal") == true {
			files++
		}
	}
	for _, s := range streams[files:] {
		if at(s, "Type") != "Video" {
			want += fmt.Sprintln(at(s, "Type"), int(at(s, "Index").(float64))-files, map[any]string{"eng": "English", "spa": "Spanish"}[at(s, "Language")])
		}
	}
	equal(t, "tracks of the file", output(t, "python3", "testdata/vlc_tracks.py", a.url+"/Videos/"+id+"/stream?static=true"), strings.TrimSpace(want))

	stream := at(a.play(id, object{"EnableDirectPlay": false, "AudioStreamIndex": 3}), "TranscodingUrl")
	if got := strings.Fields(output(t, "python3", "testdata/vlc_tracks.py", fmt.Sprint(a.url, stream))); len(got) != 3 || got[0] != "Audio" || got[2] != "Spanish" {
		t.Errorf("tracks of the converted stream: got %q, want only Spanish audio", got)
	}
}
