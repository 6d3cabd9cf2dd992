package ffmpeg

import (
	"slices"

	"malla/node/media"
)

// A memoryUse is what an encoder needs for 8 bits, in bytes for each pixel of a frame. The figures are peaks
// that were measured with FFmpeg 5.1 and 7.1 at 1080p.
type memoryUse struct {
	fastest, medium, slowest float64 // preset, on one thread
	thread                   float64 // for each further one
	threads                  int     // beyond which it does not grow
}

var memoryUses = map[string]memoryUse{
	x264.Name:   {20, 220, 440, 22, 64},
	x265.Name:   {125, 215, 390, 5, 64},
	svtAV1.Name: {200, 300, 350, 70, 18},
	aomAV1.Name: {280, 280, 280, 5, 64},
	vp9.Name:    {140, 140, 140, 1, 64},
	vp8.Name:    {80, 80, 80, 1, 64},
}

// Memory estimates the peak bytes of FFmpeg while it encodes the video on so many threads. It is 0 if no video
// is encoded. It is pure.
func (s Conversion) Memory(info media.Info, threads int) int64 {
	const (
		program                 = 80 << 20
		decoder, decoderThread  = 40, 6 // bytes for each pixel of the input
		tenBits, svtLargestFrom = 1.6, 6
	)
	film, ok := info.Video()
	if !ok || !s.EncodesVideo(info) {
		return 0
	}
	use := memoryUses[s.video.Name]
	if s.UsesHardware() {
		use = memoryUse{}
	}
	encoding := min(threads, use.threads)
	if s.video.Name == svtAV1.Name && threads >= svtLargestFrom { // newer versions take the number for a level
		encoding = use.threads
	}
	each := use.atPreset(s.preset) + use.thread*float64(encoding-1)
	if s.tenBit(film) {
		each *= tenBits
	}
	return program + int64(film.Width*film.Height)*int64(decoder+decoderThread*(min(threads, maxDecoderThreads)-1)) + int64(each*float64(s.pixels(film)))
}

// TaskMemory returns the bytes to set aside for a task. They leave room for a few more threads.
func (s Conversion) TaskMemory(info media.Info) int64 {
	return max(s.Memory(info, 1)*5/4, s.Memory(info, 2))
}

func (u memoryUse) atPreset(preset string) float64 {
	at, medium := float64(max(0, slices.Index(presets, preset))), float64(slices.Index(presets, "medium"))
	if at <= medium {
		return u.fastest + (u.medium-u.fastest)*at/medium
	}
	return u.medium + (u.slowest-u.medium)*(at-medium)/(float64(len(presets)-1)-medium)
}
