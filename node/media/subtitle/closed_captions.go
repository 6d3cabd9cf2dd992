package subtitle

import (
	"bytes"
	"cmp"
	"slices"
	"time"
)

// captionSignatures lists what precedes closed captions in video packets.
var captionSignatures = []string{
	"\xb5\x00\x31GA94\x03",     // ATSC A/72, in H.264 and H.265
	"\x00\x00\x01\xb2GA94\x03", // ATSC A/53, in MPEG-2
	dvdCaptions,
}

const dvdCaptions = "\x00\x00\x01\xb2CC\x01\xf8"

// HasCaptions reports whether video packets carry closed captions.
func HasCaptions(packets []byte) bool {
	return slices.ContainsFunc(captionSignatures, func(s string) bool { return bytes.Contains(packets, []byte(s)) })
}

// A CaptionReader collects closed captions from a transport stream that is written to it. The
// stream must have only one track: video, with one frame in each PES packet.
type CaptionReader struct {
	rest  []byte // an incomplete transport packet
	frame []byte // the current PES packet
	pairs []captionPair
}

// A captionPair is the two bytes of CEA-608 that a field of the video carries.
type captionPair struct {
	at    time.Duration
	field byte // 0 or 1
	data  [2]byte
}

// Write implements [io.Writer]. It never fails.
func (r *CaptionReader) Write(b []byte) (int, error) {
	const size, videoID, longestFrame = 188, 0x100, 4 << 20
	r.rest = append(r.rest, b...)
	all := r.rest
	for ; len(all) >= size; all = all[size:] {
		if int(all[1]&0x1f)<<8|int(all[2]) != videoID {
			continue
		}
		if all[1]&0x40 != 0 {
			r.endFrame()
		}
		from := 4
		if all[3]&0x20 != 0 { // an adaptation field
			from = min(5+int(all[4]), size)
		}
		if len(r.frame) < longestFrame {
			r.frame = append(r.frame, all[from:size]...)
		}
	}
	r.rest = append(r.rest[:0], all...)
	return len(b), nil
}

// endFrame takes the caption data from the current frame (ATSC A/53 part 4, section 6.2.3).
func (r *CaptionReader) endFrame() {
	b := r.frame
	r.frame = b[:0]
	if len(b) < 14 || b[7]&0x80 == 0 {
		return
	}
	ticks := int64(int8(b[9]<<4)>>5)<<30 | int64(b[10])<<22 | int64(b[11]>>1)<<15 | int64(b[12])<<7 | int64(b[13]>>1) // 33 bits with a sign
	at := time.Duration(ticks/90) * time.Millisecond
	for _, signature := range captionSignatures {
		for _, data := range bytes.SplitN(b, []byte(signature), 4)[1:] {
			if len(data) < 2 {
				continue
			}
			if signature == dvdCaptions {
				r.addDVD(at, data)
				continue
			}
			for n, data := data[0]&0x1f, data[2:]; n > 0 && len(data) >= 3; n, data = n-1, data[3:] {
				if data[0]&6 == 4 { // valid, and not CEA-708
					r.add(at, data[0]&1, data[1:])
				}
			}
		}
	}
}

// addDVD adds the pairs for all fields of a group of pictures, which a DVD stores at its start.
func (r *CaptionReader) addDVD(at time.Duration, data []byte) {
	const frame = 33 * time.Millisecond
	first := 1 - int(data[0]>>7)
	for i, data := 0, data[1:]; len(data) >= 3 && data[0] >= 0xfe; i, data = i+1, data[3:] {
		r.add(at+time.Duration(i/2)*frame, byte((first+i)%2), data[1:])
	}
}

func (r *CaptionReader) add(at time.Duration, field byte, b []byte) {
	const most, noParity = 2 << 20, 0x7f // ten hours without a pause
	if data := [2]byte{b[0] & noParity, b[1] & noParity}; data != [2]byte{} && len(r.pairs) < most {
		r.pairs = append(r.pairs, captionPair{max(at, 0), field, data})
	}
}

// Channels returns the captions of those of the channels CC1 to CC4 that have any.
func (r *CaptionReader) Channels() (channels [][]Cue) {
	r.endFrame()
	slices.SortStableFunc(r.pairs, func(a, b captionPair) int { return cmp.Compare(a.at, b.at) }) // frames are stored out of order
	for n := range byte(4) {
		if all := decodeCaptions(r.pairs, n/2, n%2); len(all) > 0 {
			channels = append(channels, all)
		}
	}
	return channels
}
