package naming

import "testing"

func TestFilmTitles(t *testing.T) { testRules(t, titleRules) }

var titleRules = []rule{
	{"a name without a marker is a film", "Tin Owl.mkv", film("Tin Owl", 0)},
	{"backslashes separate folders on Windows", "Attic\\Tin Owl (1987)\\movie.mkv", film("Tin Owl", 1987)},
	{"a backslash in a path with slashes is a character", "Films/Tin\\Owl.mkv", film(`Tin\Owl`, 0)},
	{"the extension dvr-ms is removed as a whole", "Tin Owl.dvr-ms", film("Tin Owl", 0)},
	{"a long last word is no extension", "Tin.Lantern", film("Tin Lantern", 0)},
	{"text with a space is no extension", "Dr. Owl", film("Dr. Owl", 0)},
	{"dots separate words", "The.Tin.Owl.mkv", film("The Tin Owl", 0)},
	{"underscores separate words", "The_Tin_Owl.mkv", film("The Tin Owl", 0)},
	{"a dot stays if spaces separate the words", "Mrs. Tin Owl.mkv", film("Mrs. Tin Owl", 0)},
	{"repeated spaces become one", "Tin   Owl.mkv", film("Tin Owl", 0)},
	{"repeated dots become one space", "Tin...Owl.mkv", film("Tin Owl", 0)},
	{"an initialism keeps its dots", "The.O.W.L.Papers.mkv", film("The O.W.L. Papers", 0)},
	{"the last letter of an initialism needs no dot", "Code.O.W.L-1987.mkv", film("Code O.W.L", 1987)},
	{"an initialism may end the name", "Code.O.W.L.mkv", film("Code O.W.L", 0)},
	{"two letters in different case are no initialism", "Not.a.Q.Ship.mkv", film("Not a Q Ship", 0)},
	{"a single letter is no initialism", "Plan.Q.Fails.mkv", film("Plan Q Fails", 0)},
	{"a title keeps its leading sign", "$5 Owl (1987).mkv", film("$5 Owl", 1987)},
	{"a title keeps its leading bracket", "(Almost) an Owl (1987).mkv", film("(Almost) an Owl", 1987)},
	{"a title keeps square brackets that words follow", "Owls Do [Not] Sleep (1987).mkv", film("Owls Do [Not] Sleep", 1987)},
	{"square brackets after a title are a tag", "Tin Owl [attic copy].mkv", film("Tin Owl", 0)},
	{"square brackets before a dash are a tag", "Tin Owl [attic] - old copy.mkv", film("Tin Owl", 0)},
	{"square brackets with a language are a tag", "Tin Owl [Polish] old copy.mkv", film("Tin Owl", 0)},
	{"several square brackets in a row are tags", "Tin Owl [attic][copy].mkv", film("Tin Owl", 0)},
	{"one word in round brackets belongs to the title", "Tin Owl (Again) (1987).mkv", film("Tin Owl (Again)", 1987)},
	{"an alternative title before the year is dropped", "Die Blecheule (Tin Owl) (1987).mkv", film("Die Blecheule", 1987)},
	{"words in round brackets stay if nothing follows", "Tin Owl (and Friends).mkv", film("Tin Owl (and Friends)", 0)},
	{"a bracket that is never closed is dropped", "Tin (Owl.mkv", film("Tin Owl", 0)},
	{"a bracket that was never opened is dropped", "Tin Owl).mkv", film("Tin Owl", 0)},
	{"a trailing article moves to the front", "Blecheule, Die (1987).mkv", film("Die Blecheule", 1987)},
	{"other words after a comma stay", "Goodnight, Owl (1987).mkv", film("Goodnight, Owl", 1987)},
	{"a position in a collection is dropped", "04 - Tin Owl (1987).mkv", film("Tin Owl", 1987)},
	{"a position may end with a dot", "04. Tin Owl (1987).mkv", film("Tin Owl", 1987)},
	{"a number without a leading zero is no position", "44 - Tin Owl (1987).mkv", film("44 - Tin Owl", 1987)},
	{"a name without words is its own title", "+++.mkv", film("+++", 0)},
	{"an ID in curly brackets is not part of the title", "Tin Owl {tvdb-5150}.mkv", film("Tin Owl", 0).withIDs("tvdb-5150")},
	{"an ID may have an equals sign", "Tin Owl [tmdbid=5150].mkv", film("Tin Owl", 0).withIDs("tmdbid=5150")},
	{"a name may have several IDs", "Tin Owl (imdb-tt51) [tmdb-50].mkv", film("Tin Owl", 0).withIDs("imdb-tt51", "tmdb-50")},
}

func TestFilmYears(t *testing.T) { testRules(t, yearRules) }

var yearRules = []rule{
	{"a year ends the title", "Tin Owl 1987 attic copy.mkv", film("Tin Owl", 1987).about("attic copy")},
	{"the earliest year is 1888", "Tin Owl 1888.mkv", film("Tin Owl", 1888)},
	{"an earlier number belongs to the title", "Tin Owl 1887.mkv", film("Tin Owl 1887", 0)},
	{"the latest year is next year", "Tin Owl 2027.mkv", film("Tin Owl", 2027)},
	{"a later number belongs to the title", "Tin Owl 2028.mkv", film("Tin Owl 2028", 0)},
	{"digits after letters are no year", "Owl1987.mkv", film("Owl1987", 0)},
	{"digits before letters are no year", "Owls of the 1980s.mkv", film("Owls of the 1980s", 0)},
	{"a year at the start belongs to the title", "1961 Owls.mkv", film("1961 Owls", 0)},
	{"the last of two years counts", "Winter 1961 1987.mkv", film("Winter 1961", 1987)},
	{"a year in brackets is preferred", "Tin Owl (1987) copy of 2011.mkv", film("Tin Owl", 1987).about("copy of 2011")},
	{"a year after other words in brackets does not count", "Tin Owl [bought 2011].mkv", film("Tin Owl", 0)},
	{"a year before a dash is preferred", "Tin Owl 1987 - Scan 2011.mkv", film("Tin Owl", 1987).in("Scan 2011").about("scan 2011")},
	{"the first year of a range counts", "Tin Owl 1987-1991.mkv", film("Tin Owl", 1987).about("1991")},
	{"a year and a dash may precede the title", "1987 - Tin Owl.mkv", film("Tin Owl", 1987)},
	{"a year in brackets may precede the title", "(1987) Tin Owl.mkv", film("Tin Owl", 1987)},
	{"a year may follow the release tags", "Tin Owl VHSRip 1987.mkv", film("Tin Owl", 1987)},
}

func TestFilmVersionsAndParts(t *testing.T) { testRules(t, versionRules) }

var versionRules = []rule{
	{"text after the year and a dash is a version", "Tin Owl (1987) - Black and White.mkv", film("Tin Owl", 1987).in("Black and White").about("black and white")},
	{"a release tag after the year and a dash is no version", "Tin Owl (1987) - Remux.mkv", film("Tin Owl", 1987)},
	{"an edition in curly brackets is a version", "Tin Owl {edition-Silent}.mkv", film("Tin Owl", 0).in("Silent")},
	{"a cut after the year is a version", "Tin Owl 1987 Theatrical.mkv", film("Tin Owl", 1987).in("Theatrical")},
	{"a cut before the year is not part of the title", "Tin Owl Remastered 1987.mkv", film("Tin Owl", 1987).in("Remastered")},
	{"a cut may have two words", "Tin Owl Director's Cut 1987.mkv", film("Tin Owl", 1987).in("Director's Cut")},
	{"the first word of a cut alone belongs to the title", "The Special Owl 1987.mkv", film("The Special Owl", 1987)},
	{"a cut before the release tags is a version", "Tin Owl Ultimate Edition Remux.mkv", film("Tin Owl", 0).in("Ultimate Edition")},
	{"a cut after an ampersand belongs to the title", "Owls Raw & Uncut 1987.mkv", film("Owls Raw & Uncut", 1987)},
	{"a resolution is a version", "Tin Owl 576i.mkv", film("Tin Owl", 0).in("576i")},
	{"4K is a version", "Tin Owl 4K.mkv", film("Tin Owl", 0).in("4K")},
	{"a repeated version counts once", "Tin Owl 480p [480p].mkv", film("Tin Owl", 0).in("480p")},
	{"a disc number at the end is a part", "Tin Owl disc 2.mkv", film("Tin Owl", 0).part(2)},
	{"a joined disc number is a part before other words too", "Tin Owl disk2 VHSRip.mkv", film("Tin Owl", 0).part(2)},
	{"a separate disc number before other words is no part", "The Disc 2 Mystery.mkv", film("The Disc 2 Mystery", 0)},
	{"a part may give the total", "Tin Owl 1987 cd2of3.mkv", film("Tin Owl", 1987).part(2)},
	{"pt after the year is a part", "Tin Owl 1987 pt2.mkv", film("Tin Owl", 1987).part(2)},
	{"dvd after the year is a part", "Tin Owl 1987 dvd2.mkv", film("Tin Owl", 1987).part(2)},
	{"part after a word belongs to the title", "Tin Owl Part 2.mkv", film("Tin Owl Part 2", 0)},
	{"a split film may have its year after the release tags", "Tin Owl VHSRip 1987 cd2.mkv", film("Tin Owl", 1987).part(2)},
}

func TestExtras(t *testing.T) { testRules(t, extraRules) }

var extraRules = []rule{
	{"a suffix after a dash marks an extra", "Tin Owl (1987)-featurette.mkv", extra("Tin Owl", 1987)},
	{"the suffix may have a number", "Tin Owl - Deleted 3.mkv", extra("Tin Owl", 0)},
	{"trailer needs no dash", "Tin Owl trailer.mkv", extra("Tin Owl", 0)},
	{"sample needs no dash", "Tin_Owl_sample.mkv", extra("Tin Owl", 0)},
	{"other suffixes need a dash", "The Owl Interview.mkv", film("The Owl Interview", 0)},
	{"a suffix must be a whole word", "The Owltrailer.mkv", film("The Owltrailer", 0)},
	{"a suffix alone is a title", "Clip.mkv", film("Clip", 0)},
	{"an episode may be titled like a suffix", "Salt Road S04E07 - Interview.mkv", episode("Salt Road", 4, 7).named("Interview")},
	{"a file named trailer belongs to the film of its folder", "Tin Owl (1987)/Trailer 3.mkv", extra("Tin Owl", 1987)},
	{"a film may be called Trailer", "Trailer (1987)/Trailer.mkv", film("Trailer", 1987)},
	{"a folder of extras belongs to the film above it", "Tin Owl (1987)/Behind The Scenes/Wings.mkv", extra("Tin Owl", 1987)},
	{"a numbered file among the extras is no episode", "Salt Road/Bonus/S04E07.mkv", extra("Salt Road", 0)},
	{"a series may be called like a folder of extras", "Interviews/Interviews S04E07.mkv", episode("Interviews", 4, 7)},
	{"a film's own folder ends the extras", "Bonus/Tin Owl (1987)/Tin Owl.mkv", film("Tin Owl", 1987)},
}
