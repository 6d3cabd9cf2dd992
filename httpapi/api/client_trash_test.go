package api_test

import (
	"errors"
	"math"
	"testing"

	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestClientOfTheTrash(t *testing.T) {
	r := apitest.New(t)
	c := &api.Client{Base: r.URL, Token: r.Token("ana")}
	one, two := r.Put("ana", "one.mp3", "1"), r.Put("ana", "two.mp3", "2")
	for _, name := range []string{"one.mp3", "two.mp3"} {
		if gone, err := c.Delete(t.Context(), name); err != nil || gone.GoesAt.IsZero() {
			t.Fatalf("delete: %+v, %v", gone, err)
		}
	}
	if list, err := c.Trash(t.Context(), api.TrashQuery{}); err != nil || len(list.Items) != 2 {
		t.Errorf("trash: %+v, %v, want 2 Items", list, err)
	}
	if back, err := c.Restore(t.Context(), one.ID); err != nil || back.Name != "one.mp3" {
		t.Errorf("restore: %+v, %v, want Name \"one.mp3\"", back, err)
	}
	if err := c.Purge(t.Context(), two.ID); err != nil {
		t.Errorf("purge: %v", err)
	}
	var p *api.Problem
	if err := c.Purge(t.Context(), one.ID); !errors.As(err, &p) || p.Status != 404 {
		t.Errorf("purge of what was restored: %v", err)
	}
	if n, err := c.EmptyTrash(t.Context(), math.MaxUint64); err != nil || n != 0 {
		t.Errorf("empty: %d, %v, want n 0", n, err)
	}
}
