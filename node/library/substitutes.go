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

// predates reports whether a conversion is older than the present range of a cue track, or the present bytes of a video, which
// may have another rotation or shape. Those from below [state.FilmLevel] are not marked.
func predates(v *state.View, version, m *state.Media) bool {
	if version.Superseded != nil && m.Superseded == nil {
		return true
	}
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
	return main.Content.Kind != "video" || heightOf(version) >= min(goodHeight, heightOf(main)) && looksAlike(version, main, v.IsRuleVersion(version))
}

// looksAlike reports whether a version of a video is as smooth as a film, has stereo, and is not cropped. None of that is asked
// if the main one lacks it. A rule may change the picture, because it is there for playing, and some files overstate their rate.
func looksAlike(version, main *state.Media, byRule bool) bool {
	const (
		filmRate  = 20   // frames per second
		rateShare = 0.75 // rates are averages, which containers compute differently
		tolerance = 0.03 // of the aspect ratio
	)
	got, want := impressionOf(version), impressionOf(main)
	return got.channels >= min(2, want.channels) &&
		(byRule || got.rate >= min(filmRate, want.rate*rateShare) && math.Abs(got.aspect-want.aspect) <= tolerance*want.aspect)
}

type impression struct {
	rate, aspect float64 // frames per second; width by height, as shown
	channels     int     // of the richest track
}

func impressionOf(m *state.Media) (of impression) {
	for s := range Tracks(m) {
		if of.channels = max(of.channels, s.Channels); s.Type == "video" && of.aspect == 0 && s.Height > 0 {
			pixel := cmp.Or(s.SampleAspect, 1)
			if s.Rotation%180 != 0 {
				pixel = 1 / pixel
			}
			of.rate, of.aspect = s.FPS, pixel*float64(s.Width)/float64(s.Height)
		}
	}
	return of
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
