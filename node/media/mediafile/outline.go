package mediafile

import (
	"io"

	"malla/node/media"
	"malla/node/media/ape"
	"malla/node/media/asf"
	"malla/node/media/id3"
	"malla/node/media/internal/binio"
	"malla/node/media/internal/demux"
	"malla/node/media/matroska"
	"malla/node/media/mp4"
	"malla/node/media/mpeg"
	"malla/node/media/riff"
	"malla/node/media/xiph"
)

// OutlineOf scans the structure of a file, reading little of it. It returns only read errors: a
// file that cannot be parsed still has an outline, with its first and last bytes.
func OutlineOf(f io.ReaderAt, size int64) (media.Outline, error) {
	r := binio.NewReader(f, size)
	o := &demux.Outliner{File: r, PacketBytes: media.VideoProbeBytes}
	start := id3.Skip(r)
	c, _ := Sniff(r.ReadUpTo(start, SniffLen))
	if audioOnly[c] {
		o.PacketBytes = media.AudioProbeBytes
	}
	o.Add(0, start+o.PacketBytes)
	o.Add(size-media.TailProbeBytes, media.TailProbeBytes)
	end := ape.AudioEnd(r)
	o.Add(end, size-end) // any audio file may end with a tag, which may hold a cover
	switch c {           // other containers keep all metadata at the start and the end
	case media.MOV:
		mp4.Outline(o)
	case media.Matroska, media.WebM:
		matroska.Outline(o)
	case media.AVI:
		riff.OutlineAVI(o)
	case media.WAV, media.AIFF, media.CAF, media.DSDIFF, media.W64:
		riff.Outline(o, c, start)
	case media.DSF:
		riff.OutlineDSF(o)
	case media.ASF:
		asf.Outline(o)
	case media.FLV:
		outlineFLV(o)
	case media.Ogg:
		xiph.OutlineOgg(o, start)
	case media.FLAC:
		xiph.OutlineFLAC(o, start)
	case media.MPEGTS, media.MPEGPS:
		mpeg.Outline(o)
	}
	return o.Outline, r.Err
}

// audioOnly holds the containers with one audio stream and no video.
var audioOnly = map[media.Container]bool{
	media.MP3:     true,
	media.AAC:     true,
	media.FLAC:    true,
	media.WAV:     true,
	media.AIFF:    true,
	media.CAF:     true,
	media.W64:     true,
	media.AU:      true,
	media.WavPack: true,
	media.TTA:     true,
	media.APE:     true,
	media.DSF:     true,
	media.DSDIFF:  true,
}

// outlineFLV adds the script tags before the first packet. The first one may list keyframes.
func outlineFLV(o *demux.Outliner) {
	pos := int64(9 + 4)
	for b := o.File.Read(pos, 11); b != nil && b[0]&0x1f == 18 && o.File.Err == nil; b = o.File.Read(pos, 11) {
		pos += 11 + int64(b[1])<<16 + int64(b[2])<<8 + int64(b[3]) + 4
	}
	o.Add(0, pos+o.PacketBytes)
}
