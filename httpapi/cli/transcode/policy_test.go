package transcode

import (
	"context"
	"errors"
	"net/http"
	"testing"

	"malla/httpapi/api"
)

func TestNextStepAfterAnAttempt(t *testing.T) {
	var (
		done     = api.Job{ID: "j", Status: api.Completed}
		failed   = api.Job{ID: "j", Status: api.Failed}
		halfway  = api.Job{ID: "j", Status: api.Failed, SegmentsDone: 3}
		canceled = api.Job{ID: "j", Status: api.Failed, SegmentsDone: 3, Canceled: true}
		full     = api.Job{ID: "j", Status: api.Failed, ErrorCode: "disk_full"}
		oldFull  = api.Job{ID: "j", Status: api.Failed, Error: "there is no free space left on the node's disk"}
		broken   = errors.New("the conversion failed")
	)
	answer := func(status int) error { return api.StatusProblem(status, "refused") }

	for _, row := range []struct {
		name string
		last step
		is   situation
		want step
	}{
		{"a saved result ends the work", firstAttempt, situation{job: done, reused: true, severalFiles: true, hasQuota: true}, cleanUp},
		{"an interrupt after saving keeps nothing", firstAttempt, situation{job: done, interrupted: true}, cleanUp},
		{"a failure of a fresh upload is final", firstAttempt, situation{job: failed, err: broken, severalFiles: true}, cleanUp},
		{"a canceled job is not repeated", firstAttempt, situation{job: canceled, err: broken, reused: true}, cleanUp},
		{"a changed source is not repeated", firstAttempt, situation{job: halfway, err: ErrSourceChanged, reused: true}, cleanUp},

		{"a reused input with segments is sent again", firstAttempt, situation{job: halfway, err: broken, reused: true}, restoreInput},
		{"but not one that is read in place", firstAttempt, situation{job: halfway, err: broken, reused: true, inPlace: true}, keepWork},
		{"a reused input without segments starts over", firstAttempt, situation{job: failed, err: broken, reused: true}, startOver},
		{"so does a served one with segments", firstAttempt, situation{job: halfway, err: broken, reused: true, served: true}, startOver},
		{"a refused served input starts over", firstAttempt, situation{err: answer(http.StatusConflict), served: true}, startOver},
		{"unless the request is wrong", firstAttempt, situation{err: answer(http.StatusBadRequest), served: true}, cleanUp},
		{"or its job was queued", firstAttempt, situation{job: done, err: answer(http.StatusConflict), served: true}, cleanUp},
		{"a lost input starts over", firstAttempt, situation{err: answer(http.StatusNotFound)}, startOver},
		{"a lost result starts over", firstAttempt, situation{job: done, err: errResultGone}, startOver},
		{"only once", startOver, situation{job: done, err: errResultGone}, cleanUp},
		{"an input is restored only once", restoreInput, situation{job: halfway, err: broken, reused: true}, keepWork},

		{"a failure under a quota is tried alone", firstAttempt, situation{job: failed, err: broken, hasQuota: true, severalFiles: true}, retryAlone},
		{"also after starting over", startOver, situation{job: failed, err: broken, hasQuota: true, severalFiles: true}, retryAlone},
		{"only once alone", retryAlone, situation{job: failed, err: broken, hasQuota: true, severalFiles: true}, cleanUp},
		{"a full disk needs time", firstAttempt, situation{job: full, err: broken, hasQuota: true, severalFiles: true}, retryAloneLater},
		{"also that of an older node", firstAttempt, situation{job: oldFull, err: broken, severalFiles: true}, retryAloneLater},
		{"also for an upload", firstAttempt, situation{err: answer(http.StatusInsufficientStorage), severalFiles: true}, retryAloneLater},
		{"only once later", retryAloneLater, situation{job: full, err: broken, severalFiles: true}, cleanUp},
		{"a single file has nothing to wait for", firstAttempt, situation{job: full, err: broken}, cleanUp},
		{"nor has a full disk of this machine", firstAttempt, situation{job: full, err: &saveError{broken}, inPlace: true, severalFiles: true}, keepWork},

		{"an unsaved result stays", firstAttempt, situation{job: done, err: &saveError{broken}}, keepWork},
		{"interrupted work stays", firstAttempt, situation{err: context.Canceled, interrupted: true}, keepWork},
		{"work stays if the login has ended", firstAttempt, situation{err: answer(http.StatusUnauthorized)}, keepWork},
		{"finished segments stay", firstAttempt, situation{job: halfway, err: broken}, keepWork},
		{"unless they count against a quota", firstAttempt, situation{job: halfway, err: broken, hasQuota: true}, cleanUp},
	} {
		if got := nextStep(row.last, row.is); got != row.want {
			t.Errorf("%s: got step %d, want %d", row.name, got, row.want)
		}
	}
}
