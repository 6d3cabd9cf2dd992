package previews

import (
	"context"

	"malla/node/ffmpeg"
	"malla/node/library"
	"malla/node/media/mediafile"
)

// lyricsOf returns the lyrics in the tags of a song. It returns nil if the tags cannot be read.
func lyricsOf(ctx context.Context, song ffmpeg.InputFile) []extra {
	file, err := song.Open(ctx)
	if err != nil {
		return nil
	}
	defer file.Close()
	all, err := mediafile.Lyrics(file, file.Size)
	if err != nil || len(all) == 0 {
		return nil
	}
	return []extra{{library.LyricsPart, []byte(all[0])}}
}
