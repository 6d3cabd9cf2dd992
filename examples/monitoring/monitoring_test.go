package monitoring

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"malla/httpapi"
	"malla/node/nodetest"
	"malla/node/nodetest/logfile"
	"malla/node/nodetest/suite"
	"malla/node/tools/mesh"
	"malla/node/tools/testmedia"
)

// TestAlertsAllFire has promtool run the tests of the alerts, and looks that none
// lacks one.
func TestAlertsAllFire(t *testing.T) {
	promtool := suite.Tool(t, "promtool")
	t.Parallel()
	for _, args := range [][]string{{"check", "config", "prometheus.yml"}, {"test", "rules", "alerts_test.yml"}} {
		cmd := exec.CommandContext(t.Context(), promtool, args...)
		if said, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("promtool %s: %v\n%s", strings.Join(args, " "), err, said)
		}
	}
	tests := read(t, "alerts_test.yml")
	for _, alert := range regexp.MustCompile(`alert: (\w+)`).FindAllStringSubmatch(read(t, "alerts.yml"), -1) {
		if !strings.Contains(tests, `{alertname="`+alert[1]+`"}`) {
			t.Errorf("%s has no test in which it fires", alert[1])
		}
	}
}

func read(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestDashboardsHaveData(t *testing.T) {
	suite.Long(t)
	suite.Tool(t, "prometheus")
	ctx, dir := t.Context(), t.TempDir()
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	program := nodetest.Program(t)
	starting, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	m, err := mesh.Start(starting, mesh.Config{Program: program, Nodes: 3, Dir: filepath.Join(dir, "mesh")})
	must(m, err)
	defer func() { must(nil, m.Close()) }()

	user := &httpapi.Client{Base: m.URL(0)}
	must(user.Signup(ctx, "ana", "a password for an hour"))
	must(nil, nodetest.Song(ctx, filepath.Join(dir, "song.flac"), 3))
	must(nil, testmedia.Film(ctx, filepath.Join(dir, "film.mp4"), 3, 1))
	for name, format := range map[string]string{"song.flac": "mp3", "film.mp4": "avi"} {
		data, err := os.ReadFile(filepath.Join(dir, name))
		must(data, err)
		must(user.UploadFile(ctx, httpapi.File{Name: name, Body: bytes.NewReader(data), Size: int64(len(data))}))
		asked, err := user.Convert(ctx, httpapi.ConvertRequest{InputFile: name, OutputFormat: format})
		must(asked, err)
		job, err := user.WaitJob(ctx, asked.JobID, nil)
		must(job, err)
		must(user.Download(ctx, job.OutputID, io.Discard, 0, nil))
		must(user.Share(ctx, job.OutputFile, 60))
	}
	must(nil, watch(ctx, t, m, user))
}

// watch has a real Prometheus find the nodes, and looks whether it has what
// every panel and every alert asks for.
func watch(ctx context.Context, t *testing.T, m *mesh.Mesh, user *httpapi.Client) error {
	p, err := startPrometheus(ctx, t, m.URL(1))
	if err != nil {
		return err
	}
	if err := p.has(ctx, `count(up{job="malla", node=~"node[123]"} == 1) == 3`); err != nil {
		return err
	}
	// How long things take is told of what happens while Prometheus looks.
	asked, err := user.Convert(ctx, httpapi.ConvertRequest{InputFile: "song.flac", OutputFormat: "mp3", Options: json.RawMessage(`{"bitrate":"96k"}`)})
	if err != nil {
		return err
	}
	if _, err := user.WaitJob(ctx, asked.JobID, nil); err != nil {
		return err
	}
	boards, err := filepath.Glob("grafana/dashboards/*.json")
	if err != nil || len(boards) < 4 {
		return fmt.Errorf("%d dashboards: %w", len(boards), err)
	}
	var wrong []error
	for _, path := range boards {
		wrong = append(wrong, p.fills(ctx, t, path))
	}
	for _, metric := range regexp.MustCompile(`(\w+)\{job="malla"`).FindAllStringSubmatch(read(t, "alerts.yml"), -1) {
		wrong = append(wrong, p.has(ctx, metric[1]))
	}
	return errors.Join(wrong...)
}

// prometheus is where a running one answers.
type prometheus string

// startPrometheus runs one with our configuration, that asks the node for the others.
func startPrometheus(ctx context.Context, t *testing.T, node string) (prometheus, error) {
	program := suite.Tool(t, "prometheus")
	addr := nodetest.ReserveAddr(t)
	dir := t.TempDir()
	config := regexp.MustCompile(`http://node\d:8000`).ReplaceAllString(read(t, "prometheus.yml"), node)
	config = strings.ReplaceAll(config, "_interval: 5s", "_interval: 1s")
	for name, text := range map[string]string{"prometheus.yml": config, "alerts.yml": read(t, "alerts.yml")} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			return "", err
		}
	}
	cmd := exec.CommandContext(ctx, program, "--config.file="+filepath.Join(dir, "prometheus.yml"), "--storage.tsdb.path="+filepath.Join(dir, "data"),
		"--web.listen-address="+addr, "--log.level=warn")
	log := logfile.New(t, "prometheus")
	cmd.Stdout, cmd.Stderr = log, log
	if err := cmd.Start(); err != nil {
		return "", err
	}
	t.Cleanup(func() {
		cmd.Process.Signal(os.Interrupt)
		cmd.Wait()
	})
	return prometheus("http://" + addr), nil
}

// fills looks whether there is something to draw in every panel of a dashboard.
func (p prometheus) fills(ctx context.Context, t *testing.T, path string) error {
	var board struct {
		Title  string
		Panels []struct {
			Title   string
			Targets []struct{ Expr string }
		}
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(text, &board); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	var wrong []error
	for _, panel := range board.Panels {
		for _, target := range panel.Targets {
			if err := p.has(ctx, strings.ReplaceAll(target.Expr, "$node", ".*")); err != nil {
				wrong = append(wrong, fmt.Errorf("%s, %s: %w", board.Title, panel.Title, err))
			}
		}
	}
	return errors.Join(wrong...)
}

// has waits until a query has had a result that is a number.
func (p prometheus) has(ctx context.Context, query string) error {
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	for {
		found, err := p.ask(ctx, query)
		if found {
			return nil
		}
		select {
		case <-time.After(200 * time.Millisecond):
		case <-ctx.Done():
			return fmt.Errorf("no data for %s: %w", query, errors.Join(err, ctx.Err()))
		}
	}
}

// ask tells whether the query had a result in the last minute.
func (p prometheus) ask(ctx context.Context, query string) (bool, error) {
	now := time.Now().Unix()
	ask := url.Values{"query": {query}, "start": {fmt.Sprint(now - 60)}, "end": {fmt.Sprint(now)}, "step": {"1"}}
	text, err := nodetest.Get(ctx, string(p)+"/api/v1/query_range?"+ask.Encode())
	if err != nil {
		return false, err
	}
	var answer struct {
		Data struct {
			Result []struct{ Values [][2]any } // time and value
		}
	}
	if err := json.Unmarshal(text, &answer); err != nil {
		return false, err
	}
	for _, series := range answer.Data.Result {
		for _, sample := range series.Values {
			if sample[1] != "NaN" {
				return true, nil
			}
		}
	}
	return false, nil
}
