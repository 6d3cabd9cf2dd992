package ffmpeg

import (
	"fmt"
	"hash/crc32"
	"slices"
)

// CardGroups says which nodes can share a film or a stream on their cards, and how many segments each encodes at once. It is
// gossiped, so its layout must not change. Each vendor has groupBits: a hash of its codec headers, its slots, and whether it makes clips.
type CardGroups uint64

const (
	hashBits, slotBits = 7, 4
	groupBits          = hashBits + slotBits + 1
	playsBit           = 1 << (groupBits - 1)
)

// A CardGroup stands for the cards of a vendor that write the same codec headers. It is 0 for none, and has at most three hex digits.
type CardGroup uint16

// vendor needs a group that some machine has.
func (g CardGroup) vendor() *vendor { return vendors[g>>hashBits-1] }

// Groups returns those of this machine. Its first card of each vendor counts, with all that are like it.
func (hw *Hardware) Groups() (groups CardGroups) {
	plays := false
	for i, v := range vendors {
		hash, slots, field := uint32(0), 0, CardGroups(0)
		for _, a := range hw.abilities() {
			own := a.hashOf(v)
			if own == 0 || (hash != 0 && own != hash) {
				continue
			}
			hash, slots = own, slots+hw.slots.each
			if a.Playback.vendor == v && !plays {
				plays, field = true, playsBit
			}
		}
		groups |= (field | CardGroups(min(slots, 1<<slotBits-1))<<hashBits | CardGroups(hash)) << (i * groupBits)
	}
	return groups
}

// hashOf returns a hash of the headers that a card writes with the encoders of a vendor, or 0 if it uses none. The first two codecs
// stand for all, so that a card with AV1 can share a film in HEVC with an older one. Clips would flicker if only some cards tone-mapped
// them in their own way.
func (a Abilities) hashOf(v *vendor) uint32 {
	headers := fmt.Append(nil, a.ToneMaps == Similar)
	uses := false
	for _, h := range a.Encoders {
		uses = uses || h.vendor == v
		if h.vendor == v && !h.TenBit && (h.Codec == "h264" || h.Codec == "hevc") {
			headers = fmt.Append(headers, h.Name, h.Header)
		}
	}
	if !uses {
		return 0
	}
	return 1 + crc32.ChecksumIEEE(headers)%(1<<hashBits-1)
}

func (g CardGroups) field(vendor int) (group CardGroup, slots int, plays bool) {
	field := g >> (vendor * groupBits)
	return CardGroup(vendor+1)<<hashBits | CardGroup(field&(1<<hashBits-1)), int(field >> hashBits & (1<<slotBits - 1)), field&playsBit != 0
}

// For returns the group and the slots of a node for tasks with these [EncoderBits]. Both are 0 unless those name the encoder of a vendor.
func (g CardGroups) For(needs uint64) (group CardGroup, slots int) {
	i := slices.IndexFunc(vendorBits(), func(bits uint64) bool { return needs&bits != 0 })
	if i < 0 {
		return 0, 0
	}
	group, slots, _ = g.field(i)
	return group, max(1, slots) // the encoders and the groups of a node travel apart
}

// Playback returns the group whose clips a node makes, or 0.
func (g CardGroups) Playback() CardGroup {
	for i := range vendors {
		if group, _, plays := g.field(i); plays {
			return group
		}
	}
	return 0
}
