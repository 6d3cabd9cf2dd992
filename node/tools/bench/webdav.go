package main

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"malla/blobs/retry"
	"malla/httpapi"
	"malla/node/tools/mesh"
)

const (
	davFiles = 1000
	davLimit = 1.0 // times what rclone takes
)

// A davServer is a folder to which programs write by WebDAV.
type davServer struct{ url, user, password string }

// do sends a request, and reads the answer to its end.
func (d davServer) do(ctx context.Context, method, name, body string) error {
	login := "Basic " + base64.StdEncoding.EncodeToString([]byte(d.user+":"+d.password))
	return request{method, d.url + name, body, http.Header{"Authorization": {login}, "Depth": {"1"}}}.copyTo(ctx, io.Discard)
}

// measure writes a folder of small files, and lists it so often. It returns the time of the
// writes, and the median of the lists, in seconds.
func (d davServer) measure(ctx context.Context, runs int) (writes, list float64, err error) {
	if err := d.do(ctx, "MKCOL", "many", ""); err != nil {
		return 0, 0, err
	}
	took, err := timed(func() error {
		for n := range davFiles {
			if err := d.do(ctx, http.MethodPut, fmt.Sprintf("many/%04d.txt", n), fmt.Sprint("file ", n)); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return 0, 0, err
	}
	var all []float64
	for range 10 * runs {
		took, err := timed(func() error { return d.do(ctx, "PROPFIND", "many/", "") })
		if err != nil {
			return 0, 0, err
		}
		all = append(all, took.Seconds())
	}
	return took.Seconds(), median(all), nil
}

// appOf makes the password of an app, once the mesh knows apps.
func appOf(ctx context.Context, u *user) (made httpapi.App, err error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for {
		if made, err = u.AddApp(ctx, httpapi.NewApp{Name: "bench", Files: true}); err == nil || ctx.Err() != nil {
			return made, err
		}
		if !retry.Sleep(ctx, 100*time.Millisecond) {
			return made, errors.Join(err, ctx.Err())
		}
	}
}

// webdav writes and lists a folder as file managers do. The server of rclone does the same
// with a folder of this disk.
func webdav(ctx context.Context, s settings, out *report) (err error) {
	node, err := startRig(ctx, s, mesh.Config{Nodes: 1})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, node.Close()) }()
	app, err := appOf(ctx, node.user)
	if err != nil {
		return err
	}
	writes, list, err := davServer{node.URL(0) + "/dav/", app.Username, app.Password}.measure(ctx, s.runs)
	if err != nil {
		return err
	}
	row := func(what string, writes, list float64, more ...string) []string {
		return append([]string{what, seconds(writes), fmt.Sprintf("%.1f ms", 1000*list)}, more...)
	}
	rows := [][]string{{"", "write all", "list", "list / rclone's", "limit", "verdict"}}
	program, missing := exec.LookPath("rclone")
	if missing != nil {
		say("rclone is not installed: `apt-get install rclone` puts it there")
		rows = append(rows, row("malla", writes, list, "", "", ""))
	} else {
		dir := filepath.Join(s.dir, "served")
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return err
		}
		var theirWrites, theirs float64
		err := withServer(ctx, rclone(program, dir, "webdav"), func(url string) (err error) {
			theirWrites, theirs, err = davServer{url: url + "/"}.measure(ctx, s.runs)
			return err
		})
		if err != nil {
			return fmt.Errorf("rclone serve webdav: %w", err)
		}
		rows = append(rows, row("malla", writes, list, ratio(list/theirs), ratio(davLimit), out.atMost(list/theirs, davLimit)),
			row("rclone serve webdav", theirWrites, theirs, "", "", ""))
	}
	out.title("A folder of %d files by WebDAV", davFiles)
	out.table(rows)
	return nil
}
