package plan

import (
	"slices"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
)

// A memoryUse is what an encoder needs for 8 bits, in bytes for each pixel of a frame. The figures are peaks
// that were measured with FFmpeg 5.1 and 7.1 at 1080p.
type memoryUse struct {
	fastest, medium, slowest float64 // preset, on one thread
	thread                   float64 // for each further one
	threads                  int     // beyond which it does not grow
}

var memoryUses = map[string]memoryUse{
	spec.X264.Name:   {20, 220, 440, 22, 64},
	spec.X265.Name:   {125, 215, 390, 5, 64},
	spec.SVTAV1.Name: {200, 300, 350, 70, 18},
	spec.AOMAV1.Name: {280, 280, 280, 5, 64},
	spec.VP9.Name:    {140, 140, 140, 1, 64},
	spec.VP8.Name:    {80, 80, 80, 1, 64},
}

// Memory estimates the peak bytes of FFmpeg while it encodes the video on so many threads. It is 0 if no video
// is encoded. It is pure.
func (p Plan) Memory(threads int) int64 {
	const (
		program                 = 80 << 20
		decoder, decoderThread  = 40, 6 // bytes for each pixel of the input
		tenBits, svtLargestFrom = 1.6, 6
	)
	film, ok := p.Input.Video()
	if !ok || !p.EncodesVideo() {
		return 0
	}
	use := memoryUses[p.Video.Codec.Name]
	if p.UsesHardware() {
		use = memoryUse{}
	}
	encoding := min(threads, use.threads)
	if p.Video.Codec.Name == spec.SVTAV1.Name && threads >= svtLargestFrom { // newer versions take the number for a level
		encoding = use.threads
	}
	each := use.atSpeed(p.Video.Speed()) + use.thread*float64(encoding-1)
	if frames, ok := p.Video.Param("rc-lookahead"); ok && !p.UsesHardware() {
		const usual, perFrame = 40, 4 // frames, and bytes for each pixel
		each += perFrame * float64(max(0, frames-usual))
	}
	if p.Video.Depth() > 8 {
		each *= tenBits
	}
	return program + int64(film.Width*film.Height)*int64(decoder+decoderThread*(min(threads, ffmpeg.MaxDecoderThreads)-1)) +
		int64(each*float64(p.Video.Pixels())*p.Video.Ladder().Weight())
}

// TaskMemory returns the bytes to set aside for a task. They leave room for a few more threads.
func (p Plan) TaskMemory() int64 {
	return max(p.Memory(1)*5/4, p.Memory(2))
}

func (u memoryUse) atSpeed(speed int) float64 {
	at, medium := float64(speed), float64(slices.Index(spec.Presets, "medium"))
	if at <= medium {
		return u.fastest + (u.medium-u.fastest)*at/medium
	}
	return u.medium + (u.slowest-u.medium)*(at-medium)/(float64(len(spec.Presets)-1)-medium)
}

// ReservedMemory returns the extra bytes of address space that an AV1 encoder needs. SVT-AV1 reserves
// hundreds of frames and the stacks of over a hundred threads, and touches only a part of them.
func (v Video) ReservedMemory(threads int) uint64 {
	if v.Codec.ID != spec.AnyAV1 {
		return 0
	}
	pixels := float64(v.Pixels()) * v.Ladder().Weight()
	return uint64(max(1, len(v.Rungs)))<<30 + uint64(pixels)*uint64(600+200*min(threads, 16))
}
