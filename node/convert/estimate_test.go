package convert

import (
	"math"
	"os"
	"testing"

	"malla/cluster/schedule"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest/suite"
)

// estimates returns all answers of a quick estimate.
func (r *rig) estimates(t *testing.T, item state.Media, options string) (all []api.QuickEstimate) {
	t.Helper()
	for cursor := ""; all == nil || cursor != ""; cursor = all[len(all)-1].Next {
		got, err := r.QuickEstimate(t.Context(), item, state.Conversion{Format: "mp4", Options: []byte(options), For: "u1"}, cursor)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, got)
	}
	return all
}

func TestQuickEstimateOfAShortFilmMissesNoScene(t *testing.T) {
	suite.Slow(t)
	r, _ := newSampleRig(t)
	r.cfg.Threads, r.cfg.Slots = 1, func() []int { return []int{2} }
	// Most bytes go into two seconds of noise, and the audio is silent.
	path := ffmpegtest.Make(t, "film.mkv", "-f", "lavfi", "-i", "testsrc=s=96x64:r=10:d=20,noise=alls=60:allf=t:enable='between(t,4,6)',format=yuv420p",
		"-f", "lavfi", "-i", "anullsrc=r=16000:d=20", "-qp", "0", "-g", "10", "-preset", "ultrafast", "-c:a", "flac")
	real, err := os.Stat(r.converted(t, path, "mp4", `{"crf": 20}`))
	if err != nil {
		t.Fatal(err)
	}
	all := r.estimates(t, r.imported(t, path), `{"crf": 20}`)
	first, last := all[0].SizeRange, all[len(all)-1].SizeRange
	if got := all[len(all)-1].Expected.Size; math.Abs(float64(got)/float64(real.Size())-1) > 0.1 || real.Size() < last[0] || real.Size() > last[1] {
		t.Errorf("got %d bytes in the range %v, want about %d", got, last, real.Size())
	}
	if last[1]-last[0] >= first[1]-first[0] {
		t.Errorf("got the range %v and then %v, want a narrower one", first, last)
	}
}

func TestQuickEstimateCountsOnlyMachinesThatWouldWork(t *testing.T) {
	suite.Slow(t)
	r, _ := newSampleRig(t)
	item := r.add(t, "film.mkv", "-f", "lavfi", "-i", numbered, "-g", "25")
	ask := state.Conversion{Format: "mp4", Options: []byte(`{"crf": 30, "preset": "veryslow"}`), For: "u1"}
	d, err := r.prepare(t.Context(), &item, ask, true)
	if err != nil {
		t.Fatal(err)
	}
	d.whole, d.tasks = "", []state.NewTask{{Kind: state.Segment}, {Kind: state.Segment}, {Kind: state.Segment}}

	usual, slow := schedule.Node{ID: "n1", Slots: 2}, schedule.Node{ID: "n2", Slots: 2, Pace: 4}
	unable := schedule.Node{ID: "n3", Slots: 8, Encoders: ^d.needs}
	for name, row := range map[string]struct {
		machines         []Machine
		working, offDuty int
		speed            float64
	}{
		"one is slow":        {[]Machine{{Node: usual}, {Node: slow}}, 2, 0, 2.5},
		"one is paused":      {[]Machine{{Node: usual, OffDuty: true}, {Node: slow}}, 1, 1, 0.5},
		"one has no encoder": {[]Machine{{Node: usual}, {Node: unable}}, 1, 0, 2},
		"all are paused":     {[]Machine{{Node: usual, OffDuty: true}, {Node: slow, OffDuty: true}}, 0, 2, 2.5},
	} {
		r.cfg.Machines = func() []Machine { return row.machines }
		if c := r.crewFor(d); c.working != row.working || c.offDuty != row.offDuty || c.speed != row.speed {
			t.Errorf("%s: got %+v, want %d working, %d off duty and a speed of %v", name, c, row.working, row.offDuty, row.speed)
		}
	}

	r.cfg.Machines = func() []Machine { return []Machine{{Node: usual, OffDuty: true}} }
	hour := state.AddJob{ID: "j", Owner: "u1", Media: item.ID, Format: "mp4", Tasks: []state.NewTask{{ID: "k", Kind: state.Segment, Cost: 7200}}}
	if _, err := r.Propose(t.Context(), hour); err != nil {
		t.Fatal(err)
	}
	ask.Options = []byte(`{"target_ssim": 0.9, "per_scene": "on", "preset": "ultrafast"}`) // it is always split
	got, err := r.QuickEstimate(t.Context(), item, ask, "")
	isIncluded := got.Expected.Seconds > got.Wait && got.DurationRange[1] > got.Expected.Seconds
	if err != nil || got.Machines != 0 || got.PausedMachines != 1 || got.Wait < 3000 || !isIncluded {
		t.Errorf("behind an hour of work on a paused node: got %+v, %v", got, err)
	}
}

func TestPreviewOfASceneHasItsOwnCRF(t *testing.T) {
	suite.Slow(t)
	r, _ := newSampleRig(t)
	const textureThenFlat = "color=gray:s=96x64:r=10:d=6,noise=alls=40:allf=t,drawbox=c=white:t=fill:enable='gte(t,3)',format=yuv420p"
	item := r.add(t, "film.mkv", "-f", "lavfi", "-i", textureThenFlat, "-qp", "0", "-g", "10", "-preset", "ultrafast")
	ask := state.Conversion{Format: "mp4", Options: []byte(`{"target_ssim": 0.98, "per_scene": "on", "preset": "veryfast"}`)}
	var crfs []float64
	for _, at := range []float64{1.5, 4.5} {
		got, err := r.Preview(t.Context(), item, ask, api.PreviewQuery{At: &at, CRF: 23})
		if err != nil || got.Approximate {
			t.Fatalf("at %v s: got approximate = %t, %v", at, got.Approximate, err)
		}
		crfs = append(crfs, got.CRF)
	}
	if crfs[0] > 27 || crfs[1] != 30 {
		t.Errorf("got the CRFs %v, want a lower one for the texture, and the highest for the flat scene", crfs)
	}
}
