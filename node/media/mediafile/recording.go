package mediafile

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"io"

	"malla/node/media"
	"malla/node/media/ape"
	"malla/node/media/asf"
	"malla/node/media/id3"
	"malla/node/media/internal/binio"
	"malla/node/media/matroska"
	"malla/node/media/mp4"
	"malla/node/media/mpegaudio"
	"malla/node/media/riff"
	"malla/node/media/xiph"
)

// How much of a file's packets [RecordingHash] reads.
const (
	recordingSamples    = 16
	recordingSampleSize = 16 << 10 // bytes
)

// uncompressed are the containers in which an edit changes neither the length nor the other packets.
var uncompressed = map[media.Container]bool{media.WAV: true, media.AIFF: true, media.CAF: true,
	media.W64: true, media.AU: true, media.DSF: true, media.DSDIFF: true}

// RecordingHash returns a hash of a file's packets, or of their length and samples of them. It stays
// the same when a tag editor changes tags or covers, so it recognizes a recording whose earlier
// version can no longer be read. It may change when the packets are written in another order. It is
// never 0, and only read errors are returned.
//
// The replicated state stores these hashes, so the result for a file must never change.
func RecordingHash(f io.ReaderAt, size int64) (uint64, error) {
	hash, _, err := hashRecording(f, size, nil)
	return hash, err
}

// SampleRecording is like [RecordingHash], but reads only samples of any file. exact reports that the
// result is the same. The state stores these hashes too.
func SampleRecording(f io.ReaderAt, size int64, file FileVersion) (hash uint64, exact bool, err error) {
	return hashRecording(f, size, &file)
}

// A FileVersion tells recordings apart where their samples cannot.
type FileVersion struct {
	Written int64  // counts for uncompressed audio, whose edits may lie between the samples, and for blank samples
	Path    string // counts for blank samples, except in Ogg: the stems of one song have the same size and time
}

func (v *FileVersion) writeTo(sum io.Writer, size int64, silent bool) {
	fmt.Fprint(sum, size, v.Written)
	if silent {
		fmt.Fprint(sum, "/", v.Path)
	}
}

func hashRecording(f io.ReaderAt, size int64, version *FileVersion) (hash uint64, exact bool, err error) {
	r := binio.NewReader(f, size)
	at := id3.Skip(r)
	c, _, _, err := SniffReader(f)
	if err != nil {
		return 0, false, err
	}
	sum, exact := sha256.New(), true
	if c == media.Ogg && version != nil && size-at > recordingSamples*recordingSampleSize {
		pages := binio.NewReader(xiph.UnnumberedPages{ReaderAt: f}, size)
		if copySamples(pages, sum, media.Span{From: min(xiph.OggHeadersEnd(r, at), size), To: size}) > recordingSamples/2 {
			version.writeTo(sum, size, false)
		}
		exact, r.Err = false, cmp.Or(r.Err, pages.Err)
	} else if c != media.Ogg || !hashOgg(r, sum, at) {
		packets := packetSpan(r, c, at)
		packets.To = min(packets.To, size)
		if packets.From >= packets.To {
			packets = media.Span{From: 0, To: size}
		}
		switch {
		case !uncompressed[c] && copySamples(r, sum, packets) <= recordingSamples/2:
		case version != nil:
			exact = false
			version.writeTo(sum, size, !uncompressed[c] || copySamples(r, sum, packets, aLawSilence) > recordingSamples/2)
		default:
			if _, err := io.Copy(sum, io.NewSectionReader(f, packets.From, packets.To-packets.From)); err != nil {
				return 0, false, err
			}
		}
	}
	return max(1, binary.BigEndian.Uint64(sum.Sum(nil))), exact, r.Err
}

// aLawSilence is not among the usual fillers, because that would change stored hashes.
const aLawSilence = 0xd5

// copySamples writes the length of a span and evenly spaced parts of it, or all of a short one. It
// returns how many parts are silence or padding, which other recordings have too.
func copySamples(r *binio.Reader, to io.Writer, s media.Span, moreFillers ...byte) (blank int) {
	length := s.To - s.From
	to.Write(binary.BigEndian.AppendUint64(nil, uint64(length)))
	if length <= recordingSamples*recordingSampleSize {
		to.Write(r.ReadUpTo(s.From, int(length)))
		return 0
	}
	sample := make([]byte, recordingSampleSize)
	for i := range int64(recordingSamples) {
		b := r.ReadInto(sample, s.From+(length-recordingSampleSize)*i/(recordingSamples-1))
		to.Write(b)
		for _, filler := range append([]byte{0x00, 0x55, 0x80, 0xaa, 0xff}, moreFillers...) {
			if bytes.Count(b, []byte{filler}) > len(b)/3 {
				blank++
				break
			}
		}
	}
	return blank
}

// packetSpan returns the part of a file that has all packets and no tags, or an empty span if it is
// not found. The container starts at the given offset.
func packetSpan(r *binio.Reader, c media.Container, at int64) media.Span {
	switch c {
	case media.WAV, media.AIFF, media.CAF, media.DSDIFF, media.W64:
		return riff.PacketSpan(r, c, at)
	case media.MOV:
		return mp4.PacketSpan(r)
	case media.Matroska, media.WebM:
		return matroska.PacketSpan(r)
	case media.AVI:
		return riff.AVIPacketSpan(r)
	case media.ASF:
		at = asf.FirstPacket(r)
	case media.DSF:
		return riff.DSFPacketSpan(r)
	case media.FLAC:
		at = xiph.FirstFLACFrame(r, at)
	case media.MP3:
		at = mpegaudio.FirstAudioFrame(r, at)
	}
	return media.Span{From: at, To: ape.AudioEnd(r)}
}

// hashOgg writes the packets of an Ogg file, and reports whether there are any. It cannot take samples: longer
// tags change the numbers and checksums of all pages.
func hashOgg(r *binio.Reader, to io.Writer, start int64) bool {
	at, some := xiph.CopyOggPackets(r, to, start)
	if end := ape.AudioEnd(r); some && at < end { // more packets may follow a damaged page
		copySamples(r, to, media.Span{From: at, To: end})
	}
	return some
}
