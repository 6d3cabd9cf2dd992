package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"malla/blobs/retry"
	"malla/httpapi"
	"malla/node/tools/testmedia"
)

// A wish is something short that somebody waits for.
type wish struct {
	name string
	ask  func(ctx context.Context, u *user, round int) (time.Duration, error)
}

// fairWishes makes what is asked for, and the film that keeps the node busy.
func (s settings) fairWishes(ctx context.Context) (film string, all []wish, err error) {
	film = filepath.Join(s.cache, fmt.Sprintf("film-480p-%ds.mp4", fairFilm))
	scene := testmedia.Scene{Width: 854, Height: 480, Seconds: fairFilm, Grain: 4, Seed: 2}
	clip := filepath.Join(s.cache, "clip-480p-10s.mp4")
	short := testmedia.Scene{Width: 854, Height: 480, Seconds: 10, Grain: 4, Seed: 3}
	if err := errors.Join(testmedia.Cached(ctx, film, scene.Write), testmedia.Cached(ctx, clip, short.Write)); err != nil {
		return "", nil, err
	}
	for _, minutes := range []int{4, 16} {
		song := filepath.Join(s.cache, fmt.Sprintf("song-%dmin.mp3", minutes))
		err := testmedia.Cached(ctx, song, func(ctx context.Context, path string) error {
			return testmedia.Band(ctx, path, 60*float64(minutes), minutes)
		})
		if err != nil {
			return "", nil, err
		}
		all = append(all, wish{fmt.Sprintf("a song of %d minutes to M4A", minutes), songWish(song)})
	}
	data, err := os.ReadFile(clip)
	if err != nil {
		return "", nil, err
	}
	var brought httpapi.Media
	return film, append(all,
		wish{"a film of 10 s is uploaded and looked at", func(ctx context.Context, u *user, round int) (time.Duration, error) {
			began := time.Now()
			brought, err = u.bring(ctx, fmt.Sprintf("clip-%d.mp4", round), testmedia.Padded(data, round))
			return time.Since(began), err
		}},
		wish{"its poster", func(ctx context.Context, u *user, _ int) (time.Duration, error) {
			began := time.Now()
			err := u.awaitPoster(ctx, brought.ID)
			return time.Since(began), err
		}}), nil
}

// songWish converts one song again and again, each time to another bitrate: what
// was made is not made again.
func songWish(path string) func(context.Context, *user, int) (time.Duration, error) {
	return func(ctx context.Context, u *user, round int) (time.Duration, error) {
		if round == 0 {
			if err := u.putFile(ctx, path); err != nil {
				return 0, err
			}
		}
		options := fmt.Appendf(nil, `{"bitrate":"%dk"}`, 160+round)
		_, took, err := u.convert(ctx, httpapi.ConvertRequest{InputFile: filepath.Base(path), OutputFormat: "m4a", Options: options})
		return took, err
	}
}

// takeAll has a user ask for one after the other, and adds how long each took.
func takeAll(ctx context.Context, wishes []wish, u *user, round int, took [][]float64) error {
	for i, w := range wishes {
		t, err := w.ask(ctx, u, round)
		if err != nil {
			return fmt.Errorf("%s: %w", w.name, err)
		}
		took[i] = append(took[i], t.Seconds())
	}
	return nil
}

// awaitPoster asks for the poster of an item, as a page does, until there is one.
func (u *user) awaitPoster(ctx context.Context, id string) error {
	for {
		_, err := u.Look(ctx, "/media/"+id+"/poster")
		if p := (*httpapi.Problem)(nil); !errors.As(err, &p) || p.Status != http.StatusNotFound {
			return err
		}
		if !retry.Sleep(ctx, 20*time.Millisecond) {
			return ctx.Err()
		}
	}
}
