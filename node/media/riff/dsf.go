package riff

import (
	"encoding/binary"

	"malla/node/media"
	"malla/node/media/ape"
	"malla/node/media/id3"
	"malla/node/media/internal/binio"
	"malla/node/media/internal/demux"
	"malla/node/media/tagmap"
)

// dsfTagOffset is where the header of a DSF file has the offset of its ID3 tag.
const dsfTagOffset = 20

// OutlineDSF adds the tag at the end that the header points to (DSF File Format
// Specification, 1.01).
func OutlineDSF(o *demux.Outliner) {
	if at := o.File.OffsetAt(dsfTagOffset); at > 0 && at < o.File.Size {
		o.Add(at, o.File.Size-at)
	}
}

// DSFPacketSpan returns the part of a DSF file that has all packets and no tags.
func DSFPacketSpan(r *binio.Reader) media.Span {
	const head = 28 // has the size of the file and the offset of its tag
	if tag := r.OffsetAt(dsfTagOffset); tag > 0 {
		return media.Span{From: head, To: tag}
	}
	return media.Span{From: head, To: ape.AudioEnd(r)}
}

// ReadDSFTags reads the ID3 tag of a DSF file. complete is false if it is missing or damaged.
func ReadDSFTags(r *binio.Reader) (tags tagmap.Tags, complete bool) {
	if b := r.Read(dsfTagOffset, 8); b != nil {
		if at := int64(binary.LittleEndian.Uint64(b)); at > 0 && at < r.Size {
			tags, _, complete = id3.ReadTags(r.Section(at, r.Size-at))
		}
	}
	return tags, complete
}
