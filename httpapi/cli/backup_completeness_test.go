package cli

import (
	"strings"
	"testing"

	"malla/httpapi/backup"
)

func TestBackupIsVerifiedOnlyWithAllFiles(t *testing.T) {
	for want, end := range map[string]backup.Trailer{"verified": {}, "readable, but without 2 files": {External: 2}} {
		if got := completeness(end); !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
