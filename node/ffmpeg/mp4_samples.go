package ffmpeg

import (
	"os"

	"malla/node/media"
)

// readTimes reads the packet timestamps of an MP4 that malla wrote from its index alone, as a
// player would. This avoids starting ffprobe, which reads the whole file. If anything is unclear,
// ok is false and the caller must use ffprobe. Codecs are not filled in.
func readTimes(path string) (t timing, ok bool) {
	f, size, err := openSized(path)
	if err != nil {
		return timing{}, false
	}
	defer f.Close()
	tracks, seconds, ok := media.ReadPacketTimes(f, size)
	t.length = seconds
	for _, track := range tracks {
		t.streams = append(t.streams, streamTiming{kind: track.Type, base: track.TimeBase, times: track.Times, end: track.End})
	}
	return t, ok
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
