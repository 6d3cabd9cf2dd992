package check

import (
	"context"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"

	"malla/cluster/cgroup"
	"malla/httpapi/api"
	"malla/httpapi/cli/local"
	"malla/node/filecheck"
)

// A file is one that has to be decoded.
type file struct {
	path string
	size int64

	// These belong to the queue.
	ended bool
	node  *place // that serves it; nil if none does, or if it has failed there
}

// An outcome is the end of one attempt to check a file.
type outcome struct {
	result     api.CheckResult
	err        error        // why nothing is known
	version    local.Digest // of the file
	node       string       // that has decoded it; empty: this machine
	remembered bool
}

// A decodeFunc checks a version of a file, and reports the share that is done.
type decodeFunc func(ctx context.Context, f *file, version local.Digest, progress func(share float64)) (api.CheckResult, error)

// A place is a machine that decodes files.
type place struct {
	node    string // empty: this machine
	lanes   int    // small files that it takes at once; a large one takes half of them
	uploads bool   // files are sent to it
	decode  decodeFunc

	// These belong to the queue.
	waiting  []*file
	busy     int           // lanes
	bytes    int64         // of the files that it has finished
	took     time.Duration // for those
	failures int           // in a row
}

// largeFile is the size in bytes from which a file keeps many processors busy. More than two such files at once would only
// make a disk seek.
const largeFile = 32 << 20

func (p *place) lanesFor(f *file) int {
	if f.size < largeFile {
		return 1
	}
	return max(1, p.lanes/2)
}

var errChanged = errors.New("it changed during the check")

// check decodes a file. The outcome has a result only if the file has been the same all the time.
func (p *place) check(ctx context.Context, f *file, progress func(share float64)) outcome {
	o := outcome{node: p.node}
	o.version, _ = local.Stat(f.path)
	o.result, o.err = p.decode(ctx, f, o.version, progress)

	if _, err := os.Stat(f.path); err != nil {
		o.err = err
	} else if now, _ := local.Stat(f.path); now != o.version {
		o.err = errChanged
	}
	o.err = local.WithoutPath(o.err)
	return o
}

func thisMachine(here *filecheck.Local) *place {
	processors := cgroup.Processors()
	return &place{lanes: max(2, processors), decode: func(ctx context.Context, f *file, _ local.Digest, progress func(float64)) (api.CheckResult, error) {
		threads := processors
		if f.size < largeFile {
			threads = min(2, processors)
		}
		return here.Check(ctx, f.path, threads, progress)
	}}
}

// byUpload returns the place that sends files to the mesh, as temporary files.
func byUpload(client *api.Client) *place {
	p := &place{node: "the mesh", lanes: 2, uploads: true}
	p.decode = func(ctx context.Context, f *file, version local.Digest, progress func(float64)) (api.CheckResult, error) {
		body, err := os.Open(f.path)
		if err != nil {
			return api.CheckResult{}, err
		}
		defer body.Close()

		up := api.File{Name: filepath.Base(f.path), Body: body, Size: version.Size, Temporary: true}
		up.Progress = func(sent int64) { progress(float64(sent) / float64(up.Size) / 2) }
		sent, err := client.UploadFile(ctx, up)
		if err != nil {
			return api.CheckResult{}, err
		}
		defer func() {
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
			defer cancel()
			_ = client.DeleteTempFile(ctx, sent.ID) // otherwise it expires
		}()

		return api.Persist(ctx, func() (api.CheckResult, error) {
			return client.CheckFile(ctx, api.CheckRequest{InputFile: sent.ID}, func(share float64) { progress((1 + share) / 2) })
		})
	}
	return p
}

// addNodes gives the queue the nodes that seem to serve some of the files. A node confirms that by the file's times.
func addNodes(ctx context.Context, client *api.Client, files []*file, q *queue) error {
	type key struct {
		name string
		size int64
	}
	served := map[key]api.ServedFile{}
	for some := range slices.Chunk(files, api.MaxInputSizes) {
		var sizes []int64
		for _, f := range some {
			sizes = append(sizes, f.size)
		}
		found, err := client.FindServedFiles(ctx, sizes)
		if api.StatusOf(err) == http.StatusForbidden { // the account may not convert
			return nil
		} else if err != nil {
			return err
		}
		for _, s := range found {
			served[key{s.Name, s.Size}] = s
		}
	}

	twinOf := func(f *file) api.ServedFile { return served[key{filepath.Base(f.path), f.size}] }
	decode := func(ctx context.Context, f *file, version local.Digest, progress func(float64)) (api.CheckResult, error) {
		ask := api.CheckRequest{InputFile: twinOf(f).ID, Modified: time.Unix(0, version.Written), Changed: time.Unix(0, version.Changed)}
		return client.CheckFile(ctx, ask, progress)
	}
	nodes := map[string]*place{}
	for _, f := range files {
		if node := twinOf(f).Node; node != "" {
			if nodes[node] == nil {
				nodes[node] = &place{node: node, lanes: api.ChecksPerNode, decode: decode}
			}
			nodes[node].waiting = append(nodes[node].waiting, f)
		}
	}
	for _, node := range nodes {
		q.add(node)
	}
	return nil
}
