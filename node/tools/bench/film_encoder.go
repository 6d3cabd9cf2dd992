package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// A filmEncoder is a script that nodes run in place of ffmpeg. It runs the real FFmpeg, so results pass all of
// malla's checks. It pads the video to the proportion of the real result, and encodes audio as cheaply as possible.
type filmEncoder struct {
	name  string
	asked string // the preset from which malla estimates the work, and so the number of segments
	used  string // the preset that x264 gets
}

var (
	realEncoder      = filmEncoder{"real", "slow", "slow"}
	simulatedEncoder = filmEncoder{"simulated", "veryslow", "ultrafast"}
)

// flags are those of malla transcode.
func (e filmEncoder) flags() []string { return []string{"--copy", "never", "--preset", e.asked} }

// videoOptions override malla's options for x264.
func (e filmEncoder) videoOptions(film filmFile) string {
	kilobits := film.bytes * resultShare * 8 / 1000 / film.seconds
	return fmt.Sprintf("-preset %s -crf -1 -qmin 24 -nal-hrd cbr -b:v %.0[2]fk -minrate %.0[2]fk -maxrate %.0[2]fk -bufsize %.0[3]fk", e.used, kilobits, kilobits/10)
}

// encoderScript takes FFmpeg's path, the video options, and a line to run after each encode. New options go before the
// last argument, which is the output.
const encoderScript = `#!/bin/bash
real='%s'
more=
[[ $* != *" lavfi "* && $* =~ \ -c:v[:0-9]*\ libx264\  ]] && more='%s'
[[ $* != *" lavfi "* && $* =~ \ -c:a[:0-9]*\ aac\  ]] && more+=' -aac_coder fast -q:a 0.1 -cutoff 500'
[[ $more ]] || exec "$real" "$@"
"$real" "${@:1:$#-1}" $more "${@: -1}" || exit
%s
exit 0
`

// awaitRelease is a line for [filmEncoder.install] that waits until [processors] end its sleep. Each new sleep reads
// some bytes, which malla counts as progress.
const awaitRelease = "{ while sleep 10; do :; done; } 2>&-"

// install writes the script into a new folder under dir, and returns the folder for PATH.
func (e filmEncoder) install(dir string, film filmFile, afterwards string) (string, error) {
	program, err := exec.LookPath("ffmpeg")
	if err != nil {
		return "", err
	}
	if dir, err = os.MkdirTemp(dir, "bin-"); err != nil {
		return "", err
	}
	return dir, os.WriteFile(filepath.Join(dir, "ffmpeg"), fmt.Appendf(nil, encoderScript, program, e.videoOptions(film), afterwards), 0o700)
}

// An encodeCost is what plain FFmpeg needs for the video, in CPU seconds.
type encodeCost struct {
	start float64 // to start, and to encode one frame
	film  float64 // for the rest
}

// measure runs plain FFmpeg on one thread, with which it needs the least CPU time.
func (e filmEncoder) measure(ctx context.Context, film filmFile) (encodeCost, error) {
	var cpu []float64
	for _, frames := range []int{1, 1, 1, film.frames} {
		options := fmt.Sprintf("-map 0:v -fps_mode passthrough -frames:v %d -threads 1 -c:v libx264 %s -f null -", frames, e.videoOptions(film))
		cmd := exec.CommandContext(ctx, "ffmpeg", append([]string{"-nostdin", "-v", "error", "-threads", "1", "-i", film.path}, strings.Fields(options)...)...)
		if _, err := timedCommand(cmd); err != nil {
			return encodeCost{}, err
		}
		cpu = append(cpu, (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds())
	}
	start := median(cpu[:3])
	return encodeCost{start, cpu[3] - start}, nil
}
