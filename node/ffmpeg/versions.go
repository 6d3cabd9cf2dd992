package ffmpeg

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"malla/node/media"
)

const (
	// FPSModeFlag is the option that controls how frame timestamps are handled.
	FPSModeFlag = "-fps_mode:v:0"

	// TimeBaseFlag is the option that sets the video encoder's time base.
	TimeBaseFlag = "-enc_time_base:v:0"

	// InputTimeBase selects the input's time base.
	InputTimeBase = "-1"

	// MovieScaleFlag is the option that sets the precision of a track's start in MP4. FFmpeg 4.4 always
	// counts milliseconds.
	MovieScaleFlag = "-movie_timescale"

	// ShortenFilter begins the last bitstream filter of a list, which sets the duration of packets.
	// FFmpeg cannot do that before 5.1.
	ShortenFilter = "setts=duration="

	// AsRGB is the filter that reinterprets the planes of a frame as red, green and blue, in that
	// order. asRGBOld is its syntax before FFmpeg 5.1.
	AsRGB    = "mergeplanes=format=gbrp16le:map0p=1:map1p=2:map2p=0"
	asRGBOld = "mergeplanes=0x010200:gbrp16le"
)

// HoldFilter returns the bitstream filter that makes a track end at a second, by the durations of its packets. ticks is the muxer's
// number per second, because before version 6.1 such filters get its timestamps, but another time base.
func HoldFilter(until float64, ticks int) string {
	const ownTimes = ":pts=PTS:dts=DTS" // by default, both become the decoding time
	left := fmt.Sprintf("(%s*(%d+0*TB)-PTS)", Number(Micro(until)), ticks)
	return ShortenFilter + fmt.Sprintf(`if(lte(%[1]s\,0)\,DURATION\,if(eq(NEXT_DTS\,NOPTS)\,%[1]s\,min(DURATION\,%[1]s)))`, left) + ownTimes
}

// muxerTicks matches the ticks in a [HoldFilter].
var muxerTicks = regexp.MustCompile(`\*\(\d+\+0\*TB\)`)

// A dialect records which option names an ffmpeg understands. No spelling works everywhere: version
// 9 has neither -vsync nor the time base -1, and 4.4 has only those.
type dialect struct {
	useVsync bool // -vsync
	useDemux bool // demux
	crops    bool // it applies the crop in a container, unless it is told not to
	trails   bool // its progress ends where the shortest track does

	checksMatrix bool // see [Runner.PlainMatrixArgs]
	dropsChroma  bool // see [Runner.DropsChromaLocation]
}

// dialectOf detects the dialect by trying the newest names on a dummy frame and reading ffmpeg's
// errors. Builds from git have no version number, and the help text still lists the old time base.
func dialectOf(ctx context.Context, t Tools) (dialect, error) {
	args := append(lavfiArgs(), "-f", "lavfi", "-i", "color=size=16x16:rate=10:duration=0.1")
	args = append(args, FPSModeFlag, "vfr", TimeBaseFlag, "demux", "-f", "null", "-")
	res, err := retryIfKilled(ctx, func() (outcome, error) {
		return runChild(ctx, child{path: t.FFmpeg, launch: launch{unsandboxed: true}, args: args, limits: queryLimits})
	})
	if err != nil {
		return dialect{}, fmt.Errorf("try ffmpeg: %w", err)
	}
	if res.signaled() && !crashes(res.state) {
		return dialect{}, fmt.Errorf("%w: ffmpeg does not run: %s", ErrMissing, res.state)
	}
	old := strings.Contains(res.stderr, "fps_mode")
	return dialect{useVsync: old, useDemux: !old && !strings.Contains(res.stderr, "demux")}, nil
}

var formatVersion = regexp.MustCompile(`(?m)^libavformat +(\d+)\. *(\d+)`)

// withVersion adds what only the output of -version shows.
func (d dialect) withVersion(text string) dialect {
	const ffmpeg70, ffmpeg71, ffmpeg8, ffmpeg9 = 61_000, 61_007, 62_000, 63_000
	if m := formatVersion.FindStringSubmatch(text); m != nil {
		version := 1000*media.Text(m[1]).Number() + media.Text(m[2]).Number()
		d.crops = version >= ffmpeg71 // all nodes must see the same frames, so malla crops them itself
		d.trails = version >= ffmpeg70 && version < ffmpeg9
		d.checksMatrix = version >= ffmpeg70
		d.dropsChroma = version >= ffmpeg8
	}
	return d
}

// lavfiArgs returns the first arguments for an ffmpeg that reads no file and logs only errors.
func lavfiArgs() []string {
	return append([]string{"-nostdin", "-hide_banner", "-v", "error"}, LavfiGuardArgs...)
}

// LavfiGuardArgs restrict an input that FFmpeg generates itself.
var LavfiGuardArgs = []string{"-protocol_whitelist", "file", "-format_whitelist", "lavfi"}

// translate translates args into the dialect.
func (d dialect) translate(args []string) []string {
	args = slices.Clone(args)
	for _, flag := range []string{MovieScaleFlag, UserDataFlag} {
		for d.useVsync && slices.Contains(args, flag) { // each output may have it
			at := slices.Index(args, flag)
			args = slices.Delete(args, at, at+2)
		}
	}
	for i := len(args) - 1; i >= 0 && d.crops; i-- {
		if args[i] == maxPixelsFlag { // every input has it
			args = slices.Insert(args, i, "-apply_cropping", "codec")
		}
	}
	for i, arg := range args {
		if d.useVsync {
			args[i] = strings.ReplaceAll(arg, AsRGB, asRGBOld)
			if before, _, ok := strings.Cut(arg, ShortenFilter); ok && i > 0 && strings.HasPrefix(args[i-1], "-bsf") {
				args[i] = before + "null"
			}
		}
		if d.useDemux {
			args[i] = muxerTicks.ReplaceAllString(args[i], "/TB")
		}
		switch {
		case arg == FPSModeFlag && d.useVsync:
			args[i] = "-vsync"
		case arg == InputTimeBase && d.useDemux && i > 0 && args[i-1] == TimeBaseFlag:
			args[i] = "demux"
		}
	}
	if !d.useDemux { // later versions always have the threads, and use them safely
		return withoutReaderThreads(args)
	}
	return args
}

// withoutReaderThreads disables the thread that reads ahead for each of several input files. Before FFmpeg 6, it frees
// the parser at the end of the file while the main thread may be using it, which crashes. And when packets are only
// copied, it costs as much as everything else.
func withoutReaderThreads(args []string) []string {
	if first := slices.Index(args, "-i"); !slices.Contains(args[first+1:], "-i") {
		return args
	}
	for i := len(args) - 2; i >= 0; i-- {
		if args[i] == "-i" && !strings.HasPrefix(args[i+1], "pipe:") {
			args = slices.Insert(args, i, "-thread_queue_size", "0")
		}
	}
	return args
}

// ConcatTakesOptions reports whether scripts for the concat demuxer may set options for their files.
func (r *Runner) ConcatTakesOptions() bool { return !r.tools.dialect.useVsync }

// DropsChromaLocation reports whether the scale filter may forget where the chroma samples of a frame are. It does not move them.
func (r *Runner) DropsChromaLocation() bool { return r.tools.dialect.dropsChroma }

// UserDataFlag makes x264 and x265 keep the private data of each frame. FFmpeg 4.4 lacks it.
const UserDataFlag = "-udu_sei"
