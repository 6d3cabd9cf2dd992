package webdriver

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"malla/blobs/retry"
)

// preferences stop Firefox from showing prompts and from contacting anything but the page.
const preferences = `user_pref("marionette.port", 0);
user_pref("media.autoplay.default", 0);
user_pref("media.autoplay.blocking_policy", 0);
user_pref("intl.accept_languages", "en");
user_pref("intl.locale.requested", "en-US");
user_pref("ui.prefersReducedMotion", 1);
user_pref("app.normandy.enabled", false);
user_pref("app.update.disabledForTesting", true);
user_pref("browser.aboutwelcome.enabled", false);
user_pref("browser.newtabpage.enabled", false);
user_pref("browser.safebrowsing.malware.enabled", false);
user_pref("browser.safebrowsing.phishing.enabled", false);
user_pref("browser.safebrowsing.update.enabled", false);
user_pref("browser.search.update", false);
user_pref("browser.shell.checkDefaultBrowser", false);
user_pref("browser.startup.page", 0);
user_pref("datareporting.policy.dataSubmissionEnabled", false);
user_pref("datareporting.healthreport.uploadEnabled", false);
user_pref("toolkit.telemetry.enabled", false);
user_pref("toolkit.telemetry.server", "");
user_pref("extensions.update.enabled", false);
user_pref("extensions.systemAddon.update.enabled", false);
user_pref("media.gmp-manager.updateEnabled", false);
user_pref("network.captive-portal-service.enabled", false);
user_pref("network.connectivity-service.enabled", false);
user_pref("network.dns.disablePrefetch", true);
user_pref("services.settings.server", "data:,");
user_pref("signon.rememberSignons", false);
user_pref("dom.ipc.processCount", 1);
user_pref("dom.ipc.processPrelaunch.enabled", false);
`

// Firefox starts a headless Firefox that keeps its files in dir.
func Firefox(ctx context.Context, dir string) (*Browser, error) {
	path, err := program("firefox-esr", "firefox")
	if err != nil {
		return nil, err
	}
	if err := os.WriteFile(filepath.Join(dir, "user.js"), []byte(preferences), 0o600); err != nil {
		return nil, err
	}
	b := &Browser{}
	p := exec.Command(path, "--headless", "--marionette", "--no-remote", "--profile", dir, "--width", "1280", "--height", "900", "about:blank")
	p.Env = append(os.Environ(), "HOME="+dir, "MOZ_CRASHREPORTER_DISABLE=1")
	if err := b.start(p); err != nil {
		return nil, err
	}
	m, err := dialMarionette(ctx, filepath.Join(dir, "MarionetteActivePort"))
	if err == nil {
		b.way = m
		if err = m.ask(ctx, "WebDriver:NewSession", map[string]any{}, nil); err == nil {
			err = b.begin(ctx)
		}
	}
	if err != nil {
		b.Close()
		return nil, fmt.Errorf("start Firefox: %w", err)
	}
	return b, nil
}

// marionette is a client for the protocol between geckodriver and Firefox: length-prefixed JSON
// messages (https://firefox-source-docs.mozilla.org/testing/marionette/Protocol.html).
type marionette struct {
	conn net.Conn
	in   *bufio.Reader
	asks int
}

// dialMarionette waits until Firefox has written its port to file, then connects.
func dialMarionette(ctx context.Context, file string) (*marionette, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for {
		if port, err := os.ReadFile(file); err == nil && len(port) > 0 {
			conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", net.JoinHostPort("127.0.0.1", strings.TrimSpace(string(port))))
			if err != nil {
				return nil, err
			}
			m := &marionette{conn: conn, in: bufio.NewReader(conn)}
			if _, err := m.read(); err != nil { // the server's greeting
				conn.Close()
				return nil, err
			}
			return m, nil
		}
		if !retry.Sleep(ctx, 50*time.Millisecond) {
			return nil, fmt.Errorf("it has not said its port: %w", ctx.Err())
		}
	}
}

func (m *marionette) read() ([]byte, error) {
	length, err := m.in.ReadString(':')
	if err != nil {
		return nil, err
	}
	n, err := strconv.Atoi(strings.TrimSuffix(length, ":"))
	if err != nil {
		return nil, err
	}
	message := make([]byte, n)
	_, err = io.ReadFull(m.in, message)
	return message, err
}

func (m *marionette) send(ctx context.Context, c command, fields map[string]any, result any) error {
	return m.ask(ctx, c.name, fields, result)
}

func (m *marionette) ask(ctx context.Context, name string, fields map[string]any, result any) error {
	stop := context.AfterFunc(ctx, func() { m.conn.SetDeadline(time.Now()) })
	defer stop()
	m.asks++
	text, err := json.Marshal([]any{0, m.asks, name, fields})
	if err != nil {
		return err
	}
	if _, err := fmt.Fprintf(m.conn, "%d:%s", len(text), text); err != nil {
		return err
	}
	message, err := m.read()
	if err != nil {
		return err
	}
	var answer [4]json.RawMessage // 1, the number of the command, an error, a result
	if err := json.Unmarshal(message, &answer); err != nil {
		return err
	}
	if string(answer[2]) != "null" {
		return refusal(answer[2])
	}
	if result == nil {
		return nil
	}
	var told struct{ Value json.RawMessage }
	if err := json.Unmarshal(answer[3], &told); err != nil {
		return err
	}
	return json.Unmarshal(told.Value, result)
}

func (m *marionette) Close() error { return m.conn.Close() }

// refusal decodes a WebDriver error.
func refusal(text []byte) error {
	var told struct{ Error, Message string }
	if err := json.Unmarshal(text, &told); err != nil {
		return err
	}
	return fmt.Errorf("%s: %s", told.Error, told.Message)
}
