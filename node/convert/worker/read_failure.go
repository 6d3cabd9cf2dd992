package worker

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/input"
)

// lacksBytes reports whether err means that stored data could not be read or written.
func lacksBytes(err error) bool {
	return errors.Is(err, blobs.ErrNotFound) || errors.Is(err, blobs.ErrUnavailable) || errors.Is(err, blobs.ErrCorrupt)
}

// ffmpegCodes has the failure codes of FFmpeg's errors.
var ffmpegCodes = map[ffmpeg.Kind]state.FailureCode{
	ffmpeg.DiskFull:      state.FailedDiskFull,
	ffmpeg.Damaged:       state.FailedDamaged,
	ffmpeg.Short:         state.FailedDamaged,
	ffmpeg.NotMedia:      state.FailedUnsupported,
	ffmpeg.Refused:       state.FailedUnsupported,
	ffmpeg.Unfit:         state.FailedUnsupported,
	ffmpeg.TooLarge:      state.FailedUnsupported,
	ffmpeg.BadOutput:     state.FailedBadOutput,
	ffmpeg.Mismatch:      state.FailedBadOutput,
	ffmpeg.WrongPictures: state.FailedBadOutput,
	ffmpeg.Stalled:       state.FailedStalled,
	ffmpeg.TimeLimit:     state.FailedStalled,
	ffmpeg.NoEncoder:     state.FailedNodeProblem,
	ffmpeg.NoDecoder:     state.FailedNodeProblem,
	ffmpeg.Busy:          state.FailedNodeProblem,
}

// failureCode returns the code for the error of an attempt, which has passed [blobs.DiskError].
func failureCode(err error) state.FailureCode {
	told, fromFFmpeg := errors.AsType[*ffmpeg.Error](err)
	_, lacksParts := errors.AsType[*partsError](err)
	unfitNode := errors.Is(err, errNoFFmpeg) || errors.Is(err, errTooOld) || errors.Is(err, blobs.ErrBroken)

	switch {
	case errors.Is(err, blobs.ErrFull):
		return state.FailedDiskFull
	case fromFFmpeg && told.Crash():
		return cmp.Or(ffmpegCodes[told.Kind], state.FailedCrashed)
	case fromFFmpeg:
		return cmp.Or(ffmpegCodes[told.Kind], state.FailedOther)
	case errors.Is(err, input.ErrChanged):
		return state.FailedInputChanged
	case errors.Is(err, state.ErrFull):
		return state.FailedQuota
	case lacksBytes(err) && (lacksParts || errors.Is(err, errStoreOutput)):
		return state.FailedNodeOffline
	case lacksBytes(err):
		return state.FailedInputMissing
	case unfitNode, errors.Is(err, fs.ErrPermission):
		return state.FailedNodeProblem
	}
	return state.FailedOther
}

// whyNoBytes explains such an error to users, without paths.
func (w *Worker) whyNoBytes(t *taskRun, err error) string {
	if errors.Is(err, errStoreOutput) {
		return "the result could not be stored, because too few nodes can be reached"
	}
	if _, ok := errors.AsType[*partsError](err); ok {
		return "finished segments could not be fetched from the nodes that store them"
	}
	view := w.cfg.State.View()
	if problem := view.InputProblem(&t.job); problem != "" {
		return problem
	}
	if m := view.Item(t.job.Input.Media); m != nil && view.InPlace(t.job.Input.Content.Blob.Ref) {
		if why := w.whyNotServed(t, view, view.ParentOf(m)); why != "" {
			return why
		}
	}
	if isUnreachable(err) {
		return "the nodes that store the file cannot be reached: start them"
	}
	return "the file was not found on any node"
}

// whyNotServed explains why a file of a served folder cannot be read, before a scan has found the cause. Only the node with
// the folder can look.
func (w *Worker) whyNotServed(t *taskRun, view *state.View, m *state.Media) string {
	s, ok := view.Source(m.Source)
	if !ok {
		return ""
	}
	n, _ := view.Node(s.Node)
	if s.Node == w.cfg.Node {
		if why := whyUnreadable(filepath.Join(s.Dir, filepath.FromSlash(m.In)), m.Content.Blob.Size, n.Name); why != "" {
			return why
		}
	}
	for _, a := range slices.Backward(t.task.Failures(t.job.RetriedAt)) {
		if a.Node == s.Node && a.Node != w.cfg.Node && a.Cause == state.Errored && a.Log == "" {
			return a.Reason
		}
	}
	return fmt.Sprintf("the file cannot be read from its folder on %s: check that the node runs, and that the file is there and unchanged", n.Name)
}

// whyUnreadable explains why the file at path is not the expected one, or returns "". Only a scan can tell a deleted file
// from a disconnected disk.
func whyUnreadable(path string, size int64, node string) string {
	info, err := os.Stat(path)
	if err == nil && info.Mode().IsRegular() { // opening a pipe would block
		var f *os.File
		if f, err = os.Open(path); err == nil {
			f.Close()
		}
	}
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Sprintf("the file was not found in its folder on %s: put it back, or connect its disk", node)
	case errors.Is(err, fs.ErrPermission):
		return fmt.Sprintf("malla has no permission to read the file on %s: give the user that runs malla access to it", node)
	case err == nil && info.Size() != size:
		return "the file was changed or moved after the conversion was requested: convert it again"
	}
	return ""
}
