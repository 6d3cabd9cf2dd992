// Package filecheck tells whether a file is damaged, for malla check: on the user's machine, and on the node that has the file.
package filecheck

import (
	"context"
	"errors"
	"math"

	"malla/httpapi/api"
	"malla/node/convert/damage"
	"malla/node/ffmpeg"
)

// Check decodes the file at a plain absolute path. progress gets the share that is done, for each frame. Whatever is wrong with
// the file is in the result. An error means that nothing is known: FFmpeg or the disk has failed, or ctx has ended.
func Check(ctx context.Context, r *ffmpeg.Runner, path string, threads int, progress func(share float64)) (api.CheckResult, error) {
	var report damage.Report
	info, err := r.Probe(ctx, path)
	if err == nil {
		report, err = damage.Examine(ctx, r, ffmpeg.Params{Input: path, Info: info, Threads: threads}, progress)
	}
	if err != nil {
		return resultOfError(err)
	}

	result := api.CheckResult{Status: api.FileIntact, Unchecked: report.Unchecked}
	for _, s := range report.Spots {
		result.Status = api.FileDamaged
		result.Damage = append(result.Damage, api.DamagedPart{From: rounded(s.From), To: rounded(s.To), Missing: rounded(s.Missing)})
	}
	if report.Truncated {
		result.Status = api.FileTruncated
	}
	return result, nil
}

func rounded(seconds float64) float64 { return math.Round(100*max(0, seconds)) / 100 }

// resultOfError returns a result if the file is the cause of err.
func resultOfError(err error) (api.CheckResult, error) {
	switch told, ok := errors.AsType[*ffmpeg.Error](err); {
	case !ok || told.HitLimit():
	case told.Unknown:
		return api.CheckResult{Status: api.FileUnsupported, Reason: "The file has no video or audio that FFmpeg recognises."}, nil
	case told.Kind == ffmpeg.NotMedia || told.Kind == ffmpeg.Damaged:
		return api.CheckResult{Status: api.FileUnreadable, Reason: told.Msg}, nil
	case told.Kind == ffmpeg.Refused:
		return api.CheckResult{Status: api.FileUnsupported, Reason: told.Msg}, nil
	}
	return api.CheckResult{}, err
}
