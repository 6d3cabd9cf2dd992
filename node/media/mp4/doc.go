// Package mp4 reads and edits MP4, M4A and QuickTime files (ISO/IEC 14496-12).
//
// box.go parses all boxes. Tags are read up to the first damaged box, to get what there is. Code that must
// agree with FFmpeg gives up on a damaged or repeated box instead. Files that malla wrote have their index
// loaded at once.
package mp4
