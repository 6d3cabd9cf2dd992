package subsonic

import (
	"strings"

	"malla/cluster/state"
	"malla/node/library"
)

func (c *Call) getLyricsBySongID() (*Element, error) {
	m, err := lookUp(c, "id", c.User.Item)
	if err != nil {
		return nil, err
	}
	all := list{}
	lines, timed, err := c.Lyrics(&m)
	if err != nil {
		return nil, err
	}
	if len(lines) > 0 {
		nodes := list{}
		for _, l := range lines {
			line := el("line")
			if timed {
				line.add("start", int64(l.At*msPerSecond))
			}
			nodes = append(nodes, line.add("value", text(l.Text)))
		}
		all = append(all,
			el("structuredLyrics", "lang", "xxx", "synced", timed, "displayTitle", c.User.Title(&m), "displayArtist", m.Song().Artist, "line", nodes))
	}
	return el("lyricsList", "structuredLyrics", all), nil
}

// maxLyricsCandidates limits how many songs with the same title are searched for lyrics.
const maxLyricsCandidates = 20

// getLyrics returns the lyrics of the first song with that title and artist that has any.
func (c *Call) getLyrics() (*Element, error) {
	artist, title := c.Args.Get("artist"), c.Args.Get("title")
	node := el("lyrics", "artist", omitZero(artist), "title", omitZero(title))
	if title == "" {
		return node.add("value", text("")), nil
	}
	songs, err := c.media(library.Query{Whose: state.All, Kind: "audio", Words: title, Rules: state.Rules{Artist: artist}, Limit: maxPageSize})
	if err != nil {
		return nil, err
	}
	var failed error // from an unreadable song; another copy may still have lyrics
	opened := 0
	for _, m := range songs {
		if state.Folded(c.User.Title(m)) != state.Folded(title) {
			continue
		}
		if opened++; opened > maxLyricsCandidates {
			break
		}
		lines, _, err := c.Lyrics(m)
		if err != nil {
			failed = err
		}
		if len(lines) > 0 {
			words := make([]string, len(lines))
			for i, l := range lines {
				words[i] = l.Text
			}
			return node.add("value", text(strings.Join(words, "\n"))), nil
		}
	}
	return node.add("value", text("")), failed
}
