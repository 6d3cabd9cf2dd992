// Package mediafile reads and edits media files of any format. It detects the container, and calls the
// package for it.
//
// It starts no process and opens no file; callers pass an [io.ReaderAt]. [Skim] reads the headers of audio
// files and simple videos. All other files need ffprobe, whose result [AddMissingTags] and [AddPacketTraits]
// complete. [OutlineOf] returns the byte ranges that all this needs, so that a node fetches no others.
//
// # Untrusted files
//
// Anybody may have written these files. Every number in them is checked before use, and a parser that is
// unsure gives up and leaves the file to ffprobe. In case a parser panics anyway, the caller must recover, so
// that no file can crash a node.
package mediafile
