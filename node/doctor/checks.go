package doctor

import (
	"context"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/dustin/go-humanize"

	"malla/blobs/files"
	"malla/node/cards"
	"malla/node/convert/encode"
	"malla/node/ffmpeg"
)

const completeFFmpeg = "Install a complete FFmpeg: on Fedora from RPM Fusion, with Homebrew ffmpeg-full."

// parts lists what malla uses of FFmpeg that some builds lack.
var parts = []struct{ name, purpose, cure string }{
	{"libx264", "H.264, and so most conversions and streams", completeFFmpeg},
	{"libx265", "HEVC", completeFFmpeg},
	{"libsvtav1", "AV1 at a useful speed", "Install FFmpeg 5.1 or later with SVT-AV1."},
	{"libvpx-vp9", "VP9", completeFFmpeg},
	{"libmp3lame", "MP3", completeFFmpeg},
	{"libopus", "Opus", completeFFmpeg},
	{"libvorbis", "Ogg Vorbis", completeFFmpeg},
	{ffmpeg.Libass, "burning in subtitles", completeFFmpeg},
	{ffmpeg.Chromaprint, "finding the intros of episodes", "Install an FFmpeg with Chromaprint, such as Debian's."},
	{string(ffmpeg.XPSNR), "--target-xpsnr", "Install FFmpeg 7.1 or later."},
	{string(ffmpeg.VMAF), "--target-vmaf", "Install an FFmpeg that was built with libvmaf."},
}

func ffmpegChecks(tools ffmpeg.Tools) []Check {
	all := []Check{{Subject: "FFmpeg", OK: true, Text: "version " + tools.Version}}
	for _, part := range parts {
		if !tools.Has(part.name) {
			all = append(all, Check{"FFmpeg", false, "it lacks " + part.name + ", which is needed for " + part.purpose, part.cure})
		}
	}
	return all
}

// scripts has a letter of each script that malla's own font lacks, and Debian's package for it.
var scripts = []struct{ name, letter, fonts string }{
	{"Chinese", "漢", "fonts-noto-cjk"}, {"Japanese", "あ", "fonts-noto-cjk"}, {"Korean", "한", "fonts-noto-cjk"},
	{"Arabic", "ع", "fonts-noto-core"}, {"Hebrew", "ש", "fonts-noto-core"}, {"Hindi", "ह", "fonts-noto-core"}, {"Thai", "ก", "fonts-noto-core"},
}

// fontChecks draws subtitles as a conversion does. dir is an empty folder.
func fontChecks(ctx context.Context, r *ffmpeg.Runner, dir string) []Check {
	if !r.Has(ffmpeg.Libass) {
		return nil
	}
	var letters, names, packages []string
	for _, s := range scripts {
		letters = append(letters, s.letter)
	}
	missing, err := encode.LettersWithoutFont(ctx, r, dir, letters)
	if err != nil {
		return []Check{{"Fonts", false, "FFmpeg cannot draw subtitles: " + cards.Redact(err.Error()), completeFFmpeg}}
	}

	for _, s := range scripts {
		if slices.Contains(missing, s.letter) {
			names, packages = append(names, s.name), append(packages, s.fonts)
		}
	}
	if len(names) == 0 {
		return []Check{{Subject: "Fonts", OK: true, Text: "subtitles in the common scripts can be burned in"}}
	}
	return []Check{{"Fonts", false, "there is none to burn in subtitles in " + strings.Join(names, ", "),
		"Install such fonts for all users: on Debian and Ubuntu, " + strings.Join(slices.Compact(packages), " and ") + "."}}
}

func sandboxCheck(tools ffmpeg.Tools) Check {
	switch {
	case runtime.GOOS != "linux":
		return Check{Subject: "Sandbox", OK: true, Text: "malla has one only on Linux"}
	case tools.Free != nil:
		return Check{"Sandbox", false, "FFmpeg can open every file that malla can: " + cards.Redact(tools.Free.Error()),
			"Use Linux 5.13 or newer with Landlock, and a service manager or container that lets malla use it."}
	}
	return Check{Subject: "Sandbox", OK: true, Text: "FFmpeg can open only the files that it converts"}
}

// diskChecks looks at the disks on which a node, and a command without a mesh, keep segments and results.
func diskChecks(data string) []Check {
	all := []Check{diskCheck(data, "the data directory", "Free some space, or choose another disk with --data.")}
	if cache, err := os.UserCacheDir(); err == nil {
		all = append(all, diskCheck(cache, "the cache, which commands without a mesh use", "Free some space. On Linux, XDG_CACHE_HOME chooses another disk."))
	}
	return all
}

func diskCheck(dir, name, cure string) Check {
	const enough = 20e9 // for the segments and the result of a film in 1080p
	dir, _ = filepath.Abs(dir)
	free, _, err := files.Disk(dir)
	for err != nil && filepath.Dir(dir) != dir { // it does not exist yet
		dir = filepath.Dir(dir)
		free, _, err = files.Disk(dir)
	}
	if err != nil {
		return Check{Subject: "Disk", Text: "the free space is unknown for " + name}
	}
	c := Check{Subject: "Disk", OK: free >= enough, Text: humanize.Bytes(free) + " free for " + name}
	if !c.OK {
		c.Cure = "A film needs about twice the size of its result. " + cure
	}
	return c
}
