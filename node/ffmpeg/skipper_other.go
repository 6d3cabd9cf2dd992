//go:build !linux && !darwin

package ffmpeg

import "os"

// stopReadahead does nothing: Windows decides that when a file is opened.
func stopReadahead(*os.File, int64) {}

func allowReadahead(*os.File) {}
