package ffmpeg

import (
	"errors"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"

	"malla/node/media"
)

// Default limits of an output.
const (
	defaultMaxBytes   = 2_000_000_000_000 // a little less than the mesh can store in one file
	defaultMaxSeconds = 6 * 3600
)

// Params describes one conversion. Nothing in it is raw user input: malla generated the paths,
// probed Info and parsed the options.
type Params struct {
	Input   string     // absolute path
	More    []string   // absolute paths of the remaining files if the input is split; at most [MaxFiles]-1
	Output  string     // absolute path; an existing file is replaced
	Info    media.Info // of Input
	To      Conversion
	Threads int  // of the decoder and of the encoder; below 1: all processors
	Bare    bool // leave out subtitles, fonts and the cover

	Retag map[string]string // tags to override in the output; an empty value removes the tag

	BurnText []byte // from [Runner.ReadBurnText]; nil: it is read from Input, which must then be complete

	Urgency Urgency
	Trial   bool // a segment is only measured, so its pictures are not checked

	Score   bool           // measure the SSIM of the video, even without a target
	scoring func(Progress) // from [whileScoring]

	// Hardware is the encoder for options that ask for hardware, one of those
	// that [Runner.ProbeHardware] found. [Runner.Convert] fills it in.
	Hardware string
	device   string // on which Hardware works; empty: its default

	MaxBytes   int64   // the output's largest size; 0: 2 TB
	MaxSeconds float64 // the output's longest duration; 0: 6 h

	skipVideo bool       // write everything but the video; see [Runner.Audio]
	scan      media.Scan // of Input

	read sourceData
}

func (p Params) orDefaults() Params {
	p.Threads = threadsOr(p.Threads)
	if p.MaxBytes <= 0 {
		p.MaxBytes = defaultMaxBytes
	}
	if p.MaxSeconds <= 0 {
		p.MaxSeconds = defaultMaxSeconds
	}
	return p
}

// MaxFiles is the most files that an input may be split into. The child process keeps all of them
// open.
const MaxFiles = maxOpenFiles / 2

// source returns the URL of the input for ffmpeg.
func (p Params) source() string {
	if len(p.More) == 0 {
		return "file:" + p.Input
	}
	return "concat:file:" + strings.Join(append([]string{p.Input}, p.More...), "|file:")
}

// inputs returns the names of the input, which must not appear in logs.
func (p Params) inputs() []string { return append([]string{p.source(), p.Input}, p.More...) }

// checkInput rejects input paths that ffmpeg could misinterpret.
func (p Params) checkInput() error {
	if len(p.More) >= MaxFiles {
		return fmt.Errorf("ffmpeg: the input is split across %d files", len(p.More)+1)
	}
	err := checkPath(p.Input)
	for _, path := range p.More {
		err = errors.Join(err, checkPath(path))
	}
	if err == nil && len(p.More) > 0 && strings.Contains(p.Input+strings.Join(p.More, ""), "|") {
		err = errPath
	}
	return err
}

var errPath = errors.New("ffmpeg: a path must be absolute and plain")

// checkPath rejects paths that ffmpeg could misinterpret. This is defence in depth: malla generates
// all paths itself.
func checkPath(path string) error {
	if !filepath.IsAbs(path) || filepath.Clean(path) != path || strings.ContainsAny(path, "\x00\n\r%") {
		return errPath
	}
	return nil
}

// guardArgs returns the arguments that restrict how ffmpeg reads the input.
func (p Params) guardArgs() []string {
	args := append(guardArgs(p.Info.Container, decodersFor(p.Info)+p.To.burnDecoder(p.Info)), largeWAVArgs(p.Info)...)
	if len(p.More) > 0 {
		args[1] += ",concat"
	}
	return args
}

// maxAlloc is the largest single allocation that ffmpeg may make, in bytes.
const maxAlloc = 256 << 20

// globalArgs returns ffmpeg's global options, which precede all other arguments.
func globalArgs(threads int) []string { return globalArgsAt("error", threads) }

// globalArgsAt is like [globalArgs] with the given log level.
func globalArgsAt(level string, threads int) []string {
	return append(quietArgs(level, threads), "-progress", "pipe:1", "-stats_period", "0.5")
}

// quietArgs is like [globalArgsAt] without progress reports.
func quietArgs(level string, threads int) []string {
	return []string{
		"-nostdin", "-hide_banner", "-v", level, "-y",
		"-max_alloc", strconv.Itoa(maxAlloc),
		"-filter_threads", strconv.Itoa(threads),
		"-nostats",
	}
}

// probeEntries lists the only entries requested from ffprobe, which keeps its output small.
var probeEntries = strings.Join([]string{
	"format=duration,bit_rate,start_time",
	"format_tags=major_brand,encoder,creation_time," + strings.Join(media.TagAliases(), ","),
	"stream=index,codec_type,codec_name,codec_tag_string,profile,pix_fmt,width,height,sample_aspect_ratio,field_order,avg_frame_rate,r_frame_rate,nb_frames," +
		"color_range,color_space,color_transfer,color_primaries," +
		"channels,channel_layout,sample_rate,sample_fmt,bits_per_raw_sample,bit_rate,duration,start_time",
	"stream_tags=duration,duration-eng,number_of_frames,number_of_frames-eng,alpha_mode,stereo_mode,mimetype,filename," + strings.Join(media.TagAliases(), ","),
	"stream_disposition=default,attached_pic,original,dub,comment,visual_impaired,descriptions,hearing_impaired,captions,forced",
	"stream_side_data_list", // all of it: FFmpeg 4.4 cannot select a part
	"chapter=id,end_time",
	"program=program_id",
}, ":")

// probeArgs returns the arguments for ffprobe. Warnings are enabled because they reveal estimated
// values.
func probeArgs(path string, c media.Container) []string {
	args := []string{"-hide_banner", "-v", "warning", "-max_alloc", strconv.Itoa(maxAlloc), "-threads", "1",
		"-print_format", "json=compact=1", "-show_entries", probeEntries}
	args = append(args, guardArgs(c, probeList)...)
	return append(args, "-i", "file:"+path)
}

// measureArgs returns the arguments for an ffmpeg that measures the duration and writes nothing.
func measureArgs(path string, info media.Info) []string {
	args := append(globalArgs(1), "-threads", "1")
	args = append(args, discontinuityArgs(info)...)
	args = append(args, guardArgs(info.Container, convertList)...)
	args = append(args, "-i", "file:"+path)
	if s, ok := info.Video(); ok {
		args = append(args, "-map", streamSpec(s))
	}
	if s, ok := info.Audio(); ok {
		args = append(args, "-map", streamSpec(s))
	}
	if info.Container == media.RM && info.Kind == media.Audio { // its packets may all have the time 0
		return append(args, "-sn", "-dn", "-af", "asetpts=N/SR/TB", "-f", "null", "-")
	}
	return append(args, "-sn", "-dn", "-c", "copy", "-f", "null", "-")
}

// streamSpec returns the -map specifier for a stream of the first input.
func streamSpec(s media.Stream) string { return "0:" + strconv.Itoa(s.Index) }

// prepare validates p and fills in all defaults, including those that depend on the file and the
// node.
func prepare(p Params) (Params, Conversion, error) {
	if err := errors.Join(p.checkInput(), checkPath(p.Output)); err != nil {
		return p, Conversion{}, err
	}
	if err := p.To.format.fits(p.Info); err != nil {
		return p, Conversion{}, err
	}
	s, err := p.To.forFile(p.Info)
	if err != nil {
		return p, s, err
	}
	s = s.withBitDepth(p.Info)
	s.burned, _ = s.burnedTrack(p.Info)
	if seeks(p.Info.Container) {
		s.filterStart = micros(s.from)
	}
	s.broadcast = !seeks(p.Info.Container)
	s.hwEncoder, err = p.hardwareEncoder(s)
	return p.orDefaults(), s, err
}

// streamMap returns the stream selection for this attempt.
func (p Params) streamMap(s Conversion) StreamMap {
	c := s.mapStreams(p.read.withCover(p.Info))
	if p.Bare {
		c = c.bare()
	}
	if p.skipVideo {
		c.Film, c.Copied.Film = nil, false
	}
	return c
}

// outputArgs returns the arguments for the ffmpeg that writes the output: input restrictions,
// stream mapping, encoding and limits.
func outputArgs(p Params, s Conversion, c StreamMap) []string {
	args := inputArgs(globalArgs(p.Threads), p, s)
	args = append(args, p.tagsInput()...)
	args = append(args, coverInput(p, s, c)...)
	args, c.Subtitles = withSubtitleInputs(args, c.Subtitles)
	args = append(args, videoStreamArgs(p, s, c)...)
	args = append(args, nonVideoArgs(p, s, c)...)
	args = append(args, "-dn", "-threads", strconv.Itoa(s.encoderThreads(c, p.Threads)))
	args = append(args, boundArgs(p, s)...)
	args = append(args, "-fs", strconv.FormatInt(p.MaxBytes, 10))
	to := target{muxer: s.format.muxer, args: s.format.muxArgs, container: s.format.container}
	if p.skipVideo {
		to = nonVideoTarget(s, c)
	}
	args = append(args, s.videoHeaderArgs(c)...)
	args = append(args, muxArgs(to.args, to.container, p.Info, s, c)...)
	return append(args, "-f", to.muxer, "file:"+p.Output)
}

// inputArgs appends the device and input options to the global options in args.
func inputArgs(args []string, p Params, s Conversion) []string {
	sound, _ := p.Info.Audio()
	args = append(args, errorToleranceArgs(sound)...)
	if !s.fed {
		args = append(args, oneFormatArgs...)
	}
	args = append(args, p.discontinuityArgs()...)
	args = append(args, s.keepUnlabelledArgs(p.Info)...)
	args = append(args, s.hwEncoder.deviceArgs()...)
	args = append(args, "-threads", strconv.Itoa(min(threadsToFill(p.Threads), maxDecoderThreads)))
	args = append(args, seekArgs(p.Info, s)...)
	args = append(args, p.guardArgs()...)
	return append(args, "-i", p.source())
}

// maxDecoderThreads is the most threads that a decoder benefits from.
const maxDecoderThreads = 16

// threadsToFill returns how many threads keep the given number of processors busy if the threads wait for
// each other.
func threadsToFill(processors int) int {
	if processors == 1 {
		return 1
	}
	return max(processors*3/2, processors+4)
}

// encoderThreads returns the number of encoder threads for the given number of processors.
func (s Conversion) encoderThreads(c StreamMap, processors int) int {
	if c.Film == nil || c.Copied.Film || s.encoder == hardware {
		return processors
	}
	switch s.video.Name {
	case x264.Name:
		return threadsToFill(processors)
	case mpeg4.Name:
		return min(threadsToFill(processors), 16) // one for each slice
	case x265.Name: // frames at once, of which it allows 16; its pool has the threads
		return min(processors, 2+processors/8, 6)
	}
	return processors
}

// timeText formats microseconds as seconds in ffmpeg's time syntax.
func timeText(us int64) string {
	sign := ""
	if us < 0 {
		sign, us = "-", -us
	}
	micro := strconv.FormatInt(us%1_000_000, 10)
	return sign + strconv.FormatInt(us/1_000_000, 10) + "." + strings.Repeat("0", 6-len(micro)) + micro
}
