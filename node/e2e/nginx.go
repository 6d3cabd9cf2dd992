package e2e

import (
	"bytes"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// Nginx puts a real one in front of a node, at that address and with that block
// of its configuration, and such as stand beside servers.
func Nginx(t *testing.T, addr, location string, beside ...string) {
	t.Helper()
	dir := t.TempDir()
	user := ""
	if os.Geteuid() == 0 {
		user = "user root;" // else its workers could not write to the folder
	}
	config := fmt.Sprintf(`%s daemon off; pid %s/pid; error_log %[2]s/log;
events { }
http {
	access_log off; client_body_temp_path %[2]s/body; proxy_temp_path %[2]s/proxy; fastcgi_temp_path %[2]s/fastcgi; uwsgi_temp_path %[2]s/uwsgi; scgi_temp_path %[2]s/scgi;
	server { listen %s; %s }
	%s
}`, user, dir, addr, location, strings.Join(beside, "\n"))
	path := filepath.Join(dir, "conf")
	if err := os.WriteFile(path, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(suite.Tool(t, "nginx"), "-p", dir, "-c", path, "-e", filepath.Join(dir, "log"))
	var said bytes.Buffer
	cmd.Stderr = &said
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		cmd.Process.Signal(os.Interrupt)
		cmd.Wait()
		if log, _ := os.ReadFile(filepath.Join(dir, "log")); t.Failed() {
			t.Logf("nginx said: %s%s", said.String(), log)
		}
	})
	WaitListening(t, "nginx", addr)
}

// WaitListening waits until a proxy takes connections.
func WaitListening(t *testing.T, proxy, addr string) {
	t.Helper()
	nodetest.Eventually(t, proxy+" listens", func() error {
		conn, err := net.Dial("tcp", addr)
		if err == nil {
			conn.Close()
		}
		return err
	})
}
