package library

import (
	"cmp"
	"math"
	"slices"

	"malla/cluster/state"
	"malla/node/media"
)

// BestVersion returns the version of an item that suits a player, given which of them it plays without a conversion.
// That is m if it does. Another is chosen only if it has the same recording and all that the user would get from m, or
// if m cannot be played at all.
func (u User) BestVersion(m *state.Media, fits func(*state.Media) bool) *state.Media {
	available := func(file *state.Media) bool { return u.View().CheckAvailable(file) == nil }
	if available(m) && fits(m) {
		return m
	}
	others := slices.DeleteFunc(u.Versions(m), func(other *state.Media) bool {
		return other.ID == m.ID || !available(other) || !isSameRecording(other, m) || predates(u.View(), other, m)
	})
	slices.SortStableFunc(others, func(a, b *state.Media) int { return cmp.Compare(heightOf(b), heightOf(a)) })
	for _, other := range others {
		if fits(other) && (!available(m) || u.keepsEnough(other, m)) {
			return other
		}
	}
	if !available(m) && len(others) > 0 {
		return others[0]
	}
	return m
}

// isSameRecording reports whether two items are copies or whole conversions of one. Names prove nothing: another release may be
// another edit.
func isSameRecording(a, b *state.Media) bool {
	return IsAsLong(a, b) && (cmp.Or(a.Original, a.ID) == cmp.Or(b.Original, b.ID) || a.Original == b.ID || a.Content.Blob.Ref == b.Content.Blob.Ref)
}

// predates reports whether a conversion is older than the present bytes of a video, which may have another rotation or shape.
func predates(v *state.View, version, m *state.Media) bool {
	if m.Content.Kind != "video" || version.Original != m.ID || version.From == "" {
		return false
	}
	for f := range v.RuleFilesOfVersion(version.ID) {
		return !m.Had(f.Input)
	}
	return version.CreatedAt.Before(m.CreatedAt)
}

// IsAsLong reports whether two items differ in length by no more than encoders and containers add.
func IsAsLong(a, b *state.Media) bool {
	const padding = 0.5 // seconds
	if a.Content.Estimated || b.Content.Estimated {
		return state.SameLength(a.Content.Duration, b.Content.Duration)
	}
	return math.Abs(a.Content.Duration-b.Content.Duration) <= padding
}

// goodHeight is the frame height in pixels from which a version is as good as a live conversion of a larger one.
const goodHeight = 720

// keepsEnough reports whether playing a version is no worse than converting the main one while it plays.
func (u User) keepsEnough(version, main *state.Media) bool {
	v, mode := u.View(), u.Languages().Mode
	// No MP4 has the subtitles of a disc, so a rule for discs would be of no use.
	sparesBitmaps := v.IsRuleVersion(version) && mode != AlwaysSubtitles && mode != ForeignSubtitles
	has := offers(v, version)
	for _, needed := range offers(v, main) {
		if needed.optionalBitmap && sparesBitmaps {
			continue
		}
		i := slices.IndexFunc(has, func(o offer) bool { return o.choice == needed.choice })
		if i < 0 {
			return false
		}
		has = slices.Delete(has, i, i+1)
	}
	return heightOf(version) >= min(goodHeight, heightOf(main))
}

// A choice is a track as viewers tell it from others.
type choice struct {
	kind, language, layout string
	forced                 bool
	beside                 state.MediaID
}

type offer struct {
	choice
	optionalBitmap bool // subtitles that are pictures, and neither forced nor the default
}

// offers returns the tracks in and beside an item.
func offers(v *state.View, m *state.Media) (all []offer) {
	for s := range Tracks(m) {
		traits := TraitsOf(s)
		switch {
		case s.Type == "video":
			all = append(all, offer{choice: choice{kind: s.Type, layout: traits.Stereo + traits.Projection}})
		case s.Type == "audio" && m.Content.Kind == "audio":
			all = append(all, offer{choice: choice{kind: s.Type}})
		case s.Type == "audio", s.Type == "subtitle" && (trackOf(s).IsText() || trackOf(s).IsBitmap()):
			optional := slices.Contains(media.BitmapCodecs, s.Codec) && !traits.Forced && !s.Default
			all = append(all, offer{choice{kind: s.Type, language: s.Language, forced: traits.Forced}, optional})
		}
	}
	for _, track := range AudioTracks(v, m) {
		all = append(all, offer{choice: choice{beside: track.File.ID}})
	}
	for _, track := range Subtitles(v, m) {
		all = append(all, offer{choice: choice{beside: track.File.ID}})
	}
	return all
}
