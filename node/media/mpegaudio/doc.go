// Package mpegaudio reads audio files that consist only of frames: MP3, AAC in ADTS, and AC-3. It also writes
// the gapless information of an MP3.
package mpegaudio
