package demo

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/dustin/go-humanize"

	"malla/blobs/files"
	"malla/cluster/cgroup"
	"malla/httpapi/api"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// slowPreset makes much work of a small film, which is quick to generate, copy and verify.
const slowPreset = "veryslow"

// A film is the input of the conversion.
type film struct {
	name, path string
	info       media.Info
	preset     string // of the conversion
	id         string // in the library
}

func openFilm(ctx context.Context, r *ffmpeg.Runner, path string) (f film, err error) {
	refuse := func(why any) (film, error) {
		return film{}, usage("%s: %v\nName a video file, or leave it out to use a generated film", path, why)
	}
	if stat, err := os.Stat(path); err != nil {
		return refuse(errors.Unwrap(err))
	} else if !stat.Mode().IsRegular() {
		return refuse("not a regular file")
	}
	f = film{name: filepath.Base(path), preset: "veryfast"}
	if f.path, err = filepath.Abs(path); err != nil {
		return f, err
	}
	if f.info, err = r.Probe(ctx, f.path); err != nil {
		return refuse(err)
	}
	video, ok := f.info.Video()
	if !ok {
		return refuse("it has no video, and only video is split across nodes")
	}
	if pixels := float64(video.Width*video.Height) * video.FPS * f.info.Duration; pixels < 4e8 {
		f.preset = slowPreset // or the mesh would find it too quick to split
	}
	return f, nil
}

// generateFilm makes a film that takes [Config.Duration] to convert here, unless the user named one.
func (d *demo) generateFilm(ctx context.Context) error {
	if d.cfg.Film != "" {
		return nil
	}
	d.begin("Generating a film")
	path := d.path("demo.mp4")
	p := ffmpeg.Pattern{Width: 640, Height: 360, FPS: 25, Seconds: 1, Preset: slowPreset, Threads: 1}
	cost, err := d.ffmpeg.Render(ctx, path, p)
	if err == nil {
		p.Seconds, p.Preset, p.Threads = filmSeconds(d.cfg, cgroup.Processors(), cost), "ultrafast", 0
		_, err = d.ffmpeg.Render(ctx, path, p)
	}
	if err != nil {
		return fmt.Errorf("generate a film: %w", err)
	}
	if d.film, err = openFilm(ctx, d.ffmpeg, path); err != nil {
		return err
	}
	d.film.preset = slowPreset
	return d.checkSpace(ctx)
}

// filmSeconds returns the length of the generated film, given the CPU time to convert one second.
// The minimum gives every node a segment.
func filmSeconds(cfg Config, processors int, cost time.Duration) int {
	work := cfg.Duration * time.Duration(min(cfg.Nodes*cfg.slots(processors), processors))
	return max(int(work/max(cost, 50*time.Millisecond)), 3+cfg.Nodes)
}

// checkSpace refuses to start on a disk that the demo would fill.
func (d *demo) checkSpace(context.Context) error {
	free, _, err := files.Disk(d.watchdog.dir)
	if err != nil {
		return err
	}
	// The input, the segments and the output have up to three copies each, and one more as a work file.
	nodes := uint64(len(d.nodes))
	need := 200e6 + nodes*50e6 + 3*(min(nodes, 3)+1)*uint64(d.film.info.Size)
	if free < need {
		return fmt.Errorf("the demo needs about %s in %s, but only %s are free: set TMPDIR to a folder on a larger disk",
			humanize.Bytes(need), filepath.Dir(d.watchdog.dir), humanize.Bytes(free))
	}
	return nil
}

func (d *demo) upload(ctx context.Context) error {
	d.begin("Uploading %s (%s, %s)", d.film.name, seconds(d.film.info.Duration), humanize.Bytes(uint64(d.film.info.Size)))
	return d.retry(ctx, func(ctx context.Context, c *api.Client) error {
		f, err := os.Open(d.film.path)
		if err != nil {
			return err
		}
		defer f.Close()
		item, err := c.UploadFile(ctx, api.File{Name: d.film.name, Body: f, Size: d.film.info.Size, Replace: true})
		if err != nil {
			return fmt.Errorf("upload %s: %w", d.film.name, err)
		}
		d.film.id = item.ID
		return nil
	})
}
