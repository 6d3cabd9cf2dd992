package ffmpegtest

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"malla/node/media"
	"malla/node/media/mediafile"
	"malla/node/media/mediatest"
)

// A DynamicFilm is HEVC in HDR with audio, at 25 frames a second and with an open GOP in each. Its zero value has Dolby
// Vision 8.1 and HDR10+, whose values are the number of the frame.
type DynamicFilm struct {
	Seconds int                       // 0: three
	Size    string                    // empty: 128x96
	HLG     bool                      // instead of PQ
	Record  media.DolbyRecord         // zero: the usual one
	Units   func(frame int) [2][]byte // before and after its slices; may be nil
}

// NumberedUnits are the usual [DynamicFilm.Units].
func NumberedUnits(frame int) [2][]byte {
	return [2][]byte{mediatest.SEIUnit(mediatest.HDR10Plus(frame)), mediatest.RPU{Number: frame}.Unit()}
}

// Make returns the path of the film. FFmpeg copies it into its container with these arguments.
func (d DynamicFilm) Make(t testing.TB, name string, args ...string) string {
	t.Helper()
	if IsOld(t) {
		t.Skip("this FFmpeg cannot show Dolby Vision")
	}
	seconds, curve, record := cmp.Or(d.Seconds, 3), "smpte2084", media.DolbyRecord{Profile: 8, Level: 1, Base: 1}
	if d.HLG {
		curve, record.Base = "arib-std-b67", 4
	}
	if d.Units == nil {
		d.Units = NumberedUnits
	}
	plain := Make(t, "plain.mp4", strings.Fields(fmt.Sprintf("-f lavfi -i testsrc2=s=%s:r=25:d=%d,gblur=1 -f lavfi -i sine=r=48000:d=%[2]d -c:a ac3 "+
		"-vf format=yuv420p10le,setparams=color_trc=%s:color_primaries=bt2020:colorspace=bt2020nc -c:v libx265 -preset ultrafast -crf 8 "+
		"-x265-params log-level=error:keyint=25:scenecut=0:info=0 -tag:v hvc1", cmp.Or(d.Size, "128x96"), seconds, curve))...)
	data := mediatest.Read(t, plain)
	path := mediatest.Write(t, "dynamic.mp4", data)
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	size, err := mediafile.RewriteVideo(f, int64(len(data)), media.MOV, func(packet []byte, at float64) ([]byte, error) {
		units := d.Units(int(math.Round(25 * at)))
		return slices.Concat(units[0], packet, units[1]), nil
	})
	if err == nil {
		err = mediafile.WriteHeader(media.Header{Video: media.VideoHeader{Dolby: cmp.Or(d.Record, record)}}, f, size, media.MOV)
	}
	if err := errors.Join(err, f.Close()); err != nil {
		t.Fatal(err)
	}
	return Make(t, name, slices.Concat([]string{"-i", path}, args, []string{"-c:v", "copy", "-c:a", "copy", "-strict", "unofficial"})...)
}

// DynamicData is what ffprobe shows of a video.
type DynamicData struct {
	Record      string // such as "8.1", or empty
	Dolby, Plus []int  // the values of [NumberedUnits] for each frame; -1 where there is none
}

// ShownData decodes a video, and fails the test if the decoder complains.
func ShownData(t testing.TB, path string) (d DynamicData) {
	t.Helper()
	var complaints strings.Builder
	probe := exec.CommandContext(t.Context(), Installed(t).FFprobe, "-v", "error", "-err_detect", "crccheck", "-select_streams", "V:0",
		"-show_frames", "-show_streams", path)
	probe.Stderr = &complaints
	text, err := probe.Output()
	if err != nil || complaints.Len() > 0 {
		t.Fatalf("ffprobe: %v %s", err, complaints.String())
	}
	value := func(text, name string) (n int) {
		_, after, _ := strings.Cut(text, "\n"+name+"=")
		if _, err := fmt.Sscanf(after, "%d", &n); err != nil {
			return -1
		}
		return n
	}
	for _, frame := range strings.Split(string(text), "[FRAME]")[1:] {
		d.Dolby, d.Plus = append(d.Dolby, value(frame, "source_max_pq")), append(d.Plus, value(frame, "average_maxrgb"))
	}
	if profile := value(string(text), "dv_profile"); profile >= 0 {
		d.Record = fmt.Sprintf("%d.%d", profile, value(string(text), "dv_bl_signal_compatibility_id"))
	}
	return d
}

// NumberedData returns the [DynamicData] of some frames of the usual [DynamicFilm].
func NumberedData(record string, from, to int) DynamicData {
	d := DynamicData{Record: record}
	for n := from; n < to; n++ {
		d.Dolby, d.Plus = append(d.Dolby, n), append(d.Plus, n)
	}
	return d
}
