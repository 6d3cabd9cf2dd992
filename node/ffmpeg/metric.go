package ffmpeg

import (
	"regexp"
	"strconv"
)

// A Metric is a measure of how much a video looks like its original. Its value is the name of FFmpeg's filter, if that has one.
type Metric string

// The metrics. A higher score is better in all of them.
const (
	SSIM  Metric = "ssim"    // up to 1, the mean of all planes
	XPSNR Metric = "xpsnr"   // decibels, of the worst plane
	VMAF  Metric = "libvmaf" // up to 100

	Visual Metric = "visual" // up to 100, of the worst region and moment; package visual computes it
)

// MaxScore is the highest score in any metric. XPSNR has it for equal videos.
const MaxScore = 100

// Label returns the name that users know.
func (m Metric) Label() string {
	return map[Metric]string{SSIM: "SSIM", XPSNR: "XPSNR", VMAF: "VMAF", Visual: "visual score"}[m]
}

// Needs returns the pseudo encoders of the nodes that can measure it.
func (m Metric) Needs() []string {
	if m == XPSNR || m == VMAF {
		return []string{string(m)}
	}
	return nil
}

// metricHints tell users how to get a filter.
var metricHints = map[Metric]string{
	XPSNR: "Install FFmpeg 7.1 or later and restart malla, or use target_ssim.",
	VMAF:  "Install an FFmpeg that was built with libvmaf and restart malla, or use target_xpsnr or target_ssim.",
}

// Filter returns the part of a filter graph that compares two labelled videos.
func (m Metric) Filter(made, source string, threads int) string {
	switch m {
	case XPSNR: // unlike the others, it takes the original first
		return source + made + "xpsnr=shortest=1"
	case VMAF:
		return made + source + "libvmaf=shortest=1:n_threads=" + strconv.Itoa(threads)
	}
	return made + source + "ssim=shortest=1"
}

var scoreLines = map[Metric]*regexp.Regexp{
	SSIM:  regexp.MustCompile(`(?m)^\[Parsed_ssim_\d+ @ \w+\] \[info\] SSIM .* All:(0\.\d+|1\.0+) `),
	XPSNR: regexp.MustCompile(`(?m)^\[Parsed_xpsnr_\d+ @ \w+\] \[info\] XPSNR .*\(minimum: (-?\d+\.\d+|inf)\)`),
	VMAF:  regexp.MustCompile(`(?m)^\[(?:Parsed_)?libvmaf(?:_\d+)? @ \w+\] \[info\] VMAF score: (\d+\.\d+)`),
}

// Score returns the score in the log of [Metric.Filter] at [VerboseLevel], or 0.
func (m Metric) Score(stderr string) (score float64) {
	for _, line := range scoreLines[m].FindAllStringSubmatch(stderr, -1) {
		const least = 0.001 // zero means unknown
		score, _ = strconv.ParseFloat(line[1], 64)
		score = min(max(score, least), MaxScore)
	}
	return score
}
