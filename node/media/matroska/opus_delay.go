package matroska

import (
	"encoding/binary"
	"hash/crc32"
	"math"
	"regexp"

	"malla/node/media/internal/binio"
)

const idMuxingApp = 0x4d80

// omitsOpusDelay matches the muxers of FFmpeg 4 and 5.
var omitsOpusDelay = regexp.MustCompile(`^Lavf5\d\.`)

// AddOpusDelay corrects the times of the Opus tracks in f, which r reads, if an FFmpeg before 6 has just written it.
// That declares a delay which players subtract (RFC 9559, section 5.1.4.1.25), but does not add it. The audio would be
// 7 ms earlier after each conversion. A bitstream filter cannot do this, since FFmpeg 5 may tell it a wrong time base.
func AddOpusDelay(f binio.EditableFile, r *binio.Reader) error {
	info := readPart(r, idInfo)
	if !omitsOpusDelay.MatchString(textOf(info, idMuxingApp)) {
		return r.Err
	}
	delays := map[uint64]int64{} // track number -> ticks
	for _, entry := range childrenOf(readPart(r, idTracks), idTrackEntry) {
		if delay := numberOf(entry.body, idCodecDelay); delay > 0 && textOf(entry.body, idCodec) == "A_OPUS" {
			delays[numberOf(entry.body, idNumber)] = int64(math.Round(float64(delay) / tickNanos(info)))
		}
	}
	if len(delays) == 0 {
		return r.Err
	}

	for c := range clusters(r, FirstCluster(r)) {
		for b := range c.blocks {
			binary.BigEndian.PutUint16(b.body, uint16(min(b.ticks()+delays[b.track], math.MaxInt16)))
		}
		updateChecksum(c.body)
		if _, err := f.WriteAt(c.body, c.at); err != nil {
			return err
		}
	}
	return r.Err
}

// tickNanos returns the unit of the times of blocks, from the content of an Info element.
func tickNanos(info []byte) float64 {
	if scale := numberOf(info, idScale); scale != 0 {
		return float64(scale)
	}
	return 1e6
}

// updateChecksum corrects the checksum with which the content of an element may begin (RFC 8794, section 11.3.1).
func updateChecksum(body []byte) {
	const head, size = 2, 6
	if len(body) >= size && body[0] == idCRC && body[1] == 0x84 {
		binary.LittleEndian.PutUint32(body[head:], crc32.ChecksumIEEE(body[size:]))
	}
}
