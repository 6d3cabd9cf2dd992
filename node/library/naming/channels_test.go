package naming

import "testing"

func TestChannelEpisodes(t *testing.T) { testRules(t, channelRules) }

var channelRules = []rule{
	{"the episode may be month, day and index", "Channels/Workshop Diary/Season 2023/s2023.e031701 - A bench.mp4",
		episode("Workshop Diary", 2023, 31701).named("A bench")},
	{"season and long episode need no separator", "Channels/Garden Notes/Season 2023/s2023e040500 - Beans.mp4",
		episode("Garden Notes", 2023, 40500).named("Beans")},
	{"a long episode may look like a time", "Garden Notes/Season 2023/s2023e101015 - Frost in 2022.mp4",
		episode("Garden Notes", 2023, 101015).named("Frost in 2022")},
	{"the episode may include the year", "Garden Notes/Season 01/s01.e23122401 - Frost.mp4",
		episode("Garden Notes", 1, 23122401).named("Frost")},
	{"a date may follow a long episode", "Garden Notes/Season 2023/s2023.e122401 - 2023-12-24 Frost.mp4",
		episode("Garden Notes", 2023, 122401).on("2023-12-24").named("Frost")},
	{"a time in the title makes no home video", "Garden Notes/Season 2023/s2023e122400 - Live 2023-12-24 18.30.11.mp4",
		episode("Garden Notes", 2023, 122400).on("2023-12-24").named("Live")},
	{"a long number without a season is no episode", "Tin Owl e122401.mp4", film("Tin Owl e122401", 0)},
}
