package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"time"

	"malla/blobs"
	"malla/node/tools/sender"
	"malla/node/tools/testmedia"
)

// waysFolder receives the uploads of sendBy. Nobody moves it.
const waysFolder = "Ways"

// anyWay uploads a file in a random way, at a random node.
func (l *load) anyWay(ctx context.Context, r *rand.Rand, _ int) {
	ways := sender.Ways()
	l.sendBy(ctx, ways[r.IntN(len(ways))], r.IntN(l.mesh.Len()), r.Uint64())
}

// sendBy uploads a new file at a node. Unless that fails, the file must exist exactly once in the end.
func (l *load) sendBy(ctx context.Context, way sender.Way, node int, seed uint64) (sender.Outcome, error) {
	size := 50_000 + int(seed>>8%100_000)
	if seed%50 == 0 {
		size += blobs.ChunkSize
	}
	f := sender.File{Folder: waysFolder, Name: fmt.Sprintf("%s %016x.wav", way.Name, seed), Data: testmedia.Noise(seed, size)}
	sending, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	began := time.Now()
	outcome, err := way.Send(l.sender.At(l.mesh.URL(node)), sending, f)
	if err == nil {
		l.ledger.addUnique(file{name: f.Name, sha256: hashOf(f.Data), size: int64(len(f.Data)), waiting: outcome == sender.Waiting}, began)
	} else if ctx.Err() == nil {
		l.ledger.refuse("upload", err)
	}
	return outcome, err
}

// command implements [sender.Sender].Command.
func (l *load) command(ctx context.Context, dir string, args ...string) int {
	cmd := exec.CommandContext(ctx, l.program, args...)
	cmd.Env = append(os.Environ(), "MALLA_TOKEN="+l.token, "XDG_CONFIG_HOME="+dir)
	cmd.Run() // the code is -1 if it did not start
	return cmd.ProcessState.ExitCode()
}
