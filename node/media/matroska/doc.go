// Package matroska reads and edits Matroska and WebM files (RFC 9559).
//
// A file has no table of its frames. A [BlockLister] lists them while the file arrives, and [RoughIndex]
// estimates them from the cues.
package matroska
