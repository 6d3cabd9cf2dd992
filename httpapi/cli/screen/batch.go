package screen

import (
	"cmp"
	"fmt"
	"time"
)

func (b *Board) batchHead(now time.Time, width int) []string {
	percent := min(99, 100*b.convertedBytes()/float64(max(1, b.Batch.Bytes)))
	return []string{headline(b.batchCount(), percent, b.batchTimeLeft(now), width), cmp.Or(b.batchForecast(now), size(b.Batch.Bytes))}
}

func (b *Board) batchCount() string {
	text := fmt.Sprintf("%d of %s", b.Batch.Ended, Count(b.Batch.Files, "file"))
	if b.Batch.Failed > 0 {
		text += fmt.Sprintf(", %d failed", b.Batch.Failed)
	}
	if b.Batch.Incomplete > 0 {
		text += fmt.Sprintf(", %d incomplete", b.Batch.Incomplete)
	}
	return text
}

// convertedBytes returns how much of the sources is converted.
func (b *Board) convertedBytes() float64 {
	bytes := float64(b.Batch.InputSize)
	for _, f := range b.files {
		bytes += f.job.Progress / 100 * float64(f.size)
	}
	return bytes
}

// batchTimeLeft assumes that the rest goes as fast as all so far, with its transfers.
func (b *Board) batchTimeLeft(now time.Time) string {
	converted := b.convertedBytes()
	if converted <= 0.02*float64(b.Batch.Bytes) { // too early to tell
		return ""
	}
	seconds := now.Sub(b.Batch.Began).Seconds() * (float64(b.Batch.Bytes) - converted) / converted
	for _, f := range b.files {
		own, _ := b.secondsLeft(f)
		seconds = max(seconds, own)
	}
	return Clock(seconds) + " left"
}

// batchForecast assumes that the other files shrink like those that have a result or an expected size.
func (b *Board) batchForecast(now time.Time) string {
	fps, in, out := 0.0, b.Batch.InputSize, b.Batch.OutputSize
	for _, f := range b.files {
		if !f.isStale(now) {
			fps += f.job.FPS
		}
		if result := cmp.Or(f.job.OutputSize, f.job.ExpectedSize); result > 0 {
			in, out = in+f.size, out+result
		}
	}
	if in == 0 || out == 0 {
		return frameRate(fps)
	}
	saved := ""
	if b.Batch.Replaces {
		saved = size(max(0, b.Batch.InputSize-b.Batch.OutputSize)) + " saved"
	}
	return list(frameRate(fps), saved, size(b.Batch.Bytes)+" to about "+size(int64(float64(b.Batch.Bytes)*float64(out)/float64(in))))
}
