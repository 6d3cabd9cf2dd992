package charset

import (
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/simplifiedchinese"
)

// DecodeTogether converts tags that declare no charset to UTF-8. One tag is too short to tell its
// charset, so all decide together. It returns the tags that change: raw -> decoded.
func DecodeTogether(raw []string) map[string]string {
	if !slices.ContainsFunc(raw, func(text string) bool { return !utf8.ValidString(text) }) {
		return nil
	}
	raw = slices.DeleteFunc(slices.Clone(raw), func(text string) bool {
		good, bad := countUTF8([]byte(text))
		return bad == 0 && (good == 0 || good > fewRunes) || good > fewRunes && good > 2*bad // UTF-8, perhaps cut off
	})
	sample := legacySample([]byte(strings.Join(raw, "\n")))
	if isGBK(sample) {
		return decodeEach(raw, simplifiedchinese.GB18030)
	}
	return decodeEach(slices.DeleteFunc(raw, utf8.ValidString), guessCharset(sample, ""))
}

// RepairGBK finds the tags that are in GBK although they declare ISO 8859-1, as Chinese programs write
// ID3 tags. It returns the tags that change: as read -> as meant.
func RepairGBK(texts []string) map[string]string {
	var raw, read []string
	for _, text := range texts {
		if bytes, err := charmap.ISO8859_1.NewEncoder().String(text); err == nil && bytes != text {
			raw, read = append(raw, bytes), append(read, text)
		}
	}
	if !isGBK(legacySample([]byte(strings.Join(raw, "\n")))) {
		return nil
	}
	decoded, meant := decodeEach(raw, simplifiedchinese.GB18030), map[string]string{}
	for i, text := range read {
		meant[text] = decoded[raw[i]]
	}
	return meant
}

func decodeEach(raw []string, charset encoding.Encoding) map[string]string {
	decoded := map[string]string{}
	for _, text := range raw {
		decoded[text], _ = charset.NewDecoder().String(text) // the decoder replaces invalid input
	}
	return decoded
}

// isGBK reports whether a short text is Chinese in GBK. Names and titles have few of the frequent characters
// that [guessCharset] looks for, so the form of the bytes counts too.
func isGBK(text []byte) bool {
	const likely = 0.75 // the score of real words in an alphabet
	guess := guessCharset(text, "")
	if guess == simplifiedchinese.GB18030 || !hasCommonHanzi(text) {
		return guess == simplifiedchinese.GB18030
	}
	chinese := legacyLanguageIndex("zh-Hans")
	score := func(i int, charset encoding.Encoding) float64 {
		decoded, _ := charset.NewDecoder().Bytes(text)
		return legacyLanguages[i].score([]rune(string(decoded)), letterWeights()[i])
	}
	for i, other := range legacyLanguages {
		switch {
		case !slices.Contains(other.charsets, guess):
		case other.script == wide:
			return false
		case other.script == alphabet && score(i, guess) >= likely:
			return score(chinese, simplifiedchinese.GB18030) > 0
		}
	}
	return true
}

// hasCommonHanzi reports whether all non-ASCII bytes of text pair up as in GB 2312, two such characters are
// adjacent, and most are punctuation or among the 3,755 common characters of its first level.
func hasCommonHanzi(text []byte) bool {
	all, common, adjacent := 0, 0, false
	for i := 0; i < len(text); i++ {
		lead := text[i]
		if lead < utf8.RuneSelf {
			continue
		}
		i++
		if lead < 0xa1 || i == len(text) || text[i] < 0xa1 {
			return false
		}
		all++
		if lead <= 0xa3 || lead >= 0xb0 && lead <= 0xd7 {
			common++
		}
		adjacent = adjacent || i+1 < len(text) && text[i+1] >= utf8.RuneSelf
	}
	return adjacent && 2*common > all
}
