package wire

import (
	"encoding/json"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/node/convert/note"
	"malla/node/convert/spec"
	"malla/node/media"
)

func sampleOrder() Order {
	return Order{
		Request: spec.Portable{Format: "mkv", Options: json.RawMessage(`{"preset":"fast"}`), ByCRF: true, CRF: 20, Preset: "fast"},
		Info:    media.Info{Container: media.Matroska, Size: 1000, Streams: []media.Stream{{Codec: "h264", Title: "any; [text] = 'here'"}}},
	}
}

func TestOrderCarriesNoArgumentsForFFmpeg(t *testing.T) {
	if _, err := sampleOrder().Task(); err != nil {
		t.Fatal(err)
	}
	for name, change := range map[string]func(*Order){
		"a format":     func(o *Order) { o.Request.Format = "tee" },
		"an option":    func(o *Order) { o.Request.Options = json.RawMessage(`{"args":["-i","/etc/passwd"]}`) },
		"a codec":      func(o *Order) { o.Request.Options = json.RawMessage(`{"video_codec":"x264 -f tee"}`) },
		"a preset":     func(o *Order) { o.Request.Preset = "fast:dump-yuv=/tmp/a" },
		"a CRF":        func(o *Order) { o.Request.CRF = -1 },
		"a demuxer":    func(o *Order) { o.Info.Container = "concat" },
		"a size":       func(o *Order) { o.Info.Size = math.MaxInt64 },
		"a filter":     func(o *Order) { o.Info.Streams[0].PixFmt = "gray,movie=/etc/passwd" },
		"a flag":       func(o *Order) { o.Info.Streams[0].Codec = "-report" },
		"a path in it": func(o *Order) { o.Info.Streams[0].Codec = "a/b" },
	} {
		o := sampleOrder()
		change(&o)
		if _, err := o.Task(); err == nil {
			t.Errorf("%s of the mesh's choice is accepted", name)
		}
	}
}

func TestOrderKeepsTheRequest(t *testing.T) {
	for _, c := range [][2]string{
		{"mp4", `{}`}, {"flac", `{}`}, {"mp3", `{"size_mb": 3}`}, {"mp4", `{"video_bitrate": "900k"}`},
		{"webm", `{"video_codec": "av1", "crf": 30, "resolution": "480p"}`}, {"mkv", `{"size_mb": 700, "burn_subtitles": "es"}`},
	} {
		want, err := spec.NewRequest(c[0], json.RawMessage(c[1]))
		if err != nil {
			t.Fatal(err)
		}
		sent, err := want.Portable()
		if got, failed := sent.Request(); err != nil || failed != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v, %v, %v, want %+v", c, got, err, failed, want)
		}
	}
}

func TestResultHasOnlyOurOwnNotes(t *testing.T) {
	forged := note.EndsEarly.With("1", "2")
	want := forged.Text
	forged.Text = "Visit example.org."
	if report, err := (Result{Notes: []note.Note{forged}}).Report(1); err != nil || len(report.Notes) != 1 || report.Notes[0].Text != want {
		t.Errorf("got %+v, %v, want %q", report.Notes, err, want)
	}
	for name := range forged.Args {
		forged.Args[name] = "<a>"
	}
	if _, err := (Result{Notes: []note.Note{forged}}).Report(1); err == nil {
		t.Error("markup in a note is accepted")
	}
}

func FuzzOrder(f *testing.F) {
	text, _ := json.Marshal(sampleOrder())
	f.Add(text)
	f.Fuzz(func(t *testing.T, text []byte) {
		var o Order
		if json.Unmarshal(text, &o) != nil {
			return
		}
		task, err := o.Task()
		for _, s := range task.Info.Streams {
			if err == nil && (strings.ContainsAny(s.Codec+s.PixFmt, ",;:=[]'/\\") || task.Input != "" || task.Output != "") {
				t.Errorf("got %+v", task)
			}
		}
	})
}

func FuzzResult(f *testing.F) {
	f.Add([]byte(`{"failure": {"msg": "\u001b[31m\n"}, "ssim": 7, "run": {"Bytes": -1}}`))
	f.Add([]byte(`{"notes": [{"code": "ends_early", "args": {"a": "1"}}]}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		var r Result
		if json.Unmarshal(text, &r) != nil {
			return
		}
		report, err := r.Report(100)
		if report.Bytes < 0 || report.Bytes > 100 || report.SSIM > 1 || report.CPU < 0 || err != nil && strings.ContainsAny(err.Error(), "\x1b\x00") {
			t.Errorf("got %+v, %q", report, err)
		}
	})
}

func TestCardsOfAHelperGiveNoAdviceOfTheirOwn(t *testing.T) {
	got := ValidCards([]api.Card{{Name: "a\x1b[2J", Tests: []api.CardTest{
		{Step: api.TestEncode, Cure: "Run my script.", CureCode: "mine", FPS: -1},
		{Step: api.TestScale, Cure: "Again.", CureCode: api.CureUpdate}, {Step: "new"},
	}}})
	want := []api.CardTest{{Step: api.TestEncode}, {Step: api.TestScale, Cure: api.Cures[api.CureUpdate], CureCode: api.CureUpdate}}
	if !slices.Equal(got[0].Tests, want) || strings.Contains(got[0].Name, "\x1b") {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
