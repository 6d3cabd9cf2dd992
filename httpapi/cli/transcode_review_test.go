package cli

import (
	"bytes"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"malla/httpapi/cli/exit"
	"malla/node/nodetest/suite"
)

// An olderSaveSpace makes the mesh treat save-space as a node without the option preserve does.
type olderSaveSpace struct{ next http.RoundTripper }

func (o olderSaveSpace) RoundTrip(req *http.Request) (*http.Response, error) {
	if strings.HasPrefix(req.URL.Path, "/convert") {
		body, err := io.ReadAll(req.Body)
		if err != nil {
			return nil, err
		}
		body = bytes.Replace(body, []byte(`"purpose":"save-space","options":{`), []byte(`"options":{"video_codec":"hevc","crf":18,`), 1)
		req = req.Clone(req.Context())
		req.Body, req.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
	}
	return o.next.RoundTrip(req)
}

// wantStatuses converts the folder in with save-space, and compares the status of each source.
func (r *transcodeRig) wantStatuses(when string, want map[string]string) {
	r.t.Helper()
	results, _ := r.transcodeLines(exit.Done, r.at("in"), r.at("out"), "--purpose", "save-space", "--preset", "ultrafast")
	for name, status := range want {
		if got := results[r.at("in/"+name)].Status; got != status {
			r.t.Errorf("%s: got %s %s, want it %s", when, name, got, status)
		}
	}
}

func TestReviewRepeatsOnlyTheSaveSpaceResultsThatLostSomething(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.makeMedia("in/hdr.mkv", tinyVideo+hdrColors+"-pix_fmt yuv420p")
		r.makeMedia("in/ten.mkv", tinyVideo+tenBits)
		r.makeMedia("in/ac3.mp4", tinyVideo+tinyAudio+"-c:a ac3")
		r.makeMedia("in/kept.mkv", tinyVideo+tinyAudio+"-c:a ac3")
		statuses := func(lossy, kept string) map[string]string {
			return map[string]string{"hdr.mkv": lossy, "ten.mkv": lossy, "ac3.mp4": lossy, "kept.mkv": kept}
		}
		network := r.network
		r.network = olderSaveSpace{network}
		r.wantStatuses("before the upgrade", statuses("converted", "converted"))
		r.wantStatuses("again before the upgrade", statuses("skipped", "skipped"))

		r.network = network
		r.wantStatuses("after the upgrade", statuses("converted", "skipped"))
		r.uploaded.Store(0)
		r.wantStatuses("again after the upgrade", statuses("skipped", "skipped"))
		if sent := r.uploaded.Load(); sent != 0 {
			t.Errorf("the last run sent %d bytes, want none", sent)
		}
		r.wantEmptyMesh()
	})
}

func TestReviewSendsOnlyTheStartOfALargeSource(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		const padded = "-c:a aac -preset ultrafast -b:v 800M -minrate 800M -maxrate 800M -bufsize 40M -x264-params filler=1"
		r.makeMedia("in/a.mkv", tinyVideo+tinyAudio+padded)
		r.makeMedia("in/index_at_end.mp4", tinyVideo+tinyAudio+padded)
		r.wantStatuses("at first", map[string]string{"a.mkv": "converted"})
		for name, sendsAll := range map[string]bool{"a.mkv": false, "index_at_end.mp4": true} {
			result := r.at("out/" + strings.TrimSuffix(name, filepath.Ext(name)) + ".mkv")
			r.dropFromRecord(result, `,"reviewed":"final"`)
			source, err := os.Stat(r.at("in/" + name))
			if err != nil {
				t.Fatal(err)
			}
			r.uploaded.Store(0)
			r.wantStatuses("without the mark", map[string]string{name: "skipped"})
			if sent := r.uploaded.Load(); sent == 0 || (sent >= source.Size()) != sendsAll {
				t.Errorf("%s: sent %d of %d bytes, want all only if the index is at the end", name, sent, source.Size())
			}
		}
		r.wantEmptyMesh()
	})
}
