package cli

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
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
func qualityText(j api.Job) string {
	ssim, score, crf := j.SSIM, j.Score, j.CRF
	if e := j.Expected; e != nil {
		ssim, score, crf = e.SSIM, e.Score, e.CRF
	}
	var words []string
	if ssim != 0 {
		words = append(words, fmt.Sprintf("SSIM %.4f", ssim))
	} else if score != 0 {
		words = append(words, fmt.Sprintf("%s %.2f", strings.ToUpper(j.Metric), score))
	}
	if len(j.Scenes) > 1 {
		byCRF := func(a, b api.Scene) int { return cmp.Compare(a.CRF, b.CRF) }
		least, most := slices.MinFunc(j.Scenes, byCRF).CRF, slices.MaxFunc(j.Scenes, byCRF).CRF
		if least != most {
			words, crf = append(words, fmt.Sprintf("CRF %.3g to %.3g in %d scenes", least, most, len(j.Scenes))), 0
		}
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
	if quality := qualityText(j); quality != "" {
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
		r.display.Println(r.env.Stdout, pair.from+": "+estimateText(*job))
	}
}
