package sidecar

// A Chapter is a part of a recording with a title.
type Chapter struct {
	Start, End float64 // seconds
	Title      string
}

// Chapters returns the chapters in a WebVTT file.
func Chapters(vtt []byte) (all []Chapter) {
	for _, c := range parse(decoded(vtt, ""), 0) {
		all = append(all, Chapter{float64(c.from) / 1000, float64(c.to) / 1000, c.plainText()})
	}
	return all
}
