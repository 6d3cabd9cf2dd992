package rules_test

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"path"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/node/e2e"
	"malla/node/media/mediatest"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

func TestReplacingWritesNoEditsAndLeavesARestoredOriginal(t *testing.T) {
	t.Parallel()
	h, ctx := newHome(t, 1), t.Context()
	id := h.put("Band/Guessed/01 - Song.wav", titled(t, "Own"))
	must(h.Edit(ctx, id, api.MediaChange{Tags: map[string]*string{"title": new("Mistake")}}))
	rule := h.add(api.NewRule{Folder: new("/"), Preset: "music-archive", Replace: true})
	if r := h.idle(rule); r.Replaced != 1 {
		t.Fatalf("got %+v, want the song replaced", r)
	}
	for text, want := range map[string]bool{"=Own": true, "Mistake": false, "Guessed": false} {
		if got := bytes.Contains(h.get("/media/"+id), []byte(text)); got != want {
			t.Errorf("the file has %s: %v, want %v", text, got, want)
		}
	}
	must(h.Restore(ctx, must(h.Trash(ctx, api.TrashQuery{})).Items[0].ID))
	h.overwrite("Band/Guessed/01 - Song.wav", titled(t, "New"))
	if r := h.idle(rule); r.Replaced != 0 {
		t.Errorf("got %+v, want the retagged original left alone", r)
	}
}

func TestReplacingWaitsForRoom(t *testing.T) {
	t.Parallel()
	h, data := newHome(t, 1), titled(t, "Tone")
	h.put("Music/a.wav", data)
	admin := h.mesh.Node(0).Admin()
	var rule string
	for _, room := range []int{100, 12_000, 1 << 20} { // too little for any result, for this one, and enough
		must(admin.ChangeUser(t.Context(), "ana", api.AccountChange{Limits: fmt.Appendf(nil, `{"bytes": %d}`, len(data)+room)}))
		if rule == "" {
			rule = h.add(api.NewRule{Folder: new("/"), Preset: "music-archive", Replace: true})
		}
		h.rule(rule, "it has tried", func(r api.Rule) bool {
			waits := r.Status == api.RuleOverQuota && r.Remaining.Waiting != "" && (room == 100 || len(must(h.Jobs(t.Context(), "", 0))) > 0)
			return r.Failed == 0 && (room < 1<<20 && waits || r.Replaced == 1)
		})
	}
}

// A recording says how to make a file.
type recording struct {
	ending, filter string
	inputs, args   string
	grows          bool
	flagged        bool   // a Matroska file calls its progressive video interlaced, as mkvmerge does for DVDs
	data           string // format of the data track that the subtitles of an MP4 become
	trailer        []byte
	minSSIM        float64 // of the rule
}

const wasteful = " -c:v libx264 -preset ultrafast -qp 1 -g 1 "

func (r recording) make(t *testing.T) []byte {
	picture := func(size string) string {
		return "-f lavfi -i smptebars=s=" + size + ":r=10:d=3,scroll=h=0.01" + r.filter + " "
	}
	if r.ending == "wav" {
		data := append(e2e.Encode(t, "a.wav", strings.Fields("-f lavfi -i sine=d=1 "+r.args)...), r.trailer...)
		binary.LittleEndian.PutUint32(data[4:], uint32(len(data)-8))
		return data
	}
	source, codec := picture("160x120"), wasteful
	if r.grows {
		part := func(size string) []byte { return e2e.Encode(t, "a.h264", strings.Fields(picture(size)+wasteful)...) }
		source, codec = "-r 10 -i "+nodetest.File(t, "a.h264", append(part("160x120"), part("320x240")...))+" ", " -c:v copy "
	}
	files := strings.NewReplacer(
		"SUBTITLES", nodetest.File(t, "a.srt", []byte("1\n00:00:00,500 --> 00:00:01,500\nHello\n")),
		"CHAPTERS", nodetest.File(t, "a.txt", []byte(";FFMETADATA1\n[CHAPTER]\nTIMEBASE=1/10\nSTART=0\nEND=30\ntitle=Opening\n")))
	args := source + "-f lavfi -i sine=d=3:r=48000 " + r.inputs + " -map 0" + codec + r.args
	film := e2e.Encode(t, "a."+r.ending, strings.Fields(files.Replace(args))...)
	if r.flagged {
		film = bytes.Replace(film, []byte("\x9a\x81\x02"), []byte("\x9a\x81\x01"), 1)
	}
	if r.data != "" {
		film = mediatest.WithDataTrack(film, r.data)
	}
	return append(film, r.trailer...)
}

// judgedSize returns the filter with which the pictures are compared. Grain may change, unless the rule asks for an SSIM.
func (r recording) judgedSize() string {
	if strings.Contains(r.filter, grain) && r.minSSIM == 0 {
		return "scale=iw/4:ih/4:flags=area"
	}
	return "null"
}

func box(kind, content string) []byte {
	return append(binary.BigEndian.AppendUint32(nil, uint32(8+len(content))), kind+content...)
}

func chunk(kind, content string) []byte {
	return append(binary.LittleEndian.AppendUint32([]byte(kind), uint32(len(content))), content...)
}

const (
	withData = "-map 1 -map 2 -c:s mov_text"
	grain    = ",noise=alls=9:allf=t:enable='gte(t,2)'"
	camera   = " -x264-params pic-struct=1" + // without a message to join, the filter puts its own after the picture
		" -bsf:v h264_metadata=sei_user_data=17ee8c60-f84d-11d9-8cd6-0800200c9a66+MDPM-Harbour"
)

// replace runs the built-in presets on a file, and returns why it was kept. If it was not, it checks that nothing is lost.
func (h *home) replace(t *testing.T, r recording) (reason string) {
	folder, original, preset := path.Base(t.Name()), r.make(t), "save-space"
	if r.ending == "wav" {
		preset = "music-archive"
	}
	id := h.put(folder+"/a."+r.ending, original)
	done := h.idle(h.add(api.NewRule{Folder: &folder, Preset: preset, Replace: true, MinSSIM: r.minSSIM}))
	switch now := h.get("/media/" + id); {
	case done.Replaced == 1:
		checkNothingIsLost(t, original, now, r.judgedSize())
		return ""
	case done.Skipped != 1 || !bytes.Equal(now, original):
		t.Fatalf("got %+v, want the file replaced or kept", done)
	}
	return done.Problems[0].Reason
}

func TestReplacingTakesOrdinaryFilesOnly(t *testing.T) {
	t.Parallel()
	h := newHome(t, 1)
	for name, row := range map[string]struct {
		recording
		kept string
	}{
		"phone": {recording{ending: "mp4", filter: ",format=yuvj420p",
			args: "-map 1 -metadata creation_time=2020-05-01T10:00:00Z -metadata location=+48.1000+011.5000/ -metadata com.android.version=14 " +
				"-movflags use_metadata_tags", trailer: box("free", "00000000")}, ""},
		"iPhone":      {recording{ending: "mp4", inputs: "-i SUBTITLES", args: withData, data: "mebx", trailer: box("free", string(box("trex", "1")))}, ""},
		"Samsung":     {recording{ending: "mp4", args: "-map 1", trailer: box("sefd", "Harbour")}, ""},
		"slow motion": {recording{ending: "mp4", args: "-map 1", trailer: box("sefd", "SlowMotion_Data")}, "sefd"},
		"Live Photo":  {recording{ending: "mov", args: "-metadata com.apple.quicktime.content.identifier=1 -movflags use_metadata_tags"}, "Live Photo"},
		"action":      {recording{ending: "mp4", inputs: "-i SUBTITLES", args: withData, data: "gpmd"}, "data track"},
		"gyroscope":   {recording{ending: "mp4", inputs: "-i SUBTITLES", args: withData, data: "camm"}, "data track"},
		"late track": {recording{ending: "mpg", inputs: "-itsoffset 14 -f lavfi -i sine=d=1",
			args: "-vf tpad=stop=400:stop_mode=clone -map 1 -map 2"}, "too late"},
		"film DVD":    {recording{ending: "mkv", args: "-c:v mpeg2video -q:v 1 -vf fps=25", flagged: true}, ""},
		"early audio": {recording{ending: "m2ts", filter: ",setpts=PTS+2", args: "-fps_mode passthrough -map 1 -c:a ac3"}, ""},
		"camcorder":   {recording{ending: "m2ts", filter: ",setfield=tff,setsar=4/3", args: "-flags +ildct -map 1 -c:a ac3" + camera}, ""},
		"progressive": {recording{ending: "m2ts", args: camera}, ""},
		"trimmed":     {recording{ending: "mp4", args: "-output_ts_offset -1"}, "edit list"},
		"rip": {recording{ending: "mkv", inputs: "-i SUBTITLES -i CHAPTERS",
			args: "-map 1 -map 1 -map 2 -c:a:0 ac3 -ac:a:0 6 -c:a:1 aac -c:s copy -disposition:s forced -metadata:s:a:0 language=ger"}, ""},
		"take":  {recording{ending: "wav", args: "-write_bext 1 -metadata originator=Harbour"}, ""},
		"tape":  {recording{ending: "avi", args: "-s 720x576 -r 25 -t 0.2 -c:v dvvideo"}, "only DV"},
		"call":  {recording{ending: "mkv", grows: true}, "frame size"},
		"scene": {recording{ending: "mkv", filter: grain, minSSIM: 0.98}, "SSIM at 0:02"},
		"grain": {recording{ending: "mkv", filter: grain}, ""},
		"XMP":   {recording{ending: "mp4", trailer: box("uuid", "0123456789abcdefHarbour")}, "uuid"},
		"iXML":  {recording{ending: "wav", trailer: chunk("iXML", "Harbour.")}, "iXML"},
		"loop":  {recording{ending: "wav", trailer: chunk("smpl", "Harbour.")}, "smpl"},
	} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "phone", "iPhone", "camcorder", "rip", "call", "scene", "iXML")
			if got := h.replace(t, row.recording); (got == "") != (row.kept == "") || !strings.Contains(got, row.kept) {
				t.Errorf("got the reason %q, want %q", got, row.kept)
			}
		})
	}
}

func randomRecording(r *rand.Rand) recording {
	sometimes := func(choices ...string) string { return pick(r, append(choices, make([]string, len(choices))...)) }
	made := recording{ending: pick(r, []string{"mkv", "mkv", "mp4", "mov", "ts", "avi", "mpg"}),
		inputs: "-i SUBTITLES " + sometimes("-i CHAPTERS"), grows: r.IntN(8) == 0}
	made.filter = sometimes(",setfield=tff", ",setfield=bff", ",select='not(between(n,9,14))'") +
		sometimes(grain, ",format=yuv422p", ",format=yuv420p10le", ",setsar=4/3")
	if strings.Contains(made.filter, "setfield") {
		made.args = "-flags:v +ildct"
	}
	codecs := []string{"aac", "ac3", "eac3"}
	if made.ending == "avi" || made.ending == "mpg" {
		codecs, made.inputs = codecs[1:2], "-i SUBTITLES"
	}
	for n := range r.IntN(4) {
		made.args += fmt.Sprintf(" -map 1 -c:a:%d %s -ac:a:%[1]d %[3]d", n, pick(r, codecs), pick(r, []int{1, 2, 6})) +
			sometimes(fmt.Sprintf(" -metadata:s:a:%d language=spa", n), fmt.Sprintf(" -metadata:s:a:%d title=Harbour-track", n))
	}
	made.args += sometimes(" -metadata title=Harbour-title", " -metadata scene=Harbour-scene", " -metadata creation_time=2001-02-03T04:05:06Z")
	switch made.ending {
	case "mkv":
		made.args += sometimes(" -map 2 -c:s ass", " -map 2 -c:s copy -disposition:s forced")
		made.trailer = []byte(sometimes(sometimes("Harbour-trailer")))
	case "mp4", "mov":
		made.args += sometimes(" -map 2 -c:s mov_text", " -timecode 01:00:00:00")
		made.trailer = []byte(sometimes(sometimes(string(box("sefd", "Harbour-box")), string(box("Xtra", "Harbour-box")))))
		if made.ending == "mp4" {
			made.data = sometimes("mebx", "camm")
		}
	}
	return made
}

func TestReplacingLosesNothingOfRandomFiles(t *testing.T) {
	t.Parallel()
	h := newHome(t, 1)
	for n := range 32 {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			if n > 2 {
				suite.Long(t)
			}
			made := randomRecording(suite.Rand(t))
			made.minSSIM = 0.98 * float64(n%2)
			t.Logf("%+v", made)
			t.Log(h.replace(t, made))
		})
	}
}
