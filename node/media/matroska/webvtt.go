package matroska

import (
	"bytes"
	"encoding/binary"
	"io"
	"strings"
	"time"

	"malla/node/media/internal/binio"
	"malla/node/media/subtitle"
)

// Elements that hold the settings of a WebVTT cue.
const (
	idAdditions  = 0x75a1
	idMore       = 0xa6
	idAdditional = 0xa5
)

// isBlankCue reports whether a block of WebM has no text after its lines for the identifier and the settings.
func isBlankCue(data []byte) bool {
	lines := bytes.SplitN(data, []byte("\n"), 3)
	return len(lines) == 3 && len(bytes.TrimSpace(lines[2])) == 0
}

// WebVTTCues returns the subtitles of the S_TEXT/WEBVTT track with a stream index, up to the first damage or a limit of
// bytes. Their texts have the markup of WebVTT. The error is a read error.
func WebVTTCues(f io.ReaderAt, size int64, stream int, limit int) (cues []subtitle.Cue, err error) {
	const longest = 64 << 10 // bytes of a cue
	r := binio.NewReader(f, size)
	entries := trackEntries(r)
	if stream >= len(entries) {
		return nil, r.Err
	}
	walk, track := &blockWalk{file: r}, binio.Uint(childOf(entries[stream], idNumber))
	tick, cluster, open := time.Millisecond, int64(0), false // open: the group has the last cue
	for at := int64(0); at < size && limit > 0; {
		head := walk.peek(at)
		id, length, n, _ := readHeader(strings.NewReader(string(head[:min(len(head), 12)])), 0)
		if n == 0 {
			break
		}
		at += n
		body := func() []byte { return r.ReadUpTo(at, int(min(max(length, 0), longest))) }
		switch id {
		case idSegment, idInfo, idCluster, idGroup:
			open = false
			continue
		case idAdditions, idMore:
			continue
		case idScale:
			tick = time.Duration(binio.Uint(body()))
		case idTimestamp:
			cluster = int64(binio.Uint(body()))
		case idBlock, idSimpleBlock:
			number, skip := readSize(head[n:])
			if open = number == track && length >= int64(skip+3); !open {
				break
			}
			block := body()
			if len(block) < skip+3 {
				return cues, r.Err
			}
			from := time.Duration(cluster+int64(int16(binary.BigEndian.Uint16(block[skip:])))) * tick
			cues, limit = append(cues, subtitle.Cue{From: from, To: from, Text: strings.ToValidUTF8(string(block[skip+3:]), "")}), limit-len(block)-64
		case idBlockDuration:
			if open {
				cues[len(cues)-1].To += time.Duration(binio.Uint(body())) * tick
			}
		case idAdditional:
			if settings, _, _ := strings.Cut(string(body()), "\n"); open {
				cues[len(cues)-1].Place = subtitle.PlaceOf(settings, "")
			}
		}
		if length < 0 {
			break
		}
		at += length
	}
	return cues, r.Err
}
