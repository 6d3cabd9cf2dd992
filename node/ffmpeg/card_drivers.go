package ffmpeg

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// driverMemory is the address space limit for a run on a card. Drivers map the card's memory and more.
const driverMemory = 64 << 30

// driverVariable matches the variables of the environment that choose a card or its driver.
var driverVariable = regexp.MustCompile(`^(?:(?:LIBVA|CUDA|NVIDIA|MESA|GALLIUM|AMD|INTEL|ONEVPL|MFX)_\w+|DRI_PRIME|LD_LIBRARY_PATH)=`)

// DriverVariables returns those of this process, as NAME=VALUE. Only runs on a card get them.
func DriverVariables() []string {
	return slices.DeleteFunc(os.Environ(), func(variable string) bool { return !driverVariable.MatchString(variable) })
}

// driverEnv returns what a run on a card gets besides the common environment. It has no folder for caches.
func driverEnv() []string {
	return append([]string{"LIBVA_MESSAGING_LEVEL=1", "MESA_SHADER_CACHE_DISABLE=true", "CUDA_CACHE_DISABLE=1"}, DriverVariables()...)
}

// driverFolders returns the folders in which the user has told drivers to look for their libraries.
func driverFolders() (all []string) {
	for _, name := range []string{"LD_LIBRARY_PATH", "LIBVA_DRIVERS_PATH", "ONEVPL_SEARCH_PATH", "ONEVPL_PRIORITY_PATH"} {
		all = append(all, filepath.SplitList(os.Getenv(name))...)
	}
	return slices.DeleteFunc(all, func(folder string) bool { return !filepath.IsAbs(folder) })
}

var (
	// ownLine matches the lines of FFmpeg itself. Drivers print theirs at any log level, some with words like "error".
	ownLine = regexp.MustCompile(`^(\[[^\]]+ @ \w+\] |\[(info|warning|error|fatal)\] |Error |file:|concat:| +Last message)`)
	// deviceLine matches those of them that are about the card, and not about the file.
	deviceLine = regexp.MustCompile(`^\[(AVHW\w+|VAAPI|QSV|CUDA|AMF|\w+_(nvenc|qsv|vaapi|amf|videotoolbox|cuda)\w*) @ `)
)

// withoutDriverLines returns the part of a successful run's log that may be about its input.
func withoutDriverLines(log string) string {
	var kept strings.Builder
	for line := range strings.Lines(log) {
		if ownLine.MatchString(line) && !deviceLine.MatchString(line) {
			kept.WriteString(line)
		}
	}
	return kept.String()
}
