package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"malla/blobs/retry"
	"malla/httpapi"
	"malla/node/tools/mesh"
	"malla/node/tools/testmedia"
)

// A short task may take at most fairFactor times as long as on an idle node, plus fairSlack
// seconds. The same limit applies to the time that film conversions lose to it.
const (
	fairFactor = 1.5
	fairSlack  = 1.0
)

const (
	fairRounds = 5
	fairFilm   = 45              // seconds of each film
	fairCalm   = 5 * time.Second // of films alone in each round, whose pace is what they lose of
)

// fairness has one user ask for films, and another one for short things meanwhile.
// Each is asked for on an idle node too, while the node with the films is halted:
// a machine has its moods, and both have the same this way.
func fairness(ctx context.Context, s settings, out *report) (err error) {
	film, wishes, err := s.fairWishes(ctx)
	if err != nil {
		return err
	}
	idle, err := startRig(ctx, s, mesh.Config{Nodes: 1})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, idle.Close()) }()
	busy, err := startRig(ctx, s, mesh.Config{Nodes: 1})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, busy.Close()) }()
	other, err := signUp(ctx, busy.URL(0), "bob")
	if err != nil {
		return err
	}
	if err := busy.user.crowd(ctx, film, s.films); err != nil {
		return err
	}
	alone, beside := make([][]float64, len(wishes)), make([][]float64, len(wishes))
	var films pace
	for round := range fairRounds {
		busy.Pause(0)
		if err := takeAll(ctx, wishes, idle.user, round, alone); err != nil {
			return err
		}
		busy.Continue(0)
		err := films.measure(ctx, busy.user, func() error { return takeAll(ctx, wishes, other, round, beside) })
		if err != nil {
			return err
		}
		say("  round %d: alone %s, beside the films %s", round+1, lasts(alone), lasts(beside))
	}
	if films.alone.done <= 0 {
		return errors.New("the films did not get on: other work keeps this machine busy")
	}
	rows := [][]string{{"", "alone", fmt.Sprintf("beside %d films", s.films), "limit", "verdict"}}
	row := func(name string, alone, beside, limit float64) {
		rows = append(rows, []string{name, seconds(alone), seconds(beside), seconds(limit), out.atMost(beside, limit)})
	}
	all := 0.0
	for i, w := range wishes {
		each := median(alone[i])
		all += each
		row(w.name, each, median(beside[i]), fairFactor*each+fairSlack)
	}
	row("the films lose, by all of that", all, films.lost()/fairRounds, fairFactor*all+fairSlack*float64(len(wishes)))
	out.title("Short work beside %d films of another user, one node, medians of %d", s.films, fairRounds)
	out.table(rows)
	return nil
}

// A pace is how films get on, alone and while something else is done.
type pace struct {
	alone, beside struct{ seconds, done float64 }
}

// measure looks at the user's films for a while, and then meanwhile.
func (p *pace) measure(ctx context.Context, u *user, meanwhile func() error) error {
	for _, part := range []struct {
		into *struct{ seconds, done float64 }
		wait func() error
	}{
		{&p.alone, func() error {
			retry.Sleep(ctx, fairCalm)
			return ctx.Err()
		}},
		{&p.beside, meanwhile},
	} {
		began := time.Now()
		before, err := u.filmsDone(ctx)
		if err != nil {
			return err
		}
		if err := part.wait(); err != nil {
			return err
		}
		after, err := u.filmsDone(ctx)
		if err != nil {
			return err
		}
		part.into.seconds += time.Since(began).Seconds()
		part.into.done += after - before
	}
	return nil
}

// lost is how many seconds later the films are done for what was done meanwhile.
func (p *pace) lost() float64 {
	return p.beside.seconds - p.beside.done/p.alone.done*p.alone.seconds
}

// filmsDone is how much of the user's films is done, in percent of one.
func (u *user) filmsDone(ctx context.Context) (sum float64, err error) {
	jobs, err := u.Jobs(ctx, "", 0)
	left := false
	for _, j := range jobs {
		sum += j.Progress
		left = left || !j.Ended()
	}
	if err == nil && !left {
		err = errors.New("the films ended before all was measured: ask for more of them with -films")
	}
	return sum, err
}

// crowd asks for so many films, and returns when the node is busy with them.
func (u *user) crowd(ctx context.Context, path string, films int) error {
	film, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	var names []string
	for i := range films {
		names = append(names, fmt.Sprintf("film-%02d.mp4", i))
		if err := u.put(ctx, names[i], testmedia.Padded(film, i)); err != nil {
			return err
		}
	}
	return u.convertAll(ctx, names, "webm")
}

// convertAll asks for jobs with one request, which must accept all of them.
func (u *user) convertAll(ctx context.Context, names []string, format string) error {
	asked, err := u.ConvertAll(ctx, names, httpapi.ConvertRequest{OutputFormat: format})
	if err != nil {
		return err
	}
	for _, q := range asked {
		if q.Error != "" {
			return fmt.Errorf("%s: %s", q.InputFile, q.Error)
		}
	}
	return nil
}

// lasts is what was measured last of each.
func lasts(of [][]float64) string {
	var all []string
	for _, f := range of {
		all = append(all, fmt.Sprintf("%.2f", f[len(f)-1]))
	}
	return strings.Join(all, " ") + " s"
}
