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
		_, paired := indexOf(v, m)
		return paired
	}
	return false
}

// indexOf returns the .idx file that has the same stem as a video or a .sub file.
func indexOf(v *state.View, m *state.Media) (state.Media, bool) {
	for _, ending := range []string{vobSubIndex, ".IDX"} {
		if index, ok := v.SidecarNamed(m.Owner, m.Folder, stemOf(m.FileName())+ending); ok {
			return index, true
		}
	}
	return state.Media{}, false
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
	index, ok := indexOf(v, m)
	if !ok || len(Subtitles(v, m)) > 0 {
		return ""
	}
	for s := range m.Content.Streams.All() {
		if s.Type == "subtitle" {
			return ""
		}
	}
	return "The subtitles in " + index.FileName() + " are images (VobSub). " + vobSubAdvice
}
