package riff

import (
	"regexp"
	"slices"
	"strings"

	"malla/node/media"
	"malla/node/media/id3"
	"malla/node/media/internal/demux"
)

// structure lists the chunks and lists that are no extras.
var structure = strings.Fields("fmt fact data PEAK COMM SSND FVER avih strh strf indx vprp odml movi idx1")

var (
	padding = strings.Fields("JUNK junk PAD FLLR")
	// leftover matches the start of padding in which a muxer has reserved room for an index, or has named itself.
	leftover = regexp.MustCompile(`(?is)^(\x04\x00\x00\x00.{4}\d\d\w\w|odmldmlh|.*(virtualdub|nandub|mplayer|avi-mux|avidemux))`)
)

// AddExtras walks through all chunks of a WAV, AIFF or AVI file.
func AddExtras(x *demux.Extras, c media.Container) {
	extraWalker{x, chunkFormats[c]}.enter("", chunkFormats[c].head, x.File.Size)
}

type extraWalker struct {
	*demux.Extras
	chunkFormat
}

func (w extraWalker) enter(list string, at, end int64) {
	var wide int64 // length of the audio data in RF64
	for at+8 <= end {
		head := w.File.Read(at, 8)
		if head == nil || head[0] < ' ' {
			break
		}
		kind, size := strings.TrimSpace(string(head[:4])), int64(w.order.Uint32(head[4:]))
		if kind == w.audioID && wide > 0 {
			size = wide
		}
		if size > end-at-8 {
			break
		}
		if kind == "ds64" {
			wide = w.File.OffsetAt(at + 16)
		} else {
			w.chunk(list, kind, at+8, at+8+size)
		}
		at += 8 + size + size%2
	}
	w.Bytes("trailer", at, end)
}

func (w extraWalker) chunk(list, kind string, from, to int64) {
	const loudnessAt, historyAt = 412, 602 // in bext; ffprobe reads the rest
	if kind == "LIST" || kind == "RIFF" {
		kind, from = string(w.File.Read(from, 4)), from+4
	}
	switch {
	case slices.Contains(structure, kind):
	case slices.Contains(padding, kind):
		if !leftover.Match(w.File.Read(from, int(min(to-from, 64)))) {
			w.Padding(kind, from, to)
		}
	case list == "" && (kind == "hdrl" || kind == "INFO" || kind == "AVIX"), list == "hdrl" && kind == "strl":
		w.enter(kind, from, to)
	case list == "INFO", slices.Contains([]string{"strn", "NAME", "AUTH", "ANNO", "(c)"}, kind):
		w.Text(kind, from, to)
	case kind == "bext":
		w.Bytes("bext/loudness", from+loudnessAt, min(to, from+historyAt))
	case strings.EqualFold(kind, "id3"):
		for _, frame := range id3.OtherFrames(w.File.Section(from, to-from)) {
			w.Unread("id3/" + frame)
		}
	default:
		w.Bytes(kind, from, to)
	}
}
