package state

import (
	"maps"
	"slices"
	"strings"
	"unique"

	"malla/cluster/memdb"
)

// An internable is a freshly decoded command or record that can intern its strings before it is shared.
// In a million records, most strings have one of a few values.
type internable interface{ intern() }

func intern[S ~string](texts ...*S) {
	for _, s := range texts {
		if *s != "" {
			*s = S(unique.Make(string(*s)).Value())
		}
	}
}

func (c *Content) intern() { intern(&c.Type, &c.Kind, &c.Container) }

func (c *AddMedia) intern() {
	intern(&c.Owner)
	c.Content.intern()
}

func (c *AddJob) intern() {
	intern(&c.Owner)
	intern(&c.Format)
	for i := range c.Tasks {
		intern(&c.Tasks[i].Kind)
		intern(&c.Tasks[i].Class)
	}
}

func (c *AssignTasks) intern() {
	for i := range c.Assignments {
		intern(&c.Assignments[i].Node)
	}
}

func (c *FinishTask) intern() { c.Output.intern() }

func (m *Media) intern() {
	intern(&m.Owner)
	m.Content.intern()
	if m.Within != nil && m.Within.File != nil {
		m.Within.File.intern()
	}
	m.Derived.intern()
}

func (x *Trashed) intern() { x.Media.intern() }

func (j *Job) intern() {
	intern(&j.Owner)
	intern(&j.Format)
	intern(&j.State)
	intern(&j.Assigned)
	intern(&j.Error)
	intern(&j.ErrorCode)
	if j.Input.Content == nil {
		j.Input.Content = new(Content)
	}
	j.Input.Content.intern()
}

func (k *Task) intern() {
	intern(&k.Owner)
	intern(&k.Kind)
	intern(&k.State)
	intern(&k.Class)
	intern(&k.Node)
	if k.Output != nil {
		k.Output.intern()
	}
}

// shareInput makes a job point to the content of its input item if the two are equal, to save
// memory. Ended jobs are packed, so they keep a copy.
func (j *Job) shareInput(r memdb.Source) {
	if j.Ended() {
		return
	}
	if m := media.Get(r, "id", key(string(j.Input.Media))); m != nil {
		j.Input.Content = memdb.Share(j.Input.Content, &m.Content)
	}
}

// prepareSearch computes the search text and the sort keys of the item.
func (m *Media) prepareSearch(memdb.Source) {
	tags := m.Tags()
	lines := []string{m.Name}
	for _, name := range slices.Sorted(maps.Keys(tags)) {
		if !strings.HasPrefix(name, "replaygain_") && !strings.HasPrefix(name, "r128_") && name != CreatedTag { // nobody searches for these numbers
			lines = append(lines, tags[name])
		}
	}
	m.searchText = Folded(strings.Join(lines, "\n"))
	m.setSortKeys(tags)
}

// SearchText returns the item's name and tags, [Folded].
func (m *Media) SearchText() string { return m.searchText }

// Matches reports whether the item's name and tags contain all the words, which must be [Folded].
func (m *Media) Matches(words []string) bool {
	for _, w := range words {
		if !strings.Contains(m.searchText, w) {
			return false
		}
	}
	return true
}

func (m *Media) texts(keep func(string) string) {
	m.ID, m.Name, m.From = MediaID(keep(string(m.ID))), keep(m.Name), JobID(keep(string(m.From)))
	m.Content.Tags, m.Guessed, m.Edited, m.searchText =
		Tags(keep(string(m.Content.Tags))), Tags(keep(string(m.Guessed))), Tags(keep(string(m.Edited))), keep(m.searchText)
	m.titleSortKey, m.albumSortKey = keep(m.titleSortKey), keep(m.albumSortKey)
}

func (j *Job) texts(keep func(string) string) {
	j.ID, j.Recipe = JobID(keep(string(j.ID))), keep(j.Recipe)
	j.Input.Media, j.Input.Name, j.Input.Stem = MediaID(keep(string(j.Input.Media))), keep(j.Input.Name), keep(j.Input.Stem)
	j.Output, j.OutputName = MediaID(keep(string(j.Output))), keep(j.OutputName)
}

func (k *Task) texts(keep func(string) string) {
	k.ID, k.Job = TaskID(keep(string(k.ID))), JobID(keep(string(k.Job)))
}
