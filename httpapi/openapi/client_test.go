package openapi_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// A project is a directory with the scripts of testdata, the npm packages and a node's openapi.json.
type project struct {
	t   *testing.T
	dir string
}

func newProject(t *testing.T, nd *nodetest.Node) project {
	t.Helper()
	p := project{t, t.TempDir()}
	modules := filepath.Dir(suite.NodeModule(t, "openapi-tools"))
	p.must(os.CopyFS(p.dir, os.DirFS("testdata")))
	p.must(os.Symlink(modules, filepath.Join(p.dir, "node_modules")))
	document, err := nodetest.Get(t.Context(), nd.URL()+"/openapi.json")
	p.must(err)
	p.write("openapi.json", document)
	return p
}

func (p project) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

func (p project) write(name string, data []byte) {
	p.t.Helper()
	p.must(os.WriteFile(filepath.Join(p.dir, name), data, 0o600))
}

func (p project) run(program string, args ...string) []byte {
	p.t.Helper()
	var stderr bytes.Buffer
	cmd := exec.CommandContext(p.t.Context(), program, args...)
	cmd.Dir, cmd.Stderr = p.dir, &stderr
	out, err := cmd.Output()
	if err != nil {
		p.t.Fatalf("%s: %v\n%s%s", cmd, err, out, &stderr)
	}
	return out
}

func (p project) compile(file string) {
	p.t.Helper()
	p.run("node_modules/.bin/tsc", "--strict", "--skipLibCheck", "--target", "es2022", "--module", "nodenext", "--types", "", file)
}

func TestOpenAPIPassesTheLinter(t *testing.T) {
	newProject(t, nodetest.New(t, 1).Node(0)).run("node", "lint.cjs")
}

func TestOpenAPITypeScriptClientConverts(t *testing.T) {
	suite.Slow(t)
	nd := nodetest.New(t, 1).Node(0)
	p, admin := newProject(t, nd), nd.Admin()
	_, err := admin.Upload(t.Context(), "song.wav", nodetest.Wave(1, 200_000), -1, nil)
	p.must(err)

	types := p.run("node_modules/openapi-tools/node_modules/.bin/openapi-typescript", "openapi.json")
	for line := range bytes.Lines(types) {
		if bytes.Contains(line, []byte(": Record<string, never>")) {
			t.Errorf("no value fits %s", line)
		}
	}
	p.write("malla.ts", types)
	p.compile("convert.mts")
	p.write("responses.mts", p.run("node", "convert.mjs", nd.URL(), admin.Token))
	p.compile("responses.mts")
}
