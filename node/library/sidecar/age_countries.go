package sidecar

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode"

	"golang.org/x/text/language"
	"golang.org/x/text/language/display"
	"golang.org/x/text/unicode/norm"
)

// namedRatings lists, by country and age, the ratings that do not state an age. Those that do are matched by
// [statedAge]. Ratings that only advise parental guidance have the ages that Jellyfin gives them.
var namedRatings = map[string]map[int]string{
	"AR": {0: "ATP, Apta para todo público", 18: "C"},
	"AU": {0: "G, E, Exempt, P, C", 15: "PG, M, MA", 18: "R, X", highestAge: "RC"},
	"BE": {0: "AL, KT, EA, KT/EA, Tous", 16: "KNT, ENA, KNT/ENA"},
	"BG": {0: "A, B", 12: "C", 16: "D", 18: "X"},
	"BR": {0: "L, AL, Livre", 10: "ER"},
	"CA": {0: "G, C, E, Exempt", 8: "PG, TV-PG", 18: "R, A, TV-MA"},
	"CL": {0: "TE"},
	"CO": {0: "T", 18: "X"},
	"CZ": {0: "U"},
	"DE": {0: "o.A., ohne Altersbeschränkung, Infoprogramm, Lehrprogramm, Educational", 18: "Keine Jugendfreigabe, KJ, SPIO/JK"},
	"DK": {0: "A, F"},
	"ES": {0: "A, A/i, A/fig, A/i/fig, APTA, ERI, TP, Todos los públicos, Apta para todos los públicos", 18: "X"},
	"FI": {0: "S, T", highestAge: "KK"},
	"FR": {0: "U, TP, Tous publics, Tout public", 12: "Public averti", 18: "X"},
	"GB": {0: "U, Uc, G, E, Exempt, All", 8: "PG", 13: "Teen", 18: "Caution, Mature, Adult"},
	"GR": {0: "K"},
	"HK": {0: "I, 1", 12: "IIA", 16: "II, IIB, 2", 18: "III, 3"},
	"HU": {0: "KN", 18: "X"},
	"ID": {0: "SU"},
	"IE": {0: "G", 12: "PG"},
	"IN": {0: "U", 12: "U/A", 18: "A", highestAge: "S"},
	"IT": {0: "T, Per tutti"},
	"JP": {0: "G, A", 12: "B", 15: "C", 17: "D", 18: "Z"},
	"KR": {0: "All", highestAge: "Restricted Screening"},
	"KZ": {0: "K, К", 12: "БА", highestAge: "HA, НА"}, // in Latin and in Cyrillic letters
	"LT": {0: "V"},
	"MX": {0: "AA, A", 12: "B", 18: "C", highestAge: "D"},
	"NL": {0: "AL, Alle leeftijden"},
	"NO": {0: "A, Alle", highestAge: "Not approved"},
	"NZ": {0: "G, E, Exempt", 13: "PG, GY", 16: "M", 18: "R, GA, MA", highestAge: "Objectionable"},
	"PH": {0: "G", 13: "PG", highestAge: "X"},
	"PL": {0: "b.o., AL", 18: "R"},
	"PT": {0: "T, Públicos, Para todos os públicos", 18: "P"},
	"RO": {0: "AG, AP", 18: "IM-18-XXX", highestAge: "IC"},
	"SE": {0: "Btl, Barntillåten, Alla", 18: "Bfj, Barnförbjuden"},
	"SG": {0: "G", 7: "PG"},
	"SK": {0: "U"},
	"TH": {0: "G, P"},
	"TR": {0: "Genel İzleyici, Genel İzleyici Kitlesi"},
	"US": {0: "G", 10: "PG", 17: "R", 18: "NC-17, X"},
	"ZA": {0: "A", 7: "PG, 7-9 PG", 10: "10-12 PG", highestAge: "XX"},

	anyCountry: {
		0: "TV-Y, TV-G", 7: "TV-Y7", 10: "TV-PG", 14: "TV-14", 17: "TV-MA", 18: "NC-17, TV-X, TV-AO, AO, XXX",
		highestAge: "Banned, Prohibited, Refused classification",
	},
}

const anyCountry = "*"

// unratedKeys are the [ratingKey]s of texts that say that there is no rating.
var unratedKeys = []string{
	"", "NR", "UR", "NA", "NOTRATED", "NOTYETRATED", "UNRATED", "NORATING", "NONE", "UNKNOWN", "TVNR", "TVUNRATED",
	"SINCLASIFICAR", "SINCALIFICAR", "NICHTBEWERTET", "NONCLASSE",
}

// ratingAges maps a country to the [ratingKey]s of its named ratings, and those to years.
var ratingAges = sync.OnceValue(func() map[string]map[string]int {
	all := map[string]map[string]int{}
	for country, ratings := range namedRatings {
		all[country] = map[string]int{}
		for years, names := range ratings {
			for name := range strings.SplitSeq(names, ", ") {
				all[country][ratingKey(name)] = years
			}
		}
	}
	return all
})

var (
	ratingBoard = regexp.MustCompile(`^(?:FSK|BBFC|MPAA?)[-_: ]*`)
	// contentDescriptors matches the letters behind a rating of the USA: TV-14-DLV.
	contentDescriptors = regexp.MustCompile(`^(TV.+?|PG(?:-?13)?|R|NC-?17)[- ](?:FV|[DLSV]{1,4})$`)
	// statedAge matches a rating that states the age: 12+, K-12, MA 15+, ab 12 Jahren, -12.
	statedAge = regexp.MustCompile(`^(?:(?:` +
		`[ABCEKMNRTXБЕК]|AP|IM|MA|MG|NC|NRM?|PG|RP|SAM|TE|U/?A|VM|AB|FREIGEGEBEN AB|FRAN|FRA|OD|VANAF|` +
		`NO RECOMENDAD[AO] PARA MENORES DE|INTERDIT AUX MOINS DE|VIETATO AI MINORI DI` +
		`)[-_/. ]?)?\+?(\d{1,2}) ?(?:\+|[ASV]|PG|/?I|(?:/I)?/FIG|JAHREN?|ANOS|ANS|ANNI|AR|JAAR|LAT)?$` +
		`|^-(1[0268])(?: ANS)?$`)
)

// ageIn returns the age for a rating of a country, or for a bare rating if country is empty.
func ageIn(country, name string) (years int, ok bool) {
	name = contentDescriptors.ReplaceAllString(ratingBoard.ReplaceAllString(plainUpper(name), ""), "$1")
	key := ratingKey(name)
	for _, system := range []string{country, anyCountry} {
		if years, ok = ratingAges()[system][key]; ok {
			return years, true
		}
	}
	if found := statedAge.FindStringSubmatch(name); found != nil {
		if years, _ = strconv.Atoi(found[1] + found[2]); years > highestAge {
			return 0, false
		}
		return years, true
	}
	if country != "" {
		return 0, false
	}
	return bareAge(key)
}

// usualCountries maps the short ratings that tools write without a country to the country that they mean.
var usualCountries = map[string]string{"G": "US", "PG": "US", "R": "US", "X": "US", "U": "GB", "L": "BR"}

// bareAge returns the age for a named rating without a country, if that is clear.
func bareAge(key string) (years int, ok bool) {
	if country := usualCountries[key]; country != "" {
		return ratingAges()[country][key], true
	}
	// A single letter can mean anything: A is for all ages in Spain, but for adults in India.
	lowest, highest, found := agesAnywhere(key)
	if !found || lowest != highest || len([]rune(key)) == 1 {
		return 0, false
	}
	return highest, true
}

// agesAnywhere returns the range of ages that a named rating has in the countries that use it.
func agesAnywhere(key string) (lowest, highest int, found bool) {
	lowest = highestAge
	for _, ages := range ratingAges() {
		if years, ok := ages[key]; ok {
			lowest, highest, found = min(lowest, years), max(highest, years), true
		}
	}
	return lowest, highest, found
}

// countryOf returns the ISO 3166 code for a country's code or name, or "".
func countryOf(name string) string {
	key := ratingKey(name)
	// These begin ratings, although they are also the codes of countries such as Tuvalu.
	if slices.Contains([]string{"TV", "PG", "NC", "NR", "MA", "IM"}, key) {
		return ""
	}
	return countryCodes()[key]
}

// countryCodes maps the [ratingKey]s of codes and names of countries to their two-letter codes. Names are in
// English, German, Spanish, French and the country's own language.
var countryCodes = sync.OnceValue(func() map[string]string {
	all := map[string]string{}
	for i := range 26 * 26 {
		code := string([]byte{'A' + byte(i/26), 'A' + byte(i%26)})
		region, err := language.ParseRegion(code)
		if err != nil || !region.IsCountry() || region.Canonicalize() != region {
			continue
		}
		own, _ := language.Make("und-" + code).Base()
		for _, in := range []string{own.String(), "fr", "es", "de", "en"} {
			if names := display.Regions(language.Make(in)); names != nil {
				all[ratingKey(names.Name(region))] = code
			}
		}
		all[code], all[region.ISO3()] = code, code
	}
	for name, code := range map[string]string{
		"UK": "GB", "Great Britain": "GB", "United States of America": "US", "West Germany": "DE", "Czech Republic": "CZ",
		"Korea": "KR", "Hong Kong": "HK", "Russian Federation": "RU", "Turkey": "TR", "Türkiye": "TR", "Holland": "NL",
	} {
		all[ratingKey(name)] = code
	}
	delete(all, "")
	return all
})

// plainUpper returns text in upper case, without accents and full-width forms.
func plainUpper(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Mn, r) {
			return -1
		}
		return unicode.ToUpper(r)
	}, norm.NFKD.String(text))
}

var ratingPunctuation = strings.NewReplacer(" ", "", "-", "", ".", "", "/", "", "_", "")

// ratingKey returns what all spellings of a rating or a country have in common.
func ratingKey(text string) string { return ratingPunctuation.Replace(plainUpper(text)) }
