package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"

	"malla/blobs/retry"
	"malla/node/tools/mesh"
)

const (
	smallFiles = 1000
	smallSize  = 4 << 10

	peerKey, peerSecret = "bench", "a-secret-for-a-bench"
)

// peerClient keeps a connection open for each of the clients.
var peerClient = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: peerClients}}

// fileContestants are the servers that store files. When they confirm a file, malla and MinIO have
// it on the disk. rclone does not wait for the disk.
func fileContestants(s settings) []contestant {
	return []contestant{
		{"malla", func(ctx context.Context, _, _ string) (_ map[task]float64, err error) {
			node, err := startRig(ctx, s, mesh.Config{Nodes: 1})
			if err != nil {
				return nil, err
			}
			defer func() { err = errors.Join(err, node.Close()) }()
			app, err := appOf(ctx, node.user)
			if err != nil {
				return nil, err
			}
			times := map[task]float64{}
			dav := fileServer{
				node.URL(0) + "/dav/", "MKCOL",
				func(req *http.Request, _ []byte) error { req.SetBasicAuth(app.Username, app.Password); return nil },
			}
			s3 := fileServer{node.URL(0) + "/s3/", http.MethodPut, signS3(app.ID, app.Password)}
			return times, errors.Join(dav.write(ctx, times, davOne, 1), dav.write(ctx, times, davMany, peerClients), s3.write(ctx, times, s3Many, peerClients))
		}},
		{"rclone", rcloneFiles},
		{"minio", func(ctx context.Context, program, dir string) (map[task]float64, error) {
			times := map[task]float64{}
			return times, withServer(ctx, func(addr string) *exec.Cmd {
				cmd := exec.Command(program, "server", "--quiet", "--address", addr, filepath.Join(dir, "data"))
				cmd.Env = []string{"HOME=" + dir, "MINIO_ROOT_USER=" + peerKey, "MINIO_ROOT_PASSWORD=" + peerSecret, "MINIO_BROWSER=off", "MINIO_UPDATE=off"}
				return cmd
			}, func(url string) error {
				return fileServer{url + "/", http.MethodPut, signS3(peerKey, peerSecret)}.write(ctx, times, s3Many, peerClients)
			})
		}},
	}
}

// rclone returns the command that serves a folder, for [withServer].
func rclone(program, dir string, args ...string) func(addr string) *exec.Cmd {
	return func(addr string) *exec.Cmd {
		return exec.Command(program, append(append([]string{"serve"}, args...), dir, "--addr", addr, "--log-level", "ERROR")...)
	}
}

func rcloneFiles(ctx context.Context, program, dir string) (map[task]float64, error) {
	times := map[task]float64{}
	err := withServer(ctx, rclone(program, dir, "webdav"), func(url string) error {
		dav := fileServer{url + "/", "MKCOL", func(*http.Request, []byte) error { return nil }}
		return errors.Join(dav.write(ctx, times, davOne, 1), dav.write(ctx, times, davMany, peerClients))
	})
	if help, _ := exec.CommandContext(ctx, program, "serve", "--help").Output(); err != nil || !bytes.Contains(help, []byte(" s3 ")) { // from version 1.65 on
		return times, err
	}
	return times, withServer(ctx, rclone(program, dir, "s3", "--auth-key", peerKey+","+peerSecret), func(url string) error {
		return fileServer{url + "/", http.MethodPut, signS3(peerKey, peerSecret)}.write(ctx, times, s3Many, peerClients)
	})
}

// withServer runs a server on a free port of this machine while use runs.
func withServer(ctx context.Context, command func(addr string) *exec.Cmd, use func(url string) error) error {
	addr, err := reserved.Addr()
	if err != nil {
		return err
	}
	other, err := start(ctx, command(addr), addr)
	if err != nil {
		return err
	}
	defer other.stop() // some end with the code of the signal
	return use(other.url)
}

func signS3(key, secret string) func(*http.Request, []byte) error {
	signer := v4.NewSigner()
	return func(req *http.Request, body []byte) error {
		hash := fmt.Sprintf("%x", sha256.Sum256(body))
		req.Header.Set("X-Amz-Content-Sha256", hash)
		return signer.SignHTTP(req.Context(), aws.Credentials{AccessKeyID: key, SecretAccessKey: secret}, req, hash, "s3", "us-east-1", time.Now())
	}
}

// A fileServer takes files by PUT.
type fileServer struct {
	url   string
	mkdir string // the method that makes a folder
	sign  func(req *http.Request, body []byte) error
}

// write measures how long so many clients need for a folder of small files.
func (f fileServer) write(ctx context.Context, times map[task]float64, t task, clients int) (err error) {
	folder := fmt.Sprintf("folder-%.4x", sha256.Sum256([]byte(t.name)))
	if err := await(ctx, "the server takes a folder", func() (bool, error) {
		err := f.do(ctx, f.mkdir, folder, nil)
		if errors.Is(err, errStarting) {
			return false, nil
		}
		return true, err
	}); err != nil {
		return err
	}
	times[t], err = together(clients, func(client int) error {
		body := make([]byte, smallSize)
		for n := client; n < smallFiles; n += clients {
			rand.Read(body)
			if err := f.do(ctx, http.MethodPut, fmt.Sprintf("%s/%04d.bin", folder, n), body); err != nil {
				return err
			}
		}
		return nil
	})
	return err
}

var errStarting = errors.New("the server is not ready")

func (f fileServer) do(ctx context.Context, method, name string, body []byte) error {
	req, err := http.NewRequestWithContext(ctx, method, f.url+name, bytes.NewReader(body))
	if err == nil {
		err = f.sign(req, body)
	}
	if err != nil {
		return err
	}
	res, err := peerClient.Do(req)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	said, err := io.ReadAll(res.Body)
	switch {
	case res.StatusCode == http.StatusServiceUnavailable:
		return fmt.Errorf("%s %s: %w: %s", method, name, errStarting, said)
	case res.StatusCode >= 300:
		return fmt.Errorf("%s %s: %s: %s", method, name, res.Status, said)
	}
	return err
}

// await asks until the answer is yes or an error.
func await(ctx context.Context, what string, holds func() (bool, error)) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	for {
		if ok, err := holds(); ok || err != nil {
			return err
		}
		if !retry.Sleep(ctx, 25*time.Millisecond) {
			return fmt.Errorf("wait until %s: %w", what, ctx.Err())
		}
	}
}
