package ffmpeg

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"malla/node/media"
)

// demuxerOf returns the name of ffmpeg's demuxer for a container. Forcing the demuxer keeps ffmpeg
// from ever treating a file as a playlist.
func demuxerOf(c media.Container) string {
	if c == media.WebM {
		return "matroska"
	}
	return string(c)
}

// DemuxerNames holds the allow list names of demuxers that differ from the container's name.
var DemuxerNames = map[media.Container]string{media.MOV: "mov,mp4,m4a,3gp,3g2,mj2", media.Matroska: "matroska,webm", media.WebM: "matroska,webm"}

// DemuxerList is the allow list of demuxers that untrusted files may reach.
var DemuxerList = func() string {
	names := map[string]bool{}
	for _, c := range media.Containers() {
		names[cmp.Or(DemuxerNames[c], string(c))] = true
	}
	return strings.Join(slices.Sorted(maps.Keys(names)), ",")
}()

const maxPixelsFlag = "-max_pixels"

// guardArgs returns the restrictions that precede every untrusted input of ffmpeg or ffprobe.
func guardArgs(c media.Container, decoders string) []string {
	return []string{
		"-protocol_whitelist", "file",
		"-format_whitelist", DemuxerList,
		"-codec_whitelist", decoders,
		maxPixelsFlag, strconv.Itoa(media.MaxPixels),
		"-max_streams", strconv.Itoa(media.MaxStreams),
		"-probesize", "10M",
		"-analyzeduration", "10M",
		"-f", demuxerOf(c),
	}
}

// pastHolesArgs returns the input options without which ffprobe takes a hole in a transport stream for its end.
func pastHolesArgs(c media.Container) []string {
	if c != media.MPEGTS {
		return nil
	}
	return []string{"-resync_size", strconv.Itoa(math.MaxInt32)}
}

// largeWAVArgs returns the input options that ignore the length in the header of a WAV file over 4 GiB.
func largeWAVArgs(i media.Info) []string {
	if i.Container == media.WAV && i.Size > 1<<32 {
		return []string{"-ignore_length", "1"}
	}
	return nil
}

// DiscontinuityArgs returns the input options for MPEG streams, whose timestamps may restart. FFmpeg corrects
// jumps of more than 10 s; a smaller one may be a pause in the broadcast. Short videos have no such
// pauses but may be concatenated from shorter clips, so they get a lower threshold.
func DiscontinuityArgs(i media.Info) []string {
	const short = 60 // seconds
	if i.Container != media.MPEGTS && i.Container != media.MPEGPS || i.Duration > short {
		return nil
	}
	return []string{"-dts_delta_threshold", "3"}
}

// OwnGuardArgs is like [guardArgs] for files that malla wrote itself.
func OwnGuardArgs(c media.Container, demuxers ...string) []string {
	args := guardArgs(c, probeList)
	for i, arg := range args {
		if arg == DemuxerList {
			args[i] = strings.Join(demuxers, ",")
		}
	}
	return args
}

// NUT is allowed only for our own files. It holds VP8 segments, which MP4 cannot store.
const NUT media.Container = "nut"
