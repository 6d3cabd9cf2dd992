package cli

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/alecthomas/kong"

	"malla/httpapi"
	"malla/node"
)

// conversion is the command with these arguments, as the program reads them.
func conversion(t *testing.T, args ...string) ConvertCmd {
	t.Helper()
	commands := New(node.Conversions())
	parser, err := kong.New(&commands, Options()...)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := parser.Parse(append([]string{"convert", "a.wav", "mp3"}, args...)); err != nil {
		t.Fatal(err)
	}
	return commands.Convert
}

func TestConvertSendsOnlyGivenOptions(t *testing.T) {
	for args, want := range map[string]string{
		"":                            `{}`,
		"--crf 0 --video-codec copy":  `{"crf":"0","video_codec":"copy"}`,
		"--bitrate 192k":              `{"bitrate":"192k"}`,
		"--option a=b=c --crf=0":      `{"a":"b=c","crf":"0"}`,
		"--option profile=main":       `{"profile":"main"}`,
		"--loudness=-16 --quality=-1": `{"loudness":"-16","quality":"-1"}`,
		"--from 0:30 --resolution 720p --size-mb 25":                    `{"from":"0:30","resolution":"720p","size_mb":"25"}`,
		"--per-scene --encoder-params ref=2 --encoder-params aq-mode=3": `{"encoder_params":"ref=2:aq-mode=3","per_scene":"true"}`,
		"--audio 1:codec=aac,channels=2 --audio 1:codec=copy":           `{"audio":"1:codec=aac,channels=2;1:codec=copy"}`,
		// All that scripts may say since there are flags for options.
		"--resolution 720p --fps 25 --crf 23 --preset medium --video-codec libx264 --video-bitrate 2000k --encoder hardware --copy auto --size-mb 25 --bitrate 192k " +
			"--audio-bitrate 128k --compression 5 --quality 5 --channels 2 --loudness=-16 --from 1 --to 2": `{"audio_bitrate":"128k","bitrate":"192k","channels":"2","compression":"5","copy":"auto","crf":"23",` +
			`"encoder":"hardware","fps":"25","from":"1","loudness":"-16","preset":"medium","quality":"5","resolution":"720p","size_mb":"25","to":"2","video_bitrate":"2000k","video_codec":"libx264"}`,
	} {
		c := conversion(t, strings.Fields(args)...)
		if got, err := conversionOptions(c.Flags, c.Option); err != nil || string(got) != want {
			t.Errorf("%s: %s, %v; want %s", args, got, err, want)
		}
	}
}

func TestOptionsThatMakeNoSenseAreNotSent(t *testing.T) {
	for args, why := range map[string]string{
		"--bitrate 192k --option bitrate=64k": "twice",
		"--crf good":                          "whole number",
	} {
		c := conversion(t, strings.Fields(args)...)
		if _, err := conversionOptions(c.Flags, c.Option); err == nil || !strings.Contains(err.Error(), why) {
			t.Errorf("%s: %v, want an error and %q in it", args, err, why)
		}
	}
}

func TestFilesAndFormats(t *testing.T) {
	isFormat := func(word string) bool { return slices.Contains([]string{"mp3", "webm"}, word) }
	for _, row := range []struct {
		name   string
		cmd    ConvertCmd
		files  []string
		format string
	}{
		{"one", ConvertCmd{Words: []string{"a.wav", "MP3"}}, []string{"a.wav"}, "MP3"},
		{"several", ConvertCmd{Words: []string{"a.wav", "b.wav", "mp3"}}, []string{"a.wav", "b.wav"}, "mp3"},
		{"a strange format is the server's to refuse", ConvertCmd{Words: []string{"a.wav", "xyz"}}, []string{"a.wav"}, "xyz"},
		{"a purpose", ConvertCmd{Words: []string{"a.mov"}, Purpose: "phone"}, []string{"a.mov"}, ""},
		{"a purpose for several", ConvertCmd{Words: []string{"a.mov", "b.mov"}, Purpose: "phone"}, []string{"a.mov", "b.mov"}, ""},
		{"a purpose and a format", ConvertCmd{Words: []string{"a.mov", "webm"}, Purpose: "phone"}, []string{"a.mov"}, "webm"},
		{"a file named as a format", ConvertCmd{Words: []string{"mp3"}, Purpose: "podcast"}, []string{"mp3"}, ""},
		{"the format by its flag", ConvertCmd{Words: []string{"a.wav", "mp3"}, Format: "flac"}, []string{"a.wav", "mp3"}, "flac"},
	} {
		files, format, err := row.cmd.split(isFormat)
		if err != nil || !slices.Equal(files, row.files) || format != row.format {
			t.Errorf("%s: %q, %q, %v, want files %q and format %q", row.name, files, format, err, row.files, row.format)
		}
	}
	if _, _, err := (ConvertCmd{Words: []string{"a.wav"}}).split(isFormat); err == nil {
		t.Error("a file alone is converted to nothing")
	}
}

// A node of an older or a newer version is asked for its own formats, and may say
// less about them.
func TestConvertingOnANodeOfAnotherVersion(t *testing.T) {
	t.Parallel()
	var asked httpapi.ConvertRequest
	mux := http.NewServeMux()
	mux.HandleFunc("GET /formats", func(w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, `{"formats":[{"name":"opus","kind":"audio","options":[]}],"purposes":[]}`)
	})
	mux.HandleFunc("POST /convert", func(w http.ResponseWriter, r *http.Request) {
		if err := json.NewDecoder(r.Body).Decode(&asked); err != nil {
			t.Error(err)
		}
		io.WriteString(w, `{"ok":true,"job_id":"J"}`)
	})
	server := httptest.NewServer(mux)
	defer server.Close()
	s := newShell(t)
	login := config{Server: server.URL, Logins: map[string]account{server.URL: {User: "ana", Token: "t"}}, dir: s.env.ConfigDir}
	if err := login.save(); err != nil {
		t.Fatal(err)
	}
	for args, want := range map[string]string{
		"a.wav opus --purpose podcast --bitrate 96k":    `a.wav [] opus {"bitrate":"96k"}`,
		"a.wav b.wav --purpose podcast --option loud=1": ` [a.wav b.wav]  {"loud":"1"}`,
	} {
		asked = httpapi.ConvertRequest{}
		s.ok(append([]string{"convert"}, strings.Fields(args)...)...)
		if got := fmt.Sprintf("%s %v %s %s", asked.InputFile, asked.InputFiles, asked.OutputFormat, asked.Options); got != want {
			t.Errorf("%s: %q, want %q", args, got, want)
		}
	}
}

func TestConvertHelpListsTheChoices(t *testing.T) {
	for _, flag := range conversion(t).known.Options {
		if help := optionHelp(flag, node.Conversions().Formats); help == "" {
			t.Errorf("nothing about %s", flag.Name)
		}
	}
	if help := conversion(t).Help(); !strings.Contains(help, "webm") || !strings.Contains(help, "podcast") {
		t.Errorf("got %q, want \"webm\" and \"podcast\" in it", help)
	}
}

func TestConvertSaysOnceWhyAJobWaits(t *testing.T) {
	t.Parallel()
	const why = "No available node has the encoder libopus."
	var polls atomic.Int32
	mux := http.NewServeMux()
	mux.HandleFunc("GET /formats", func(w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, `{"formats":[{"name":"opus","kind":"audio"}]}`)
	})
	mux.HandleFunc("POST /convert", func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, `{"ok":true,"job_id":"J"}`) })
	mux.HandleFunc("GET /jobs/J", func(w http.ResponseWriter, _ *http.Request) {
		job := httpapi.Job{ID: "J", InputFile: "a.wav", Status: "pending", Waiting: why}
		if polls.Add(1) > 2 {
			job.Status, job.Waiting = "completed", ""
		}
		json.NewEncoder(w).Encode(job)
	})
	server := httptest.NewServer(mux)
	defer server.Close()
	s := newShell(t)
	login := config{Server: server.URL, Logins: map[string]account{server.URL: {User: "ana", Token: "t"}}, dir: s.env.ConfigDir}
	if err := login.save(); err != nil {
		t.Fatal(err)
	}
	if said := fmt.Sprint(s.run("", "convert", "a.wav", "opus", "--wait")); strings.Count(said, "a.wav is waiting. "+why) != 1 {
		t.Errorf("got %q, want the reason once", said)
	}
	if got := progressDetails(httpapi.Job{Waiting: why}); len(got) != 1 || got[0] != why {
		t.Errorf("got the details %q, want the reason", got)
	}
}
