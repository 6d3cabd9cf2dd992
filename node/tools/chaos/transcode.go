package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"malla/blobs/retry"
	"malla/node/tools/testmedia"
)

// A transcoder is a user of malla transcode. They repeat a command until it succeeds.
type transcoder struct {
	*load
	film, result string // of the unfinished command; empty if there is none
}

const transcodedSeconds = 6

// act runs the command at a random node, and sometimes kills it.
func (t *transcoder) act(ctx context.Context, r *rand.Rand, n int) {
	if !t.upgraded.Load() || t.prepare(ctx, n) != nil {
		return
	}
	patience := time.Minute
	if r.IntN(3) == 0 {
		patience = time.Duration(r.IntN(4000)) * time.Millisecond
	}
	running, kill := context.WithTimeout(ctx, patience)
	defer kill()
	if err := t.transcode(running, r.IntN(t.mesh.Len())); err != nil && ctx.Err() == nil {
		t.ledger.refuse("transcode", err)
	}
	retry.Sleep(ctx, 3*time.Second)
}

// prepare makes a new film, unless the last one is unfinished.
func (t *transcoder) prepare(ctx context.Context, n int) error {
	if t.film != "" {
		return nil
	}
	name := filepath.Join(t.dir, fmt.Sprint("transcode-", n))
	film := name + []string{".mkv", ".ts"}[n%2]
	if err := testmedia.Film(ctx, film, transcodedSeconds, n); err != nil {
		return err
	}
	t.film, t.result = film, filepath.Join(name, "result.mp4")
	return nil
}

// transcode runs the command once. However it ends, the result must be either missing or complete.
func (t *transcoder) transcode(ctx context.Context, node int) error {
	code := t.command(ctx, filepath.Join(t.dir, "transcode-config"), "transcode", t.film, t.result, "--copy", "never", "--server", t.mesh.URL(node))
	if _, err := os.Stat(t.result); err == nil || code == 0 {
		if err := t.checkResult(context.WithoutCancel(ctx)); err != nil {
			t.ledger.lie(fmt.Sprintf("malla transcode of %s: %v", t.film, err))
		}
	}
	if code != 0 {
		return fmt.Errorf("exit code %d", code)
	}
	if left, _ := os.ReadDir(filepath.Dir(t.result)); len(left) != 1 {
		t.ledger.lie(fmt.Sprint("malla transcode left these files: ", left))
	}
	t.ledger.transcodes.Add(1)
	err := errors.Join(os.Remove(t.film), os.RemoveAll(filepath.Dir(t.result)))
	t.film, t.result = "", ""
	return err
}

func (t *transcoder) checkResult(ctx context.Context) error {
	facts, err := testmedia.Probe(ctx, t.result)
	got, badResult := testmedia.Pictures(ctx, t.result)
	want, badSource := testmedia.Pictures(ctx, t.film)
	if err := errors.Join(err, badResult, badSource); err != nil {
		return err
	}
	if len(got) != len(want) {
		return fmt.Errorf("%d of %d frames", len(got), len(want))
	}
	return facts.Check("mp4", transcodedSeconds)
}

// finish completes the unfinished command, on the healthy mesh.
func (t *transcoder) finish(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if err := t.pauseMembers(ctx, false); err != nil {
		return err
	}
	if t.film != "" {
		if err := t.transcode(ctx, 0); err != nil {
			return fmt.Errorf("resume malla transcode: %w", err)
		}
	}
	return nil
}
