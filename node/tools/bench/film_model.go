package main

import (
	"regexp"
	"strconv"
)

// The film that the benchmark scales down: a remux of two hours and 30 GB with three 5.1 tracks, which becomes
// 5 GB of H.264 on machines with 16 threads and gigabit Ethernet. Times are minutes at that scale.
const (
	uploadMinutes = 30 / 6.6 // at 110 MB/s
	videoMinutes  = 718.0    // of one thread
	audioMinutes  = 18.0     // of one thread, for all tracks
	threads       = 16.0     // of each machine
	resultShare   = 5.0 / 30
)

// limitMinutes is the slower of the line and the processors.
func limitMinutes(machines int) float64 {
	return max(uploadMinutes, (videoMinutes+audioMinutes)/threads/float64(machines))
}

// A workload is what one run of FFmpeg has to do, or has done, in minutes of one thread.
type workload struct{ video, audio float64 }

var (
	videoEncoder = regexp.MustCompile(` -c:v[:0-9]* libx264 `)
	audioEncoder = regexp.MustCompile(` -c:a[:0-9]* aac\b`)
	frameCount   = regexp.MustCompile(` -frames:v (\d+)`)
	firstSample  = regexp.MustCompile(`start_sample=(\d+)`)
	endSample    = regexp.MustCompile(`end_sample=(\d+)`)
)

// workloadOf returns the work of an FFmpeg command line. Without a range, it encodes the whole film.
func workloadOf(line string, film filmFile) (w workload) {
	number := func(pattern *regexp.Regexp, otherwise float64) float64 {
		if found := pattern.FindStringSubmatch(line); found != nil {
			n, _ := strconv.ParseFloat(found[1], 64) // it has only digits
			return n
		}
		return otherwise
	}
	if frames := float64(film.frames); videoEncoder.MatchString(line) {
		w.video = videoMinutes * (number(frameCount, frames+1) - 1) / frames // malla asks for one extra frame
	}
	samples := 48000 * film.seconds
	length := max(0, min(samples, number(endSample, samples))-number(firstSample, 0))
	w.audio = audioMinutes * float64(len(audioEncoder.FindAllString(line, -1))) / float64(film.tracks) * length / samples
	return w
}

// An encodeRun is a run of FFmpeg on a modelled machine.
type encodeRun struct{ needs, got workload }

func (r *encodeRun) finished() bool {
	return r.got.video >= r.needs.video && r.got.audio >= r.needs.audio
}

// shareMachine gives the runs on one machine its threads for some minutes. The audio of a run uses one thread, since
// FFmpeg's AAC encoder has no more. Videos share the other threads equally.
func shareMachine(runs []*encodeRun, minutes float64) {
	free, videos := threads, 0.0
	for _, r := range runs {
		if r.got.audio < r.needs.audio && free > 0 {
			r.got.audio += minutes
			free--
		}
		if r.got.video < r.needs.video {
			videos++
		}
	}
	for _, r := range runs {
		if r.got.video < r.needs.video {
			r.got.video += minutes * free / videos
		}
	}
}
