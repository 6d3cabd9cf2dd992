package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"malla/httpapi"
	"malla/node/tools/mesh"
	"malla/node/tools/testmedia"
)

// rival is a conversion as somebody types it, with malla's parameters.
type rival struct {
	format string
	film   bool // else a song
	args   []string
	limit  float64 // of malla's time beside it
}

var rivals = []rival{
	{"webm", true, []string{"-c:v", "libvpx-vp9", "-crf", "23", "-b:v", "0", "-c:a", "libopus"}, 0.88},
	{"mp4", true, []string{"-c:v", "libx264", "-crf", "23", "-preset", "medium", "-c:a", "aac", "-b:a", "128k"}, 0.97},
	{"mov", true, []string{"-c:v", "libx264", "-crf", "23", "-preset", "medium", "-c:a", "aac"}, 0.97},
	{"avi", true, []string{"-c:v", "mpeg4", "-q:v", "5", "-c:a", "libmp3lame", "-b:a", "128k"}, 1.03},
	{"mp3", false, []string{"-c:a", "libmp3lame", "-b:a", "192k"}, 1.03},
	{"flac", false, []string{"-c:a", "flac"}, 1.03},
	{"ogg", false, []string{"-c:a", "libvorbis", "-q:a", "5"}, 1.03},
	{"m4a", false, []string{"-c:a", "aac", "-b:a", "192k"}, 1.03},
}

func everyFormat() []string {
	var names []string
	for _, r := range rivals {
		names = append(names, r.format)
	}
	return names
}

// single compares one job on one node with default settings, from the request
// until its output is on disk, with ffmpeg on the same file.
func single(ctx context.Context, s settings, out *report) error {
	song, err := s.song(ctx)
	if err != nil {
		return err
	}
	rows := [][]string{{
		"format", "of", "ffmpeg", "malla", "ratio", "limit", "verdict", "upload to playable", "its ratio", "CPU of ffmpeg",
		"CPU of malla's tasks",
	}}
	where := [][]string{{"what", "segments", "CPU a segment", "until the first starts", "slots busy till the last ends", "longest gap", "assembly", "after it"}}
	for _, r := range rivals {
		if !slices.Contains(s.formats, r.format) {
			continue
		}
		kinds := []string{"song"}
		if r.film {
			kinds = s.kinds
		}
		for _, kind := range kinds {
			input := song
			if r.film {
				if input, err = s.footage(ctx, kind); err != nil {
					return err
				}
			}
			d, err := r.duel(ctx, s, input)
			if err != nil {
				return fmt.Errorf("%s: %w", r.format, err)
			}
			rows = append(rows, d.row(r, kind, out))
			if r.film && d.last.Whole != "" {
				say("  %s was not cut: %s", r.format, d.last.Whole)
			}
			if cells := d.where(r.format + " of " + kind); cells != nil {
				where = append(where, cells)
			}
		}
	}
	out.title("One job on one node: %g s of 720p, %g s of music, medians of %d", s.seconds, 5*s.seconds, s.runs)
	out.table(rows)
	if len(where) > 1 {
		out.title("Where the time of the last job in segments goes")
		out.table(where)
	}
	return nil
}

// song returns a song that is five times as long as the film.
func (s settings) song(ctx context.Context) (string, error) {
	path := filepath.Join(s.cache, fmt.Sprintf("song-%gs.wav", 5*s.seconds))
	return path, testmedia.Cached(ctx, path, func(ctx context.Context, path string) error { return testmedia.Band(ctx, path, 5*s.seconds, 1) })
}

// footage is a film of that kind.
func (s settings) footage(ctx context.Context, kind string) (string, error) {
	path := filepath.Join(s.cache, fmt.Sprintf("%s-720p-%gs.mp4", kind, s.seconds))
	return path, testmedia.Cached(ctx, path, func(ctx context.Context, path string) error {
		return testmedia.Films[kind](ctx, path, 720, s.seconds)
	})
}

// duel is what both took, a figure a run.
type duel struct {
	ffmpeg, malla, playable, cpu []float64 // seconds
	last                         httpapi.Job
	asked                        time.Time     // when the last was
	rest                         time.Duration // of the machine before that
}

// duel runs both in turn, the other one first each time.
func (r rival) duel(ctx context.Context, s settings, input string) (*duel, error) {
	d := &duel{}
	for i := range s.runs {
		turns := []func(context.Context, settings, string, *duel) error{r.asked, r.typed}
		if i%2 == 1 {
			slices.Reverse(turns)
		}
		for _, turn := range turns {
			if err := turn(ctx, s, input, d); err != nil {
				return nil, err
			}
		}
		say("  %s, run %d: ffmpeg %.2f s, malla %.2f s", r.format, i+1, d.ffmpeg[i], d.malla[i])
	}
	return d, nil
}

// typed runs the command after the rest that the machine has while a node starts:
// a virtual one gives idle memory back to its host then, and gets it again slowly.
func (r rival) typed(ctx context.Context, s settings, input string, d *duel) error {
	output := filepath.Join(s.dir, "typed."+r.format)
	defer os.Remove(output)
	args := append(append([]string{"-nostdin", "-v", "error", "-y", "-i", input}, r.args...), output)
	cmd := exec.CommandContext(ctx, "ffmpeg", args...)
	time.Sleep(d.rest)
	took, err := timedCommand(cmd)
	if err != nil {
		return err
	}
	d.ffmpeg = append(d.ffmpeg, took)
	d.cpu = append(d.cpu, (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds())
	return nil
}

// asked asks a new node, which has converted nothing yet.
func (r rival) asked(ctx context.Context, s settings, input string, d *duel) (err error) {
	starts := time.Now()
	node, err := startRig(ctx, s, mesh.Config{Nodes: 1})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, node.Close()) }()
	began := time.Now()
	if err := node.user.putFile(ctx, input); err != nil {
		return err
	}
	uploaded := time.Since(began)
	d.asked = time.Now()
	d.rest = d.asked.Sub(starts)
	job, took, err := node.user.convert(ctx, httpapi.ConvertRequest{InputFile: filepath.Base(input), OutputFormat: r.format, Options: afresh(r.film)})
	if err != nil {
		return err
	}
	opened := time.Now()
	if err := node.user.firstBytes(ctx, job.OutputID); err != nil {
		return err
	}
	d.last = job
	d.malla = append(d.malla, took.Seconds())
	d.playable = append(d.playable, (uploaded + took + time.Since(opened)).Seconds())
	return nil
}

func (d *duel) row(r rival, kind string, out *report) []string {
	ffmpeg, malla, playable := median(d.ffmpeg), median(d.malla), median(d.playable)
	return []string{
		r.format, kind, seconds(ffmpeg), seconds(malla), ratio(malla / ffmpeg), ratio(r.limit), out.atMost(malla/ffmpeg, r.limit),
		seconds(playable), ratio(playable / ffmpeg), seconds(median(d.cpu)), seconds(spent(d.last)),
	}
}
