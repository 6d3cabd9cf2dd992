package cli

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"malla/cluster/joincode"
	"malla/httpapi/api"
	"malla/node/nodetest/simnet"
)

func TestInviteInAMeshIsForAdministrators(t *testing.T) {
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.mesh.Node(0).Admin()
		r.songs("a.wav", "b.wav")
		if _, said, code := r.run("", "transcode", r.at("a.wav"), r.at("a.flac"), "--invite"); code != 0 || !strings.Contains(said, "only an administrator") {
			t.Errorf("as a user: got %d, %q, want the song converted, and no code", code, said)
		}
		if _, said, code := r.run("correct horse\n", "login", "root", "--password-stdin"); code != 0 {
			t.Fatalf("login: %d, %s, want code 0", code, said)
		}
		_, said, _ := r.run("", "transcode", r.at("b.wav"), r.at("b.flac"), "--invite")
		if !strings.Contains(said, "stays in your mesh") || !strings.Contains(said, "all users") || !strings.Contains(said, "malla nodes forget NAME") {
			t.Errorf("got %q, want to hear how long a computer stays, what it sees, and how to remove it", said)
		}
		_, revoke, _ := strings.Cut(said, "--revoke ")
		r.ok("nodes", "invite", "--revoke", strings.Fields(revoke)[0])
		for _, text := range []string{said, r.ok("nodes", "invite", "--convert-only", "--for", "48h", "--url", "https://media.example.org")} {
			_, rest, _ := strings.Cut(text, "malla serve --join ")
			line, _, _ := strings.Cut(rest, "\n")
			if code, err := joincode.Parse(line); err != nil || !code.ConvertOnly || text != said && code.URLs[0] != "https://media.example.org" {
				t.Errorf("got %+v, %v from %q, want a convert-only code", code, err, text)
			}
		}
		r.wantFiles("", "a.wav", "a.flac", "b.wav", "b.flac")
	})
}

func TestInviteMentionsANodeThatRunsHere(t *testing.T) {
	simnet.Run(t, func(t *testing.T) {
		data := t.TempDir()
		t.Setenv("MALLA_DATA", data)
		lays(t, filepath.Join(data, "node-id"), []byte("n1"))
		r := newTranscodeRig(t, 1)
		var said strings.Builder
		env := r.env
		env.Stderr, env.LocalURL = &said, func(string) (string, error) { return r.mesh.Node(0).URL(), nil }
		env.StartNode = func(context.Context, string) (TempNode, error) { return TempNode{}, nil }
		if _, err := startNode(&env, &session{}, "key", false); err != nil || !strings.Contains(said.String(), "malla login --server "+r.mesh.Node(0).URL()) {
			t.Errorf("got %q, %v, want the way to use that node", said.String(), err)
		}
	})
}

func TestInviteesThatAreOffShareARow(t *testing.T) {
	var workers []api.Worker
	for i := range 50 {
		workers = append(workers, api.Worker{ID: fmt.Sprint("pc", i), Status: api.Offline, Availability: api.Availability{ConvertOnly: true}})
	}
	if few, many := fmt.Sprint(availabilityRows(workers[:1])), fmt.Sprint(availabilityRows(workers)); few != "[[Convert-only pc0: off]]" ||
		many != "[[Convert-only 50 nodes are off]]" {
		t.Errorf("got %s and %s", few, many)
	}
}
