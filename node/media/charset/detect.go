package charset

import (
	"slices"
	"strings"
	"sync"
	"unicode"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/korean"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"
	"golang.org/x/text/language"
)

// A script says how a language's non-ASCII letters appear in text.
type script int

const (
	accented script = iota // singly, among ASCII letters
	alphabet               // as whole words
	wide                   // thousands of characters, two bytes each
)

// A legacyLanguage describes a group of languages and their legacy charsets.
type legacyLanguage struct {
	languages string              // BCP 47, with the script for Chinese
	charsets  []encoding.Encoding // most common first
	script    script
	letters   string // non-ASCII letters by frequency; for wide scripts only the most frequent
}

var legacyLanguages = []legacyLanguage{
	{"en nl", []encoding.Encoding{charmap.Windows1252}, accented, "éëïèöüçñ"},
	{"fr", []encoding.Encoding{charmap.Windows1252}, accented, "éèàêçôùâîûïëœ"},
	{"de", []encoding.Encoding{charmap.Windows1252}, accented, "üäöß"},
	{"es ca gl", []encoding.Encoding{charmap.Windows1252}, accented, "óáíéñúüàèòïç"},
	{"pt", []encoding.Encoding{charmap.Windows1252}, accented, "ãçéáíóêõúâàô"},
	{"it", []encoding.Encoding{charmap.Windows1252}, accented, "èàùòìé"},
	{"sv fi", []encoding.Encoding{charmap.Windows1252}, accented, "äåöé"},
	{"da no nb nn", []encoding.Encoding{charmap.Windows1252}, accented, "øåæé"},
	{"pl", []encoding.Encoding{charmap.Windows1250, charmap.ISO8859_2}, accented, "łęąóśżćńź"},
	{"cs sk", []encoding.Encoding{charmap.Windows1250, charmap.ISO8859_2}, accented, "íáéěřčžýšůúťďňóľôäŕĺ"},
	{"hu", []encoding.Encoding{charmap.Windows1250}, accented, "áéőöóüíúű"},
	{"hr bs sl sh", []encoding.Encoding{charmap.Windows1250}, accented, "čšžćđ"},
	{"tr az", []encoding.Encoding{charmap.Windows1254}, accented, "ıüşğöçâî"},
	{"ro sq", []encoding.Encoding{charmap.Windows1250}, accented, "ăîţşâëç"},
	{"lt lv et", []encoding.Encoding{charmap.Windows1257}, accented, "šėžųįąčūęāīēņļķģäõöü"},
	{"vi", []encoding.Encoding{charmap.Windows1258}, accented, "đươăâêô"},
	{"ru uk be bg sr mk", []encoding.Encoding{charmap.Windows1251, charmap.KOI8R, charmap.CodePage866}, alphabet, "оеаинтсрвлкмдпуяыьгзбчйхжшюцщэфъёіїєґў"},
	{"el", []encoding.Encoding{charmap.Windows1253}, alphabet, "αοιετσνηυρπκμλςίάόέωήγδβχθύφώξζψ"},
	{"he", []encoding.Encoding{charmap.Windows1255}, alphabet, "יוהלאתשרבמנחדעקפכםגזטסצןךףץ"},
	{"ar fa", []encoding.Encoding{charmap.Windows1256}, alphabet, "اليمنرتوبعدهسفكقةحجأشصخذىطضزغثءإئظآؤ"},
	{"th", []encoding.Encoding{charmap.Windows874}, alphabet, "านรอกเงมยลวดท่้สตะปบคัิีุูไใแหขพชจถผซ"},
	{"ja", []encoding.Encoding{japanese.ShiftJIS, japanese.EUCJP}, wide, "のにはをたがでてとしれさいるなかっもこまよあんうすくりちきどやけ日一人大年中本時行見月生分上出前事今何私夜明後者来家"},
	{"ko", []encoding.Encoding{korean.EUCKR}, wide, "이다는을가에고의하한지어은아나그도니사를있로서기해게라리거시들안자일만대정인전여부수마스오보제면데야요까네내세으주구없무원요습당신우워할래말너왜뭐"},
	{
		"zh-Hans", []encoding.Encoding{simplifiedchinese.GB18030}, wide,
		"的一是不了在人有我他这个们中来上大为和国地到以说时要就出会可也你对生能而子那得着下自年过发后作里用道行所然家事成方多经么去法学如同现当没动面起看定天分还进好小部些主样理心她本前开但因只从想实把机十民第公此已工使情明知全三又关点正外将两高间由问很最重并手应头文见被二等产或新己身果加西月话回特代内给世位次度门任常先海教儿原东声提比员真名走各几口打女变四电少才反受再做接必场件管直命山山别吗吧呢谁哪什么让爱欢谢请等晚昨歌曲您她它该跟快死男孩妈爸",
	},
	{
		"zh-Hant", []encoding.Encoding{traditionalchinese.Big5}, wide,
		"的一是不了在人有我他這個們中來上大為和國地到以說時要就出會可也你對生能而子那得著下自年過發後作裡用道行所然家事成方多經麼去法學如同現當沒動面起看定天分還進好小部些主樣理心她本前開但因只從想實把機十民第公此已工使情明知全三又關點正外將兩高間由問很最重並手應頭文見被二等產或新己身果加西月話回特代內給世位次度門任常先海教兒原東聲提比員真名走各幾口打女變四電少才反受再做接必場件管直命山別嗎吧呢誰哪什麼讓愛歡謝請等晚昨歌曲您她它該跟快死男孩媽爸",
	},
}

// letterWeights returns the weight of each letter for each entry of [legacyLanguages]. In wide scripts, all
// listed letters weigh the same.
var letterWeights = sync.OnceValue(func() []map[rune]float64 {
	const rarest = 1.0 / 3
	all := make([]map[rune]float64, len(legacyLanguages))
	for i, l := range legacyLanguages {
		values, letters := map[rune]float64{}, []rune(l.letters)
		step := map[script]float64{accented: 0.04, alphabet: (1 - rarest) / float64(len(letters))}[l.script]
		for j, r := range letters {
			values[r] = max(rarest, 1-step*float64(j))
		}
		all[i] = values
	}
	return all
})

// guessCharset returns the charset in which text scores best. The charsets of the language tag, if
// one is given, are favoured.
func guessCharset(text []byte, tag string) encoding.Encoding {
	const (
		hinted    = 2.0 // score multiplier for the given language
		wideReads = 0.4 // a score that only real text in a wide script exceeds
	)
	own := legacyLanguageIndex(tag)
	var best [2]struct {
		charset encoding.Encoding
		score   float64
	}
	for i, l := range legacyLanguages {
		for _, charset := range l.charsets {
			decoded, err := charset.NewDecoder().Bytes(text)
			if err != nil {
				continue
			}
			score, kind := l.score([]rune(string(decoded)), letterWeights()[i]), 0
			if i == own {
				score *= hinted
			}
			if l.script == wide {
				kind = 1
			}
			if score > best[kind].score {
				best[kind].charset, best[kind].score = charset, score
			}
		}
	}
	const unsure = 0.6 // lower scores come from non-letters, such as quotation marks
	switch {
	case best[1].score > wideReads:
		return best[1].charset
	case best[0].score >= unsure:
		return best[0].charset
	case own >= 0:
		return legacyLanguages[own].charsets[0]
	}
	return charmap.Windows1252
}

// legacyLanguageIndex returns the index of a language in [legacyLanguages], or -1.
func legacyLanguageIndex(tag string) int {
	parsed, err := language.Parse(tag)
	if err != nil || tag == "" {
		return -1
	}
	base, _ := parsed.Base()
	script, _ := parsed.Script()
	return slices.IndexFunc(legacyLanguages, func(l legacyLanguage) bool {
		names := strings.Fields(l.languages)
		return slices.Contains(names, base.String()) || slices.Contains(names, base.String()+"-"+script.String())
	})
}

// score rates how much text resembles the language, from 0 to 1.
func (l legacyLanguage) score(text []rune, values map[rune]float64) float64 {
	const wrong = 3 // an impossible character counts as this many bad letters
	sum, all := 0.0, 0
	at := func(i int) rune {
		if i < 0 || i >= len(text) {
			return ' '
		}
		return text[i]
	}
	for i, r := range text {
		before, after := at(i-1), at(i+1)
		switch {
		case r <= unicode.MaxASCII:
		case l.script == alphabet && unicode.IsLetter(r) && !unicode.IsLetter(before) && !unicode.IsLetter(after): // a one-letter word, which French has too
			// The last range is half-width katakana.
		case r == unicode.ReplacementChar, unicode.IsControl(r), unicode.Is(unicode.Co, r), r >= '\uff61' && r <= '\uff9f':
			all += wrong
		case !unicode.IsLetter(r) && !unicode.IsMark(r):
			if l.script != wide && unicode.IsLetter(before) && unicode.IsLetter(after) && r != '’' {
				all++ // a symbol inside a word
			}
		case unicode.IsUpper(r) && unicode.IsLower(before),
			l.script == accented && isForeign(before) && isForeign(after),
			l.script == alphabet && (isASCIILetter(before) || isASCIILetter(after)),
			l.script == accented && (unicode.IsDigit(before) || unicode.IsDigit(after)):
			all++
		default:
			all++
			sum += values[unicode.ToLower(r)]
		}
	}
	return sum / float64(max(all, 1))
}

func isASCIILetter(r rune) bool { return r <= unicode.MaxASCII && unicode.IsLetter(r) }

func isForeign(r rune) bool { return r > unicode.MaxASCII && unicode.IsLetter(r) }
