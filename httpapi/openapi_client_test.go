package httpapi_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"malla/httpapi/apitest"
	"malla/node/nodetest/suite"
)

// usesClient is a program in TypeScript that uses a client which was made of the document.
const usesClient = `
import { AccountsService, ApiError, ConversionsService, FilesService, OpenAPI, type Media } from './client';

declare const process: { argv: string[] };

async function main() {
  OpenAPI.BASE = process.argv[2];
  const token = await AccountsService.login({ requestBody: { username: 'ana', password: 'correct horse' } });
  OpenAPI.TOKEN = token.access_token;
  const list = await FilesService.listMedia({ kind: 'audio', limit: 10 });
  const song: Media = list.items[0];
  const { job_id } = await ConversionsService.convert({ requestBody: { input_file: song.name, output_format: 'mp3' } });
  const job = await ConversionsService.getJob({ id: job_id });
  const refused = await FilesService.getMedia({ ref: 'none.mp3' }).catch((err: ApiError) => err.status);
  console.log(song.name, song.size, job.status, refused);
}

main();
`

// TestOpenAPIGeneratesAClient has a client for another language made, compiled and used.
func TestOpenAPIGeneratesAClient(t *testing.T) {
	suite.Slow(t)
	tools := filepath.Dir(suite.NodeModule(t, ".bin/openapi"))
	r := apitest.New(t)
	r.Put("ana", "song.mp3", "sound")
	dir := t.TempDir()
	for name, text := range map[string]string{
		"openapi.json": string(r.Do(apitest.Request{Method: "GET", Path: "/openapi.json"}).Want(200).Body),
		"main.ts":      usesClient,
		"package.json": "{}",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	run := func(program string, args ...string) string {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), program, args...)
		cmd.Dir = dir
		said, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", cmd, err, said)
		}
		return strings.TrimSpace(string(said))
	}
	run(filepath.Join(tools, "openapi"), "--input", "openapi.json", "--output", "client", "--useOptions", "--useUnionTypes")
	run(filepath.Join(tools, "tsc"), "--strict", "--target", "es2022", "--lib", "es2022,dom,dom.iterable",
		"--types", "", "--module", "commonjs", "--moduleResolution", "bundler", "main.ts")
	if said, want := run("node", "main.js", r.URL), "song.mp3 5 pending 404"; said != want {
		t.Errorf("it says %q, want %q", said, want)
	}
}
