package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"malla/node/tools/testmedia"
)

// Works in the public domain, by their names alone: what sounds are jingles, and the films show one picture.
var albums = []struct {
	artist, title, year string
	songs               []string
}{
	{
		"Johann Sebastian Bach", "Das Wohltemperierte Klavier", "1722",
		[]string{"Präludium C-Dur", "Fuge C-Dur", "Präludium c-Moll", "Fuge c-Moll", "Präludium Cis-Dur", "Fuge Cis-Dur"},
	},
	{"Antonio Vivaldi", "Le quattro stagioni", "1725", []string{"La primavera", "L'estate", "L'autunno", "L'inverno"}},
	// More than five songs, so that her page lists the most played.
	{"Clara Schumann", "Soirées musicales", "1836", []string{"Toccatina", "Ballade", "Nocturne", "Polonaise", "Mazurka I", "Mazurka II"}},
	{"Frédéric Chopin", "Nocturnes", "1832", []string{"Nocturne No. 1", "Nocturne No. 2", "Nocturne No. 3"}},
	{"Erik Satie", "Gymnopédies", "1888", []string{"Lent et douloureux", "Lent et triste", "Lent et grave"}},
	{"Scott Joplin", "Rags", "1899", []string{"Maple Leaf Rag", "The Entertainer", "Pine Apple Rag", "Magnetic Rag"}},
	{"Claude Debussy", "Suite bergamasque", "1905", []string{"Prélude", "Menuet", "Clair de lune", "Passepied"}},
	{"Isaac Albéniz", "Suite española", "1886", []string{"Granada", "Cataluña", "Sevilla", "Cádiz", "Asturias"}},
	{"Gustav Holst", "The Planets", "1918", []string{"Mars", "Venus", "Mercury", "Jupiter", "Saturn", "Uranus", "Neptune"}},
	{"Modest Mussorgsky", "Картинки с выставки", "1874", []string{"Прогулка", "Гном", "Старый замок"}},
}

var films = []struct{ name, genre, director, actor, plot string }{
	{
		"Sherlock Jr. (1924)", "Comedy", "Buster Keaton", "Kathryn McGuire",
		"A projectionist who wants to be a detective falls asleep at work, and walks into the film.",
	},
	{"Safety Last! (1923)", "Comedy", "Fred C. Newmeyer", "Harold Lloyd", "A shop clerk hires a climber for a stunt, and has to climb the building himself."},
	{"The Navigator (1924)", "Comedy", "Buster Keaton", "Kathryn McGuire", "Two rich people who cannot boil an egg drift out to sea on an empty ship."},
	{"A Trip to the Moon (1902)", "Adventure", "Georges Méliès", "Bleuette Bernon", "Astronomers are shot to the moon from a cannon."},
	{
		"The General (1926)", "Comedy", "Buster Keaton", "Marion Mack",
		"An engine driver has two loves, his locomotive and Annabelle. When spies steal both, he follows them across the front line, alone.",
	},
}

const series = "Les Vampires"

var episodes = []struct{ title, plot string }{
	{"The Severed Head", "A reporter follows the trail of a gang to a country house."},
	{"The Ring That Kills", "A dancer who knows too much receives a present."},
	{"The Red Codebook", "A notebook in cipher leads to a cabaret, and to Irma Vep."},
	{"The Spectre", "A safe in a rented flat has a second door."},
	{"Dead Man's Escape", "A prisoner plays dead, and a ball ends in sleep."},
}

// lyrics are the beginning of Paul Verlaine's poem Clair de lune.
const lyrics = `[00:00.00]Votre âme est un paysage choisi
[00:01.00]Que vont charmant masques et bergamasques
[00:06.00]Jouant du luth et dansant et quasi
[00:09.00]Tristes sous leurs déguisements fantasques
[00:12.00]Tout en chantant sur le mode mineur
[00:15.00]L'amour vainqueur et la vie opportune`

// A collection is a folder of music and films that is being written.
type collection struct {
	ctx      context.Context
	dir      string
	pictures []string // of which covers are cut; none: they are drawn
	drawn    int      // pictures so far
	err      error    // the first
}

// writeCollection fills dir. Covers are cut from the pictures in the folder pictures, if that is not empty.
func writeCollection(ctx context.Context, dir, pictures string) error {
	c := &collection{ctx: ctx, dir: dir}
	if pictures != "" {
		c.err = filepath.WalkDir(pictures, func(path string, _ fs.DirEntry, err error) error {
			if slices.Contains([]string{".jpg", ".jpeg", ".png", ".webp"}, strings.ToLower(filepath.Ext(path))) {
				c.pictures = append(c.pictures, path)
			}
			return err
		})
	}
	for _, a := range albums {
		c.album("Music/"+a.artist+"/"+a.title, a.songs, 20, map[string]string{"artist": a.artist, "album": a.title, "date": a.year})
	}
	c.text("Music/Claude Debussy/Suite bergamasque/03 Clair de lune.lrc", lyrics)
	c.album("Audiobooks/Lewis Carroll/Alice in Wonderland", []string{"Down the Rabbit-Hole", "The Pool of Tears"},
		200, map[string]string{"artist": "Lewis Carroll", "album": "Alice in Wonderland"})
	for _, f := range films {
		folder := "Films/" + f.name + "/"
		c.picture(folder+"poster.jpg", 600, 900)
		c.drawn-- // the same picture again
		c.film(folder+f.name+".mp4", c.picture(folder+"fanart.jpg", 1280, 720), 4000)
		c.text(folder+"movie.nfo", fmt.Sprintf("<movie><plot>%s</plot><genre>%s</genre><director>%s</director><actor><name>%s</name></actor></movie>",
			f.plot, f.genre, f.director, f.actor))
	}
	c.picture("Series/"+series+" (1915)/fanart.jpg", 1280, 720)
	c.text("Series/"+series+" (1915)/tvshow.nfo",
		"<tvshow><plot>A reporter hunts a gang of thieves across the roofs of Paris.</plot><genre>Crime</genre></tvshow>")
	for n, e := range episodes {
		stem := fmt.Sprintf("Series/%s (1915)/%s S01E%02d - %s", series, series, n+1, e.title)
		c.film(stem+".mp4", c.picture(stem+"-thumb.jpg", 1280, 720), 2400)
		c.text(stem+".nfo", "<episodedetails><plot>"+e.plot+"</plot></episodedetails>")
	}
	return c.err
}

// write has a file written unless something has failed, and returns its path.
func (c *collection) write(name string, write func(path string) error) string {
	path := filepath.Join(c.dir, name)
	if c.err == nil {
		c.err = cmp.Or(os.MkdirAll(filepath.Dir(path), 0o755), write(path))
	}
	return path
}

func (c *collection) text(name, text string) string {
	return c.write(name, func(path string) error { return os.WriteFile(path, []byte(text), 0o644) })
}

func (c *collection) picture(name string, width, height int) string {
	from := ""
	if c.drawn++; len(c.pictures) > 0 {
		from = c.pictures[c.drawn%len(c.pictures)]
	}
	return c.write(name, func(path string) error { return testmedia.Picture(c.ctx, path, from, width, height, c.drawn) })
}

func (c *collection) film(name, picture string, seconds float64) {
	c.write(name, func(path string) error { return testmedia.Still(c.ctx, path, picture, seconds) })
}

func (c *collection) album(folder string, songs []string, seconds float64, tags map[string]string) {
	cover := c.picture(folder+"/cover.jpg", 640, 640)
	for n, title := range songs {
		wav := c.text("jingle.wav", string(testmedia.Jingle(100*c.drawn+n, seconds)))
		tags["title"], tags["track"] = title, fmt.Sprint(n+1)
		c.write(fmt.Sprintf("%s/%02d %s.mp3", folder, n+1, title), func(path string) error {
			return errors.Join(testmedia.Release(c.ctx, path, wav, cover, tags), os.Remove(wav))
		})
	}
}
