package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"

	"malla/blobs/retry"
	"malla/node/ports"
)

// errNoNginx tells that there is none on this machine.
var errNoNginx = errors.New("nginx is not installed: `make bench` unpacks it on Debian and Ubuntu")

// A server is a running web server of its own.
type server struct {
	cmd *exec.Cmd
	url string
}

// startNginx serves the folder on a free port, with a private configuration
// that switches on what makes nginx fast.
func startNginx(ctx context.Context, dir, folder string) (*server, error) {
	program, err := exec.LookPath("nginx")
	if err != nil {
		if program, err = exec.LookPath("/usr/sbin/nginx"); err != nil {
			return nil, errNoNginx
		}
	}
	addr, err := reserved.Addr()
	if err != nil {
		return nil, err
	}
	own := filepath.Join(dir, "nginx")
	if err := os.MkdirAll(own, 0o700); err != nil {
		return nil, err
	}
	user := ""
	if os.Geteuid() == 0 {
		user = "user root;" // else its workers could not read the folder
	}
	config := fmt.Sprintf(`%s daemon off; worker_processes auto; pid %s/pid; error_log %[2]s/log;
events { worker_connections 256; }
http {
	access_log off; sendfile on; tcp_nopush on; keepalive_requests 1000000; default_type audio/wav;
	client_body_temp_path %[2]s/body; proxy_temp_path %[2]s/proxy; fastcgi_temp_path %[2]s/fastcgi; uwsgi_temp_path %[2]s/uwsgi; scgi_temp_path %[2]s/scgi;
	server { listen %s; root %s; }
}
`, user, own, addr, folder)
	path := filepath.Join(own, "conf")
	if err := os.WriteFile(path, []byte(config), 0o600); err != nil {
		return nil, err
	}
	return start(ctx, exec.Command(program, "-p", own, "-c", path, "-e", filepath.Join(own, "log")), addr)
}

const (
	servedFolder = "MALLA_BENCH_FOLDER" // makes the part "blobs" a file server
	servedAddr   = "MALLA_BENCH_ADDR"
)

// startGo serves the folder by Go's own file server, in a process like the
// others: what malla's speed owes to Go shows beside it.
func startGo(ctx context.Context, folder string) (*server, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	addr, err := reserved.Addr()
	if err != nil {
		return nil, err
	}
	cmd := exec.Command(program, "blobs")
	cmd.Env = append(os.Environ(), servedFolder+"="+folder, servedAddr+"="+addr)
	return start(ctx, cmd, addr)
}

// serveFolder is what that process does until ctx ends.
func serveFolder(ctx context.Context, folder, addr string) error {
	s := &http.Server{Addr: addr, Handler: http.FileServer(http.Dir(folder))}
	defer context.AfterFunc(ctx, func() { s.Close() })()
	if err := s.ListenAndServe(); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// reserved holds the ports of the other programs until the benchmark ends.
var reserved ports.Set

// start runs the server until it answers.
func start(ctx context.Context, cmd *exec.Cmd, addr string) (*server, error) {
	cmd.SysProcAttr = ownGroup() // Ctrl-C goes to us, and we end it
	if cmd.Stderr == nil {
		cmd.Stderr = os.Stderr
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	n := &server{cmd: cmd, url: "http://" + addr}
	if err := n.ready(ctx); err != nil {
		return nil, errors.Join(err, n.stop())
	}
	return n, nil
}

// ready waits until it answers.
func (n *server) ready(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	for {
		res, err := http.Get(n.url)
		if err == nil {
			res.Body.Close()
			return nil
		}
		if !retry.Sleep(ctx, 20*time.Millisecond) {
			return fmt.Errorf("%s does not answer: %w", filepath.Base(n.cmd.Path), err)
		}
	}
}

// pids are its processes.
func (n *server) pids() []int { return groupOf(n.cmd.Process.Pid) }

// stop ends it with all its workers.
func (n *server) stop() error {
	if err := n.cmd.Process.Signal(syscall.SIGTERM); err != nil {
		return err
	}
	return n.cmd.Wait()
}
