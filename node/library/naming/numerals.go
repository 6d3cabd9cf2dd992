package naming

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

var (
	wide = strings.NewReplacer("【", "[", "】", "]", "×", "x", "０", "0", "１", "1", "２", "2",
		"３", "3", "４", "4", "５", "5", "６", "6", "７", "7", "８", "8", "９", "9")
	counting = regexp.MustCompile(`第[零一二三四五六七八九十百]+[季期集話话回]`)
)

// westernDigits converts Chinese and Japanese numerals and brackets to ASCII: 第十二集 becomes
// 第12集.
func westernDigits(name string) string {
	if !strings.ContainsAny(name, "【×第０１２３４５６７８９") {
		return name
	}
	return counting.ReplaceAllStringFunc(wide.Replace(name), func(found string) string {
		letters := []rune(found)
		sum, digit := 0, 0
		for _, c := range letters[1 : len(letters)-1] {
			switch c {
			case '十':
				sum, digit = sum+10*max(1, digit), 0
			case '百':
				sum, digit = sum+100*max(1, digit), 0
			default:
				digit = slices.Index([]rune("零一二三四五六七八九"), c)
			}
		}
		return "第" + strconv.Itoa(sum+digit) + string(letters[len(letters)-1])
	})
}

var (
	romans    = strings.Fields("i ii iii iv v vi vii viii ix x xi xii xiii xiv xv")
	cardinals = strings.Fields("one two three four five six seven eight nine ten eleven twelve")
)

// spelled parses a spelled-out or Roman number after a keyword: Season Two, Saison VII. It must not
// be followed by more of a title, as in The Season I Left.
func (t *text) spelled(i int) (n int, ok bool) {
	n = 1 + max(slices.Index(romans, t.word(i)), slices.Index(cardinals, t.word(i)))
	if n == 0 || t.gap(i) != " " {
		return none, false
	}
	next := i + 1
	return n, next == len(t.tokens) || t.dash(next) || episodeWords[t.word(next)]
}
