package cli

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

func TestAutomationCommands(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		s := signUpAt(t, nodetest.New(t, 1).Node(0).URL())
		prints := func(want string, args ...string) string {
			t.Helper()
			out := s.ok(args...)
			if !strings.Contains(out, want) {
				t.Errorf("%v: got %q, want %q in it", args, out, want)
			}
			return out
		}
		folder := tapes(t)
		s.ok("put", folder)
		prints(`{"bitrate":"64k"}`, "presets", "save", "car", "mp3", "--bitrate", "64k")
		convert := []string{"convert", "talk.wav", "--purpose", "car", "--also", "flac", "--metadata", `{"order": 17}`, "--idempotency-key", "k"}
		jobs := s.ok(convert...)
		prints(jobs, convert...)
		prints("talk_converted.mp3\ntalk_converted.flac\n", append([]string{"wait"}, strings.Fields(jobs)...)...)
		if _, _, code := s.run("", "wait", ""); code != 2 {
			t.Errorf("waiting for an empty id: got the exit code %d, want 2", code)
		}
		prints(`"order"`, "jobs", "--all", "--json")
		player := t.TempDir()
		s.ok("transcode", folder, player, "--purpose", "car")
		if made, _ := filepath.Glob(filepath.Join(player, "*", "*.mp3")); len(made) == 0 {
			t.Errorf("transcode has not used the preset: got length %d, want more than 0", len(made))
		}

		prints("1 file of", "rules", "add", "car", "--folder", "Tapes/Monday", "--codec", "pcm_s16le", "--dry-run")
		rule := s.ok("rules", "add", "car", "--folder", "Tapes/Monday", "--codec", "pcm_s16le", "--limit", "1GB")[:6]
		nodetest.Eventually(t, "the rule has made a version", func() error {
			if out := s.ok("rules", "show", rule); !strings.Contains(out, "1 version,") {
				return fmt.Errorf("got %q", out)
			}
			return nil
		})
		prints("is paused", "rules", "pause", rule)
		prints("of 2", "rules", "limit", rule, "2GB")
		prints("deleted", "rules", "rm", rule)
		if _, said, code := s.run("", "rules", "add", "music-archive", "--folder", "/", "--replace"); code == 0 || !strings.Contains(said, "--yes") ||
			s.ok("rules") != "" {
			t.Errorf("a rule replaces files without asking: %q", said)
		}

		prints("whsec_", "webhooks", "add", "https://receiver.invalid/", "job.failed")
		prints("receiver.invalid", "webhooks")
		prints("renamed car to Coche de Inés", "presets", "rename", "car", "Coche de Inés")
		prints("deleted coche de inés", "presets", "rm", "coche de inés")
	})
}
