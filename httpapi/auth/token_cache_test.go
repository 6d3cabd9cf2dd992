package auth

import (
	"slices"
	"testing"
)

func TestTokenCacheForgetsTokensOfOtherKeys(t *testing.T) {
	var cache tokenCache
	before, after := keys('o')(), keys('n')()
	has := func(token string) bool { _, ok := cache.get(token, after); return ok }
	cache.put("old", before, claims{})
	atOnce := has("old")
	cache.put("new", after, claims{})
	if got, want := []bool{atOnce, has("old"), has("new")}, []bool{false, false, true}; !slices.Equal(got, want) {
		t.Errorf("the old token at once, the old token later, the new token: got %v, want %v", got, want)
	}
}
