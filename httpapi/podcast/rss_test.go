package podcast

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/mmcdole/gofeed"
)

var now = time.Date(2026, 12, 1, 10, 0, 0, 0, time.UTC)

func read(t *testing.T, f Feed) *gofeed.Feed {
	t.Helper()
	text, err := Write(f, now)
	if err != nil {
		t.Fatal(err)
	}
	got, err := gofeed.NewParser().Parse(bytes.NewReader(text))
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return got
}

func TestFeedIsReadByAParser(t *testing.T) {
	const odd = `Tom & "Jerry" </title><script>alert(1)</script> 日本`
	got := read(t, Feed{Title: odd, Author: "ana", Text: odd, Page: "https://m.example/w/x", Address: "https://m.example/w/x/feed", Cover: "https://m.example/w/x/covers/feed.jpg", Entries: []Entry{
		{ID: "m1", Title: odd, Author: "A\x00B", Came: now.Add(-time.Hour), Seconds: 61.6, Address: "https://m.example/e/m1.mp3?a=1&b=2", Type: "audio/mpeg", Bytes: 1 << 40, Cover: "https://m.example/c.jpg"},
	}})
	if got.FeedType != "rss" || got.FeedVersion != "2.0" || got.Title != odd || got.Description != odd || got.FeedLink != "https://m.example/w/x/feed" || got.ITunesExt.Image == "" || got.ITunesExt.Type != "serial" || got.ITunesExt.Block != "Yes" {
		t.Errorf("%+v %+v", got, got.ITunesExt)
	}
	one := got.Items[0]
	if one.Title != odd || one.GUID != "m1" || one.ITunesExt.Duration != "62" || one.ITunesExt.Episode != "1" || one.ITunesExt.Image != "https://m.example/c.jpg" || strings.ContainsRune(one.ITunesExt.Author, 0) {
		t.Errorf("%+v %+v", one, one.ITunesExt)
	}
	if file := one.Enclosures[0]; file.URL != "https://m.example/e/m1.mp3?a=1&b=2" || file.Length != fmt.Sprint(1<<40) || file.Type != "audio/mpeg" {
		t.Errorf("%+v", file)
	}
	if one.PublishedParsed == nil || !one.PublishedParsed.Equal(now.Add(-time.Hour)) {
		t.Errorf("it is of %v", one.PublishedParsed)
	}
}

// Apps know the order by the dates alone.
func TestDatesTellTheOrder(t *testing.T) {
	day := 24 * time.Hour
	came := []time.Time{now.Add(-5 * day), now.Add(-9 * day), now.Add(-9 * day), now.Add(-day)}
	entries := func(came []time.Time) (all []Entry) {
		for i, at := range came {
			all = append(all, Entry{ID: fmt.Sprint(i), Came: at})
		}
		return all
	}
	before := map[string]time.Time{}
	list := read(t, Feed{Entries: entries(came)}).Items
	for i, one := range list {
		before[one.GUID] = *one.PublishedParsed
		if want := fmt.Sprint(len(list) - 1 - i); one.GUID != want || i > 0 && !one.PublishedParsed.Before(*list[i-1].PublishedParsed) {
			t.Errorf("at %d stands %s of %s", i, one.GUID, one.Published)
		}
	}
	for _, one := range read(t, Feed{Entries: entries(append(came, now.Add(-20*day)))}).Items {
		if at, there := before[one.GUID]; there && !at.Equal(*one.PublishedParsed) {
			t.Errorf("the date of %s changed with another one at the end", one.GUID)
		}
	}
	many := make([]time.Time, 100)
	for i := range many {
		many[i] = now
	}
	if newest := read(t, Feed{Entries: entries(many)}).Items[0]; newest.PublishedParsed.After(now) || newest.GUID != "99" {
		t.Errorf("the last one of many is %s of %s", newest.GUID, newest.Published)
	}
}
