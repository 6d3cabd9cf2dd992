package dynamichdr

import (
	"bytes"
	"encoding/binary"
	"slices"
)

// Types of OBUs (AV1, section 6.2.2), and of metadata.
const (
	frameHeaderOBU = 3
	metadataOBU    = 5
	frameOBU       = 6

	t35Metadata = 4
	hasSize     = 0b10
)

// dolbyPrefix begins a T.35 message with an RPU.
var dolbyPrefix = []byte("\xb5\x00\x3b\x00\x00\x08\x00")

// The fixed fields of the EMDF container (ETSI TS 102 366, annex H) before and after an RPU.
const (
	emdfStart, emdfStartBits = 0x1be6841, 27
	emdfEnd, emdfEndBits     = 0x400, 17
)

type obu struct {
	kind           byte
	whole, content []byte
}

// splitOBUs splits a sample. ok is false if something follows the OBUs.
func splitOBUs(sample []byte) (all []obu, ok bool) {
	for len(sample) > 0 {
		head := 1 + int(sample[0]>>2&1)
		if head > len(sample) {
			return all, false
		}
		size, n := uint64(len(sample)-head), 0
		if sample[0]&hasSize != 0 {
			if size, n = binary.Uvarint(sample[head:]); n <= 0 || size > uint64(len(sample)-head-n) {
				return all, false
			}
		}
		end := head + n + int(size)
		all, sample = append(all, obu{sample[0] >> 3 & 0xf, sample[:end], sample[head+n : end]}), sample[end:]
	}
	return all, true
}

// message returns the T.35 message of an OBU if it has a prefix, or nil.
func (o obu) message(prefix []byte) []byte {
	if o.kind != metadataOBU || len(o.content) == 0 || o.content[0] != t35Metadata || !bytes.HasPrefix(o.content[1:], prefix) {
		return nil
	}
	return bytes.TrimSuffix(bytes.TrimRight(o.content[1:], "\x00"), []byte{unitEnd})
}

// dataOfOBUs returns the data of a frame as it is stored.
func dataOfOBUs(sample []byte) (d Data) {
	all, _ := splitOBUs(sample)
	for _, o := range all {
		if o.message(dolbyPrefix) != nil {
			d.Dolby = unwrapRPU(o.content[1+len(dolbyPrefix):])
		} else if message := o.message(plusPrefix); message != nil {
			d.Plus = message
		}
	}
	return d
}

// withMetadata replaces the messages with a prefix. They belong before the frame that is shown, which is the last of a sample.
func withMetadata(sample, prefix, message []byte) ([]byte, error) {
	all, ok := splitOBUs(sample)
	if !ok {
		return nil, ErrSample
	}
	all = slices.DeleteFunc(all, func(o obu) bool { return o.message(prefix) != nil })
	shown := -1
	for i, o := range all {
		if o.kind == frameOBU || o.kind == frameHeaderOBU {
			shown = i
		}
	}

	out := make([]byte, 0, len(sample)+len(message)+8)
	for i, o := range all {
		if i == shown && message != nil {
			out = binary.AppendUvarint(append(out, metadataOBU<<3|hasSize), uint64(len(message)+2))
			out = append(append(append(out, t35Metadata), message...), unitEnd)
		}
		out = append(out, o.whole...)
	}
	return out, nil
}

// wrapRPU returns the message for an RPU, or nil without one.
func wrapRPU(rpu []byte) []byte {
	if rpu == nil {
		return nil
	}
	b := bitsOf(dolbyPrefix).with(emdfStartBits, emdfStart)
	if high := len(rpu) >> 8; high > 0 {
		b = b.with(8, high-1).withFlag(true)
	}
	b = append(b.with(8, len(rpu)).withFlag(false), bitsOf(rpu)...)
	return b.with(emdfEndBits, emdfEnd).aligned(1).bytes()
}

// unwrapRPU returns the RPU in an EMDF container. It is empty if that is damaged.
func unwrapRPU(container []byte) []byte {
	c := newCutter(container[:min(len(container), 2*maxRPU)])
	c.need(c.Take(emdfStartBits) == emdfStart)
	size := c.Take(8)
	if c.Take(1) == 1 {
		size = (size+1)<<8 + c.Take(8)
		c.need(c.Take(1) == 0)
	}
	if c.bad || c.left() < 8*size {
		return []byte{}
	}
	return c.next(8 * size).bytes()
}
