package jellyfin

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"strings"

	"malla/node/library/catalog"
)

// sortValues maps the values of sortBy to the numbers that they sort by. Other values are ignored.
var sortValues = map[string]func(*call, *entry) int64{
	"datecreated":          func(c *call, e *entry) int64 { return c.addedTo(e).UnixMicro() },
	"datelastcontentadded": func(c *call, e *entry) int64 { return c.addedTo(e).UnixMicro() },
	"premieredate":         func(_ *call, e *entry) int64 { return e.releaseOrder() },
	"productionyear":       func(_ *call, e *entry) int64 { return int64(e.year) },
	"parentindexnumber":    func(_ *call, e *entry) int64 { return int64(e.described().Season) },
	"indexnumber":          func(_ *call, e *entry) int64 { return int64(e.described().Episode) },
	"runtime":              func(_ *call, e *entry) int64 { return runTime(e) },
	"playcount":            func(c *call, e *entry) int64 { return int64(c.progressOf(e).PlayCount) },
	"dateplayed":           func(c *call, e *entry) int64 { return c.progressOf(e).lastPlayed.UnixMicro() },
	"seriesdateplayed":     func(c *call, e *entry) int64 { return c.progressOf(e).lastPlayed.UnixMicro() },
	"communityrating":      (*call).scoreOrder,
	"officialrating":       (*call).ageOrder,
	"random":               func(*call, *entry) int64 { return rand.Int64() },
}

// maxSortFields is how many values of sortBy are used.
const maxSortFields = 3

// A sortField is one value of sortBy, with its direction.
type sortField struct {
	value func(*call, *entry) int64 // nil for the name
	sign  int
}

// sortFields returns the known values of sortBy, followed by the name. It returns nil without sortBy.
func (c *call) sortFields() (all []sortField) {
	fields, orders := c.list("sortby"), c.list("sortorder")
	if len(fields) == 0 {
		return nil
	}
	for i, name := range append(fields[:min(len(fields), maxSortFields)], "sortname") {
		field := sortField{sortValues[strings.ToLower(name)], 1}
		if len(orders) > 0 && strings.EqualFold(orders[min(i, len(orders)-1)], "Descending") {
			field.sign = -1
		}
		if field.value != nil || has([]string{"sortname", "name"}, name) {
			all = append(all, field)
		}
	}
	return all
}

// A sortKey has a number for each of the sort fields.
type sortKey [maxSortFields + 1]int64

// sortKeyOf returns the key of an entry that has the given position in the order of names.
func (c *call) sortKeyOf(fields []sortField, e *entry, position int) (key sortKey) {
	for i, field := range fields {
		if key[i] = int64(position); field.value != nil {
			key[i] = field.value(c, e)
		}
		if field.sign < 0 {
			key[i] = ^key[i]
		}
	}
	return key
}

// A ranked is a value with its sort key.
type ranked[T any] struct {
	key   sortKey
	value T
}

// leading returns the first n values in the order of their keys, which must all differ. It reorders all.
func leading[T any](all []ranked[T], n int) (first []T) {
	for _, x := range catalog.Smallest(all, n, func(a, b ranked[T]) int { return slices.Compare(a.key[:], b.key[:]) }) {
		first = append(first, x.value)
	}
	return first
}

// sorted sorts the entries by sortBy and sortOrder, and then by name. Without sortBy, it keeps their order.
func (c *call) sorted(all []*entry) []*entry {
	fields := c.sortFields()
	if fields == nil {
		return all
	}
	slices.SortStableFunc(all, func(a, b *entry) int { return cmp.Compare(a.sortKey, b.sortKey) })
	rows := make([]ranked[*entry], len(all))
	for i, e := range all {
		rows[i] = ranked[*entry]{c.sortKeyOf(fields, e, i), e}
	}
	return leading(rows, len(rows))
}
