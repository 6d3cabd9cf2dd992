package library

import (
	"encoding/json"
	"errors"
	"slices"

	"malla/cluster/state"
	"malla/node/media"
)

// IsHeld reports whether an item stays in the trash until its owner restores or deletes it. That is so for a film
// that a rule replaced below [state.FilmLevel], unless its audio was certainly kept.
func IsHeld(v *state.View, x *state.Trashed) bool {
	f, replaced := v.Replacement(x)
	if x.Held || !replaced || f.Level >= state.FilmLevel || x.Media.Content.Kind != string(media.Video) {
		return x.Held
	}
	rule, _ := v.Rule(f.ReplacedBy) // without it, nothing is certain
	for s := range x.Media.Content.Streams.All() {
		if s.Type == "audio" && !wasKept(s, &x.Media.Content, rule.Preset) {
			return true
		}
	}
	return false
}

// wasKept reports whether releases of format level 9 kept an audio track without loss, if they kept all others.
func wasKept(s state.Stream, in *state.Content, p state.Preset) bool {
	var options struct {
		VideoCodec string `json:"video_codec"`
		Copy       string `json:"copy"`
	}
	timed := slices.Contains([]media.Container{media.MOV, media.Matroska, media.WebM}, media.Container(in.Container))
	switch err := json.Unmarshal(p.Options, &options); {
	case options.VideoCodec == "ffv1": // it comes with FLAC
		return true
	case err != nil, options.Copy == "never", !timed, in.Estimated, p.Format == "avi":
		return false
	case p.Format == "webm":
		return s.Codec == "opus"
	}
	return s.Codec == "aac" && s.Profile == "LC"
}

func (u User) hasHeld() bool {
	v := u.View()
	for x := range v.TrashOf(u.ID) {
		if IsHeld(v, x) {
			return true
		}
	}
	return false
}

// emptyAroundHeld implements [User.EmptyTrash] one item at a time, because [state.EmptyTrash] cannot leave any.
func (u User) emptyAroundHeld(index uint64) (gone int, err error) {
	v := u.View()
	for x := range v.TrashOf(u.ID) {
		if x.Index > index || IsHeld(v, x) {
			continue
		}
		if err := u.Purge(x.Media.ID); err == nil {
			gone++
		} else if !errors.Is(err, state.ErrNotFound) { // a cue track goes with its file
			return gone, err
		}
	}
	return gone, nil
}
