// Package plan decides what a request does with a file: what happens to each track, which filters run, where
// the film is cut, and what that costs.
//
// It is pure: it reads no file and starts no process. So every node derives the same [Plan] from a job.
package plan

import (
	"cmp"
	"fmt"

	"malla/node/convert/spec"
	"malla/node/media"
)

// A Plan says what a request does with one file. Arguments, notes, the check, the estimate and the memory
// needed all derive from it. Its methods other than [Plan.Check] and [Plan.Cost] need a plan that passes the check.
//
// Other subjects have their own types: [Plan.Survey], [Plan.Sampler], [Plan.Size], [Plan.Needs], [Plan.Splitter]
// and [Plan.Timeline].
type Plan struct {
	spec.Request
	Input    media.Info
	Findings Findings

	Tracks Tracks
	Video  Video // the request's settings, completed for the input
	Audio  Audio // likewise

	sizeErr error // why the requested size cannot be reached
}

// Findings are what shows only when an attempt reads the whole input, or fails.
type Findings struct {
	Mended  []int // stream indexes of audio that has gaps, so it is not copied
	Untimed []int // stream indexes of audio whose timestamps are wrong, so its samples are counted
	Gapless bool  // the input is a song with gapless information
	Joined  bool  // the input is malla's lossless copy of a spliced recording

	BadCameraData bool // the input's data tracks cannot be copied

	// LongLeadIn means that a segment could not be decoded cleanly from its keyframe. Decoding then starts
	// much earlier. Errors that remain are damage in the file, and are only logged.
	LongLeadIn bool
}

// New plans a request for a file.
func New(r spec.Request, input media.Info) Plan { return Revised(r, input, Findings{}) }

// Revised is like [New] for a file about which more is known.
func Revised(r spec.Request, input media.Info, found Findings) Plan {
	p := Plan{Request: r, Input: input, Findings: found}
	p.Video, p.Audio = planVideo(p), planAudio(p)
	p.Tracks = planTracks(p)
	if p.SizeMB != 0 {
		p.Video.Bitrate, p.Audio.Bitrate, p.sizeErr = fitSize(p)
	}
	return p
}

// With plans another request for the same file.
func (p Plan) With(r spec.Request) Plan { return Revised(r, p.Input, p.Findings) }

// Check validates the plan before a job is added: the file must suit the format, contain the requested
// range, and be able to reach the requested size. The error is [ffmpeg.ErrUnfit] with the reason, or an [*spec.OptionError].
func (p Plan) Check() error {
	if err := p.Format.Fits(p.Input); err != nil {
		return err
	}
	return cmp.Or(p.Video.checkCrop(), p.Video.Fields().checkTelecine(), checkBurn(p), checkListedTracks(p), checkAudioRates(p), checkSVT(p),
		checkDroppedTracks(p), p.Video.checkLevel(), checkOutputSize(p), p.Feasible())
}

// Feasible is the part of [Plan.Check] without which FFmpeg cannot run. Attempts check only this, because an
// earlier release may have accepted their job.
func (p Plan) Feasible() error {
	return cmp.Or(p.Format.Fits(p.Input), checkTrim(p), checkAudioCopy(p), checkVideoCopy(p), p.sizeErr)
}

// KeepsChapters reports whether the output has chapters.
func (p Plan) KeepsChapters() bool { return p.Input.Chapters > 0 && p.Format.Caps.Chapters }

// Recipe returns the canonical text for converting a compatible file. The same file and recipe give
// the same output. It includes which streams are copied, because setting an option, even to its
// default, forces encoding.
func (p Plan) Recipe() string {
	recipe, copied := p.Canonical(), p.Tracks.Copied()
	if copied.Film {
		recipe += " film=copied"
	}
	if copied.Sound {
		recipe += " sound=copied"
	}
	if p.AudioTracks != nil { // the listed tracks inherit these, even if they have their defaults
		recipe += fmt.Sprintf(" inherited=%s,%s", p.Options.AudioCodec, p.Options.AudioBitrate)
	}
	if p.MustCopyAudio() { // otherwise a track with gaps is encoded
		recipe += " audio_codec=" + spec.CopyCodec
	}
	if p.Audio.names && len(p.Tracks.EncodedSounds()) > 0 && len(p.Tracks.CopiedSounds()) > 0 { // without it, more tracks may be copied
		recipe += " audio_codec=" + p.Options.AudioCodec
	}
	if p.Video.PerScene {
		recipe += " scenes=bounded"
	}
	for _, name := range releaseNeeds(p) {
		recipe += " " + name
	}
	return recipe
}

// EncodesVideo reports whether the output has a video that is not copied.
func (p Plan) EncodesVideo() bool {
	return p.Format.Kind == media.Video && !p.Tracks.Copied().Film
}
