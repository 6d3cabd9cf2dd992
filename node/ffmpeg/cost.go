package ffmpeg

import (
	"strings"

	"malla/node/media"
)

// cost is what a conversion is expected to take in CPU seconds.
type cost struct{ film, rest float64 }

func (c cost) all() float64 { return c.film + c.rest }

// Measured costs.
const (
	startCost    = 0.06  // CPU seconds for ffmpeg to start and exit
	decodeCost   = 2e-9  // CPU seconds to decode a pixel
	copyCost     = 2e-9  // CPU seconds to copy a byte
	loudnessCost = 10e-6 // CPU seconds to measure the loudness of a millisecond of audio
	firstPass    = 0.7   // extra cost of a first pass, as a share of the video's cost
	packetsCost  = 25e-6 // CPU seconds to join a packet and inspect it twice
)

// Cost returns the expected CPU seconds for converting a file, or 0 if it cannot be converted. rate
// is what the mesh has learned for this [Conversion.CostClass], or 0 if unknown. Cost is pure.
func (s Conversion) Cost(info media.Info, rate float64) float64 {
	if s.format.fits(info) != nil {
		return 0
	}
	return costOf(info, s, s.mapStreams(info), rate).all()
}

func costOf(info media.Info, s Conversion, c StreamMap, learned float64) cost {
	w := cost{rest: startCost + restCost(info, s, c)}
	if c.Film == nil && !c.Copied.Sound && learned > 0 {
		w.rest = startCost + learned*float64(units(info, s, c))/1e9
	}
	if c.Copied.Film || c.Copied.Sound {
		w.rest += copyCost * float64(info.Size)
	}
	if c.Film != nil && !c.Copied.Film {
		w.film = rateOf(s, learned) * float64(units(info, s, c)) / 1e9
	}
	return w
}

// restCost returns the cost of the audio tracks.
func restCost(info media.Info, s Conversion, c StreamMap) float64 {
	sum := 0.0
	for _, sound := range c.Sounds {
		ms := float64(millis(info, sound, s))
		if !c.copies(sound) {
			sum += ms * rates[s.audio.encoder] / 1e9
		}
		if s.measuresLoudness(c) {
			sum += ms * loudnessCost
		}
	}
	return sum
}

// rateOf returns the learned rate of the video encoder, or else the built-in one.
func rateOf(s Conversion, learned float64) float64 {
	if learned > 0 {
		return learned
	}
	rate := rates[encoderClass(s)]
	if s.hasTargetRate() && s.encoder != hardware {
		rate *= 1 + firstPass
	}
	return rate
}

// CostClass returns the key under which the mesh learns what conversions cost: the encoder and the
// settings that affect its speed.
func (s Conversion) CostClass() string {
	class := encoderClass(s)
	switch {
	case s.format.Kind == media.Audio && s.loudness != 0:
		return class + " loudness"
	case s.hasTargetRate() && s.encoder != hardware:
		return class + " passes"
	}
	return class
}

func encoderClass(s Conversion) string {
	switch {
	case s.format.Kind == media.Audio:
		return s.audio.encoder
	case s.encoder == hardware:
		return anyHardware(s.video.codec)
	}
	return strings.TrimSpace(s.video.Name + " " + s.preset)
}

// Units returns the amount of work in a whole conversion: encoded pixels, or milliseconds of audio.
// A task's CPU nanoseconds divided by its units give the rate of its [Conversion.CostClass].
// Copying has 0 units, since nothing can be learned from it.
func (s Conversion) Units(info media.Info) int64 {
	if s.format.fits(info) != nil {
		return 0
	}
	return units(info, s, s.mapStreams(info))
}

func units(info media.Info, s Conversion, c StreamMap) int64 {
	switch {
	case c.Film != nil && c.Copied.Film, c.Film == nil && c.Copied.Sound:
		return 0
	case c.Film == nil:
		sound, _ := s.mainAudio(info)
		return millis(info, sound, s)
	}
	seconds := c.Film.Duration
	if seconds == 0 {
		seconds = info.Duration
	}
	fps := s.fps
	if fps == 0 {
		fps = c.Film.FPS
	}
	if fps == 0 {
		fps = media.DefaultFPS
	}
	return int64(s.trimmed(seconds) * fps * float64(s.pixels(*c.Film)))
}

// SegmentUnits is like [Conversion.Units] for one video segment.
func (s Conversion) SegmentUnits(info media.Info, part media.Segment) int64 {
	film, _ := info.Video()
	return int64(float64(part.To-part.From)*s.framesPerInput(film)) * s.pixels(film)
}

// pixels returns the number of pixels in an output frame.
func (s Conversion) pixels(film media.Stream) int64 {
	w, h := s.size(film)
	return int64(w) * int64(h)
}

// millis returns the duration of an audio track in the output, in milliseconds.
func millis(info media.Info, sound media.Stream, s Conversion) int64 {
	seconds := sound.Duration
	if seconds == 0 {
		seconds = info.Duration
	}
	return int64(s.trimmed(seconds)*1000 + 0.5)
}
