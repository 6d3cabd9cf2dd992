package ffprobe

import (
	"slices"
	"strings"

	"malla/node/media"
)

// mergeChannels turns mono tracks that belong together into one track.
func mergeChannels(i *media.Info, p probeJSON) {
	if i.Container != media.MXF && i.Container != media.MOV {
		return
	}
	professional := i.Container == media.MXF || p.Format.Tags["major_brand"] == "XAVC" ||
		slices.ContainsFunc(i.Streams, func(s media.Stream) bool {
			return s.Codec == media.Timecode || s.Codec == "prores" || s.Codec == "dnxhd"
		})
	for rest := i.Streams; len(rest) > 0; {
		run := monoRun(rest)
		size := labelledChannels(run)
		if size == 0 && professional && len(run) > 1 {
			size = 2
			if len(run) == 6 && !slices.ContainsFunc(i.Streams, func(s media.Stream) bool { return s.Merged > 0 }) {
				size = 6 // any other number means pairs, of which the first is the mix (EBU R 123)
			}
		}
		if size > 0 {
			run[0].Merged = size
			run[0] = run[0].AsHeard()
			for n := 1; n < size; n++ {
				run[n].Unused = media.Channel
			}
		}
		rest = rest[max(1, size):]
	}
}

// monoRun returns the leading streams that are uncompressed mono tracks of one format and language.
func monoRun(all []media.Stream) []media.Stream {
	first := all[0]
	for n, s := range all {
		if !s.IsAudio() || s.IsExtra() || s.Channels != 1 || !strings.HasPrefix(s.Codec, "pcm_") || s.Index != first.Index+n ||
			s.Codec != first.Codec || s.SampleRate != first.SampleRate || s.Language != first.Language ||
			s.Start != first.Start || max(s.Duration-first.Duration, first.Duration-s.Duration) > 0.1 {
			return all[:n]
		}
	}
	return all
}

// labelledChannels returns how many leading tracks name different loudspeakers of one layout, or 0.
func labelledChannels(run []media.Stream) int {
	isLeft := func(s media.Stream) bool {
		return strings.HasSuffix(s.Layout, "(FL)") || strings.HasSuffix(s.Layout, "(DL)")
	}
	if len(run) == 0 || !isLeft(run[0]) {
		return 0
	}
	n := 1
	for n < len(run) && run[n].Layout != "" && !isLeft(run[n]) &&
		!slices.ContainsFunc(run[:n], func(s media.Stream) bool { return s.Layout == run[n].Layout }) {
		n++
	}
	for n > 0 && media.MergedLayouts[n] == "" {
		n--
	}
	return n
}
