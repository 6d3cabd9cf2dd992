package naming

import "testing"

func TestHomeVideoNames(t *testing.T) { testRules(t, homeVideoRules) }

var homeVideoRules = []rule{
	{"a date with a time is a home video", "garden 2021-04-09 16.05.42.mp4",
		homeVideo("garden 2021-04-09 16.05.42", "2021-04-09 16:05:42")},
	{"12 AM is midnight", "2021-04-09 at 12.05.42 AM.mov", homeVideo("2021-04-09 at 12.05.42 AM", "2021-04-09 00:05:42")},
	{"12 PM is noon", "2021-04-09 at 12.05.42 PM.mov", homeVideo("2021-04-09 at 12.05.42 PM", "2021-04-09 12:05:42")},
	{"an impossible time is ignored", "VID_20210409_256199.mp4", homeVideo("VID_20210409_256199", "2021-04-09")},
	{"an impossible date is ignored", "VID_20211399.mp4", homeVideo("VID_20211399", "")},
	{"a camera prefix may have only a date", "signal-2021-04-09.mp4", homeVideo("signal-2021-04-09", "2021-04-09")},
	{"a camera prefix may have a serial number", "MVI_5150.avi", homeVideo("MVI_5150", "")},
	{"a serial number may have a copy number", "DSCN5150 (3).avi", homeVideo("DSCN5150 (3)", "")},
	{"a bare Unix time is a home video", "1617984342.mp4", homeVideo("1617984342", "")},
	{"no camera writes a bare number as mkv", "51500.mkv", film("51500", 0)},
	{"a bare number among films is a title", "Films/51500.mp4", film("51500", 0)},
	{"a leading date marks a home video", "2021-04-09 Kites.mp4", homeVideo("2021-04-09 Kites", "2021-04-09")},
	{"a leading date in a folder of that year marks a home video", "Spring 2021/2021-04-09 Kites.mp4",
		homeVideo("2021-04-09 Kites", "2021-04-09")},
	{"a folder of a year is no series", "Attic/2021/2021-04-09 Kites.mkv", homeVideo("2021-04-09 Kites", "2021-04-09")},
	{"a folder of a month is no season", "Attic/2021/04/2021-04-09 Kites.mkv", homeVideo("2021-04-09 Kites", "2021-04-09")},
	{"a folder of year and month is no series", "Attic/2021-04/2021-04-09.mkv", homeVideo("2021-04-09", "2021-04-09")},
	{"among series the folder above a year is the series", "TV/Salt Road/2021/2021-04-09 Kites.mkv",
		daily("Salt Road", "2021-04-09").named("Kites")},
	{"a series may be named like a year", "TV/2021/2021-04-09.mkv", daily("2021", "2021-04-09")},
	{"home videos may be sorted by year", "Home Videos/2019/2019-07-14 Beach.mkv", homeVideo("2019-07-14 Beach", "2019-07-14")},
	{"among home videos a date may stand anywhere", "Home Movies/Kids/Kites 2021-04-09.mkv", homeVideo("Kites 2021-04-09", "2021-04-09")},
	{"among home videos a year is no release year", "Family Videos/Birthday 2021.mkv", homeVideo("Birthday 2021", "")},
	{"among home videos a number is no episode", "Vídeos caseros/Trip/01 - Kites.mkv", homeVideo("01 - Kites", "")},
	{"an episode among home videos stays one", "Home Videos/Salt Road S04E07.mkv", episode("Salt Road", 4, 7)},
	{"a release among home videos stays a film", "Home Videos/Tin.Owl.1987.BluRay.mkv", film("Tin Owl", 1987)},
	{"a library of films may be below home videos", "Home Videos/Films/Tin Owl.mkv", film("Tin Owl", 0)},
}
