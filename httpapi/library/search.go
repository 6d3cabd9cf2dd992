package library

import (
	"context"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/library"
)

func (c call) search() error {
	shelves, err := c.Library().Search(c.Query("q"))
	if err != nil {
		return err
	}
	return c.sendRows(shelves)
}

const (
	quoteTime = time.Second     // after this, a search returns what it has found so far
	textTime  = 3 * time.Second // timeout for one file, whose nodes may be offline
)

func (c call) searchTexts() error {
	began := time.Now()
	found, err := c.Library().SearchTexts(library.TextSearch{
		Phrase: c.Query("q"), Cursor: c.Query("cursor"), Cache: &c.searched,
		Done: func() bool { return time.Since(began) > quoteTime || c.R().Context().Err() != nil },
		Read: func(m *state.Media, part string) ([]byte, error) {
			ctx, cancel := context.WithTimeout(c.R().Context(), textTime)
			defer cancel()
			if part != "" {
				return c.Preview(ctx, m, part)
			}
			return c.Text(ctx, m)
		},
	})
	if err != nil {
		return err
	}
	answer := api.QuoteList{Quotes: []api.Quote{}, Next: found.Next, Skipped: found.Skipped}
	for _, q := range found.Found {
		answer.Quotes = append(answer.Quotes, api.Quote{Media: c.viewer.Item(q.Item), Line: api.Line(q.Line)})
	}
	return c.SendJSON(answer)
}
