package media

// Gapless says which of a song's decoded samples are music. MP3 and AAC encoders add silence at both
// ends. The zero value means that the file does not say.
type Gapless struct {
	Rate    int64 // samples per second of the counts below
	Delay   int64 // before the music
	Samples int64 // of music
	Total   int64 // in all packets
	Skipped int64 // the part of Delay that FFmpeg skips by itself
}

// Seconds converts a count of samples.
func (g Gapless) Seconds(samples int64) float64 { return float64(samples) / float64(max(g.Rate, 1)) }
