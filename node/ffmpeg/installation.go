package ffmpeg

import (
	"context"
	"errors"
	"regexp"
	"slices"
)

// loaderFailure matches what glibc, musl and macOS print if they cannot load a program, and what an
// FFmpeg prints that was replaced by a version with another [dialect].
var loaderFailure = regexp.MustCompile(`(?m)error while loading shared libraries|symbol lookup error|' not found \(required by ` +
	`|^Error (loading shared library|relocating) |^dyld(\[\d+\])?: |^Unrecognized option '(vsync|fps_mode)`)

// loaderStates are the exit states of a program that a shell or Windows could not load.
var loaderStates = []string{"exit status 126", "exit status 127", "exit status 0xc0000135", "exit status 0xc0000139", "exit status 0xc000007b"}

// unstarted reports whether a failed child ended before it read its input, as during an upgrade.
func (o outcome) unstarted() bool {
	return slices.Contains(loaderStates, o.state) || loaderFailure.MatchString(o.stderr)
}

func unstartedError(log string) error {
	return &Error{
		Kind:      Busy,
		Msg:       "FFmpeg does not start on this node. If it is being upgraded, try again afterwards, or restart malla.",
		Log:       log,
		Unstarted: true,
	}
}

// UnlessBroken returns err, or [ErrBusy] if err has no known cause and ffmpeg also fails without a
// file. A half-written library can make it fail in any way.
func (r *Runner) UnlessBroken(ctx context.Context, err error) error {
	if told := (*Error)(nil); errors.As(err, &told) && told.Kind == Unexpected {
		if _, broken := queryChild(ctx, child{path: r.tools.FFmpeg, launch: r.tools.launch()}, "-version"); broken != nil {
			return unstartedError(told.Log)
		}
	}
	return err
}
