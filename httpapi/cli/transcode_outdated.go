package cli

import (
	"os"
	"slices"
	"strings"

	"malla/httpapi/api"
	"malla/node/media/mediafile"
)

// Nodes below format level 10 give surround sound the bit rate of stereo. Such results are made again.

// isOutdated reports whether the destination, which has this record, may be such a result.
func (f *transcodeFile) isOutdated(record transcodeRecord) bool {
	const aboveStereo = 220_000 // bits per second; the highest default is 192 kbit/s
	options := string(f.ask.Options) + f.presetOptions
	choseRate := strings.Contains(options, `"bitrate"`) || strings.Contains(options, `"audio_bitrate"`)
	if record.FullAudio || choseRate || !slices.Contains([]string{"mp4", "m4a", "aac", "opus"}, f.plan.format) {
		return false
	}
	file, err := os.Open(f.to)
	if err != nil {
		return false
	}
	defer file.Close()
	return mediafile.HasSurroundBelow(file, record.Output.Size, aboveStereo)
}

// hasFullAudio reports whether the result of a job need not be made again. Older nodes show no recipe. If a newer
// one has repeated a job without the mark, the file does not need it.
func (f *transcodeFile) hasFullAudio(job api.Job) bool {
	return strings.Contains(job.Recipe, "audio=by-track") || job.Recipe != "" && f.outdated
}
