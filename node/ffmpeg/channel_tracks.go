package ffmpeg

import (
	"fmt"
	"slices"
	"strconv"

	"malla/node/media"
)

// MergeChannels changes args so that each selected track with [media.Traits.Merged] gets all its
// channels. FFmpeg allows no filter option for the output of a graph, so that moves into the graph.
func MergeChannels(info media.Info, args []string) []string {
	sounds := 0
	for i := 1; i < len(args); i++ {
		at := slices.IndexFunc(info.Streams, func(s media.Stream) bool { return args[i-1] == "-map" && s.IsAudio() && args[i] == StreamSpec(s) })
		if at < 0 {
			continue
		}
		sound, of := info.Streams[at], ":a:"+strconv.Itoa(sounds)
		sounds++
		if sound.Merged == 0 {
			continue
		}
		graph := ""
		for n := range sound.Merged {
			graph += fmt.Sprintf("[0:%d]", sound.Index+n)
		}
		graph += fmt.Sprintf("amerge=inputs=%d,channelmap=map=%s:channel_layout=%s", sound.Merged, "0|1|2|3|4|5|6|7"[:2*min(sound.Merged, 8)-1], sound.Layout)
		args = slices.Clone(args)
		if n := slices.IndexFunc(args[i:], func(arg string) bool { return arg == "-af" || arg == "-filter"+of }); n > 0 {
			graph += "," + args[i+n+1]
			args = slices.Delete(args, i+n, i+n+2)
		}
		args[i] = fmt.Sprintf("[merged%d]", sound.Index)
		args = slices.Insert(args, i+1, "-filter_complex", graph+args[i])
		if LanguageName.MatchString(sound.Language) {
			args = slices.Insert(args, i+1, "-metadata:s"+of, "language="+sound.Language)
		}
	}
	return args
}
