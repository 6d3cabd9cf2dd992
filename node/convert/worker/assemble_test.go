package worker

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/convert/encode"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

func TestAssemblyGetsItsPartsInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, w := parted(t)
		job, _ := m.View().Job("f")
		join, err := w.fetchParts(t.Context(), &taskRun{job: job, dir: t.TempDir()})
		if want := []media.Segment{{From: 0, To: 2}, {From: 2, To: 4}}; err != nil || !slices.Equal(join.Segments, want) {
			t.Errorf("got %v, %v, want %v", join.Segments, err, want)
		}
	})
}

func TestPartsAreDroppedOnlyIfARetryCannotHelp(t *testing.T) {
	const never = state.MaxAttempts
	for _, row := range []struct {
		name  string
		kind  state.TaskKind
		err   error
		after int // earlier attempts
	}{
		{"no node has a part", state.Assembly, &partsError{error: errors.Join(blobs.ErrNotFound, context.Canceled)}, 2},
		{"the nodes with a part are away", state.Assembly, &partsError{error: blobs.ErrUnavailable}, state.MaxAttempts - 1},
		{"a part does not fit on this disk", state.Assembly, &partsError{error: errors.Join(blobs.ErrUnavailable, blobs.ErrFull)}, never},
		{"something other than a part is away", state.Assembly, blobs.ErrUnavailable, never},
		{"the joined output is wrong", state.Assembly, ffmpeg.ErrBadOutput, 0},
		{"the node is busy", state.Assembly, ffmpeg.ErrBusy, never},
		{"a segment has wrong times", state.Segment, ffmpeg.ErrMismatch, 0},
		{"a segment lacks frames", state.Segment, ffmpeg.ErrStarved, 1},
		{"there are no parts", state.Convert, ffmpeg.ErrBadOutput, never},
		{name: "the rest has no packets", kind: state.Audio, err: ffmpeg.ErrBadOutput},
	} {
		for tries := range state.MaxAttempts {
			run := taskRun{encoder: ownEncoder{}, task: state.Task{Kind: row.kind, Attempt: tries + 1, Tries: make([]state.Attempt, tries)}}
			run.job.Input.Content = &state.Content{Detailed: true}
			if got, want := New(Config{State: state.New()}).needsWholeConversion(&run, row.err), tries >= row.after; got != want {
				t.Errorf("%s, after %d attempts: got %t, want %t", row.name, tries, got, want)
			}
		}
	}
}

func TestWholeConversionNeedsWhatItsPartsNeeded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, _ := parted(t)
		m.encode = func(encode.Task) error { return ffmpeg.ErrMismatch }
		m.must(state.AddJob{ID: "g", Owner: "u1", Media: "film", Format: "flac", Tasks: []state.NewTask{
			{ID: "ga", Kind: state.Audio, Cost: 1, Needs: 0b011},
			{ID: "g1", Kind: state.Segment, To: 4, Cost: 20, Needs: 0b110, Class: "x264"},
			{ID: "gj", Kind: state.Assembly, Cost: 2},
		}})
		m.give("g1")
		m.untilTask("g1", state.Dropped)
		if k := slices.Collect(m.View().TasksOf("g"))[3]; k.Cost != 23 || k.Needs != 0b111 || k.Class != "x264" {
			t.Errorf("got %+v, want cost 23, needs 7 and class x264", k)
		}
	})
}

func TestPartsThatAnOlderNodeWouldColourDifferentlyAreNotJoined(t *testing.T) {
	for _, row := range []struct {
		pixels, matrix, options string
		detailed, whole         bool
	}{
		{"gbrp", "gbr", `{}`, false, true},
		{"gbrp", "gbr", `{}`, true, false},
		{"yuv420p", "", `{}`, false, false},
		{"yuv420p", "", `{"resolution": "360p"}`, false, true},
		{"yuv420p", "bt709", `{"resolution": "360p"}`, false, false},
	} {
		to, err := spec.NewRequest("mp4", []byte(row.options))
		if err != nil {
			t.Fatal(err)
		}
		run := taskRun{encoder: ownEncoder{}, task: state.Task{Kind: state.Segment}}
		run.job.Input.Content = &state.Content{Detailed: row.detailed}
		run.info.Streams = []media.Stream{{Type: "video", Codec: "h264", Width: 1280, Height: 720, PixFmt: row.pixels, Color: media.Color{Matrix: row.matrix}}}
		run.plan = plan.New(to, run.info)
		run.asked = run.plan
		if got := New(Config{State: state.New()}).needsWholeConversion(&run, run.checkOlderNodes()); got != row.whole {
			t.Errorf("%+v: got %t, want %v", row, got, row.whole)
		}
	}
}
