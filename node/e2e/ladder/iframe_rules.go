package ladder

import (
	"encoding/binary"
	"fmt"
	"slices"
)

func (in *inspection) iFramePlaylists() {
	covered := map[*rendition]bool{}
	for _, entry := range in.master.all("EXT-X-I-FRAME-STREAM-INF") {
		list, err := in.readRendition(entry)
		if !in.require(err == nil, "%s: %v", entry.file, err) {
			continue
		}
		i := slices.IndexFunc(in.rungs, func(r *rendition) bool { return r.init == list.init })
		if in.require(i >= 0, "%s belongs to no rung", list.name) {
			covered[in.rungs[i]] = true
			in.iFrameAttributes(list, in.rungs[i])
			in.iFrameRanges(list, in.rungs[i])
		}
	}
	for _, r := range in.rungs {
		in.require(covered[r], "%s has no I-frame playlist", r.name)
	}
}

func (in *inspection) iFrameAttributes(list, rung *rendition) {
	in.require(len(list.all("EXT-X-I-FRAMES-ONLY")) == 1, "%s lacks EXT-X-I-FRAMES-ONLY", list.name)
	in.require(namesCodec(list.declared["CODECS"], codecString(rung.stream, rung.header)), "%s declares the codec %q", list.name, list.declared["CODECS"])
	in.require(list.declared["RESOLUTION"] == fmt.Sprintf("%dx%d", rung.Width, rung.Height), "%s declares the size %q", list.name, list.declared["RESOLUTION"])
	in.require(near(list.seconds(), rung.seconds(), rounding), "%s lasts %.3f s, but its rung %.3f", list.name, list.seconds(), rung.seconds())
	in.requireBandwidth(list, "BANDWIDTH", list.peak())
	for _, s := range list.segments {
		in.require(s.seconds <= list.target()+0.5, "%s has an entry of %.3f s, but the target %g", list.name, s.seconds, list.target())
	}
}

// iFrameRanges decodes the ranges without the bytes between them.
func (in *inspection) iFrameRanges(list, rung *rendition) {
	keys := rung.keys()
	if !in.require(len(list.segments) == len(keys), "%s has %d entries for %d IDR frames", list.name, len(list.segments), len(keys)) {
		return
	}
	data := slices.Clone(rung.header)
	for i, s := range list.segments {
		index := slices.IndexFunc(rung.segments, func(whole segment) bool { return whole.file == s.file })
		from := rung.position(max(0, index)) + s.offset
		hasKey := index >= 0 && from <= keys[i].Pos && keys[i].Pos+keys[i].Size <= from+len(s.data)
		if !in.require(hasKey, "entry %d of %s does not contain its IDR frame", i, list.name) {
			return
		}
		in.require(near(s.start, keys[i].Time-keys[0].Time, rounding), "entry %d of %s starts at %.3f s, but its frame at %.3f",
			i, list.name, s.start, keys[i].Time)
		data = append(data, padded(s.data)...)
	}

	alone, err := measure(in.t, data, "-discard", "nokey")
	if !in.require(err == nil, "the ranges of %s: %v", list.name, err) {
		return
	}
	same := slices.EqualFunc(alone.frames, keys, func(f frame, key packet) bool { return f.clock == rung.frames[slices.Index(rung.packets, key)].clock })
	in.require(same && alone.complaints == "", "the ranges of %s decode to %v, want its %d IDR frames. %s",
		list.name, alone.frames, len(keys), alone.complaints)
}

// padded fills the last box with zeros, since a range may end after the first frame of a fragment.
func padded(boxes []byte) []byte {
	end := 0
	for end+8 <= len(boxes) {
		end += min(max(8, int(binary.BigEndian.Uint32(boxes[end:]))), 1<<24) // a range that starts elsewhere has any size
	}
	return append(boxes, make([]byte, max(0, end-len(boxes)))...)
}
