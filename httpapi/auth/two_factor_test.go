package auth

import (
	"testing"
	"time"

	"malla/cluster/state"
)

func TestTwoFactorCodeMayBeOneStepOff(t *testing.T) {
	u := state.User{Second: state.SecondFactor{Secret: "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ"}}
	const code, step = "254 676", 5 // RFC 4226, appendix D
	for seconds, want := range map[int64]bool{119: false, 120: true, 150: true, 209: true, 210: false} {
		if use, got := CheckCode(u, code, time.Unix(seconds, 0)); got != want || got && use.Step != step {
			t.Errorf("at %d s: got %v for step %d, want %v for step %d", seconds, got, use.Step, want, step)
		}
	}
}
