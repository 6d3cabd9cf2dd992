package encode

import (
	"regexp"
	"strconv"

	"malla/node/convert/spec"
	"malla/node/media"
)

// Field recorders and audio editors write floating-point samples, which may lie far above full
// scale. A conversion measures such a track and lowers all of it. A stream cannot wait for that, and
// uses [PeakLimiter].

// PeakLimiter keeps audio below full scale, and leaves quieter passages alone. It looks 1 ms ahead.
const PeakLimiter = "alimiter=limit=0.9:level=0:attack=1:release=250"

// peakMeter returns the filter that measures a track's highest sample.
func peakMeter(sound media.Stream) string {
	return peakMeterName(sound) + "=measure_perchannel=none:measure_overall=Peak_level"
}

func peakMeterName(sound media.Stream) string { return "astats@s" + strconv.Itoa(soundKey(sound)) }

var peakLevel = regexp.MustCompile(`^.*Peak level dB: (\S+)`)

// parseExcess returns by how many decibels a track must be lowered, from the last line that its
// [peakMeter] wrote to stderr. It reports false if the track does not exceed full scale.
func parseExcess(stderr string, sound media.Stream) (float64, bool) {
	m := lastReport(stderr, peakMeterName(sound), peakLevel)
	if m == nil {
		return 0, false
	}
	peak, ok := spec.ParseNumber(m[1])
	return peak - peakCeiling, ok && peak > 0 && peak < 99
}

// gainFilter returns the filter that changes the volume by the given decibels.
func gainFilter(gain float64) string { return "volume=" + strconv.FormatFloat(gain, 'f', 2, 64) + "dB" }
