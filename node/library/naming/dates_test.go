package naming

import "testing"

func TestEpisodeDates(t *testing.T) { testRules(t, dateRules) }

var dateRules = []rule{
	{"the year may come first", "Harbour News 2021-04-09.mkv", daily("Harbour News", "2021-04-09")},
	{"the day comes before the month", "Harbour News 09-04-2021.mkv", daily("Harbour News", "2021-04-09")},
	{"the month comes first if it must", "Harbour News 04-29-2021.mkv", daily("Harbour News", "2021-04-29")},
	{"the day follows the year if it must", "Harbour News 2021-29-04.mkv", daily("Harbour News", "2021-04-29")},
	{"eight digits are a date", "Harbour News 20210409.mkv", daily("Harbour News", "2021-04-09")},
	{"six digits are a date in a TV recording", "Harbour News 210409 SDTV.mkv", daily("Harbour News", "2021-04-09")},
	{"six digits are no date in other releases", "Owl 210409 Remux.mkv", film("Owl 210409", 0)},
	{"the month may be a word", "Harbour News 9 April 2021.mkv", daily("Harbour News", "2021-04-09")},
	{"the day may be an ordinal and the month short", "Harbour News 22nd Apr 2021.mkv", daily("Harbour News", "2021-04-22")},
	{"the month's name may come first", "Harbour News April 9, 2021.mkv", daily("Harbour News", "2021-04-09")},
	{"a year in its own brackets is not part of a date", "Owls of April 9 (1987).mkv", film("Owls of April 9", 1987)},
	{"a title may start with a month and a day", "April 9 1987.mkv", film("April 9", 1987)},
	{"an impossible date is none", "Owl 20211399.mkv", film("Owl 20211399", 0)},
	{"a date before 1930 is none", "Owl 19290409.mkv", film("Owl 19290409", 0)},
	{"a date after next year is none", "Owl 20280409.mkv", film("Owl 20280409", 0)},
	{"a date has the same separator twice", "Owl 10-11 1987.mkv", film("Owl 10-11", 1987)},
	{"a preposition before the date is dropped", "Harbour News from 2021-04-09.mkv", daily("Harbour News", "2021-04-09")},
	{"a preposition before a dash stays", "Lights On - 2021-04-09.mkv", daily("Lights On", "2021-04-09")},
	{"text after the date is the episode's title", "Harbour News 2021-04-09 Fog.mkv", daily("Harbour News", "2021-04-09").named("Fog")},
	{"a date may follow the marker", "Salt Road S04E07 2021-04-09 Fog.mkv", episode("Salt Road", 4, 7).on("2021-04-09").named("Fog")},
	{"a date may precede the marker", "Salt Road 2021-04-09 S04E07.mkv", episode("Salt Road", 4, 7).on("2021-04-09")},
	{"a date ends the episode's title", "Salt Road S04E07 Fog 2021-04-09.mkv", episode("Salt Road", 4, 7).on("2021-04-09").named("Fog")},
	{"a number before the date is the episode", "Salt Road - 17 - 2021-04-09.mkv", episode("Salt Road", None, 17).on("2021-04-09")},
	{"a leading date in a season is an episode", "Harbour News/Season 4/2021-04-09.mkv",
		episode("Harbour News", 4, None).on("2021-04-09")},
	{"a leading date among series is an episode", "TV/Harbour News (2021)/2021-04-09.mkv", daily("Harbour News", "2021-04-09").of(2021)},
	{"a date among films is no episode", "Films/Tin Owl 1987-04-09.mkv", film("Tin Owl", 1987).about("04 09")},
}
