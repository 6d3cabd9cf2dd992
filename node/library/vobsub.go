package library

import (
	"cmp"
	"path"
	"strings"

	"malla/cluster/state"
)

// DVD subtitles are images in a pair of files: Film.idx has the times, and Film.sub the images.
const (
	vobSubIndex  = ".idx"
	vobSubAdvice = "malla shows such subtitles only if they are embedded in the video: combine both in an MKV file, or use text subtitles (.srt)."
)

// isVobSub reports whether a file belongs to a VobSub pair. Other .sub files are text.
func isVobSub(v *state.View, m *state.Media) bool {
	switch name := m.FileName(); strings.ToLower(path.Ext(name)) {
	case vobSubIndex:
		return true
	case ".sub":
		return indexOf(v, m) != nil
	}
	return false
}

// indexOf returns the .idx file that has the same stem as a video or a .sub file, or nil.
func indexOf(v *state.View, m *state.Media) *state.Media {
	name := state.Caseless(stemOf(m.FileName())) + vobSubIndex
	for index := range v.SidecarsLike(m.Owner, m.Folder, name) {
		if state.Caseless(index.FileName()) == name {
			return index
		}
	}
	return nil
}

// HasVobSub reports whether a video has such subtitles beside it.
func HasVobSub(v *state.View, film *state.Media) bool {
	return film.Folder != "" && indexOf(v, film) != nil
}

// ProblemOf returns a message for users about what is wrong with a file, or "": a cue sheet that
// yields no songs, an age rating that cannot be read, or subtitles that cannot be shown. For a video, it only mentions such subtitles
// if there are no others.
func ProblemOf(v *state.View, m *state.Media) string {
	switch {
	case m.Problem != "" || m.AgeProblem() != "" || m.Folder == "":
		return cmp.Or(m.Problem, m.AgeProblem())
	case m.Content.Kind == state.Sidecar && isVobSub(v, m):
		return "These subtitles are images (VobSub). " + vobSubAdvice
	case m.Content.Kind != "video":
		return ""
	}
	index := indexOf(v, m)
	if index == nil || len(Subtitles(v, m)) > 0 {
		return ""
	}
	for s := range m.Content.Streams.All() {
		if s.Type == "subtitle" {
			return ""
		}
	}
	return "The subtitles in " + index.FileName() + " are images (VobSub). " + vobSubAdvice
}
