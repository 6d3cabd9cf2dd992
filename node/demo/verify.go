package demo

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"slices"

	"malla/httpapi/api"
	"malla/httpapi/cli/screen"
	"malla/node/ffmpeg"
)

// conclude verifies the output of a job that has ended, and writes the report.
func (d *demo) conclude(ctx context.Context, job api.Job) error {
	verdict, err := d.verify(ctx, job)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	d.locked(func() {
		d.report, d.step, d.idle = append(summary(job, d.failures), verdict...), "", err == nil && !d.cfg.Exit
		if d.cfg.Chaos && len(d.failures) == 0 && err == nil {
			d.report = append(d.report, "The conversion ended before a node could fail. Use a longer film.")
		}
		if !d.keys {
			d.events = slices.Concat(d.events, []string{""}, d.report, []string{""})
		}
		if d.idle {
			d.log("Done. The nodes keep running until you press Ctrl-C")
		}
	})
	return err
}

func (d *demo) verify(ctx context.Context, job api.Job) (verdict []string, err error) {
	if job.Canceled && !d.cfg.Exit {
		return []string{"The conversion was cancelled."}, nil
	}
	if job.Status != api.Completed {
		return nil, fmt.Errorf("the conversion failed: %s", job.Error)
	}
	d.begin("Verifying %s", job.OutputFile)
	if d.cfg.Exit {
		for _, n := range d.nodes {
			d.locked(func() { d.revive(ctx, n) })
		}
		if err := d.waitForNodes(ctx); err != nil {
			return nil, err
		}
	}
	path := d.path("output.mp4")
	defer os.Remove(path)
	sum, nodes, err := d.downloadFromAll(ctx, job.OutputID, path)
	if err != nil {
		return nil, fmt.Errorf("verify the output: %w", err)
	}
	verdict, err = compare(ctx, d.ffmpeg, d.film, path)
	if err != nil {
		return nil, fmt.Errorf("verify the output: %w", err)
	}
	return append(verdict, fmt.Sprintf("Verified: the same bytes from %d of %s (SHA-256 %.12s).", nodes, screen.Count(len(d.nodes), "node"), sum)), nil
}

// downloadFromAll saves an item, and checks that every node that is up serves the same bytes. It
// returns their SHA-256 and the number of those nodes.
func (d *demo) downloadFromAll(ctx context.Context, id, path string) (want string, nodes int, err error) {
	err = d.retry(ctx, func(ctx context.Context, c *api.Client) error {
		f, err := os.Create(path)
		if err != nil {
			return err
		}
		want, err = download(ctx, c, id, f)
		return errors.Join(err, f.Close())
	})
	if err != nil {
		return "", 0, err
	}
	for _, n := range d.nodes {
		var got string
		err := d.persist(ctx, func() error {
			err := d.ask(ctx, &api.Client{Consistency: api.Strong}, n, func(ctx context.Context, c *api.Client) (err error) {
				got, err = download(ctx, c, id, io.Discard)
				return err
			})
			if errors.Is(err, errNodeDown) {
				return nil
			}
			return err
		})
		switch {
		case err != nil:
			return "", 0, fmt.Errorf("download from %s: %w", n.name, err)
		case got == want:
			nodes++
		case got != "":
			return "", 0, fmt.Errorf("%s serves a file with the SHA-256 %s instead of %s", n.name, got, want)
		}
	}
	return want, nodes, nil
}

// download copies an item to w and returns its SHA-256.
func download(ctx context.Context, c *api.Client, id string, w io.Writer) (string, error) {
	sum := sha256.New()
	if _, err := c.Download(ctx, id, io.MultiWriter(w, sum), 0, nil); err != nil {
		return "", err
	}
	return hex.EncodeToString(sum.Sum(nil)), nil
}

// compare decodes the input and the output, and returns lines for the report if they match.
func compare(ctx context.Context, r *ffmpeg.Runner, in film, output string) ([]string, error) {
	out, err := r.Probe(ctx, output)
	if err != nil {
		return nil, err
	}
	want, inputDamage, err := r.CountFrames(ctx, in.path, in.info)
	if err != nil {
		return nil, fmt.Errorf("decode %s: %w", in.name, err)
	}
	got, damage, err := r.CountFrames(ctx, output, out)
	_, hadAudio := in.info.Audio()
	_, hasAudio := out.Audio()
	truncated := inputDamage != "" && out.Duration < in.info.Duration-0.5 // its header promises more than it has
	switch {
	case err != nil:
		return nil, err
	case damage != "":
		return nil, fmt.Errorf("it does not decode: %s", damage)
	case got != want || got == 0:
		return nil, fmt.Errorf("it has %d frames, the input has %d", got, want)
	case math.Abs(out.Duration-in.info.Duration) > 0.5 && !truncated:
		return nil, fmt.Errorf("it lasts %s, the input lasts %s", seconds(out.Duration), seconds(in.info.Duration))
	case hadAudio && !hasAudio:
		return nil, errors.New("it has no audio")
	}
	lines := []string{fmt.Sprintf("Verified: %s in %s, like the input. All decode without errors.", screen.Count(got, "frame"), seconds(out.Duration))}
	if truncated {
		lines = append(lines, fmt.Sprintf("The input is damaged, so its stated duration of %s was not compared.", seconds(in.info.Duration)))
	}
	return lines, nil
}
