package media

import (
	"bytes"
	"io"
	"slices"
)

// A container lasts until its last track ends, even if that is a stray subtitle or another station.
// A recording lasts as long as its audio and video.

// overhang is how many seconds other tracks may last longer than the recording without a correction.
const overhang = 1

type chapterJSON struct {
	End Text `json:"end_time"`
}

// fitDuration shortens the duration to that of the audio and video, if the headers have it.
func (i *Info) fitDuration(p probeJSON) {
	matroska := i.Container == Matroska || i.Container == WebM
	if !matroska && i.Container != MOV && i.Container != MPEGTS {
		return
	}
	var end, others float64
	known := true
	for n, s := range i.Streams {
		tagged := p.Streams[n].statistic("duration").clock()
		switch {
		case s.IsAudio() || s.IsVideo():
			known = known && s.Duration > 0
			if matroska && tagged > 0 { // FFmpeg gives a track that starts late the times of the file
				s.Duration = min(s.Duration, tagged)
			}
			end = max(end, s.Start+s.Duration)
		case matroska:
			others = max(others, s.Start+tagged)
		default:
			others = i.Duration
		}
	}
	// Matroska's tags may be left over from a shorter file, so another track must explain the rest.
	if length := end - i.StartTime(); known && length > 0 && i.Duration > length+overhang && others > i.Duration-overhang {
		i.Duration, i.BitRate = length, 0
		i.mainTraits().Outlasted = i.Container != MPEGTS || i.hasSubtitles()
	}
	late := func(second float64) bool { return i.Duration > 0 && second > max(0, i.StartTime())+i.Duration+overhang }
	// Newer versions of FFmpeg leave subtitles out of the duration of an MP4.
	if i.Container == MOV && slices.ContainsFunc(i.Streams, func(s Stream) bool { return s.Type == "subtitle" && late(s.Start+s.Duration) }) ||
		slices.ContainsFunc(p.Chapters, func(c chapterJSON) bool { return late(c.End.Seconds()) }) {
		i.mainTraits().Outlasted = true
	}
}

func (i Info) hasSubtitles() bool {
	return slices.ContainsFunc(i.Streams, func(s Stream) bool { return s.Type == "subtitle" && s.Unused == "" })
}

// EndsWithSubtitles reports whether the duration of a Matroska file is probably that of its subtitles,
// and the real one must be measured: its last clusters are far apart, or far from the end.
func EndsWithSubtitles(f io.ReaderAt, i Info) bool {
	const longest = 10 // seconds of a cluster; muxers end them after 5
	if i.Container != Matroska && i.Container != WebM || !i.hasSubtitles() || i.Main().Outlasted || i.Main().Duration > i.Duration-longest {
		return false
	}
	w := plainReader(f, i.Size)
	tail, next := w.readUpTo(max(0, i.Size-tailProbeBytes), tailProbeBytes), i.Duration
	for {
		at := bytes.LastIndex(tail, []byte{0x1f, 0x43, 0xb6, 0x75})
		if at < 0 {
			return false
		}
		cluster := tail[at:min(len(tail), at+32)]
		tail = tail[:at]
		_, _, n, err := element(bytes.NewReader(cluster), 0)
		if err != nil {
			continue
		}
		for _, e := range elements(cluster[n:]) {
			if e.id != idTimestamp {
				continue
			}
			seconds := 0.0
			for _, b := range e.body {
				seconds = seconds*256 + float64(b)/1000
			}
			// A file that was cut off keeps its duration, so that its conversions say what is missing.
			if next-seconds > longest && (next != i.Duration || w.hasWholeSegment()) {
				return true
			}
			next = seconds
		}
	}
}

// hasWholeSegment reports whether a Matroska file is as large as its header says.
func (w *fileReader) hasWholeSegment() bool {
	_, head, n, err := element(w, 0)
	if err != nil {
		return false
	}
	_, size, m, err := element(w, n+head)
	return err == nil && n+head+m+size <= w.size
}
