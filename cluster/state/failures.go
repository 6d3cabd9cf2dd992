package state

import (
	"errors"
	"strings"
)

// A FailureCode tells programs why an attempt or a job ended without a result. The API shows it, so a code never changes.
// Records have one from [PreserveLevel] on.
type FailureCode string

// The failure codes. docs/reference/api.md explains them.
const (
	FailedDiskFull     FailureCode = "disk_full"
	FailedQuota        FailureCode = "quota_exceeded"
	FailedInputChanged FailureCode = "input_changed"
	FailedInputMissing FailureCode = "input_missing"
	FailedNotShared    FailureCode = "not_shared"
	FailedDamaged      FailureCode = "damaged"
	FailedUnsupported  FailureCode = "unsupported"
	FailedBadOutput    FailureCode = "bad_output"
	FailedCrashed      FailureCode = "crashed"
	FailedStalled      FailureCode = "stalled"
	FailedNodeOffline  FailureCode = "node_offline"
	FailedNodeProblem  FailureCode = "node_problem"
	FailedCanceled     FailureCode = "canceled"
	FailedWithdrawn    FailureCode = "withdrawn"
	FailedOther        FailureCode = "other"
)

// OrInferred returns c. If an older node or record has no code, it returns the one that the failure's text implies, or "".
// No other code may match such texts.
func (c FailureCode) OrInferred(text string) FailureCode {
	switch {
	case c != "":
		return c
	case strings.Contains(text, "free space"):
		return FailedDiskFull
	case text == canceledByUser.reason:
		return FailedCanceled
	}
	return ""
}

// A failure says why a job has no result, for programs and for users.
type failure struct {
	code   FailureCode
	reason string
}

var (
	canceledByUser = failure{FailedCanceled, "canceled"}
	notShared      = failure{FailedNotShared, errNotShared.Msg}
)

// withdrawn describes a job that the mesh has canceled itself.
func withdrawn(reason string) failure { return failure{FailedWithdrawn, reason} }

// refusedOutput describes a job whose output the state does not accept.
func refusedOutput(err error) failure {
	if errors.Is(err, ErrFull) {
		return failure{FailedQuota, err.Error()}
	}
	return failure{FailedOther, err.Error()}
}

// causeCodes has the codes of attempts that no worker has reported. A moved attempt is no failure, and has none.
var causeCodes = map[Cause]FailureCode{Errored: FailedOther, Crashed: FailedCrashed, Lost: FailedNodeOffline, Stalled: FailedStalled}

// storableCode returns the code, or "" while some nodes would not store it.
func (t *tx) storableCode(code FailureCode) FailureCode {
	if t.view().Level() < PreserveLevel {
		return ""
	}
	return code
}
