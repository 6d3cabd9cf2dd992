package naming

import "strings"

func set(words string) map[string]bool {
	all := map[string]bool{}
	for word := range strings.FieldsSeq(words) {
		all[word] = true
	}
	return all
}

var (
	// noise are tags that occur only in release names. They end a title.
	noise = set(`uhd bluray blueray bdrip brrip bdremux uhdrip dvdrip dvdscr dvdr dvd dvd5 dvd9 hddvd hdrip webrip webdl webdlrip
		hdtv hdtvrip pdtv sdtv dsr dsrip dthrip satrip tvrip dvbrip ppvrip vodrip vhsrip hdcam camrip telesync hdts hdtc telecine screener
		remux xvid divx hevc avc xvidhd vp8 vp9 av1 mpeg2 mpg2 mpeg4 hi10p hi10 ma10p yuv420p10
		ac3 eac3 ac3d dtshd dtsx truehd atmos flac hdr hdr10 hdr10plus hlg repack rerip
		vostfr vost vostf subfrench truefrench subforced hsbs hou fullhd ultrahd webhd webhdrip dsnp amzn`)
	// numberedNoise are noise when a number follows: x264, AAC2.0.
	numberedNoise = set(`x h aac dts ddp dd ddpa eac hdr hevc mp mpeg mpg xvid divx opus`)
	// tv is the noise that indicates a TV recording.
	tv = set(`hdtv hdtvrip pdtv sdtv dsr dsrip dthrip satrip tvrip dvbrip`)
	// pairs are two-word noise: Blu-ray.
	pairs = map[string]string{
		"blu":  "ray",
		"web":  "dl rip",
		"dvd":  "rip scr",
		"bd":   "rip remux",
		"hd":   "tv rip dvd",
		"br":   "rip",
		"vhs":  "rip",
		"tv":   "rip",
		"open": "matte",
	}
	// flags are noise only next to other noise. Elsewhere they are ordinary words: The Italian Job.
	flags = set(`bd hd sd 3d hfr dv sdr multi dual dubbed dub subbed sub subs subtitles subtitulos subtitulado dc
		md ld ml dl nf hulu hmax atvp pcok pmtp custom hybrid retail readnfo uncensored fansub hardsub softsub cam r5 oav ova ona oad ws audio
		eng ita fr fre fra ger deu esp spa rus pol vf vff vfq vo multisub multisubs aac dts opus
		ntsc secam stv workprint sbs`)
	// upperCaseFlags are flags only when in capitals: iNTERNAL, but not Walk the Line.
	upperCaseFlags = set(`web limited proper internal real complete line ts batch pal doku docu festival`)
	languages      = set(`english french german spanish italian dutch swedish norwegian danish finnish polish russian hungarian czech greek turkish portuguese
		brazilian korean japanese chinese hindi tamil telugu flemish castellano latino catalan arabic hebrew ukrainian nordic deutsch francais français dl`)
	// cuts are versions of a film.
	cuts = set(`extended unrated remastered theatrical imax uncut`)
	// cutSuffixes are the second word of a version name: Director's Cut.
	cutSuffixes = set(`cut edition version dc`)
	cutPrefixes = set(`director directors director's director’s special collectors collector's criterion ultimate anniversary extended theatrical`)
)

// heights are the resolutions that some releases write without a p.
var heights = map[int]bool{480: true, 540: true, 576: true, 720: true, 1080: true, 2160: true}

// isNoise reports whether the word starting at token i is a release tag.
func (t *text) isNoise(i int) bool {
	if t.tokens[i].glued {
		return false
	}
	word, end := t.word(i), t.runEnd(i)
	if word == "x" && end == i+2 && t.digits(i+1) == 2 && t.gap(i) == "-" {
		return true // the second extra of a film: Tin Owl-x02-Wings
	}
	if n, ok := t.number(i, 4); ok {
		if end == i+1 { // 1080 BluRay
			return heights[n] && !t.dash(i) && end < len(t.tokens) && (t.isFlag(end) || t.isNoise(end))
		}
		switch unit := t.word(i + 1); unit {
		case "p", "i":
			return n >= 240
		case "k":
			return end == i+2 && (n == 4 || n == 8)
		case "bit", "bits", "fps", "mbps", "kbps", "mbits":
			return true
		case "x":
			height, ok := t.number(i+2, 4)
			return ok && n >= 320 && height >= 200 && t.digits(i) >= 3
		}
		return false
	}
	if run := t.run(i); noise[run] {
		return true
	}
	if numberedNoise[word] && i+1 < len(t.tokens) && t.tokens[i+1].num != none {
		n := t.tokens[i+1].num
		switch {
		case word == "x" || word == "h":
			return n == 264 || n == 265
		case t.tokens[i+1].glued:
			return true
		}
	}
	if next := pairs[word]; next != "" && end == i+1 && end < len(t.tokens) && len(t.gap(end)) == 1 {
		for one := range strings.FieldsSeq(next) {
			if t.word(end) == one || t.run(end) == one {
				return true
			}
		}
	}
	return false
}

// isFlag reports whether the word starting at token i counts as noise when it is next to noise.
func (t *text) isFlag(i int) bool {
	run := t.run(i)
	if t.word(i) == "v" && t.runEnd(i) == i+2 && t.digits(i+1) == 1 {
		return true // v2
	}
	return flags[run] || languages[run] || cuts[run] ||
		upperCaseFlags[run] && strings.ContainsAny(t.name[t.tokens[i].from+1:t.tokens[i].to], "ABCDEFGHIJKLMNOPQRSTUVWXYZ")
}

// withoutCut moves end back over a trailing version name such as Director's Cut.
func (t *text) withoutCut(from, end int) int {
	if end-2 > from && cutSuffixes[t.word(end-1)] && (cutPrefixes[t.word(end-2)] || cuts[t.word(end-2)]) {
		return t.withoutCut(from, end-2)
	}
	if end-1 > from && cuts[t.word(end-1)] && !strings.Contains(t.gap(end-1), "&") {
		return t.withoutCut(from, end-1)
	}
	return end
}

// noiseFrom returns the position of the first noise at or after token from. A bracket that contains
// noise counts from its start.
func (t *text) noiseFrom(from int) int {
	for i := from; i < len(t.tokens); i++ {
		if t.tokens[i].glued || !t.isNoise(i) {
			continue
		}
		for i > from && t.tokens[i].bracket != none && t.tokens[i-1].bracket == t.tokens[i].bracket {
			i--
		}
		return i
	}
	return len(t.tokens)
}

// withoutFlags moves end, the start of the noise, back over the flags and version names that
// precede it.
func (t *text) withoutFlags(from, end int) int {
	for end < len(t.tokens) && end > from {
		if cut := t.withoutCut(from, end); cut < end {
			end = cut
			continue
		}
		last := end - 1
		for last > from && t.tokens[last].glued {
			last--
		}
		if !t.isFlag(last) || strings.Contains(t.gap(last), "&") {
			break
		}
		end = last
	}
	return end
}
