package mediafile

import (
	"bytes"
	"encoding/binary"

	"malla/node/media"
	"malla/node/media/mpeg"
)

func sniffMagic(head []byte) (media.Container, bool) {
	for _, m := range magics {
		if bytes.HasPrefix(head, m.bytes) && (m.also == nil || m.also(head)) {
			return m.container, true
		}
	}
	return "", false
}

// magics lists the containers with a fixed signature.
var magics = []struct {
	bytes     []byte
	also      func(head []byte) bool
	container media.Container
}{
	{[]byte("OggS\x00"), nil, media.Ogg},
	{[]byte("fLaC"), isFLAC, media.FLAC},
	{[]byte("RIFF"), riffIs("WAVE"), media.WAV},
	{[]byte("RF64"), riffIs("WAVE"), media.WAV},
	{[]byte("BW64"), riffIs("WAVE"), media.WAV},
	{[]byte("RIFF"), riffIs("AVI "), media.AVI},
	{[]byte("FORM"), riffIs("AIFF"), media.AIFF},
	{[]byte("FORM"), riffIs("AIFC"), media.AIFF},
	{[]byte("FLV\x01"), isFLV, media.FLV},
	{[]byte("\x30\x26\xb2\x75\x8e\x66\xcf\x11\xa6\xd9\x00\xaa\x00\x62\xce\x6c"), nil, media.ASF},
	{[]byte("\x00\x00\x01\xba"), mpeg.SniffProgram, media.MPEGPS},
	{[]byte("\x00\x00\x01\xb3"), mpeg.SniffVideo, media.MPEGVideo},
	{[]byte("\x00\x00\x01\xb0"), isMPEG4, media.MPEG4},
	{[]byte("RIFF"), riffIs("CDXA"), media.MPEGPS}, // the sectors of a Video CD
	{[]byte("\xb7\xd8\x00\x20\x37\x49\xda\x11\xa6\x4e\x00\x07\xe9\x5e\xad\x8d"), nil, media.WTV},
	{[]byte("#!AMR\n"), nil, media.AMR},
	{[]byte("#!AMR-WB\n"), nil, media.AMR},
	{[]byte("caff\x00\x01"), nil, media.CAF},
	{[]byte(".snd"), isAU, media.AU},
	{[]byte("riff\x2e\x91\xcf\x11\xa5\xd6\x28\xdb\x04\xc1\x00\x00"), nil, media.W64},
	{[]byte("wvpk"), isWavPack, media.WavPack},
	{[]byte("TTA1"), nil, media.TTA},
	{[]byte("MAC "), isAPE, media.APE},
	{[]byte("MP+"), isMPC7, media.MPC7},
	{[]byte("MPCKSH"), nil, media.MPC8},
	{[]byte("DSD \x1c\x00\x00\x00\x00\x00\x00\x00"), nil, media.DSF},
	{[]byte("FRM8"), isDSDIFF, media.DSDIFF},
	{[]byte("\x7f\xfe\x80\x01"), isDTS, media.DTS},
	{[]byte("\x1f\x07\x00"), isDV, media.DV},
	{[]byte("\x06\x0e\x2b\x34\x02\x05\x01\x01\x0d\x01\x02\x01\x01\x02"), nil, media.MXF},
	{[]byte(".RMF\x00\x00\x00"), nil, media.RM},
}

// riffIs checks the form type of a RIFF or IFF file.
func riffIs(form string) func([]byte) bool {
	return func(head []byte) bool { return len(head) >= 12 && string(head[8:12]) == form }
}

// isFLAC checks for the STREAMINFO block that comes first in every FLAC file.
func isFLAC(head []byte) bool {
	return len(head) >= 8 && head[4]&0x7f == 0 && head[5] == 0 && head[6] == 0 && head[7] == 34
}

// isMPEG4 checks that a visual object follows the profile.
func isMPEG4(head []byte) bool { return len(head) >= 9 && string(head[5:9]) == "\x00\x00\x01\xb5" }

// isFLV checks for a 9-byte header with only the two known flags.
func isFLV(head []byte) bool {
	return len(head) >= 9 && head[4]&^0x05 == 0 && binary.BigEndian.Uint32(head[5:]) == 9
}

// isAU checks for a header of at least 24 bytes and a known encoding.
func isAU(head []byte) bool {
	return len(head) >= 24 && binary.BigEndian.Uint32(head[4:]) >= 24 && binary.BigEndian.Uint32(head[12:]) <= 27
}

// isWavPack checks the version of a block.
func isWavPack(head []byte) bool {
	return len(head) >= 32 && head[9] == 4 && head[8] >= 2 && head[8] <= 0x10
}

// isAPE checks the version, which is the encoder's version times 1000.
func isAPE(head []byte) bool {
	version := uint16(0)
	if len(head) >= 6 {
		version = binary.LittleEndian.Uint16(head[4:])
	}
	return version >= 3800 && version <= 4200
}

// isMPC7 checks the stream version, which shares a byte with flags.
func isMPC7(head []byte) bool { return len(head) >= 28 && head[3]&0x0f == 7 }

// isDSDIFF checks for the DSD form type, since FFmpeg's IFF demuxer also reads Amiga images.
func isDSDIFF(head []byte) bool { return len(head) >= 16 && string(head[12:16]) == "DSD " }

// isDTS checks the number of blocks and the length of a frame (ETSI TS 102 114,
// section 5.3).
func isDTS(head []byte) bool {
	if len(head) < 10 {
		return false
	}
	blocks := int(head[4]&1)<<6 | int(head[5]>>2)
	length := int(head[5]&3)<<12 | int(head[6])<<4 | int(head[7]>>4)
	return blocks >= 5 && length >= 95
}

// isDV checks for the blocks that start each frame on a tape: one header, two subcode and three
// video auxiliary blocks (IEC 61834-2).
func isDV(head []byte) bool {
	const block = 80
	if len(head) < 6*block || head[3]&0x7f != 0x3f {
		return false
	}
	for i, section := range []byte{0x1f, 0x3f, 0x3f, 0x5f, 0x5f, 0x5f} {
		if head[i*block]&0xe0 != section&0xe0 {
			return false
		}
	}
	return true
}
