package transcode

import (
	"context"
	"sync"
	"time"

	"malla/blobs/retry"
	"malla/httpapi/cli/screen"
)

// showReading shows how far the node has read the input, until stop is called. A request to convert a large film waits for its index.
func (f *conversion) showReading(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	input := f.input.ID
	var asking sync.WaitGroup
	asking.Go(func() {
		for retry.Sleep(ctx, time.Second) {
			now, err := f.client.InputProgress(ctx, input)
			if err != nil { // an older node does not know
				return
			}
			f.report.update(f.filePair, func(_ *screen.Board, shown *screen.File) { shown.Read = max(shown.Read, now.Reading) })
		}
	})
	return func() {
		cancel()
		asking.Wait()
	}
}
