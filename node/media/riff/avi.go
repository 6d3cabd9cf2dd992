package riff

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"io"

	"malla/node/media"
	"malla/node/media/ape"
	"malla/node/media/internal/binio"
	"malla/node/media/internal/demux"
)

// AVILayout walks the chunks of a RIFF file. Without an index at its end an
// AVI can only be read from its beginning.
func AVILayout(r io.ReaderAt) (demux.Layout, error) {
	var lay demux.Layout
	var head [12]byte
	if _, err := r.ReadAt(head[:], 0); err != nil {
		return lay, err
	}
	lay.Uncuttable = "It is an AVI without an index."
	pos := int64(12)
	for range media.MaxSpans {
		if n, err := r.ReadAt(head[:], pos); n < 12 {
			return lay, err
		}
		end := pos + 8 + int64(binary.LittleEndian.Uint32(head[4:]))
		end += end & 1
		switch kind, list := string(head[:4]), string(head[8:]); {
		case kind == "LIST" && list == "movi":
			lay.Head = append(lay.Head, media.Span{From: pos, To: pos + 12})
			lay.First = cmp.Or(lay.First, pos)
		case kind == "RIFF": // OpenDML: the indexes are spread over the file
			lay.Whole, lay.Uncuttable = true, ""
			return lay, nil
		default:
			lay.Head = append(lay.Head, media.Span{From: pos, To: end})
			if kind == "idx1" {
				lay.Uncuttable = ""
			}
		}
		pos = end
	}
	return lay, nil
}

// OutlineAVI adds all lists but the media data, and the indexes that the header points to (OpenDML AVI
// File Format Extensions, 3.0).
func OutlineAVI(o *demux.Outliner) {
	lay, _ := AVILayout(o.File)
	o.Spans = append(o.Spans, lay.Head...)
	o.Add(lay.First, o.PacketBytes)
	for _, s := range lay.Head {
		head := o.File.ReadUpTo(s.From, int(min(s.To-s.From, 1<<20)))
		for at := bytes.Index(head, []byte("indx")); at >= 0 && len(head) >= at+32; {
			head = head[at:]
			count := int(binary.LittleEndian.Uint32(head[12:]))
			for e := head[32:]; head[11] == 0 && count > 0 && len(e) >= 16 && len(o.Spans) <= media.MaxSpans && o.File.Err == nil; e, count = e[16:], count-1 {
				o.Add(int64(binary.LittleEndian.Uint64(e)&(1<<62-1)), int64(binary.LittleEndian.Uint32(e[8:])))
			}
			head = head[32:]
			at = bytes.Index(head, []byte("indx"))
		}
		if bytes.HasPrefix(head, []byte("LIST")) {
			break // the first list is the header
		}
	}
}

// AVIPacketSpan returns the part of an AVI file that has all packets and no tags.
func AVIPacketSpan(r *binio.Reader) media.Span {
	lay, _ := AVILayout(r)
	if b := r.Read(lay.First+4, 4); b != nil && !lay.Whole {
		return media.Span{From: lay.First, To: lay.First + 8 + int64(binary.LittleEndian.Uint32(b))}
	}
	return media.Span{From: lay.First, To: ape.AudioEnd(r)}
}
