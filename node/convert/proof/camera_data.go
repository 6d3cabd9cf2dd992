package proof

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"malla/node/ffmpeg"
	"malla/node/media"
)

// What phones note about a recording may move to the attached [media.CameraFile], because playing it needs none of that.
// All other blocks may matter where they are.
var (
	// phoneTracks are the data tracks of iPhones and Pixels.
	phoneTracks = []string{"mebx", "mett"}
	// phoneBlocks matches their descriptions, the values that FFmpeg cannot read in their lists of keys, and the notes of Samsung and WhatsApp.
	phoneBlocks = regexp.MustCompile(`(?s)^(moov/trak/mdia/minf/stbl/stsd/(mebx|mett)|moov/(trak/)?meta/ilst/.*|moov/trak/udta/tagc|moov/udta/(smta|auth)|sefd|beam)$`)
	// playbackEffect matches the notes by which Samsung's gallery plays a video differently.
	playbackEffect = regexp.MustCompile(`(?i)motion`)
)

func mayBeAttached(x media.Extra) bool {
	return phoneBlocks.MatchString(x.Name) && (x.Name != "sefd" || !playbackEffect.MatchString(x.Data))
}

func (c *comparison) cameraPath() string { return c.scratch + ".attached" }

// compareCameraData unpacks the result's [media.CameraFile], and compares its data tracks with those of the original.
func (c *comparison) compareCameraData(ctx context.Context) error {
	if c.original.Format.Tags["com.apple.quicktime.content.identifier"] != "" {
		return differs("it is the video of a Live Photo, which must stay a MOV")
	}
	i := slices.IndexFunc(c.result.Streams, func(t track) bool { return t.Type == "attachment" && t.Tags["filename"] == media.CameraFile })
	if i < 0 || c.original.Info.Container != media.MOV {
		if len(c.dataTracks) > 0 {
			return differs("the result lacks its data tracks")
		}
		return nil
	}
	m := c.runner.NewInvocation(c.result.Params, nil)
	m.Args = slices.Concat(ffmpeg.GlobalArgs(1), c.result.GuardArgs(), []string{"-dump_attachment:" + strconv.Itoa(i), "file:" + c.cameraPath(),
		"-i", c.result.Source(), "-map", "0:v:0", "-c", "copy", "-frames", "1", "-f", "null", "-"})
	if _, _, err := c.runner.Run(ctx, m, c.progress); err != nil {
		return err
	}
	c.camera = &file{Params: c.result.Params}
	c.camera.Input, c.camera.Info = c.cameraPath(), media.Info{Container: media.MOV, Kind: media.Video}
	var pairs []*pair
	for n, t := range c.dataTracks {
		pairs = append(pairs, &pair{name: fmt.Sprintf("data track %d", n+1), in: t, out: t})
	}
	// Newer FFmpeg turns this off by itself for the attached file, because that has a track without samples.
	plain := []string{"-advanced_editlist", "0"}
	if err := c.compareContentsOf(ctx, reading{file: c.original, inputArgs: plain}, reading{file: *c.camera, inputArgs: plain}, pairs); err != nil {
		return err
	}
	for _, p := range pairs {
		if err := p.compareTimes(0); err != nil {
			return err
		}
	}
	return nil
}
