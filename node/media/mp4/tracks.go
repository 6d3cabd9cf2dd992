package mp4

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/bits"
	"strings"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/internal/demux"
)

// A Packet is a frame of video or audio in a file.
type Packet = demux.Packet

// A Track is a video or audio track of an MP4 that malla wrote.
type Track struct {
	Type     string     // video or audio
	Header   Fragmented // without samples
	TimeBase media.Rational
	Packets  []Packet // in decoding order, with the times at which a player shows them
}

var errTracks = errors.New("damaged MP4 index")

// ReadTracks lists all packets of the video and audio tracks.
func ReadTracks(f io.ReaderAt, size int64) (tracks []Track, err error) {
	r := binio.NewBuffered(f, size)
	defer r.Release()
	moov := findOnly(r, box{to: size}, "moov")
	movie, _, ok := timeHeader(r.ReadUpTo(findOnly(r, moov, "mvhd").from, 32))
	parts, _ := boxesIn(r, moov.from, moov.to)
	for _, trak := range parts {
		if !ok || trak.kind != "trak" || trak.to-trak.from > maxMovie {
			continue
		}
		var t Track
		t, ok = readTrack(r, trak, movie)
		if t.Packets != nil {
			tracks = append(tracks, t)
		}
	}
	if r.Err != nil {
		return nil, r.Err
	}
	if !ok {
		return nil, errTracks
	}
	return tracks, nil
}

// readTrack returns a track without packets if it is neither video nor audio.
func readTrack(r *binio.Reader, at box, movie media.Rational) (t Track, ok bool) {
	body := make(loadedBox, at.to-at.from)
	copy(body, r.Read(at.from, len(body)))
	handler, header, stsd := body.find("mdia", "hdlr"), body.find("tkhd"), body.find("mdia", "minf", "stbl", "stsd")
	if len(handler) < 12 || len(header) < 8 || stsd == nil {
		return t, false
	}
	t.Type = handlerTypes[string(handler[8:12])]
	if t.Type != "video" && t.Type != "audio" {
		return t, true
	}
	word := binary.BigEndian.Uint32
	t.Header = Fragmented{Descriptions: encodeBox("stsd", stsd), Width: word(header[len(header)-8:]), Height: word(header[len(header)-4:])}
	if t.TimeBase, _, ok = timeHeader(body.find("mdia", "mdhd")); !ok {
		return t, false
	}

	table := findOnly(r, at, "mdia", "minf", "stbl")
	all := sampleSizes(r, table)
	if all == nil {
		all = equalSamples(body.find("mdia", "minf", "stbl", "stsz"), r.Size)
	}
	first, ok := firstDecodingTime(body, movie, t.TimeBase)
	if !ok || !sampleOffsets(r, table, all) || !sampleTimes(r, table, all) {
		return t, false
	}
	for i := range all {
		all[i].PTS += first
		if all[i].Size < 0 || all[i].Pos > r.Size-int64(all[i].Size) {
			return t, false
		}
	}
	t.Packets = all
	return t, syncSamples(r, table, all)
}

// equalSamples returns the packets of a stsz box that has one size for all.
func equalSamples(stsz loadedBox, fileSize int64) (all []Packet) {
	if len(stsz) < 12 {
		return nil
	}
	size, count := int64(binary.BigEndian.Uint32(stsz[4:])), int64(binary.BigEndian.Uint32(stsz[8:]))
	if size == 0 || count > min(media.MaxFrames, fileSize/size) {
		return nil
	}
	for range count {
		all = append(all, Packet{Size: int32(size)})
	}
	return all
}

// DecoderConfig returns what a decoder needs to know about a video track, or nil.
func (f Fragmented) DecoderConfig() (kind string, config []byte) {
	return firstConfig(loadedBox(f.Descriptions).find("stsd"), "avcC", "hvcC", "av1C", "vpcC")
}

// CodecString returns the exact name of a video track's codec by RFC 6381, or "".
func (f Fragmented) CodecString() string {
	switch kind, c := f.DecoderConfig(); {
	case kind == "avcC" && len(c) >= 4:
		return fmt.Sprintf("avc1.%x", c[1:4])
	case kind == "hvcC" && len(c) >= 13: // ISO/IEC 14496-15, annex E.3
		constraints := strings.ReplaceAll(fmt.Sprintf(" % X", c[6:12]), " ", ".")
		for strings.HasSuffix(constraints, ".00") {
			constraints = strings.TrimSuffix(constraints, ".00")
		}
		return fmt.Sprintf("hvc1.%d.%X.%c%d%s", c[1]&0x1f, bits.Reverse32(binary.BigEndian.Uint32(c[2:])), "LH"[c[1]>>5&1], c[12], constraints)
	case kind == "av1C" && len(c) >= 3:
		return fmt.Sprintf("av01.%d.%02d%c.%02d", c[1]>>5, c[1]&0x1f, "MH"[c[2]>>7], 8+2*(c[2]>>6&1)+2*(c[2]>>5&1))
	case kind == "vpcC" && len(c) >= 7:
		return fmt.Sprintf("vp09.%02d.%02d.%02d", c[4], c[5], c[6]>>4)
	}
	return ""
}
