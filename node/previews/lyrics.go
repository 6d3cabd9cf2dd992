package previews

import (
	"io"
	"os"

	"malla/cluster/state"
	"malla/node/library"
	"malla/node/media"
	"malla/node/media/mediafile"
)

// lyricsOf returns the lyrics in the tags of a song, whose bytes are the concatenation of the files
// at paths. It returns nil if the tags cannot be read.
func lyricsOf(song *state.Media, paths []string) []extra {
	if song.Content.Kind != string(media.Audio) {
		return nil
	}
	all, err := mediafile.Lyrics(multiFile(paths), song.Content.Blob.Size)
	if err != nil || len(all) == 0 {
		return nil
	}
	return []extra{{library.LyricsPart, []byte(all[0])}}
}

// multiFile reads several files as one.
type multiFile []string

// ReadAt implements [io.ReaderAt].
func (paths multiFile) ReadAt(b []byte, off int64) (n int, err error) {
	for _, path := range paths {
		info, err := os.Stat(path)
		if err != nil {
			return n, err
		}
		if off >= info.Size() {
			off -= info.Size()
			continue
		}
		f, err := os.Open(path)
		if err != nil {
			return n, err
		}
		read, err := f.ReadAt(b[n:], off)
		f.Close()
		if n, off = n+read, 0; err != io.EOF {
			return n, err
		}
	}
	return n, io.EOF
}
