package charset

import (
	"strings"
	"testing"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/korean"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
)

const (
	russian     = "Здравствуйте, добро пожаловать домой.\nГде ты была вчера вечером?\nЯ ждал тебя на вокзале, но поезд ушёл.\n"
	chinese     = "你好，欢迎来到我们的家。\n昨天晚上你去哪儿了？\n我在车站等你，可是火车已经开走了。\n谢谢\n"
	traditional = "你好，歡迎來到我們的家。\n昨天晚上你去哪裡了？\n我在車站等你，可是火車已經開走了。\n"
	nihongo     = "こんにちは、ようこそ。\n昨日の夜はどこにいたの？\n駅で待っていたけど、電車は行ってしまった。\n"
)

func TestReadableGuessesTheCharset(t *testing.T) {
	for _, row := range []struct {
		name    string
		charset encoding.Encoding
		text    string
	}{
		{"Russian of Windows", charmap.Windows1251, russian},
		{"Russian of Unix", charmap.KOI8R, russian},
		{"Russian of DOS", charmap.CodePage866, russian},
		{"Ukrainian", charmap.Windows1251, "Ласкаво просимо додому.\nДе ти була вчора ввечері?\nЯ чекав на тебе на вокзалі, але потяг уже поїхав.\n"},
		{"Simplified Chinese", simplifiedchinese.GBK, chinese},
		{"Traditional Chinese", traditionalchinese.Big5, traditional},
		{"Japanese of Windows", japanese.ShiftJIS, nihongo},
		{"Japanese of Unix", japanese.EUCJP, nihongo},
		{"Korean", korean.EUCKR, "안녕하세요, 환영합니다.\n어젯밤에 어디 있었어?\n역에서 기다렸는데 기차가 떠났어.\n"},
		{"French", charmap.Windows1252, "Où étais-tu hier soir ?\nJe t’ai attendu à la gare, mais le train était parti.\n"},
		{"English with the quotes of a word processor", charmap.Windows1252, "“I’m fine…” – she said. It’s late, isn’t it? ‘We’ll see’, he’d say.\n"},
		{"English with a French word", charmap.Windows1252, "We met at the café.\nThat was naïve.\n"},
		{"English with music", charmap.Windows1252, "¶ La la la ¶\n£20, please. It’s 30°.\n"},
		{"Dutch", charmap.Windows1252, "Eén ding nog: hij is een coördinator in België.\n"},
		{"Danish", charmap.Windows1252, "Hvor var du i går aftes? Jeg ventede på dig, men toget var kørt. Så går vi på øen i morgen, kære.\n"},
		{"Italian", charmap.Windows1252, "Dov’eri ieri sera? Perché non c’è più nessuno? È già tardi, però verrò.\n"},
		{"Russian in capital letters", charmap.Windows1251, "ГДЕ ТЫ БЫЛА ВЧЕРА?\nНЕ ЗНАЮ.\n"},
		{"Russian with English names", charmap.Windows1251, "John, где ты был?\nВ баре «Blue Moon», с Mary.\n"},
		{"Bulgarian", charmap.Windows1251, "Къде беше снощи?\nЧаках те на гарата, но влакът беше тръгнал.\n"},
		{"German", charmap.Windows1252, "Schöne Grüße aus München.\nWo warst du gestern Abend, mein Schätzchen?\n"},
		{"Spanish", charmap.Windows1252, "¿Dónde estuviste anoche?\nTe esperé en la estación, pero el tren ya se había ido.\n"},
		{"Portuguese", charmap.Windows1252, "Olá, seja bem-vindo à nossa casa.\nNão faz mal, amanhã vamos juntos à estação.\n"},
		{"Swedish", charmap.Windows1252, "Välkommen hem till oss på ön.\nVar var du i går kväll?\n"},
		{"Polish", charmap.Windows1250, "Dzień dobry, witamy w domu.\nGdzie byłaś wczoraj wieczorem?\nCzekałem na dworcu, ale pociąg już odjechał.\n"},
		{"Czech", charmap.Windows1250, "Dobrý den, vítejte u nás doma.\nČekal jsem na tebe na nádraží, ale vlak už odjel.\nTo nevadí, zítra pojedeme spolu.\n"},
		{"Hungarian", charmap.Windows1250, "Isten hozott nálunk, kérlek, gyere be.\nHol voltál tegnap este? Vártam rád az állomáson, de a vonat már elment. Nem baj, jövő héten együtt megyünk.\n"},
		{"Turkish", charmap.Windows1254, "Evimize hoş geldiniz.\nDün akşam neredeydin?\nSeni istasyonda bekledim ama tren gitmişti. Yarın birlikte gideriz.\n"},
		{"Greek", charmap.Windows1253, "Καλώς ήρθατε στο σπίτι μας.\nΠού ήσουν χθες το βράδυ;\n"},
		{"Hebrew", charmap.Windows1255, "ברוכים הבאים הביתה.\nאיפה היית אתמול בערב?\n"},
		{"Arabic", charmap.Windows1256, "أهلا وسهلا بكم في بيتنا.\nانتظرتك في المحطة لكن القطار كان قد غادر.\n"},
		{"Thai", charmap.Windows874, "ยินดีต้อนรับสู่บ้านของเรา\nฉันรอคุณที่สถานี แต่รถไฟออกไปแล้ว\n"},
		{"UTF-8 with a mark", unicode.UTF8BOM, russian},
		{"UTF-16 with a mark", unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), russian},
		{"UTF-16 of Unix with a mark", unicode.UTF16(unicode.BigEndian, unicode.UseBOM), russian},
		{"UTF-16 without a mark", unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM), chinese + "1\r\n00:00:01,000 --> 00:00:02,000\r\n"},
		{"UTF-16 of Unix without a mark", unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM), "Hello there.\n"},
		{"UTF-32", utf32.UTF32(utf32.LittleEndian, utf32.UseBOM), russian},
	} {
		data, err := row.charset.NewEncoder().Bytes([]byte(row.text))
		if err != nil {
			t.Fatalf("%s: %v", row.name, err)
		}
		if got := ToUTF8(data, ""); got != row.text {
			t.Errorf("%s is read as\n%q, want\n%q", row.name, got, row.text)
		}
		subtitles := strings.ReplaceAll("1\r\n00:00:01,000 --> 00:00:02,000\r\n"+row.text, "\n", "\r\n")
		data, _ = row.charset.NewEncoder().Bytes([]byte(subtitles))
		if ToUTF8(data, "") != subtitles {
			t.Errorf("%s among times is read as %q, want %q", row.name, ToUTF8(data, ""), subtitles)
		}
	}
}

func TestReadableTakesTheLanguageFromTheName(t *testing.T) {
	for _, row := range []struct {
		language string
		charset  encoding.Encoding
		text     string
	}{
		{"ru", charmap.Windows1251, "Да"},
		{"rus", charmap.KOI8R, "Привет"},
		{"zh-CN", simplifiedchinese.GBK, "周杰伦的歌"},
		{"zh-TW", traditionalchinese.Big5, "周杰倫"},
		{"zh", traditionalchinese.Big5, traditional}, // says less than it could
		{"ja", japanese.ShiftJIS, "夜の街"},
		{"kor", korean.EUCKR, "안녕"},
		{"gre", charmap.Windows1253, "Γεια"},
		{"lt", charmap.Windows1257, "Ačiū"},
		{"pt-BR", charmap.Windows1252, "Não"},
		{"en", charmap.Windows1251, russian}, // the name is wrong
		{"ru", charmap.Windows1252, "Déjà vu à la gare, en été."},
	} {
		data, err := row.charset.NewEncoder().Bytes([]byte(row.text))
		if err != nil {
			t.Fatalf("%s: %v", row.text, err)
		}
		if got := ToUTF8(data, row.language); got != row.text {
			t.Errorf("%q, named %s, is read as %q", row.text, row.language, got)
		}
	}
}

func TestReadableRepairsMixedTexts(t *testing.T) {
	for text, want := range map[string]string{
		"Привет\n\xcf\xf0\xe8\xe2\xe5\xf2 \xe2\xf1\xe5\xec\n": "Привет\nПривет всем\n",
		"Приве\xd1":                    "Приве\uFFFD", // cut off
		"Où est-il ?\nIt\x92s here.\n": "Où est-il ?\nIt’s here.\n",
		"":                             "",
		"plain":                        "plain",
		"\xff\xfe":                     "",
		"\xff\xfea":                    "\uFFFD",
	} {
		if got := ToUTF8([]byte(text), ""); got != want {
			t.Errorf("%q is read as %q, want %q", text, got, want)
		}
	}
}

func FuzzReadable(f *testing.F) {
	f.Add([]byte("\xff\xfea\x00"), "ru")
	f.Add([]byte("\xcf\xf0\xe8\n\x82\xb1\xf0\x9f"), "zh-TW")
	f.Fuzz(func(t *testing.T, data []byte, language string) {
		if got := ToUTF8(data, language); !utf8.ValidString(got) || len(got) > 4*len(data)+4 {
			t.Errorf("%q is read as %q", data, got)
		}
	})
}

func BenchmarkReadable(b *testing.B) {
	data, err := charmap.Windows1251.NewEncoder().Bytes([]byte(strings.Repeat(russian, 1000)))
	if err != nil {
		b.Fatal(err)
	}
	b.SetBytes(int64(len(data)))
	for b.Loop() {
		ToUTF8(data, "")
	}
}
