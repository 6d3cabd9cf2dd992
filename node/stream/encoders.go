package stream

import (
	"slices"
	"strings"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/stream/transcode"
)

// openH264Mark ends the internal name of a video track that OpenH264 encodes. Its clips do not fit the
// init segment of libx264, so they are made and cached under other names.
const openH264Mark = "o"

// lacksCodec is the kind of error of a node whose FFmpeg lacks an encoder or decoder. It is not final.
const lacksCodec = state.Conflict

func (p part) isEncodedVideo() bool { return strings.HasPrefix(p.track, "v") }
func (p part) usesOpenH264() bool {
	return p.isEncodedVideo() && strings.HasSuffix(p.track, openH264Mark)
}

// Variant names the encoder of video clips. It is empty for libx264, which is used if any node has
// it. Clients must not mix cached parts of different variants.
func (s *Streams) Variant() string {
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

// makersOf returns the nodes that have the encoder for a part. If none has, it returns all, so that
// they say what is missing.
func (s *Streams) makersOf(name string) []blobs.Holder {
	all := s.cfg.Makers()
	p, _ := parse(name)
	if s.cfg.Encoders == nil || !p.isEncodedVideo() {
		return all
	}
	encoders, view := s.cfg.Encoders(), transcode.View{OpenH264: p.usesOpenH264()}
	if able := slices.DeleteFunc(slices.Clone(all), func(h blobs.Holder) bool { return !view.EncodesWith(encoders[h.ID]) }); len(able) > 0 {
		return able
	}
	return all
}
