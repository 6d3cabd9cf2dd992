package ffmpeg

import (
	"io"
	"os"
	"runtime/debug"

	"malla/node/media"
	"malla/node/media/mediafile"
)

// Skim is like [Runner.Probe] but reads only the headers and starts no process. ok is false for
// most video formats, and whenever FFmpeg might see something different; the caller must then use
// Probe, which also explains what is wrong. The error is [ErrRefused] or a read error. Skim needs
// less than a megabyte of memory for any file.
func (r *Runner) Skim(f io.ReaderAt, size int64) (info media.Info, ok bool, err error) {
	info, ok, err = r.skim(f, size)
	if ok {
		r.complete(f, size, &info)
		err = r.policy.Load().Check(info)
	}
	return info, ok, err
}

// skim is like [Runner.Skim] without the policy check.
func (r *Runner) skim(f io.ReaderAt, size int64) (info media.Info, ok bool, err error) {
	defer func() {
		if p := recover(); p != nil { // no file may crash the node
			r.log.Error("panic while parsing the headers of a file", "panic", p, "stack", string(debug.Stack()))
			info, ok, err = media.Info{}, false, nil
		}
	}()
	info, ok, err = mediafile.Skim(f, size)
	return info, ok && !r.doubtsDuration(info), err
}

// complete adds what FFmpeg does not report, and recovers from panics.
func (r *Runner) complete(f io.ReaderAt, size int64, info *media.Info) {
	defer r.RecoverParser()
	mediafile.AddMissingTags(f, size, info)
	mediafile.AddEnding(f, size, info)
}

// completeFile calls [Runner.complete] on the file at path, if it can be opened.
func (r *Runner) completeFile(path string, info *media.Info) {
	f, size, err := openSized(path)
	if err != nil {
		return
	}
	defer f.Close()
	r.complete(f, size, info)
}

// FailOnPanic is like [Runner.RecoverParser] for work that must not be skipped silently.
func (r *Runner) FailOnPanic(err *error) {
	if p := recover(); p != nil {
		r.log.Error("panic while parsing a file", "panic", p, "stack", string(debug.Stack()))
		*err = &Error{Kind: BadOutput, Msg: "malla could not process a part of this file. Please report this as a bug."}
	}
}

// RecoverParser recovers from a panic in a tag parser, so that no file can crash the node. It must be
// deferred.
func (r *Runner) RecoverParser() {
	if p := recover(); p != nil {
		r.log.Error("panic while parsing the tags of a file", "panic", p, "stack", string(debug.Stack()))
	}
}

// openSized opens a file, which the caller must close, and returns its size.
func openSized(path string) (*os.File, int64, error) {
	st, err := os.Stat(path)
	if err != nil {
		return nil, 0, err
	}
	f, err := os.Open(path)
	return f, st.Size(), err
}
