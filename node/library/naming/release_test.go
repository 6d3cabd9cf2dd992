package naming

import "testing"

func TestReleaseTags(t *testing.T) { testRules(t, releaseRules) }

var releaseRules = []rule{
	{"a source ends the title", "Tin Owl Telecine attic.mkv", film("Tin Owl", 0)},
	{"a tag may have two words", "Tin Owl Blu-ray attic.mkv", film("Tin Owl", 0)},
	{"the first word of a two-word tag alone is an ordinary word", "The Open Door.mkv", film("The Open Door", 0)},
	{"a video codec with its number ends the title", "Tin Owl H 265.mkv", film("Tin Owl", 0)},
	{"x264 ends the title", "Tin Owl x264.mkv", film("Tin Owl", 0)},
	{"another number after x is no codec", "Owl X9.mkv", film("Owl X9", 0)},
	{"an audio codec with its channels ends the title", "Tin Owl DDP5.1.mkv", film("Tin Owl", 0)},
	{"a codec's name before a separate number is an ordinary word", "Owl Opus 9.mkv", film("Owl Opus 9", 0)},
	{"a small number with a p is no resolution", "Owls for 50p.mkv", film("Owls for 50p", 0)},
	{"8K ends the title", "Tin Owl 8K.mkv", film("Tin Owl", 0)},
	{"another number with a K belongs to the title", "The Owl 10K.mkv", film("The Owl 10K", 0)},
	{"a bit depth ends the title", "Tin Owl 10bit.mkv", film("Tin Owl", 0)},
	{"a frame rate ends the title", "Tin Owl 48fps.mkv", film("Tin Owl", 0)},
	{"width and height end the title", "Tin Owl 1440x1080.mkv", film("Tin Owl", 0)},
	{"a height without a p is a tag before another tag", "Tin Owl 576 HEVC.mkv", film("Tin Owl", 0)},
	{"a height without a p is a tag before a flag", "Tin Owl 576 Dubbed.mkv", film("Tin Owl", 0)},
	{"a height alone belongs to the title", "Flight 576.mkv", film("Flight 576", 0)},
	{"the number of an extra ends the title", "Tin Owl-x07-Wings-featurette.mkv", extra("Tin Owl", 0)},
	{"a bracket with a tag is dropped as a whole", "Tin Owl (my old VHSRip).mkv", film("Tin Owl", 0)},
	{"flags before a tag are dropped", "Tin Owl Hybrid 3D Remux.mkv", film("Tin Owl", 0)},
	{"a flag without a tag belongs to the title", "The Owl Hybrid.mkv", film("The Owl Hybrid", 0)},
	{"a flag after an ampersand belongs to the title", "Owls & Dub Remux.mkv", film("Owls & Dub", 0)},
	{"a revision before a tag is dropped", "Tin Owl v3 Remux.mkv", film("Tin Owl", 0)},
	{"some words are flags in capitals", "Tin Owl PROPER Remux.mkv", film("Tin Owl", 0)},
	{"a flag that needs capitals is otherwise a word", "The Owl Festival Remux.mkv", film("The Owl Festival", 0)},
	{"other words in capitals belong to the title", "Tin OWL Remux.mkv", film("Tin OWL", 0)},
	{"a language before a tag is dropped", "Tin Owl Danish Remux.mkv", film("Tin Owl", 0)},
	{"a language before the year of a release is dropped", "Tin.Owl.Danish.1987.Remux.mkv", film("Tin Owl", 1987)},
	{"English before the year belongs to the title", "Owls.Speak.English.1987.Remux.mkv", film("Owls Speak English", 1987)},
	{"a language before the year stays in a name with spaces", "Owls Speak Danish 1987 Remux.mkv", film("Owls Speak Danish", 1987)},
	{"a language before the year stays without tags", "Owls.Speak.Danish.1987.mkv", film("Owls Speak Danish", 1987)},
	{"a name of only tags has the first as its title", "Telecine.Remux.mkv", film("Telecine", 0)},
	{"a reversed 1080p marks a reversed name", "p0801.7891.lwO.niT.mkv", film("Tin Owl", 1987).in("1080p")},
	{"a reversed 720p marks a reversed name", "p027.70E40S.daoR.tlaS.mkv", episode("Salt Road", 4, 7).in("720p")},
}

func TestReleasePrefixes(t *testing.T) { testRules(t, groupRules) }

var groupRules = []rule{
	{"a group before the title is dropped", "[Moss] Tin Owl.mkv", film("Tin Owl", 0)},
	{"several groups are dropped", "[Moss] [Fern] Tin Owl.mkv", film("Tin Owl", 0)},
	{"a title in brackets may follow the group", "[Moss][Tin Owl][576p].mkv", film("Tin Owl", 0).in("576p")},
	{"a tag between group and title is dropped", "[Moss][HEVC][Salt Road][07].mkv", episode("Salt Road", None, 7)},
	{"a flag between group and title is dropped", "[Moss][Dubbed][Salt Road][07].mkv", episode("Salt Road", None, 7)},
	{"a name that is one bracket is no group", "[OWL].mkv", film("[OWL]", 0)},
	{"a bracket before a year is no group", "[OWL] (1987).mkv", film("[OWL]", 1987)},
	{"a bracket before the number of a sequel is no group", "[OWL] 4 Nightfall.mkv", film("[OWL] 4 Nightfall", 0)},
	{"a year in square brackets is no group", "[1987] Tin Owl.mkv", film("Tin Owl", 1987)},
	{"a bracket before an episode number is the series", "[Salt Road][07].mkv", episode("Salt Road", None, 7)},
	{"a title after a group may start with a digit", "[Moss] 4 Owls - 07 [HEVC].mkv", episode("4 Owls", None, 7)},
	{"tags before the title are dropped", "Remux Tin Owl 1987.mkv", film("Tin Owl", 1987)},
	{"a site before a dash is dropped", "www.example.org - Tin.Owl.mkv", film("Tin Owl", 0)},
	{"a site in brackets is dropped", "(from www.example.org) Tin Owl.mkv", film("Tin Owl", 0)},
	{"www inside a title is no site", "The WWW Owl - Nightfall.mkv", film("The WWW Owl - Nightfall", 0)},
	{"a language code before a dash is dropped", "NL - Tin Owl.mkv", film("Tin Owl", 0)},
	{"a language code without a dash is a word", "De Uil.mkv", film("De Uil", 0)},
	{"a franchise and its number are dropped", "Night Birds-f04-Tin Owl.mkv", film("Tin Owl", 0)},
}
