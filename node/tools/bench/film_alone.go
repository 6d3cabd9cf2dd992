package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"malla/node/tools/testmedia"
)

// An aloneCase has the same settings for malla and for ffmpeg.
type aloneCase struct {
	name                   string
	film                   filmFile
	output, flags, options string
	goal                   float64
}

// alone compares the command without a mesh with ffmpeg.
func (b *filmBench) alone(ctx context.Context) error {
	if !b.wants("alone") {
		return nil
	}
	footage, errFootage := b.footage(ctx, b.kinds[0])
	wave, errWave := b.song(ctx)
	if err := errors.Join(errFootage, errWave); err != nil {
		return err
	}
	clip, errClip := describeFilm(ctx, footage, b.seconds)
	song, errSong := describeFilm(ctx, wave, 5*b.seconds)
	large, errLarge := b.shaped(ctx, testmedia.BluRay.Scaled(360).ForMP4(), 2.2*b.filmSeconds)
	if err := errors.Join(errClip, errSong, errLarge); err != nil {
		return err
	}
	const faststart, encode = " -movflags +faststart", "--copy never "
	const sameFrames = " -fps_mode vfr" + faststart // ffmpeg would fill gaps with repeated frames
	size := megabytes(large.bytes)
	for _, c := range []aloneCase{
		{"H.264", clip, "out.mp4", encode, h264Options + sameFrames, 1},
		{"AV1", clip, "out.mp4", encode + "--video-codec av1 --crf 32", "-c:v libsvtav1 -crf 32 -preset 7 -g 250 -c:a aac -b:a 128k" + sameFrames, 1.03},
		{"MP3", song, "out.mp3", encode, "-c:a libmp3lame -b:a 192k", 1.1},
		{size + ", ultrafast", large, "out.mp4", encode + "--preset ultrafast", h264Options + " -preset ultrafast" + sameFrames, 1.2},
		{size + ", copied into MP4", large, "out.mp4", "--copy auto", "-c copy" + faststart, 1.5},
	} {
		run, err := b.againstFFmpeg(ctx, c)
		if err != nil {
			return fmt.Errorf("%s: %w", c.name, err)
		}
		if c.film == large {
			b.bytesAlone(large, run)
		}
	}
	return b.splitAlone(ctx)
}

// againstFFmpeg runs both in alternating order, adds their rows, and returns malla's last run.
func (b *filmBench) againstFFmpeg(ctx context.Context, c aloneCase) (last filmRun, err error) {
	var plain, synced, ours []float64
	for turn := 0; turn < 2*b.runs && err == nil; turn++ {
		if turn%2 == turn/2%2 {
			var took, sync float64
			took, sync, err = b.plainFFmpeg(ctx, c)
			plain, synced = append(plain, took), append(synced, took+sync)
		} else {
			last, err = b.transcodeFilm(ctx, filmCommand{film: c.film, output: c.output, flags: strings.Fields(c.flags)})
			ours = append(ours, last.seconds)
		}
	}
	if err != nil {
		return last, err
	}
	say("  %s: ffmpeg %.2f s, malla %.2f s", c.name, plain, ours)
	both := func(theirs []float64) (string, float64) {
		return seconds(median(ours)) + " / " + seconds(median(theirs)), median(ours) / median(theirs)
	}
	basis, slower := both(plain)
	b.goal("no mesh, "+c.name+": divided by ffmpeg", basis, slower, c.goal)
	if strings.Contains(c.options, "-c copy") {
		basis, slower = both(synced)
		b.note("  divided by ffmpeg and fsync", basis, slower)
	}
	return last, nil
}

// plainFFmpeg returns the seconds of ffmpeg, and those of syncing its result afterwards.
func (b *filmBench) plainFFmpeg(ctx context.Context, c aloneCase) (took, sync float64, err error) {
	output := filepath.Join(b.dir, c.output)
	defer os.Remove(output)
	flushDisks()
	if took, err = timedFFmpeg(ctx, c.film.path, c.options, output); err != nil {
		return 0, 0, err
	}
	began := time.Now()
	result, err := os.OpenFile(output, os.O_WRONLY, 0)
	if err != nil {
		return 0, 0, err
	}
	err = errors.Join(result.Sync(), result.Close())
	return took, time.Since(began).Seconds(), err
}

// splitAlone counts the bytes of a remux that is split. Time does not count, so the encoder is simulated.
func (b *filmBench) splitAlone(ctx context.Context) error {
	film, err := b.shaped(ctx, testmedia.Miniature(), 2*b.filmSeconds) // a single node does not split less
	if err != nil {
		return err
	}
	path, err := simulatedEncoder.install(b.dir, film, "")
	if err != nil {
		return err
	}
	run, err := b.transcodeFilm(ctx, filmCommand{film: film, output: "out.mp4", flags: simulatedEncoder.flags(), path: path})
	if err == nil {
		b.note("no mesh, remux of "+megabytes(film.bytes)+", simulated: segments", run.job.Whole, float64(run.job.Segments))
		b.bytesAlone(film, run)
	}
	return err
}

// fromDisk counts what the system fetches for a remux with TrueHD that does not stay in memory.
func (b *filmBench) fromDisk(ctx context.Context) error {
	if !b.wants("disk") {
		return nil
	}
	film, err := b.shaped(ctx, testmedia.BluRay.Scaled(144), 4*b.filmSeconds)
	if err != nil {
		return err
	}
	path, err := simulatedEncoder.install(b.dir, film, "")
	if err != nil {
		return err
	}
	for _, c := range []struct {
		name    string
		command filmCommand
		goal    float64
	}{
		{"copied", filmCommand{flags: []string{"--copy", "auto"}}, 1.1},
		{"split", filmCommand{flags: []string{"--copy", "auto", "--crf", "30", "--preset", simulatedEncoder.asked}, path: path}, 1.3},
	} {
		c.command.film, c.command.output, c.command.cold = film, "out.mkv", true
		run, err := b.transcodeFilm(ctx, c.command)
		if err != nil {
			return fmt.Errorf("%s: %w", c.name, err)
		}
		basis := fmt.Sprintf("%s / %s; %d segments", megabytes(run.fromDisk), megabytes(film.bytes), run.job.Segments)
		b.goal("no mesh, "+c.name+": bytes from the disk, times the source", basis, run.fromDisk/film.bytes, c.goal)
	}
	return nil
}

func (b *filmBench) bytesAlone(film filmFile, run filmRun) {
	how := "in one piece"
	if run.job.Segments > 0 {
		how = "split"
	}
	b.goal("  "+how+": read, times the source", megabytes(run.read)+" / "+megabytes(film.bytes), run.read/film.bytes, 2.2)
	b.goal("  "+how+": written, times the result", megabytes(run.written)+" / "+megabytes(run.result), run.written/run.result, 3)
}
