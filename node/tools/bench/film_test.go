package main

import (
	"encoding/xml"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/httpapi"
)

func TestFilmLimitHasTheProportionsOfTheRealFilm(t *testing.T) {
	for machines, want := range map[int]float64{1: 46, 3: 15, 8: 6, 32: 5} {
		if got := math.Round(limitMinutes(machines)); got != want {
			t.Errorf("%d machines: got %g minutes, want %g", machines, got, want)
		}
	}
}

func TestFilmWorkloadComesFromTheArguments(t *testing.T) {
	film := filmFile{seconds: 100, contents: contents{frames: 1000, tracks: 3}}
	for _, c := range []struct {
		name, line string
		want       workload
	}{
		{"a segment is its share of the frames", " -c:v:0 libx264 -frames:v 501 out", workload{359, 0}},
		{"a whole conversion is all the work", " -c:v:0 libx264 -c:a:0 aac -c:a:1 aac -c:a:2 aac out", workload{718, 18}},
		{"a piece of a track is its share of the samples", " -c:a:0 aac -af atrim=start_sample=1200000:end_sample=3600000 out", workload{0, 3}},
		{"the last piece ends with the film", " -c:a:0 aac -af atrim=start_sample=2400000 out", workload{0, 3}},
		{"a copy is no work", " -codec_whitelist aac,libx264 -c copy out", workload{}},
	} {
		if got := workloadOf(c.line, film); got != c.want {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}

func TestFilmAudioGetsOneThreadAndVideosShareTheRest(t *testing.T) {
	runs := []*encodeRun{{needs: workload{0, 6}}, {needs: workload{7, 0}}, {needs: workload{30, 0}}}
	shareMachine(runs, 1)
	shareMachine(runs, 1)
	for i, want := range []workload{{0, 2}, {7.5, 0}, {22.5, 0}} {
		if runs[i].got != want || runs[i].finished() != (i == 1) {
			t.Errorf("run %d: got %v, finished %t, want %v", i, runs[i].got, runs[i].finished(), want)
		}
	}
}

func TestFilmContentsLeaveOutEmptyTracks(t *testing.T) {
	if got, want := contentsOf("video,2880,\n\naudio,5625\naudio,N/A\nsubtitle,40\n"), (contents{2880, 1}); got != want {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestFilmTimelineHasASpanForEachKind(t *testing.T) {
	ran := func(kind string, from, to int64) httpapi.Task {
		return httpapi.Task{Kind: kind, AssignedAt: time.Unix(from, 0), FinishedAt: time.Unix(to, 0)}
	}
	got := taskSpans([]httpapi.Task{ran("assembly", 9, 10), ran("segment", 3, 9), ran("segment", 2, 4), {Kind: "audio"}}, time.Unix(1, 0))
	if want := []span{{"segment (2)", 1, 8}, {"assembly (1)", 8, 9}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestFilmPlotIsWellFormed(t *testing.T) {
	svg := plotSVG([]plotPoint{{1, 52}, {32, 6.5}})
	if err := xml.Unmarshal([]byte(svg), new(struct{})); err != nil || strings.Contains(svg, "%!") || !strings.Contains(svg, ">6.5<") {
		t.Errorf("got %v:\n%s", err, svg)
	}
}
