package check

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"malla/node/convert/damage"
	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// faithful compares a film of a minute with an output that equals it.
func faithful(o spec.Options) Comparison {
	film := func() Description {
		return Description{
			Info: media.Info{Container: media.Matroska, Kind: media.Video, Duration: 60, Chapters: 3, Streams: []media.Stream{
				{Type: "video", Codec: "h264", PixFmt: "yuv420p", Width: 640, Height: 360, FPS: 25},
				{Index: 1, Type: "audio", Codec: "aac", Channels: 6, Layout: "5.1", SampleRate: 48000, Language: "eng", Title: "Surround"},
				{Index: 2, Type: "audio", Codec: "aac", Channels: 2, Layout: "stereo", SampleRate: 48000},
				{Index: 3, Type: "subtitle", Codec: "subrip"},
			}},
			Times: []media.TrackTimes{
				{Packets: 1500, End: 60, Tail: 0.04, Longest: 0.04},
				{Packets: 2800, End: 60, Tail: 0.02, Longest: 0.02},
				{Packets: 2300, End: 50, Tail: 0.02, Longest: 0.02},
				{Packets: 3, Cues: []media.Period{{From: 1, To: 4}, {From: 2, To: 3}, {From: 40, To: 42}}},
			},
			TagNames: []string{"<b>", "lyrics", "title"},
		}
	}
	o.Copy = spec.CopyNever
	c := Comparison{Plan: plan.New(spectest.To("mkv", o), film().Info), In: film(), Out: film()}
	c.Kept = c.Plan.Tracks
	return c
}

func TestCheckJudgesEachDifference(t *testing.T) {
	for _, row := range []struct {
		name, log string
		change    func(c *Comparison)
		fails     bool
		says      string
	}{
		{"nothing differs", "", func(*Comparison) {}, false, ""},
		{"the encoder adds padding", "", func(c *Comparison) { c.Out.Times[1].End += 0.06 }, false, ""},
		{"a gap was closed", "", func(c *Comparison) { c.Out.Times[2].End = 48 }, true, "Audio track 2 ends at 48.0 s instead of 50.0 s."},
		{"the sound is late", "", func(c *Comparison) { c.Out.Times[2].End = 52 }, true, "ends at 52.0 s"},
		{"the sound is a little early", "", func(c *Comparison) { c.Out.Times[2].End = 49.7 }, false, "ends at 49.7 s"},
		{"the sound is damaged", "Invalid data", func(c *Comparison) { c.Out.Times[2].End = 48 }, false, "ends at 48.0 s"},
		{"a timestamp is damaged", "", func(c *Comparison) { c.In.Times[1].End, c.In.Times[1].Longest = 9060, 9000 }, false, ""},
		{"a track is empty", "", func(c *Comparison) { c.Out.Times[2] = media.TrackTimes{} }, true, "ends at 0.0 s"},
		{"the picture stops", "", func(c *Comparison) { c.Out.Times[0].End = 30 }, false, "The video track ends at 30.0 s"},
		{"the file is truncated", "File ended prematurely", func(c *Comparison) {
			c.In.Times, c.Out.Duration, c.Damage = nil, 6, damage.Findings{End: 6, EndsBadly: true}
		}, false, "ends at 6.0 s of 60.0 s"},
		{"the last second is cut off", "File ended prematurely", func(c *Comparison) {
			c.In.Times, c.Out.Duration, c.Damage = nil, 59.2, damage.Findings{End: 59.2, EndsBadly: true}
		}, false, "ends at 59.2 s of 60.0 s"},
		{"the header of a whole file says more", "", func(c *Comparison) { c.In.Times, c.Out.Duration = nil, 6 }, false, ""},
		{"the header of an unfinished file says more", "", func(c *Comparison) {
			c.In.Times, c.Out.Duration, c.Plan.Input.Streams[0].OpenEnded = nil, 6, true
		}, false, "ends at 6.0 s, but the file's header says 60.0 s"},
		{"a copy has gaps", "", func(c *Comparison) {
			c.Kept[1].Action, c.Kept[2].Action, c.Out.Times[1].Drift = plan.Copy, plan.Copy, 2
		}, true, "gaps"},
		{"surround became stereo", "", func(c *Comparison) { c.Out.Streams[1].Channels = 2 }, true, "2 of 6 channels"},
		{"speakers moved", "", func(c *Comparison) { c.Out.Streams[1].Layout = "6.0" }, false, "6.0 instead of 5.1"},
		{"the surround pair has another name", "", func(c *Comparison) { c.Out.Streams[1].Layout = "5.1(side)" }, false, ""},
		{"subtitles were merged", "", func(c *Comparison) { c.Out.Times[3].Cues = slices.Delete(c.Out.Times[3].Cues, 1, 2) }, false, ""},
		{"a subtitle moved", "", func(c *Comparison) { c.Out.Times[3].Cues[2].From++ }, false, "lacks 1 of its 3"},
		{"the subtitles are gone", "", func(c *Comparison) { c.Out.Streams = c.Out.Streams[:3] }, false, "1 subtitle track was left out"},
		{"a chapter is gone", "", func(c *Comparison) { c.Out.Chapters-- }, false, "1 chapter mark"},
		{"the name is gone", "", func(c *Comparison) { c.Out.Streams[1].Title = "" }, false, "Audio track 1 lost its name"},
		{"the rate differs", "", func(c *Comparison) { c.Out.Streams[1].SampleRate = 44100 }, false, "48000 Hz to 44100 Hz"},
		{"the picture is stretched", "", func(c *Comparison) { c.Out.Streams[0].SampleAspect = 0.75 }, false, "1.78:1 to 1.33:1"},
		{"the sphere is flat", "", func(c *Comparison) { c.Kept[0].Projection = media.Equirectangular }, false, "360°"},
		{"the flag is gone", "", func(c *Comparison) { c.Kept[3].Forced = true }, false, "forced"},
		{"tags are gone", "", func(c *Comparison) { c.Out.TagNames = []string{"title"} }, false, "2 tags were left out (lyrics, …)."},
	} {
		c := faithful(spec.Options{})
		row.change(&c)
		c.Run.Complained = row.log != ""
		found, err := c.Judge()
		notes := note.Texts(append(found, c.TagNotes(nil)...))
		if err != nil {
			notes = []string{err.Error()}
		}
		if errors.Is(err, ffmpeg.ErrBadOutput) != row.fails || len(notes) != min(1, len(row.says)) || !strings.Contains(strings.Join(notes, ""), row.says) {
			t.Errorf("%s: got %q, %v, want %q", row.name, notes, err, row.says)
		}
	}
}

func TestCheckIgnoresWhatWasAskedFor(t *testing.T) {
	c := faithful(spec.Options{Channels: 2, From: 30, To: 55})
	c.Out.Duration, c.Out.Chapters, c.Out.Streams[1].Channels, c.Out.TagNames = 25, 1, 2, []string{"<b>", "title"}
	c.Out.Times[0].End, c.Out.Times[1].End, c.Out.Times[2].End = 25, 25, 20
	c.Out.Times[3].Cues = []media.Period{{From: 10, To: 12}}
	notes, err := c.Judge()
	if notes = append(notes, c.TagNotes(map[string]string{"lyrics": ""})...); err != nil || len(notes) > 0 {
		t.Errorf("got %q, %v, want none", note.Texts(notes), err)
	}
}
