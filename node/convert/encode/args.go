package encode

import (
	"strconv"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// outputArgs returns the arguments for the ffmpeg that writes the output: input restrictions,
// stream mapping, encoding and limits.
func outputArgs(a attempt) []string {
	args := inputArgs(ffmpeg.GlobalArgs(a.Threads), a)
	args = append(args, a.tagsInput()...)
	args = append(args, coverInput(a)...)
	args = append(args, subtitleInputs(a)...)
	args = append(args, joinedInputs(a)...)
	args = append(args, videoStreamArgs(a)...)
	args = append(args, a.holdArgs(0)...)
	args = append(args, nonVideoArgs(a)...)
	args = append(args, "-dn", "-threads", strconv.Itoa(a.encoderThreads(a.Threads)))
	args = append(args, boundArgs(a)...)
	args = append(args, "-fs", strconv.FormatInt(a.MaxBytes, 10))
	to := target{muxer: a.plan.Format.Muxer, args: a.plan.Format.MuxArgs, container: a.plan.Format.Container}
	if a.skipVideo {
		to = nonVideoTarget(a)
	}
	args = append(args, a.videoHeaderArgs()...)
	args = append(args, a.withIndexRoom(muxArgs(to.args, to.container, a))...)
	return rungsOf(a).addTo(append(args, "-f", to.muxer, "file:"+a.Output), wholeRungArgs)
}

// inputArgs appends the device and input options to the global options in args.
func inputArgs(args []string, a attempt) []string {
	sound, _ := a.Info.Audio()
	args = append(args, ffmpeg.ErrorToleranceArgs(sound)...)
	if !a.fed {
		args = append(args, ffmpeg.OneFormatArgs...)
	}
	args = append(args, a.DiscontinuityArgs()...)
	if a.plan.MustCopyVideo() && (a.Info.Container == media.AVI || a.Info.Container.IsMPEG()) { // they leave out timestamps that others need
		args = append(args, "-fflags", "+genpts")
	}
	args = append(args, a.keepUnlabelledArgs()...)
	args = append(args, "-threads", strconv.Itoa(min(threadsToFill(a.Threads), ffmpeg.MaxDecoderThreads)))
	args = append(args, seekArgs(a)...)
	args = append(args, a.card.InputArgs(a.plan.Video.Source)...)
	args = append(args, a.GuardArgs()...)
	return append(args, "-i", a.Source())
}

// threadsToFill returns how many threads keep the given number of processors busy if the threads wait for
// each other.
func threadsToFill(processors int) int {
	if processors == 1 {
		return 1
	}
	return max(processors*3/2, processors+4)
}

// encoderThreads returns the number of encoder threads for the given number of processors.
func (a attempt) encoderThreads(processors int) int {
	if a.tracks.Film() == nil || a.tracks.Copied().Film || a.plan.Video.Encoder == spec.Hardware {
		return processors
	}
	switch a.plan.Video.Codec.Name {
	case spec.X264.Name:
		return threadsToFill(processors)
	case spec.MPEG4.Name:
		return min(threadsToFill(processors), 16) // one for each slice
	case spec.X265.Name: // frames at once, of which it allows 16; its pool has the threads
		return min(processors, 2+processors/8, 6)
	}
	return processors
}
