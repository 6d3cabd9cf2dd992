package encode

import (
	"regexp"
	"strconv"
	"strings"

	"malla/node/convert/spec"
	"malla/node/media"
)

// loudness is an EBU R128 (ITU-R BS.1770) measurement. The zero value means not measured.
type loudness struct {
	integrated float64 // LUFS
	truePeak   float64 // dBTP
}

const (
	silence     = -70  // LUFS; the absolute gate of EBU R128
	peakCeiling = -1.5 // dBTP; lossy encoders overshoot
)

// loudnessMeter returns the filter that measures a track's loudness. It gives the same result as
// loudnorm, six times faster. Its summary is labelled with its [soundKey].
func loudnessMeter(sound media.Stream) string {
	return loudnessMeterName(sound) + "=peak=true:framelog=verbose"
}

func loudnessMeterName(sound media.Stream) string { return "ebur128@s" + strconv.Itoa(soundKey(sound)) }

// limiter keeps audio below [peakCeiling] (10^(-1.5/20) = 0.8414). At 192 kHz it sees inter-sample
// peaks. It looks 1 ms ahead.
const limiter = "aresample=192000,alimiter=limit=0.8414:level=0:attack=1:release=50"

// filter returns the filter that normalises the measured audio to target: a constant gain, and a
// limiter only if peaks would exceed the ceiling. This matches loudnorm's linear mode. Where that
// mode does not apply, loudnorm varies the gain instead, and misses the target for short audio by
// more than the 1 LU that EBU R128 allows.
func (l loudness) filter(target float64, sampleRate int) string {
	gain := target - l.integrated
	filter := gainFilter(gain)
	if l.truePeak+gain > peakCeiling {
		filter += "," + limiter + ",aresample=" + strconv.Itoa(sampleRate)
	}
	return filter
}

// summary matches the final report of ebur128.
var summary = regexp.MustCompile(`(?s)I: +(\S+) LUFS.*?Peak: +(\S+) dBFS`)

// lastReport matches the last message of a filter. Only that counts, because earlier output contains text from the file.
func lastReport(stderr, filter string, pattern *regexp.Regexp) []string {
	begin := strings.LastIndex(stderr, "["+filter+" ")
	if begin < 0 {
		return nil
	}
	return pattern.FindStringSubmatch(stderr[begin:])
}

// parseLoudness parses a track's measurement from ffmpeg's stderr. It reports false if there is
// none or the track is silent.
func parseLoudness(stderr string, sound media.Stream) (loudness, bool) {
	m := lastReport(stderr, loudnessMeterName(sound), summary)
	if m == nil {
		return loudness{}, false
	}
	i, okI := spec.ParseNumber(m[1])
	peak, okPeak := spec.ParseNumber(m[2])
	if !okI || !okPeak || i <= silence || i > 20 || peak < silence || peak > 99 {
		return loudness{}, false
	}
	return loudness{integrated: i, truePeak: peak}, true
}
