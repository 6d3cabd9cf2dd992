package cli

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"malla/httpapi/api"
)

// checkEstimates refuses a node that does not know estimates, because it would convert the file instead.
func checkEstimates(ctx context.Context, s *session, ask api.ConvertRequest) error {
	if status := statusOf(s.CheckConversion(ctx, ask)); status == http.StatusNotFound || status == http.StatusMethodNotAllowed {
		return fmt.Errorf("%s is too old for --estimate: upgrade it", s.Answered())
	}
	return nil // the real request reports other errors
}

// qualityText returns a text such as "SSIM 0.9812 at CRF 24.5", with the parts that are known.
func qualityText(ssim, crf float64) string {
	var words []string
	if ssim != 0 {
		words = append(words, fmt.Sprintf("SSIM %.4f", ssim))
	}
	if crf != 0 {
		words = append(words, fmt.Sprintf("CRF %.3g", crf))
	}
	return strings.Join(words, " at ")
}

// estimateText describes what a finished estimate expects. It is empty for other jobs.
func estimateText(j api.Job) string {
	e := j.Expected
	if e == nil {
		return ""
	}
	text := fmt.Sprintf("about %s (%.0f%% of %s) in %s", size(e.Size), 100*float64(e.Size)/float64(max(1, j.InputSize)), size(j.InputSize),
		formatDuration(max(1, e.Seconds)))
	if quality := qualityText(e.SSIM, e.CRF); quality != "" {
		text += ", " + quality
	}
	return text
}

// estimated reports the estimate for a file of malla transcode.
func (r *transcodeReport) estimated(pair transcodePair, job *api.Job) {
	r.total.Estimated++
	r.total.InputSize += job.InputSize
	r.total.ExpectedSize += job.Expected.Size
	r.total.ExpectedSeconds = api.Round2(r.total.ExpectedSeconds + job.Expected.Seconds)
	if !r.json {
		r.erase()
		fmt.Fprintln(r.env.Stdout, sanitize(pair.from+": "+estimateText(*job)))
	}
}
