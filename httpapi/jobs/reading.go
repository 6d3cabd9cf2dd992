package jobs

import (
	"malla/blobs"
	"malla/httpapi/api"
)

// A ReadingProgress is a [Progress] that also knows how far this node has read an input for its index, from 0 to 1.
type ReadingProgress interface {
	IndexProgress(blobs.Blob) float64
}

// inputProgress answers while a request to convert the input waits for its index.
func (c call) inputProgress() error {
	item, err := c.input(c.Param("id"), true)
	if err != nil {
		return err
	}
	var answer api.InputProgress
	if source, ok := c.Progress.(ReadingProgress); ok {
		answer.Reading = api.Round2(100 * source.IndexProgress(item.Content.Blob))
	}
	return c.SendJSON(answer)
}
