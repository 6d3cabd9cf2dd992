package worker

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"syscall"
	"testing"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/input"
)

func TestFailureHasACode(t *testing.T) {
	for _, row := range []struct {
		err  error
		want state.FailureCode
	}{
		{syscall.ENOSPC, state.FailedDiskFull},
		{ffmpeg.ErrDiskFull, state.FailedDiskFull},
		{ffmpeg.ErrDamaged, state.FailedDamaged},
		{ffmpeg.ErrMemory, state.FailedCrashed},
		{&ffmpeg.Error{Kind: ffmpeg.Unexpected}, state.FailedOther},
		{input.ErrChanged, state.FailedInputChanged},
		{state.Errorf(state.Full, "over the limit"), state.FailedQuota},
		{blobs.ErrNotFound, state.FailedInputMissing},
		{errors.Join(errStoreOutput, blobs.ErrUnavailable), state.FailedNodeOffline},
		{errNoFFmpeg, state.FailedNodeProblem},
		{fs.ErrPermission, state.FailedNodeProblem},
		{errors.New("unknown"), state.FailedOther},
	} {
		if got := failureCode(blobs.DiskError(fmt.Errorf("convert: %w", row.err))); got != row.want {
			t.Errorf("%v: got %q, want %q", row.err, got, row.want)
		}
	}
}

func TestFailureCodeReachesTheJobFromItsLevel(t *testing.T) {
	for level, want := range map[int]state.FailureCode{state.PreserveLevel - 1: "", state.PreserveLevel: state.FailedDamaged} {
		m := newMesh(t)
		m.must(state.RegisterNode{ID: "n1", Name: "node1", Level: state.Level})
		m.must(state.RaiseLevel{To: level})
		m.convert = func(context.Context) error { return ffmpeg.ErrDamaged }

		m.run()
		m.assign("j1")
		<-m.started
		if got := m.until("j1", state.Failed).ErrorCode; got != want {
			t.Errorf("level %d: got %q, want %q", level, got, want)
		}
	}
}
