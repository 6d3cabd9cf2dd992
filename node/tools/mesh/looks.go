package mesh

import (
	"context"
	"fmt"
	"time"

	"malla/blobs/retry"
	"malla/httpapi"
)

// Looked waits until has is true for the items that match q. The mesh generates posters and
// waveforms after an upload, when it is idle.
func Looked(ctx context.Context, c *httpapi.Client, q httpapi.MediaQuery, has func(httpapi.Media) bool) error {
	for {
		list, err := c.Media(ctx, q)
		if err != nil {
			return err
		}
		without := 0
		for _, m := range list.Items {
			if !has(m) {
				without++
			}
		}
		if without == 0 {
			return nil
		}
		if !retry.Sleep(ctx, 3*time.Second) { // a node with a backlog hurries only while nobody uses it
			return fmt.Errorf("%d items have no picture or waveform yet: %w", without, ctx.Err())
		}
	}
}
