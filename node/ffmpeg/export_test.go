package ffmpeg

import (
	"context"
	"io"
	"time"
)

// These are for the tests that use package ffmpegtest, which imports this one.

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
)

func (t Tools) Dialect() dialect { return t.dialect }

// RunChild runs a program for at most a minute.
func RunChild(ctx context.Context, stdout io.Writer, path string, args ...string) error {
	_, err := runChild(ctx, child{path: path, args: args, stdout: stdout, limits: ProcessLimits{wall: time.Minute}})
	return err
}
