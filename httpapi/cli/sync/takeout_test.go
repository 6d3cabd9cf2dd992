package sync

import (
	"testing"

	"malla/httpapi/api"
)

func TestPutLearnsWhichConversionsAreOutdated(t *testing.T) {
	files := []api.PlacedFile{{ID: "new", Path: "a.avi"}, {ID: "mp4", Path: "a.mp4", OriginalID: "old", SupersededBy: "new"}}
	if originals, superseded := originalsOf(files, nil); originals["a.mp4"] != "a.avi" || !superseded["a.mp4"] {
		t.Errorf("got %v and %v", originals, superseded)
	}
}
