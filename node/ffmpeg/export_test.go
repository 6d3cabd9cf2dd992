package ffmpeg

import (
	"context"
	"io"
	"slices"
	"time"
)

// These are for the tests that use package ffmpegtest, which imports this one.

const GlobalQuality = globalQuality

var (
	ProbeEntries     = probeEntries
	ProbeArgs        = probeArgs
	ChapterArgs      = chapterArgs
	MeasureArgs      = measureArgs
	MainTracks       = mainTracks
	PacketArgs       = packetArgs
	TimesArgs        = timesArgs
	ReadTimes        = readTimes
	EncoderTable     = encoderTable
	HardwareEncoders = hardwareEncoders
	ErrTooMuchOutput = errTooMuchOutput

	Niceness        = Urgency.niceness
	WithDecodeTimes = Tools.withDecodeTimes
	ProbeCards      = (*Hardware).probeCards
)

func (t Tools) Dialect() dialect { return t.dialect }

func (h HardwareEncoder) PixFmt() string { return h.vendor.pixFmt }

func (h HardwareEncoder) RateOptions() []string {
	return slices.Concat(h.vendor.quality(h.Codec, 23), h.vendor.rate)
}

// RunChild runs a program for at most a minute.
func RunChild(ctx context.Context, stdout io.Writer, path string, args ...string) error {
	_, err := runChild(ctx, child{path: path, args: args, stdout: stdout, limits: ProcessLimits{wall: time.Minute}})
	return err
}
