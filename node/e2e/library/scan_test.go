package library_test

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

// A music app starts a scan through any node. When it has ended, the library has a change that the
// system did not report, as with a network share.
func TestScanIsStartedByAMusicApp(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 2)
		admin := m.Node(0).Admin()
		dir, elsewhere := filepath.Join(t.TempDir(), "nas"), t.TempDir()
		e2e.WriteOld(t, filepath.Join(dir, "1.wav"), e2e.Sound(1))
		if err := os.Link(filepath.Join(dir, "1.wav"), filepath.Join(elsewhere, "1.wav")); err != nil {
			t.Fatal(err)
		}
		source, err := admin.AddSource(t.Context(), httpapi.NewSource{Dir: dir, Node: m.Node(1).Name()})
		if err != nil || !source.Scanning {
			t.Fatalf("a new folder is %+v, %v, want Scanning true", source, err)
		}
		scanning := func(user *httpapi.Client) func(call string) bool {
			app, err := user.AddApp(t.Context(), httpapi.NewApp{Name: "phone"})
			if err != nil {
				t.Fatal(err)
			}
			return func(call string) bool {
				res, err := simnet.Client(t).Get(m.Node(0).URL() + "/rest/" + call + "?f=json&apiKey=" + app.Key)
				if err != nil {
					t.Fatal(err)
				}
				defer res.Body.Close()
				var answer map[string]struct {
					Status     string
					ScanStatus struct{ Scanning bool }
				}
				if err := json.NewDecoder(res.Body).Decode(&answer); err != nil || answer["subsonic-response"].Status != "ok" {
					t.Fatalf("%s: %+v, %v", call, answer, err)
				}
				return answer["subsonic-response"].ScanStatus.Scanning
			}
		}
		owner, other := scanning(admin), scanning(m.Node(0).User("ana"))
		sizeAfterScan := func(want int) {
			t.Helper()
			nodetest.Eventually(t, "the scan ends", func() error {
				if owner("getScanStatus") {
					return errors.New("it is running")
				}
				return nil
			})
			if item, err := admin.Info(t.Context(), "1.wav"); err != nil || item.Size != int64(want) {
				t.Fatalf("after the scan the song has %d bytes instead of %d: %v", item.Size, want, err)
			}
		}
		sizeAfterScan(len(e2e.Sound(1)))

		e2e.WriteOld(t, filepath.Join(elsewhere, "1.wav"), e2e.Sound(2))
		if other("startScan") || owner("getScanStatus") {
			t.Error("a user started the scan of another user's folder")
		}
		owner("startScan")
		sizeAfterScan(len(e2e.Sound(2)))
	})
}
