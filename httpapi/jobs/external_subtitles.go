package jobs

import (
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/library"
)

// externalSubtitles returns the subtitle files that a video has in the library, if the conversion takes them. One that cannot be
// added has no data, so that the job says so.
func (c call) externalSubtitles(film *state.Media, to state.Conversion) (files []state.SubtitleFile) {
	if !to.TakesExternal || c.Text == nil {
		return nil
	}
	room := int64(api.MaxSubtitleBytes)
	for _, own := range to.Subtitles {
		room -= int64(len(own.Data))
	}
	if c.View().Level() < state.FilmLevel {
		room = 0
	}
	for _, s := range library.Subtitles(c.View(), film) {
		file := state.SubtitleFile{Name: s.File.FileName()}
		if size := s.File.Content.Blob.Size; size <= room {
			if data, err := c.Text(c.R().Context(), &s.File); err == nil {
				file.Data, room = data, room-size
			}
		}
		files = append(files, file)
	}
	if library.HasVobSub(c.View(), film) {
		files = append(files, state.SubtitleFile{})
	}
	return files
}
