package transcode

import (
	"errors"
	"net/http"

	"malla/httpapi/api"
	"malla/httpapi/cli/outcome"
)

// A step is what a conversion does after an attempt. It takes at most one step of each group, and the groups in this order.
type step int

const (
	firstAttempt step = iota

	// The mesh may have lost a file.
	restoreInput // send the source again, and keep the finished segments
	startOver

	// The other files in progress may have taken the storage.
	retryAlone
	retryAloneLater // when the nodes have removed what was deleted

	// The end.
	keepWork // for the next run of the command
	cleanUp
)

// A situation is how an attempt has ended.
type situation struct {
	job api.Job // zero if none was queued
	err error

	interrupted  bool // the command is ending
	inPlace      bool // a temporary node reads the source where it is
	reused       bool // the mesh had the input already
	served       bool // that input is in an external folder
	hasQuota     bool
	severalFiles bool // the command has other sources
}

// nextStep returns what follows the last step. It is pure.
func nextStep(last step, s situation) step {
	status := api.StatusOf(s.err)
	fullDiskHere := s.inPlace && s.job.LacksSpace()
	hopeless := s.job.Canceled || fullDiskHere || errors.Is(s.err, ErrSourceChanged)
	failed := s.job.Status == api.Failed && !hopeless // so its segments or another attempt may help
	failedHalfway := failed && s.job.SegmentsDone > 0

	if last == firstAttempt {
		worthRestoring := failedHalfway && s.reused && !s.served
		gone := status == http.StatusNotFound || errors.Is(s.err, errResultGone)
		servedRefused := s.served && s.job.ID == "" && status >= http.StatusConflict
		suspectInput := servedRefused || (failed && s.reused)
		switch {
		case worthRestoring && s.inPlace: // the node has no copy that it could have lost
		case worthRestoring:
			return restoreInput
		case gone || suspectInput:
			return startOver
		}
	}

	mayLackStorage := failed && (s.hasQuota || s.job.LacksSpace())
	crowded := s.severalFiles && (status == http.StatusInsufficientStorage || mayLackStorage)
	if last < retryAlone && crowded {
		if s.hasQuota && !s.job.LacksSpace() { // a quota is free as soon as the files are deleted
			return retryAlone
		}
		return retryAloneLater
	}

	_, unsaved := errors.AsType[*saveError](s.err)
	stopped := s.err != nil && (s.interrupted || outcome.StopsAll(s.err))
	keepsSegments := failedHalfway && !s.hasQuota
	keepsUpload := s.reused && status == http.StatusInsufficientStorage && !s.hasQuota // an earlier job may need it
	if unsaved || stopped || keepsSegments || keepsUpload {
		return keepWork
	}
	return cleanUp
}
