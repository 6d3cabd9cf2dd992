package cli

import (
	"strings"
	"testing"
)

func TestPauseAndHoursOfANode(t *testing.T) {
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.mesh.Node(0).Admin()
		if _, said, code := r.run("correct horse\n", "login", "root", "--password-stdin"); code != 0 {
			t.Fatalf("login: %d, %s, want code 0", code, said)
		}
		for _, c := range [][2]string{
			{"pause node1", "node1: paused"}, {"hours node1 22:00-07:00", "paused, "}, {"", "22:00-07:00"},
			{"resume node1", "22:00-07:00"}, {"hours node1 always", "converts at any time"},
		} {
			if out := r.ok(strings.Fields("nodes " + c[0])...); !strings.Contains(out, c[1]) {
				t.Errorf("malla nodes %s: got %q, want %q", c[0], out, c[1])
			}
		}
		if _, said, code := r.run("", "nodes", "hours", "node1", "night"); code == 0 || !strings.Contains(said, "22:00-07:00") {
			t.Errorf("wrong hours: got %d, %q, want an example", code, said)
		}
	})
}
