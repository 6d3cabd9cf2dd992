package ffmpeg

import (
	"context"
	"fmt"
	"io"
	"os"
	"sync/atomic"
)

// runStreamed runs a child that reads its input from stream, and closes that. If the stream fails before the child has
// ended, that is the error: the child would take it for the end of the file.
func runStreamed(ctx context.Context, stream io.ReadCloser, c child) (outcome, error) {
	from, to, err := os.Pipe()
	if err != nil {
		return outcome{}, fmt.Errorf("%w %s: %w", errStart, c.path, err)
	}
	feeding, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	var fed atomic.Int64
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		defer to.Close()
		for buffer := make([]byte, 64<<10); ; {
			n, err := stream.Read(buffer)
			if err != nil && err != io.EOF {
				fail(fmt.Errorf("read the input: %w", err))
			}
			if _, refused := to.Write(buffer[:n]); err != nil || refused != nil {
				return
			}
			fed.Add(int64(n))
		}
	}()
	c.stdin = from
	if alive := c.alive; alive != nil {
		c.alive = func() int64 { return alive() + fed.Load() }
	}
	res, err := runChild(feeding, c)
	if failed := context.Cause(feeding); failed != nil {
		err = failed
	}
	from.Close() // the child may not need the rest
	stream.Close()
	<-ended
	return res, err
}
