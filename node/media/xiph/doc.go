// Package xiph reads FLAC files and Ogg files with Vorbis or Opus, and rewrites the Vorbis comments that hold
// their tags.
package xiph
