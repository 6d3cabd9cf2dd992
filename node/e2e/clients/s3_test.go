package clients_test

import (
	"bytes"
	"crypto/rand"
	"net/http"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// Programs for sync and backups speak S3 while a node dies, each request to another node: also
// the parts of one file.
func TestBackupsGoThereAndBackWhileANodeDies(t *testing.T) {
	suite.Tool(t, "rclone")
	t.Parallel()
	m := nodetest.New(t, 3)
	ana := m.Node(0).User("ana")
	var made httpapi.App
	nodetest.Eventually(t, "an app gets a password", func() (err error) {
		made, err = ana.AddApp(t.Context(), httpapi.NewApp{Name: "backup", Files: true})
		return err
	})
	var parts atomic.Int64
	dying := make(chan struct{})
	server := turns(t, []string{m.Node(0).URL(), m.Node(1).URL(), m.Node(2).URL()}, func(r *http.Request) {
		if r.URL.Query().Has("partNumber") && parts.Add(1) == 3 {
			close(dying)
		}
	})
	home, here := t.TempDir(), filepath.Join(t.TempDir(), "here")
	large := make([]byte, 17<<20)
	rand.Read(large)
	e2e.WriteOld(t, filepath.Join(here, "Música", "Niños", "1.wav"), e2e.Sound(3))
	e2e.WriteOld(t, filepath.Join(here, "Música", "a & b + c.txt"), []byte("text"))
	e2e.WriteOld(t, filepath.Join(here, "large"), large)
	e2e.WriteOld(t, filepath.Join(here, "empty"), nil)
	for i := range 12 {
		e2e.WriteOld(t, filepath.Join(here, "notes", strings.Repeat("x", i+1)+".txt"), bytes.Repeat([]byte{byte(i)}, i+1))
	}
	// with is a program with the key of the app.
	with := func(t *testing.T, program string, args ...string) string {
		t.Helper()
		env := []string{"-u", "AWS_CA_BUNDLE", "AWS_EC2_METADATA_DISABLED=true",
			"AWS_ACCESS_KEY_ID=" + made.ID, "AWS_SECRET_ACCESS_KEY=" + made.Password, "AWS_DEFAULT_REGION=us-east-1", "AWS_MAX_ATTEMPTS=10", "RESTIC_PASSWORD=secret", program,
		}
		return run(t, home, "", "env", append(env, args...)...)
	}
	backs := t.TempDir()
	back := func(program string) string { return filepath.Join(backs, program) }

	remote := []string{"--s3-provider", "Other", "--s3-env-auth", "--s3-endpoint", server + "/s3", "--s3-chunk-size", "5M", "--s3-upload-cutoff", "5M"}
	done := make(chan struct{})
	go func() {
		defer close(done)
		<-dying
		m.Node(2).Kill()
	}()
	with(t, "rclone", append([]string{"sync", here, ":s3:rclone", "--retries", "10"}, remote...)...)
	<-done
	with(t, "rclone", append([]string{"check", here, ":s3:rclone", "--download"}, remote...)...)
	if again := with(t, "rclone", append([]string{"sync", here, ":s3:rclone", "-v"}, remote...)...); strings.Contains(again, "Copied (") {
		t.Errorf("what was there is sent again: %s", again)
	}
	if song, err := ana.Info(t.Context(), "1.wav"); err != nil || song.Duration != 3 {
		t.Errorf("the song is %+v, %v, want Duration 3", song, err)
	}

	t.Run("restic", func(t *testing.T) {
		suite.Long(t)
		suite.Tool(t, "restic")
		restic := func(args ...string) {
			t.Helper()
			with(t, "restic", append([]string{"-r", "s3:" + server + "/library/restic/home"}, args...)...)
		}
		restic("init")
		restic("backup", here)
		restic("check", "--read-data")
		restic("restore", "latest", "--target", back("restic"))
		run(t, home, "", "diff", "-r", here, filepath.Join(back("restic"), here))
		restic("forget", "latest", "--keep-last", "1", "--prune")
	})
	t.Run("s3cmd", func(t *testing.T) {
		suite.Long(t)
		suite.Tool(t, "s3cmd")
		address := strings.TrimPrefix(server, "http://") // with a path behind it, its signatures are wrong
		s3cmd := func(args ...string) string {
			t.Helper()
			return with(t, "s3cmd", append([]string{"--access_key", made.ID, "--secret_key", made.Password, "--host", address, "--host-bucket", address, "--no-ssl"}, args...)...)
		}
		s3cmd("sync", here+"/", "s3://library/s3cmd/home/")
		if again := s3cmd("sync", here+"/", "s3://library/s3cmd/home/"); strings.Contains(again, "upload:") {
			t.Errorf("what was there is sent again: %s", again)
		}
		s3cmd("sync", "s3://library/s3cmd/home/", back("s3cmd")+"/")
		run(t, home, "", "diff", "-r", here, back("s3cmd"))
		s3cmd("del", "--recursive", "--force", "s3://library/s3cmd/home/")
		if left := s3cmd("ls", "s3://library/s3cmd/home/"); left != "" {
			t.Errorf("something is left: %s, want none", left)
		}
	})
	t.Run("aws", func(t *testing.T) {
		suite.Long(t)
		suite.Tool(t, "aws")
		aws := func(args ...string) string {
			t.Helper()
			return with(t, "aws", append([]string{"--endpoint-url", server + "/s3", "s3"}, args...)...)
		}
		aws("mb", "s3://aws")
		aws("sync", here, "s3://aws/one")
		if again := aws("sync", here, "s3://aws/one"); strings.Contains(again, "upload:") {
			t.Errorf("what was there is sent again: %s", again)
		}
		aws("sync", "s3://aws/one", "s3://aws/two") // on the server
		aws("sync", "s3://aws/two", back("aws"))
		run(t, home, "", "diff", "-r", here, back("aws"))
		aws("rb", "--force", "s3://aws")
	})
}
