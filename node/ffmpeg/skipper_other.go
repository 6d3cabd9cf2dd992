//go:build !linux && !darwin

package ffmpeg

import "os"

type fileReadahead struct{ file *os.File }

// stop does nothing: Windows decides that when a file is opened.
func (fileReadahead) stop(int64) {}

func (fileReadahead) allow() {}
