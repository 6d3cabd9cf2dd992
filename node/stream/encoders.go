package stream

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/stream/transcode"
)

// A variant ends the internal name of a video track that libx264 does not encode. Its clips do not fit the init segment of
// libx264, so they are made and cached under other names.
const (
	openH264Mark = "o"
	cardMark     = "c" // followed by an [ffmpeg.CardGroup] in hex
)

var (
	variantOfTrack = regexp.MustCompile(`^(v\d+(?:s\d+)?)(o|c[0-9a-f]+)$`)
	cardVariant    = regexp.MustCompile(`^` + cardPattern + `$`)
)

const cardPattern = cardMark + `[1-9a-f][0-9a-f]{1,2}`

// lacksCodec is the kind of error of a node whose FFmpeg lacks an encoder or decoder. It is not final.
const lacksCodec = state.Conflict

func (p part) isEncodedVideo() bool { return strings.HasPrefix(p.track, "v") }

// splitVariant returns the public name of a track, and its variant.
func splitVariant(track string) (public, variant string) {
	if found := variantOfTrack.FindStringSubmatch(track); found != nil {
		return found[1], found[2]
	}
	return track, ""
}

// cardOf returns the group of cards that a variant names, or 0.
func cardOf(variant string) ffmpeg.CardGroup {
	group, _ := strconv.ParseUint(strings.TrimPrefix(variant, cardMark), 16, 16) // other variants are no numbers
	return ffmpeg.CardGroup(group)
}

// Variant names the encoder of the video clips for a new viewer. That is the graphics card that most nodes have, or else
// software. Clients must not mix cached parts of different variants.
func (s *Streams) Variant() string {
	counts, best := map[ffmpeg.CardGroup]int{}, ffmpeg.CardGroup(0)
	for _, group := range s.cards() {
		counts[group]++
	}
	for _, group := range slices.Sorted(maps.Keys(counts)) {
		if counts[group] > counts[best] {
			best = group
		}
	}
	if best != 0 {
		return cardMark + strconv.FormatUint(uint64(best), 16)
	}
	return s.softwareVariant()
}

// Continue returns the variant for a viewer who has begun with one. That stays, also if cards come or go.
func (s *Streams) Continue(variant string) string {
	if cardVariant.MatchString(variant) && s.cfg.State.View().Level() >= state.PreserveLevel {
		return variant
	}
	return s.softwareVariant()
}

// cards returns the nodes that make clips on a card, with its group.
func (s *Streams) cards() map[string]ffmpeg.CardGroup {
	if s.cfg.Cards == nil {
		return nil
	}
	return s.cfg.Cards()
}

// softwareVariant is empty for libx264, which is used if any node has it.
func (s *Streams) softwareVariant() string {
	if s.cfg.Encoders == nil {
		return ""
	}
	variant := ""
	for _, has := range s.cfg.Encoders() {
		if (transcode.View{}).EncodesWith(has) {
			return ""
		}
		if (transcode.View{OpenH264: true}).EncodesWith(has) {
			variant = openH264Mark
		}
	}
	return variant
}

// makersOf returns the nodes near an item that have the encoder for a part. If none has, it returns all, so that
// they say what is missing.
func (s *Streams) makersOf(item state.Media, name string) []blobs.Holder {
	p, _ := parse(name)
	_, variant := splitVariant(p.track)
	view, makers := transcode.View{OpenH264: variant == openH264Mark, Card: cardOf(variant)}, s.cfg.Makers()
	if s.cfg.Encoders != nil && p.isEncodedVideo() {
		encoders := s.cfg.Encoders()
		makers = preferring(makers, func(h blobs.Holder) bool { return view.EncodesWith(encoders[h.ID]) })
	}
	if s.cfg.Nearest != nil {
		makers = s.cfg.Nearest(item, makers)
	}
	if view.Card == 0 {
		return makers
	}
	cards := s.cards()
	return preferring(makers, func(h blobs.Holder) bool { return cards[h.ID] == view.Card })
}

// preferring returns the nodes that are good, or all if none is.
func preferring(nodes []blobs.Holder, good func(blobs.Holder) bool) []blobs.Holder {
	if !slices.ContainsFunc(nodes, good) {
		return nodes
	}
	return slices.DeleteFunc(slices.Clone(nodes), func(h blobs.Holder) bool { return !good(h) })
}
