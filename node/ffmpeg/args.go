package ffmpeg

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"malla/node/media"
	"malla/node/media/tagmap"
)

// MaxAlloc is the largest single allocation that ffmpeg may make, in bytes.
const MaxAlloc = 256 << 20

// GlobalArgs returns ffmpeg's global options, which precede all other arguments.
func GlobalArgs(threads int) []string { return GlobalArgsAt("error", threads) }

// GlobalArgsAt is like [GlobalArgs] with the given log level.
func GlobalArgsAt(level string, threads int) []string {
	return append(QuietArgs(level, threads), "-progress", "pipe:1", "-stats_period", "0.5")
}

// QuietArgs is like [GlobalArgsAt] without progress reports.
func QuietArgs(level string, threads int) []string {
	return []string{
		"-nostdin", "-hide_banner", "-v", level, "-y",
		"-max_alloc", strconv.Itoa(MaxAlloc),
		"-filter_threads", strconv.Itoa(threads),
		"-nostats",
	}
}

// probeEntries lists the only entries requested from ffprobe, which keeps its output small.
var probeEntries = strings.Join([]string{
	"format=duration,bit_rate,start_time",
	"format_tags=major_brand,encoder,creation_time," + strings.Join(tagmap.Aliases(), ","),
	"stream=index,codec_type,codec_name,codec_tag_string,profile,pix_fmt,width,height,sample_aspect_ratio,field_order,avg_frame_rate,r_frame_rate,nb_frames," +
		"color_range,color_space,color_transfer,color_primaries," +
		"channels,channel_layout,sample_rate,sample_fmt,bits_per_raw_sample,bit_rate,duration,start_time",
	"stream_tags=encoder,duration,duration-eng,number_of_frames,number_of_frames-eng,alpha_mode,stereo_mode,mimetype,filename," + strings.Join(tagmap.Aliases(), ","),
	"stream_disposition=default,attached_pic,original,dub,comment,visual_impaired,descriptions,hearing_impaired,captions,forced",
	"stream_side_data_list", // all of it: FFmpeg 4.4 cannot select a part
	"chapter=id,end_time",
	"program=program_id",
}, ":")

// ffprobeArgs returns ffprobe's global options with a log level, followed by more.
func ffprobeArgs(level string, more ...string) []string {
	return append([]string{"-hide_banner", "-v", level, "-max_alloc", strconv.Itoa(MaxAlloc), "-threads", "1"}, more...)
}

// probeArgs returns the arguments for ffprobe. Warnings are enabled because they reveal estimated
// values.
func probeArgs(path string, c media.Container) []string {
	args := ffprobeArgs("warning", "-print_format", "json=compact=1", "-show_entries", probeEntries)
	args = append(args, guardArgs(c, probeList)...)
	return append(args, "-i", "file:"+path)
}

// measureArgs returns the arguments for an ffmpeg that measures the duration and writes nothing.
func measureArgs(p Params, tracks []media.Stream, decode bool) []string {
	info := p.Info
	args := slices.Concat(GlobalArgs(1), []string{"-threads", "1"}, DiscontinuityArgs(info), p.GuardArgs(), []string{"-i", p.Source()})
	for _, s := range tracks {
		args = append(args, "-map", StreamSpec(s))
	}
	if decode {
		return append(args, "-sn", "-dn", "-af", "asetpts=N/SR/TB", "-f", "null", "-")
	}
	return append(args, "-sn", "-dn", "-c", "copy", "-f", "null", "-")
}

// StreamSpec returns the -map specifier for a stream of the first input.
func StreamSpec(s media.Stream) string { return "0:" + strconv.Itoa(s.Index) }

// MaxDecoderThreads is the most threads that a decoder benefits from.
const MaxDecoderThreads = 16

// TimeText formats microseconds as seconds in ffmpeg's time syntax.
func TimeText(us int64) string {
	sign := ""
	if us < 0 {
		sign, us = "-", -us
	}
	micro := strconv.FormatInt(us%1_000_000, 10)
	return sign + strconv.FormatInt(us/1_000_000, 10) + "." + strings.Repeat("0", 6-len(micro)) + micro
}

func Number(f float64) string { return strconv.FormatFloat(f, 'f', -1, 64) }

// Micro rounds to a microsecond, which is what ffmpeg counts in.
func Micro(seconds float64) float64 {
	n, _ := strconv.ParseFloat(strconv.FormatFloat(seconds, 'f', 6, 64), 64)
	return n
}

func Micros(seconds float64) int64 { return int64(math.Round(seconds * 1e6)) }

// ExprSeconds formats seconds with six decimals in parentheses, so that a negative value is valid in an
// expression.
func ExprSeconds(seconds float64) string {
	return "(" + TimeText(int64(math.Round(seconds*1e6))) + ")"
}

// VerboseLevel is the log level at which ebur128 prints its summary. Each line is prefixed with its
// level.
const VerboseLevel = "level+info"

// isVerbose reports whether a child with these arguments logs more than errors.
func isVerbose(args []string) bool { return slices.Contains(args, VerboseLevel) }

// Disposition returns the video's disposition, which joining would lose.
func Disposition(film media.Stream) string {
	if film.Default {
		return "default"
	}
	return "0"
}

var LanguageName = regexp.MustCompile(`^[A-Za-z]{2,8}(-[A-Za-z0-9]{1,8})*$`)
