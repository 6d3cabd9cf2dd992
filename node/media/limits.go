package media

// Limits of the values that a file may declare.
const (
	MaxStreams    = 64
	MaxPixels     = 36_000_000
	MaxSampleRate = 384_000
	maxDSDRate    = 2_822_400 // bytes per second of DSD512
	MaxTagBytes   = 1 << 10
	MaxTitleBytes = 200 // of a track

	// MaxBitRate is the highest bitrate that a stream may declare, in bits/s. Vorbis writes small
	// negative numbers for "unknown", which ffprobe reads as huge ones.
	MaxBitRate = 4_000_000_000
)

// MaxTicks bounds timestamps, so that arithmetic on them cannot overflow.
const MaxTicks = 1 << 60

const (
	FrontCover = "Cover (front)" // ffmpeg's stream comment for a front cover
	MaxCover   = 16 << 20        // bytes
)
