package encode

import (
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/node/convert/note"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func TestFollowedCopyEqualsOneThatReadsTheTimesFirst(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	const plain = "1\n00:00:01,000 --> 00:00:02,000\nOne\n\n2\n00:01:05,000 --> 00:01:07,000\nTwo\n\n"
	const overlapping = plain + "3\n00:01:06,000 --> 00:01:08,000\nThree\n\n"
	for name, row := range map[string]struct {
		subtitles, audio string
		restarts         bool
	}{
		"regular times":               {plain, "anull", false},
		"an early gap":                {plain, "asetpts='PTS+gt(T,5)/TB'", true},
		"a late overlap of subtitles": {overlapping, "anull", true},
	} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "regular times", "an early gap")
			r := ffmpegtest.Runner(t)
			in := ffmpegtest.Make(t, "in.mkv", "-f", "lavfi", "-i", "color=s=32x32:r=2:d=70", "-f", "lavfi", "-i", "sine=r=8000:d=69",
				"-i", mediatest.Write(t, "in.srt", []byte(row.subtitles)), "-af", row.audio, "-c:v", "libx264", "-c:a", "aac", "-c:s", "srt")
			task := Task{Params: ffmpeg.Params{Input: in, Info: ffmpegtest.Probe(t, r, in), Threads: 1}, Request: spectest.To("mp4", spec.Options{})}
			convert := func(e *Encoder) (output, notes []string, phases []ffmpeg.Phase) {
				task.Output = filepath.Join(t.TempDir(), "out")
				ctx := ffmpeg.WithPhases(t.Context(), func(p ffmpeg.Phase, _ int64) { phases = append(phases, p) })
				report, err := e.Convert(ctx, task, nil)
				if err != nil {
					t.Fatalf("%v%s", err, ffmpegtest.Details(err))
				}
				output = listing(t, task.Output, ",data_hash")
				// Since FFmpeg 6, its threads decide where a subtitle lies between the other packets.
				if ffmpegtest.IsOld(t) || strings.HasPrefix(ffmpegtest.Installed(t).Version, "5.") {
					output = append(output, fmt.Sprintf("the whole file: %x", sha256.Sum256(mediatest.Read(t, task.Output))))
				}
				return output, note.Texts(report.Notes), phases
			}

			want, wantNotes, phasesFirst := convert(New(r))
			got, notes, phases := convert(&Encoder{runner: r})
			if !slices.Equal(got, want) || !slices.Equal(notes, wantNotes) {
				t.Errorf("got %q and %q, want %q and %q", got, notes, want, wantNotes)
			}
			if phasesFirst[0] != ffmpeg.Reading || slices.Contains(phases, ffmpeg.Reading) != row.restarts || !slices.Contains(phases, ffmpeg.Checking) {
				t.Errorf("got the phases %v, and %v without following, want a pass of its own only after a restart", phases, phasesFirst)
			}
		})
	}
}
