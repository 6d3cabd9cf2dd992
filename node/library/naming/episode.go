package naming

import "strings"

var (
	// seasonWords precede a season number.
	seasonWords = set(`s se season series staffel saison temporada temp stagione sezon sezona sezóna сезон seizoen säsong sæson sesong kausi évad t シーズン 시즌`)
	// seasonCounters follow a season number: 第1季, 1 сезон, 2nd Season.
	seasonCounters = set(`staffel saison temporada stagione sezon sezóna évad seizoen сезон 季 期 기`)
	// episodeWords precede an episode number.
	episodeWords = set(`e ep eps episode episodes épisode episodio episódio episodi folge capítulo capitulo cap odcinek odc серия серии эпизод выпуск
		avsnitt aflevering afl jakso epizoda epizod díl bölüm`)
	// episodeCounters follow an episode number: 第01集, 01 серия.
	episodeCounters = set(`серия серии выпуск эпизод odcinek folge bölüm blm epizoda díl 集 話 话 回 화 회`)
	ordinals        = set(`st nd rd th ª º a e ère ème`)
	// weakSeasons count only if an episode follows: Series 7 may be a film.
	weakSeasons = set(`series se t temp`)
)

// A marker is an episode marker found in a name. It spans the tokens [from, to).
type marker struct {
	from, to              int
	season, episode, last int
	date                  string
	explicit              bool // marked explicitly, not just by a bare number
}

// season parses a season marker at token i and returns its number and where it ends.
func (t *text) season(i int) (n, end int, ok bool) {
	if word := t.word(i); t.tokens[i].num == none && !t.tokens[i].glued && seasonWords[word] {
		if n, ok := t.spelled(i + 1); ok && len(word) > 4 && !weakSeasons[word] {
			return n, i + 2, true
		}
		gap := t.gap(i + 1)
		n, ok := t.number(i+1, 4)
		return n, i + 2, ok && (gap == "" || len(word) > 1 && len(gap) <= 3 && !t.dash(i+1))
	}
	if n := written[t.word(i)]; n > 0 && t.word(i+1) == "season" && len(t.word(i)) > 4 {
		return n, i + 2, true // Second Season
	}
	if t.word(i) == "第" {
		i++
	}
	n, ok = t.number(i, 2)
	if !ok || i+1 >= len(t.tokens) {
		return none, i, false
	}
	end = i + 1
	ordinal := ordinals[t.word(end)] && end+1 < len(t.tokens)
	if ordinal {
		end++
	}
	if _, before := t.number(end+1, 4); !seasonCounters[t.word(end)] && (t.word(end) != "season" || !ordinal) ||
		before && !ordinal && len(t.word(end)) > 3 && !episodeCounters[t.word(end+2)] {
		return none, i, false // Room 5 Season 2
	}
	return n, end + 1, true
}

// episode parses an episode marker at token i: a keyword before or after a number.
func (t *text) episode(i int) (n, end int, ok bool) {
	if t.word(i) == "第" {
		i++
	}
	word := t.word(i)
	if i >= len(t.tokens) || t.tokens[i].num == none {
		gap := t.gap(i + 1)
		n, ok = t.number(i+1, 5)
		if before := t.word(i - 2); !ok && len(word) > 4 && seasonWords[before] { // otherwise a film: Star Wars Episode IV
			n, ok = t.spelled(i + 1)
		}
		return n, i + 2, ok && episodeWords[word] && (len(gap) <= 2 || gap == " - " && len(word) > 3)
	}
	n, ok = t.number(i, 4)
	if all, isNumber := t.number(i+2, 3); isNumber && t.word(i+1) == "of" && all >= n {
		return n, i + 3, ok // 1 of 6
	}
	return n, i + 2, ok && episodeCounters[t.word(i+1)]
}

// findSeasonEpisode finds a marker with both season and episode: S01E02, Season 1 Episode 2, 1x02.
func (t *text) findSeasonEpisode() (h marker, found bool) {
	for i := range t.tokens {
		season, next, ok := t.season(i)
		if !ok {
			continue
		}
		h = marker{from: i, season: season, explicit: true}
		if s, episode, ok := splitSeasonEpisode(season, t.digits(i+1), none); ok && t.digits(i+1) == 4 && t.word(i) == "s" && s < 19 {
			return marker{from: i, to: next, season: s, episode: episode, last: episode, explicit: true}, true // S0201
		}
		at := next
		if x := t.word(at); (x == "x" || x == "xe") && len(t.word(i)) == 1 { // S01x02
			if h.episode, ok = t.number(at+1, 4); ok && len(t.gap(at)) <= 3 {
				h.to = at + 2
				return t.extendRange(h), true
			}
		}
		if n, ok := t.datedEpisode(at); ok {
			h.episode, h.last, h.to = n, n, at+2
			return h, true
		}
		if h.episode, h.to, ok = t.episode(at); ok && len(t.gap(at)) <= 4 {
			return t.extendRange(h), true
		}
		for at++; at < len(t.tokens); at++ { // Season 4 [tag] Episode 7, S01 Part 1 E05
			word := t.word(at)
			if h.episode, h.to, ok = t.episode(at); !ok || t.tokens[at].num != none || word == "e" && !partWords[t.word(next)] {
				continue
			}
			if s, episode, ok := splitSeasonEpisode(h.episode, t.digits(at+1), none); ok && word == "cap" { // Temporada 4 [Cap.408]
				h.season, h.episode = s, episode
			}
			return t.extendRange(h), true
		}
	}
	for i := range t.tokens {
		if h, found = t.parseNxN(i); found {
			return t.extendRange(h), true
		}
	}
	return h, false
}

// datedEpisode parses the episode number at token i that downloaders of channels make of the upload
// date and an index: e031701, e23031701. It counts only after a season.
func (t *text) datedEpisode(i int) (n int, ok bool) {
	n, ok = t.number(i+1, 8)
	return n, ok && t.word(i) == "e" && t.digits(i+1) >= 6 && t.runEnd(i) == i+2 && len(t.gap(i)) <= 1
}

// parseNxN parses the form 1x02 at token i.
func (t *text) parseNxN(i int) (h marker, found bool) {
	season, ok := t.number(i, 4)
	episode, also := t.number(i+2, 3)
	if !ok || !also || t.tokens[i].glued || t.word(i+1) != "x" || t.gap(i+1) != t.gap(i+2) {
		return h, false
	}
	before, behind := t.digits(i), t.digits(i+2)
	switch {
	case t.gap(i+1) != "" && (t.gap(i+1) != " " || behind < 2),
		before == 3, before == 4 && (season < 1950 || season > 2040 || behind < 2), // a resolution
		behind == 1 && (i == 0 || i >= t.noiseFrom(0) || season == 4 && episode == 4): // Monster Trucks 4x4
		return h, false
	}
	return marker{from: i, to: i + 3, season: season, episode: episode, explicit: true}, true
}

// extendRange extends h to the last episode of a multi-episode file. The numbers must ascend, and a
// resolution such as 1080p does not count.
func (t *text) extendRange(h marker) marker {
	h.last = h.episode
	for i := h.to; i < len(t.tokens); {
		gap, j := strings.TrimSpace(t.gap(i)), i
		if gap != "" && gap != "-" && gap != "+" && gap != "&" && gap != "~" {
			break
		}
		if _, next, ok := t.season(j); ok { // S01E01-S01E02
			j = next
		} else if _, ok := t.number(j, 4); ok && t.word(j+1) == "x" { // 1x01-1x02
			j++
		}
		worded := false
		if word := t.word(j); word == "e" || word == "x" || word == "ep" {
			worded, j = true, j+1
		}
		n, ok := t.number(j, 5)
		if !ok || n < h.last || n > h.last+50 || !worded && (gap == "" || t.gap(i) != gap) {
			break
		}
		if next := t.word(j + 1); next != "" && t.tokens[j+1].glued && next != "e" && next != "x" {
			break
		}
		h.last, h.to = n, j+1
		i = h.to
	}
	return h
}

// findEpisode finds an episode marker without a season: E03, Episode 3, 3 of 6, #3.
func (r *parser) findEpisode() (h marker, found bool) {
	for i := r.from; i < len(r.tokens); i++ {
		n, next, ok := r.episode(i)
		word := r.word(i)
		if !ok && (strings.HasSuffix(r.gap(i), " #") || strings.HasSuffix(r.gap(i), "-#")) && i > r.from {
			n, ok = r.number(i, 4)
			next = i + 1
		}
		if !ok || r.tokens[i].glued || word == "e" && (!r.tokens[i+1].glued || r.digits(i+1) == 1 && !r.inSeason()) {
			continue
		}
		if next < len(r.tokens) && r.tokens[next].glued && len(r.word(next)) > 1 || isChecksum(r.run(i)) {
			continue
		}
		saga := len(word) > 3 || strings.HasSuffix(r.gap(i), "#") // Star Wars Episode 4 A New Hope (1977)
		if !r.inSeason() && (r.place.library == filmLibrary || saga && r.yearIn(next, max(next, r.noise)) != none) {
			continue
		}
		h = marker{from: i, to: next, season: r.seasonOrFirst(), episode: n, explicit: true}
		if season, episode, ok := splitSeasonEpisode(n, r.digits(next-1), r.place.season); ok && word == "cap" {
			h.season, h.episode = season, episode
		}
		for h.from > r.from+1 && partWords[r.word(h.from-1)] {
			h.from-- // Part 1 of 3
		}
		return r.extendRange(h), true
	}
	return h, false
}

// findSeason finds a season marker, optionally followed by a bare episode number: Show S03 Bonus,
// Show S2 - 05.
func (r *parser) findSeason() (h marker, found bool) {
	for i := r.from + 1; i < r.noise; i++ {
		season, end, ok := r.season(i)
		word := r.word(i)
		weak := weakSeasons[word] || word == "s" && r.digits(i+1) == 1 && !r.grouped    // Galaxy S8
		sequel := r.place.library == filmLibrary && len(word) > 1 && r.digits(i+1) != 2 // Films/Open Season 2
		if !ok || season > 99 || weak && !r.dash(end) || sequel {
			continue
		}
		h = marker{from: i, to: end, season: season, episode: none, last: none, explicit: true}
		for h.from > r.from+1 && completeWords[r.word(h.from-1)] {
			h.from--
		}
		if end < len(r.tokens) && strings.ContainsAny(r.gap(end), " .[(") {
			behind := *r
			behind.from, behind.place.season = end, season
			behind.end = r.titleEnd(end, len(r.tokens))
			if n, found := behind.bareNumber(); found {
				h.to, h.season, h.episode, h.last = n.to, n.season, n.episode, n.last
			}
		}
		return h, true
	}
	return h, false
}

var completeWords = set(`complete the completa completo season series`)
