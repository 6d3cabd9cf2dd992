package library

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/items"
	"malla/node/library"
)

// wired tells items as an API does.
var wired = (&items.Presenter{View: state.New().View, Codecs: func(c state.Content) string { return c.Kind }}).Media

func TestItemsAreToldAsTheyAre(t *testing.T) {
	texts := mediaJSONCache{wire: wired, folderVersion: func() uint64 { return 0 }}
	var found []*state.Media
	for i := range 10 {
		found = append(found, &state.Media{
			ID: state.MediaID(fmt.Sprint(i)), Name: `<"ñ">`,
			Content: state.Content{Kind: "audio", Tags: state.TagsOf(map[string]string{"title": "a&b"})},
		})
	}
	for round := range 3 {
		renamed := *found[round]
		renamed.Name = fmt.Sprint("renamed", round)
		found[round] = &renamed // what is new is another record
		got, err := texts.of(found)
		if err != nil {
			t.Fatal(err)
		}
		for i, m := range found {
			if want, _ := json.Marshal(wired(m)); !bytes.Equal(got[i], want) {
				t.Errorf("round %d, item %d is told as %s, want %s", round, i, got[i], want)
			}
		}
	}
}

// A long list is remembered: it must be told anew as soon as it is another.
func TestMediaCacheRefreshesALongList(t *testing.T) {
	texts := mediaJSONCache{wire: wired, folderVersion: func() uint64 { return 0 }}
	found := make([]*state.Media, api.MaxPage+1)
	for i := range found {
		found[i] = &state.Media{Name: fmt.Sprint(i)}
	}
	for round := range 6 {
		if round%2 == 0 {
			found = slices.Clone(found)
			found[round] = &state.Media{Name: fmt.Sprint("renamed", round)}
		}
		text, err := texts.list(mediaQuery{"ana", ""}, uint64(round/2), library.Page{Items: found}, nil)
		if err != nil {
			t.Fatal(err)
		}
		var got api.MediaList
		if err := json.Unmarshal(text, &got); err != nil {
			t.Fatal(err)
		}
		for i, m := range found {
			if got.Objects[i] != m.Name || got.Items[i].Name != m.Name {
				t.Fatalf("round %d, item %d is told as %s and %s, want %s", round, i, got.Objects[i], got.Items[i].Name, m.Name)
			}
		}
		for _, row := range []struct {
			q       mediaQuery
			changed uint64
			told    bool
		}{
			{mediaQuery{"ana", ""}, uint64(round / 2), true},
			{mediaQuery{"ana", ""}, uint64(round/2) + 1, false},
			{mediaQuery{"ana", "q=x"}, uint64(round / 2), false},
			{mediaQuery{"bob", ""}, uint64(round / 2), false},
		} {
			if last := texts.cachedList(row.q, row.changed); (last != nil) != row.told || row.told && !bytes.Equal(last, text) {
				t.Errorf("round %d: %v at %d was told %d bytes", round, row.q, row.changed, len(last))
			}
		}
	}
}

func TestTextsOfItemsAreBounded(t *testing.T) {
	var texts mediaJSONCache
	for range 40 {
		texts.put(&state.Media{}, make([]byte, maxCacheBytes/8), 0)
	}
	kept := 0
	for _, some := range []map[*state.Media][]byte{texts.young, texts.old} {
		for _, text := range some {
			kept += len(text)
		}
	}
	if kept > 2*maxCacheBytes || len(texts.young) == 0 || len(texts.old) == 0 {
		t.Errorf("%d bytes are kept, in %d and %d texts, want kept at most %v and some young and some old",
			kept, len(texts.young), len(texts.old), 2*maxCacheBytes)
	}
}
