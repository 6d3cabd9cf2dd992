package cli

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"malla/httpapi"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

func TestUnstoredFilesAreSentByPut(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		f := newServed(t)
		dir := f.add("song.wav", 440, 1)
		for _, want := range []bool{false, true} {
			if said := f.shell.ok("put", dir); strings.Contains(said, "already in the library") != want {
				t.Errorf("got %q, want it skipped: %v", said, want)
			}
		}
		f.shell.ok("folders", "change", dir, "--copies", "0")
		if err := os.RemoveAll(dir); err != nil {
			t.Fatal(err)
		}
		if err := f.plays("song.wav", 440); err != nil {
			t.Errorf("without the original: %v", err)
		}
	})
}

// rclone needs real sockets and a real clock, so this test does not run beside the others, which encode.
func TestUnstoredFilesAreSentByRclone(t *testing.T) {
	suite.Tool(t, "rclone")
	f, env := newServed(t), []string{"HOME=" + t.TempDir()}
	rclone := func(args ...string) string {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), "rclone", append(args, "-q", "--retries", "1")...)
		cmd.Env = env
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("rclone %v: %v\n%s", args, err, out)
		}
		return strings.TrimSpace(string(out))
	}
	for _, access := range []string{"READ", "WRITE"} {
		app, err := f.admin.AddApp(t.Context(), httpapi.NewApp{Name: access, Files: access == "WRITE"})
		if err != nil {
			t.Fatal(err)
		}
		server := f.mesh.Node(0).URL()
		for _, option := range []string{
			"DAV_TYPE=webdav", "DAV_VENDOR=owncloud", "DAV_URL=" + server + "/dav/", "DAV_USER=" + app.Username, "DAV_PASS=" + rclone("obscure", app.Password),
			"S3_TYPE=s3", "S3_PROVIDER=Other", "S3_LIST_CHUNK=1", "S3_ENDPOINT=" + server + "/s3", "S3_ACCESS_KEY_ID=" + app.ID,
			"S3_SECRET_ACCESS_KEY=" + app.Password,
		} {
			env = append(env, "RCLONE_CONFIG_"+access+option)
		}
	}
	pitch := 200.0
	for _, protocol := range []string{"dav", "s3"} {
		for _, command := range []string{"move", "move --size-only", "move --checksum", "move --update", "move --no-traverse", "move --fast-list", "moveto",
			"copy", "sync"} {
			pitch += 10
			song := fmt.Sprint(pitch, ".wav")
			dir := f.add(song, pitch, 0)
			item, err := f.admin.Info(t.Context(), song)
			if err != nil {
				t.Fatal(err)
			}
			for access, name := range map[string]string{"read": song, "write": fmt.Sprint(pitch, " (not stored).wav")} {
				back := t.TempDir()
				args := []string{"copy", access + protocol + ":disk", back}
				if name == song {
					args = append(args, "--user-agent", "download")
				}
				rclone(args...)
				if got, err := os.ReadFile(filepath.Join(back, name)); !bytes.Equal(got, tone(1, pitch)) {
					t.Errorf("download over %s with %s access: got %d bytes and %v, want the song", protocol, access, len(got), err)
				}
			}
			from, to := dir, "write"+protocol+":disk"
			if command == "moveto" {
				from, to = filepath.Join(from, song), to+"/"+song
			}
			rclone(append(strings.Fields(command), from, to)...)
			if err := os.RemoveAll(dir); err != nil {
				t.Fatal(err)
			}
			if err := f.plays(item.ID, pitch); err != nil {
				t.Errorf("after %s over %s, without the original: %v", command, protocol, err)
			}
		}
	}
}
