package indexer

import (
	"errors"
	"io"
	"slices"

	"malla/node/media"
	"malla/node/media/internal/demux"
	"malla/node/media/matroska"
	"malla/node/media/mp4"
	"malla/node/media/riff"
)

// layoutIn scans the top-level elements of a file. A structure that it cannot parse is not an
// error: the whole file is needed then.
func layoutIn(f io.ReaderAt, c media.Container) (lay demux.Layout, err error) {
	switch c {
	case media.MOV:
		lay, err = mp4.Layout(f)
	case media.Matroska, media.WebM:
		lay, err = matroska.Layout(f)
	case media.AVI:
		lay, err = riff.AVILayout(f)
	case media.DV: // frames of one size, and nothing else
	default:
		lay.Whole = true
	}
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		err = nil
	}
	return lay, err
}

// ListSamples reads the packets of a track from the sample table of an MP4 file (ISO/IEC 14496-12, sections 8.6
// and 8.7), whereas ffprobe would read the packets themselves. first is ffprobe's list of the first packets, which
// adds the frame rate and the start. It returns nil if FFmpeg reads the file differently, or may do so.
func ListSamples(f io.ReaderAt, size int64, stream int, first *PacketTable) *PacketTable {
	listed := *first
	listed.packets = mp4.ListPackets(f, size, stream, demux.ProbedTrack{TimeBase: first.base, Packets: first.packets})
	if listed.packets == nil || first.missingPTS {
		return nil
	}
	return &listed
}

// FromBlocks returns the index of a Matroska file. first is ffprobe's list of its first packets, which adds the
// frame rate and the start. ok is false if the file is incomplete, or FFmpeg reads it differently.
func FromBlocks(l *matroska.BlockLister, first *PacketTable) (x media.Index, ok bool) {
	packets, lay, whole := l.Listed()
	n := len(first.packets)
	same := func(a, b demux.Packet) bool { return a.PTS == b.PTS && a.Pos == b.Pos && a.Key == b.Key }
	if !whole || n == 0 || n > len(packets) || first.missingPTS || !slices.EqualFunc(first.packets, packets[:n], same) {
		return media.Index{}, false
	}
	all := *first
	all.packets = slices.Concat(first.packets, packets[n:])
	return all.index(media.Index{Size: l.Size()}, lay), true
}
