package webdriver

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"time"

	"malla/blobs/retry"
	"malla/node/ports"
)

// WebKit starts the minimal browser that comes with WebKit's driver, on a virtual display. It keeps
// its files in dir.
func WebKit(ctx context.Context, dir string) (*Browser, error) {
	driver, err := program("WebKitWebDriver")
	if err != nil {
		return nil, err
	}
	screen, err := program("Xvfb")
	if err != nil {
		return nil, err
	}
	b := &Browser{}
	if err := b.startWebKit(ctx, screen, driver, dir); err != nil {
		b.Close()
		return nil, fmt.Errorf("start WebKit: %w", err)
	}
	return b, nil
}

func (b *Browser) startWebKit(ctx context.Context, screen, driver, dir string) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	display, err := b.startScreen(screen)
	if err != nil {
		return err
	}
	var reserved ports.Set
	defer reserved.Close()
	number, err := reserved.Port()
	if err != nil {
		return err
	}
	port := strconv.Itoa(number)
	p := exec.Command(driver, "--port="+port)
	p.Env = append(os.Environ(), "DISPLAY="+display, "GDK_BACKEND=x11", "HOME="+dir, "XDG_RUNTIME_DIR="+dir, "LANG=C.UTF-8",
		"LANGUAGE=en", "LIBGL_ALWAYS_SOFTWARE=1", "NO_AT_BRIDGE=1", "DBUS_SESSION_BUS_ADDRESS=disabled:")
	if err := b.start(p); err != nil {
		return err
	}
	s := &session{base: "http://127.0.0.1:" + port}
	for s.ask(ctx, http.MethodGet, "/status", nil, nil) != nil { // wait for the driver to start
		if !retry.Sleep(ctx, 50*time.Millisecond) {
			return fmt.Errorf("its driver does not answer: %w", ctx.Err())
		}
	}
	var begun struct{ SessionID string }
	if err := s.ask(ctx, http.MethodPost, "/session", map[string]any{"capabilities": map[string]any{"alwaysMatch": map[string]any{}}}, &begun); err != nil {
		return err
	}
	s.base += "/session/" + begun.SessionID
	b.way = s
	return b.begin(ctx)
}

// startScreen starts a virtual display and returns its name.
func (b *Browser) startScreen(path string) (string, error) {
	out, in, err := os.Pipe()
	if err != nil {
		return "", err
	}
	defer out.Close()
	p := exec.Command(path, "-displayfd", "3", "-screen", "0", "1280x900x24", "-nolisten", "tcp")
	p.ExtraFiles = []*os.File{in}
	err = b.start(p)
	in.Close()
	if err != nil {
		return "", err
	}
	number, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		return "", fmt.Errorf("%s has no screen: %w", path, err)
	}
	return ":" + strings.TrimSpace(number), nil
}

// session is a WebDriver session over HTTP.
type session struct{ base string }

func (s *session) send(ctx context.Context, c command, fields map[string]any, result any) error {
	id, _ := fields["id"].(string)
	return s.ask(ctx, http.MethodPost, strings.Replace(c.path, "{id}", id, 1), fields, result)
}

func (s *session) ask(ctx context.Context, method, path string, fields map[string]any, result any) error {
	text, err := json.Marshal(fields)
	if err != nil {
		return err
	}
	r, err := http.NewRequestWithContext(ctx, method, s.base+path, bytes.NewReader(text))
	if err != nil {
		return err
	}
	res, err := http.DefaultClient.Do(r)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if err != nil {
		return err
	}
	var told struct{ Value json.RawMessage }
	if err := json.Unmarshal(body, &told); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	if res.StatusCode != http.StatusOK {
		return refusal(told.Value)
	}
	if result == nil {
		return nil
	}
	return json.Unmarshal(told.Value, result)
}

// Close ends the session, and with it the browser.
func (s *session) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	return s.ask(ctx, http.MethodDelete, "", nil, nil)
}
