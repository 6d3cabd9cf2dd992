package encode

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"syscall"

	"malla/node/convert/ladder"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media/mp4"
)

// The run that encodes the video of a ladder also writes its lower rungs, each to a file of its own. Once the output has
// passed its checks, they are attached to it.

// A rungOutputs is the lower rungs of an attempt. It has none unless that encodes the video of a ladder.
type rungOutputs struct{ attempt attempt }

func rungsOf(a attempt) rungOutputs { return rungOutputs{a} }

// videos returns the videos that are encoded besides that of the output.
func (r rungOutputs) videos() []plan.Video {
	a := r.attempt
	if !a.plan.Video.IsLadder() || a.tracks.Film() == nil || a.scores() {
		return nil
	}
	return a.plan.Video.Ladder().Videos()[1:]
}

func (r rungOutputs) file(i int) string { return r.attempt.Output + ".rung" + strconv.Itoa(i+1) }

// addTo adds the lower rungs to the arguments that encode the video, so that its frames are decoded and filtered once.
// outputArgs returns the other arguments for a rung's file.
func (r rungOutputs) addTo(args []string, outputArgs func(rung attempt) []string) []string {
	a, lower := r.attempt, r.videos()
	if len(lower) == 0 {
		return args
	}
	args = slices.Clone(args)
	at := slices.Index(args, "-filter:v:0") // after -map and its stream
	graph := "[" + args[at-1] + "]" + args[at+1] + "," + a.plan.Video.Ladder().Graph()
	args[at-1], args[at], args[at+1] = "[rung0]", "-filter_complex", graph
	for i, v := range lower {
		rung := a
		rung.plan.Video, rung.Output = v, r.file(i)
		const selection = 4 // arguments that choose and filter the stream
		args = slices.Concat(args, []string{"-map", fmt.Sprintf("[rung%d]", i+1)}, VideoArgs(v, "", a.Threads, 0)[selection:], outputArgs(rung))
	}
	return args
}

// wholeRungArgs returns the arguments for the file of a lower rung in one piece.
func wholeRungArgs(a attempt) []string {
	return slices.Concat(steadyArgs, []string{"-map_chapters", "-1", "-threads", strconv.Itoa(a.encoderThreads(a.Threads))}, boundArgs(a),
		[]string{"-fs", strconv.FormatInt(a.MaxBytes, 10), "-f", "mp4", "file:" + a.Output})
}

// steadyArgs repeat a first frame that comes late, so that the video begins at 0.
var steadyArgs = []string{ffmpeg.FPSModeFlag, "cfr"}

// gridParams returns the parameters that leave a ladder's encoder no choice of keyframes. They begin with a colon. They also keep
// frames from being reordered by more than one, because FFmpeg's players show the fragments of a ladder that much too late.
func gridParams(v plan.Video) string {
	switch {
	case !v.IsLadder():
		return ""
	case v.Codec.Name == spec.SVTAV1.Name:
		return ":scd=0:irefresh-type=2"
	}
	return ":scenecut=0:open-gop=0:b-pyramid=0"
}

func (r rungOutputs) remove() {
	for i := range r.videos() {
		os.Remove(r.file(i))
	}
}

// collectRungs attaches the lower rungs to the output, and checks them. Of a sample, it only reports their sizes.
func (e *Encoder) collectRungs(a attempt, report *Report) (err error) {
	if !a.plan.Video.IsLadder() || a.scores() {
		return nil
	}
	if a.Trial || a.sample {
		return rungsOf(a).measure(report)
	}
	for i := range rungsOf(a).videos() {
		rung := a
		rung.Output = rungsOf(a).file(i)
		if err := e.normalizeSegment(rung, &ffmpeg.Result{}); err != nil {
			return err
		}
		report.Bytes, err = attach(a.Output, rung.Output)
		if errors.Is(err, syscall.ENOSPC) {
			return &ffmpeg.Error{Kind: ffmpeg.DiskFull, Msg: "This node does not have enough free space for the output."}
		}
		if err != nil {
			return fmt.Errorf("attach a rung: %w", err)
		}
	}
	return e.checkRungs(a)
}

func (r rungOutputs) measure(report *Report) error {
	report.Rungs = []int64{max(1, report.Bytes-partHeader)}
	for i := range r.videos() {
		info, err := os.Stat(r.file(i))
		if err != nil {
			return fmt.Errorf("measure a rung: %w", err)
		}
		report.Rungs = append(report.Rungs, max(1, info.Size()-partHeader))
	}
	return nil
}

// attach moves the file at from to the end of an MP4, and returns the new size of that.
func attach(path, from string) (size int64, err error) {
	defer os.Remove(from)
	in, err := os.Open(from)
	if err != nil {
		return 0, err
	}
	defer in.Close()
	info, err := in.Stat()
	if err != nil {
		return 0, err
	}
	out, err := os.OpenFile(path, os.O_WRONLY, 0) // without O_APPEND, the system can copy by itself
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, out.Close()) }()

	header := mp4.AttachmentHeader(info.Size())
	if size, err = out.Seek(0, io.SeekEnd); err == nil {
		_, err = out.Write(header)
	}
	if err == nil {
		_, err = io.Copy(out, in)
	}
	return size + int64(len(header)) + info.Size(), err
}

// checkRungs returns [ffmpeg.ErrMismatch] unless the output of a ladder has all rungs, with the same frames and keyframes.
func (e *Encoder) checkRungs(a attempt) (err error) {
	if !a.plan.Video.IsLadder() {
		return nil
	}
	defer e.runner.FailOnPanic(&err)
	f, err := os.Open(a.Output)
	if err != nil {
		return fmt.Errorf("check the rungs: %w", err)
	}
	defer f.Close()
	size, err := f.Seek(0, io.SeekEnd)
	if err != nil {
		return fmt.Errorf("check the rungs: %w", err)
	}
	return ladder.CheckPart(a.plan.Video, io.NewSectionReader(f, 0, size))
}
