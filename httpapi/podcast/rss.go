// Package podcast serves the items of a public link as a podcast: RSS 2.0 with Apple's extensions
// (https://help.apple.com/itc/podcasts_connect/#/itcb54353390), which all podcast apps read.
package podcast

import (
	"encoding/xml"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"
)

// A Feed is a podcast. All text is plain text.
type Feed struct {
	Title   string
	Author  string
	Text    string // description
	Page    string // URL of the web page
	Address string // URL of the feed
	Cover   string // URL of an image of 1400 to 3000 pixels
	Entries []Entry
}

// An Entry is an episode. Entries are in listening order.
type Entry struct {
	ID      string // never changes
	Title   string
	Author  string
	Text    string
	Came    time.Time // when it was added to the library
	Seconds float64
	Cover   string // if empty, the feed's cover applies

	Address string // URL of the file
	Type    string
	Bytes   int64
}

type rss struct {
	XMLName xml.Name `xml:"rss"`
	Version string   `xml:"version,attr"`
	Apple   string   `xml:"xmlns:itunes,attr"`
	Atom    string   `xml:"xmlns:atom,attr"`
	Channel channel  `xml:"channel"`
}

type channel struct {
	Title       string   `xml:"title"`
	Link        string   `xml:"link"`
	Description string   `xml:"description"`
	Self        self     `xml:"atom:link"`
	Generator   string   `xml:"generator"`
	Author      string   `xml:"itunes:author"`
	Image       *picture `xml:"itunes:image"`
	Kind        string   `xml:"itunes:type"`
	Explicit    bool     `xml:"itunes:explicit"`
	Block       string   `xml:"itunes:block"` // keeps the feed out of public directories
	Items       []item   `xml:"item"`
}

type self struct {
	Href string `xml:"href,attr"`
	Rel  string `xml:"rel,attr"`
	Type string `xml:"type,attr"`
}

type picture struct {
	Href string `xml:"href,attr"`
}

type item struct {
	Title       string    `xml:"title"`
	Description string    `xml:"description,omitempty"`
	ID          guid      `xml:"guid"`
	Date        string    `xml:"pubDate"`
	File        enclosure `xml:"enclosure"`
	Author      string    `xml:"itunes:author,omitempty"`
	Duration    string    `xml:"itunes:duration,omitempty"`
	Number      int       `xml:"itunes:episode"`
	Image       *picture  `xml:"itunes:image"`
}

type guid struct {
	Text string `xml:",chardata"`
	Page bool   `xml:"isPermaLink,attr"`
}

type enclosure struct {
	Address string `xml:"url,attr"`
	Bytes   string `xml:"length,attr"`
	Type    string `xml:"type,attr"`
}

// Write returns the feed as XML. No date is later than now, because apps hide future episodes.
func Write(f Feed, now time.Time) ([]byte, error) {
	c := channel{
		Title:       f.Title,
		Link:        f.Page,
		Description: f.Text,
		Self:        self{f.Address, "self", "application/rss+xml"},
		Generator:   "malla",
		Author:      f.Author,
		Image:       pictureAt(f.Cover),
		Kind:        "serial",
		Block:       "Yes", // apps start a serial at its first episode
	}
	for i, at := range dates(f.Entries, now) {
		e := &f.Entries[i]
		one := item{
			Title:       e.Title,
			Description: e.Text,
			ID:          guid{Text: e.ID},
			Date:        at.UTC().Format(time.RFC1123Z),
			File:        enclosure{e.Address, strconv.FormatInt(e.Bytes, 10), e.Type},
			Author:      e.Author,
			Number:      i + 1,
			Image:       pictureAt(e.Cover),
		}
		if e.Seconds >= 1 {
			one.Duration = strconv.FormatFloat(math.Round(e.Seconds), 'f', 0, 64)
		}
		c.Items = append(c.Items, one)
	}
	slices.Reverse(c.Items) // newest first: some apps read only the start of a feed
	text, err := xml.MarshalIndent(rss{
		Version: "2.0",
		Apple:   "http://www.itunes.com/dtds/podcast-1.0.dtd",
		Atom:    "http://www.w3.org/2005/Atom",
		Channel: c,
	}, "", " ")
	if err != nil {
		return nil, fmt.Errorf("write a feed: %w", err)
	}
	return append([]byte(xml.Header), text...), nil
}

func pictureAt(address string) *picture {
	if address == "" {
		return nil
	}
	return &picture{address}
}

// dates returns when the entries were added, adjusted to be strictly increasing, because apps sort
// only by date. Appending entries does not change earlier dates, unless the last would be after
// now.
func dates(entries []Entry, now time.Time) []time.Time {
	all := make([]time.Time, len(entries))
	for i, e := range entries {
		all[i] = e.Came.Truncate(time.Second)
		if i > 0 && !all[i].After(all[i-1]) {
			all[i] = all[i-1].Add(time.Second)
		}
	}
	if len(all) == 0 {
		return nil
	}
	if early := all[len(all)-1].Sub(now); early > 0 { // many entries were just added at once
		for i := range all {
			all[i] = all[i].Add(-early)
		}
	}
	return all
}
