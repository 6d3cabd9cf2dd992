package folders

import (
	"os"
	"testing"
	"time"

	"malla/cluster/state"
)

func TestMissingFilesStayInTheTrashForAtLeastAWeek(t *testing.T) {
	const day = 24 * time.Hour
	for setting, want := range map[time.Duration]time.Duration{time.Hour: 7 * day, 90 * day: 90 * day} {
		r, lib, now := reading(t, 3, state.Source{Follow: true})
		s, _ := lib.View().Settings()
		s.TrashKeep = setting
		lib.do(t, state.SetSettings{Settings: s, Before: s.Changed, At: now.Time})
		id := idOf(t, lib, "0/0.txt")
		if err := os.Remove(r.at("0/0.txt")); err != nil {
			t.Fatal(err)
		}
		days(t, r, now, 31)
		if x, _ := lib.View().Trashed(id); x.Goes.Sub(x.At) != want {
			t.Errorf("with a setting of %v: got %v in the trash, want %v", setting, x.Goes.Sub(x.At), want)
		}
	}
}
