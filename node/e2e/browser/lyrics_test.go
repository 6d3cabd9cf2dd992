package browser_test

import (
	"slices"
	"testing"

	"malla/node/e2e"
)

// TestLyricsInABrowser shows those that a song has in its tags, and says where there are none.
// The menu that opens them stays open when another song comes in front of theirs.
func TestLyricsInABrowser(t *testing.T) {
	_, page, ana := signedIn(t)
	song := e2e.Generated(t, "song.mp3")
	const tag = "ID3\x03\x00\x00\x00\x00\x00\x1eUSLT\x00\x00\x00\x14\x00\x00\x00eng\x00[00:01.50]La la"
	e2e.Upload(t, ana, "sung.mp3", slices.Concat([]byte(tag), song))
	do(t, page, "open the menu", click(in("sung.mp3", "more")), visible(of("words")))
	e2e.Upload(t, ana, "silent.mp3", song)
	do(t, page, "read the lyrics", visible(in("silent.mp3", "more")), click(of("words")), visible("#words li"))
	becomes(t, page, "the lyrics", `document.querySelector('#words').innerText.trim()`, "La la")
	do(t, page, "ask for none", click("#sheet [data-close]"), hidden("#sheet"), click(in("silent.mp3", "more")), click(of("words")))
	becomes(t, page, "what the page says", `said.at(-1) ?? ''`, "This song has no lyrics.")
	noComplaints(t, page)
}
