package conversion_test

import (
	"bytes"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"malla/httpapi"
	"malla/httpapi/api"
	"malla/node/e2e"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

func TestExternalSubtitlesAreAddedOrReported(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	ana := nodetest.New(t, 1).Node(0).User("ana")
	film := e2e.Put(t, ana, "Films/Pond.mp4", e2e.Generated(t, "film.mp4"))
	for name, text := range map[string]string{
		"Pond.es.srt": "1\n00:00:00,100 --> 00:00:00,900\nHola\n", "Pond.de.srt": "no times", "Pond.idx": "# VobSub index file", "Other.en.srt": "1",
	} {
		file := httpapi.File{Name: name, Path: "Films/" + name, Body: bytes.NewReader([]byte(text)), Size: int64(len(text)), Beside: true}
		e2e.Must(t)(ana.UploadFile(t.Context(), file))
	}

	queued, err := ana.Convert(t.Context(), api.ConvertRequest{InputFile: film.ID, OutputFormat: "mkv", ExternalSubtitles: true})
	job := jobCompletes(t, ana, queued, err)
	result := nodetest.File(t, "result.mkv", e2e.Content(t, ana, job.OutputID))
	text, err := exec.CommandContext(t.Context(), ffmpegtest.Installed(t).FFmpeg, "-v", "error", "-i", result,
		"-map", "0:s:m:language:spa", "-f", "srt", "-").Output()
	if err != nil || !strings.Contains(string(text), "Hola") {
		t.Errorf("the result has the Spanish subtitles %q, %v", text, err)
	}
	if !slices.ContainsFunc(job.NoteDetails, func(n api.JobNote) bool { return n.Code == "subtitle_files_left_out" && n.Args["count"] == "2" }) {
		t.Errorf("got the notes %q, want one about the unreadable file and the images", job.Notes)
	}

	for _, ask := range []api.ConvertRequest{{OutputFormat: "mkv"}, {OutputFormat: "mp3", ExternalSubtitles: true}} {
		ask.InputFile = film.ID
		planned, err := ana.PlanConversion(t.Context(), ask)
		if err != nil || slices.ContainsFunc(planned.Tracks, func(track api.PlannedTrack) bool { return track.File != "" }) {
			t.Errorf("%s: got %+v, %v, want no subtitle file", ask.OutputFormat, planned.Tracks, err)
		}
	}
}
