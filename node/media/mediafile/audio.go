package mediafile

import (
	"bytes"
	"io"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/mp4"
	"malla/node/media/mpegaudio"
)

// ReadGapless reads the gapless information of an MP3 or M4A song from its LAME header, its edit
// list, or the tag of iTunes. Without info.Streams, it ignores that tag in an MP3 with no header.
func ReadGapless(f io.ReaderAt, size int64, info media.Info) (g media.Gapless) {
	r := binio.NewBuffered(f, size)
	defer r.Release()
	switch {
	case info.Kind != media.Audio:
	case info.Container == media.MP3:
		g = mpegaudio.ReadGapless(r, info)
	case info.Container == media.MOV:
		g = mp4.ReadGapless(r)
	}
	if g.Rate <= 0 || g.Samples <= 0 || r.Err != nil {
		return media.Gapless{}
	}
	return g
}

// HasSurroundBelow reports whether an MP4, AAC or Opus file that FFmpeg wrote has lossy audio with more than two
// channels, and fewer bits per second than limit. Only MP4 states its rate: in the others, any counts.
func HasSurroundBelow(f io.ReaderAt, size int64, limit uint32) bool {
	r := binio.NewReader(f, size)
	head := r.ReadUpTo(0, 64)
	if _, opus, ok := bytes.Cut(head, []byte("OpusHead")); ok { // RFC 7845, section 5.1
		return len(opus) > 1 && opus[1] > 2
	}
	if _, format := mpegaudio.ADTSFrame(head); format != 0 {
		return head[2]&1<<2|head[3]>>6 > 2
	}
	return mp4.HasSurroundBelow(r, limit)
}
