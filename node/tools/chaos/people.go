package main

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"time"

	"malla/blobs/retry"
	"malla/httpapi"
	"malla/node/tools/testmedia"
)

// everybody is what people do with a mesh that has to bear everything.
func (l *load) everybody() []act {
	return append([]act{l.upload, l.hangUp, l.resume, l.film, l.convert, l.read, l.watch, l.share, l.tidy, l.changeSetting}, l.writers()...)
}

// resume sends a file of more than a chunk, leaves in the middle, and goes on later, at
// whichever node answers.
func (l *load) resume(ctx context.Context, r *rand.Rand, n int) {
	l.awaitTurn(ctx)
	data := testmedia.Noise(l.seed+uint64(n), 9_000_000+r.IntN(4_000_000))
	f := httpapi.File{Name: fmt.Sprintf("resumed-%06d.wav", n), Body: bytes.NewReader(data), Size: int64(len(data))}
	f.Started = func(location string) { f.Location = location }
	first, leave := context.WithCancel(ctx)
	half := f
	half.Progress = func(sent int64) {
		if sent > int64(r.IntN(len(data))) {
			leave()
		}
	}
	l.client(r).UploadFile(first, half) // it does not matter how that ends
	leave()
	if _, id, begun := strings.Cut(f.Location, "/files/"); begun {
		f.Location = l.client(r).Base + "/files/" + id
	}
	if retry.Sleep(ctx, time.Duration(r.IntN(2000))*time.Millisecond) {
		l.put(ctx, r, f, data)
	}
	retry.Sleep(ctx, 4*time.Second)
}

// watch has a film be made for a player, and takes a random clip of it.
func (l *load) watch(ctx context.Context, r *rand.Rand, _ int) {
	f, ok := l.ledger.anyFile(r)
	if !ok || !f.film {
		return
	}
	c, film := l.client(r), "/media/"+f.id+"/hls/"
	look := func(address string) string {
		data, err := c.Look(ctx, film+address)
		if err != nil && ctx.Err() == nil {
			l.ledger.refuse("clip", err)
		}
		return string(data)
	}
	quality := playlists.FindString(look("master.m3u8"))
	if quality == "" {
		return
	}
	clips := clipLines.FindAllStringSubmatch(look(quality), -1)
	if len(clips) == 0 {
		return
	}
	if look(clips[r.IntN(len(clips))][2]) != "" {
		l.ledger.clips.Add(1)
	}
	retry.Sleep(ctx, 2*time.Second)
}

var origin = regexp.MustCompile(`^https?://[^/]+`)

// share makes a link that every node must open from then on.
func (l *load) share(ctx context.Context, r *rand.Rand, _ int) {
	f, ok := l.ledger.anyFile(r)
	if !ok {
		return
	}
	never := "never"
	made, err := l.client(r).MakeShare(ctx, httpapi.NewShare{Media: []string{f.id}, ShareTerms: httpapi.ShareTerms{ExpiresAt: &never}})
	switch {
	case err == nil:
		l.ledger.addLink(link{file: f, path: origin.ReplaceAllString(made.URL, "")})
	case ctx.Err() == nil:
		l.ledger.refuse("link", err)
	}
	retry.Sleep(ctx, time.Second)
}

// tidy sends a short sound and deletes it, and mostly wants it back.
func (l *load) tidy(ctx context.Context, r *rand.Rand, n int) {
	data := testmedia.Noise(l.seed+uint64(n), 50_000+r.IntN(100_000))
	f, ok := l.send(ctx, r, httpapi.File{Name: fmt.Sprintf("tidied-%06d.wav", n), Body: bytes.NewReader(data), Size: int64(len(data))}, data)
	if !ok {
		return
	}
	at := inTrash
	if _, err := l.client(r).Delete(ctx, f.id); err != nil {
		at = anywhere // it may still come into force
	}
	if at == inTrash && r.IntN(3) > 0 && retry.Sleep(ctx, time.Duration(r.IntN(1000))*time.Millisecond) {
		at = inLibrary
		if _, err := l.client(r).Restore(ctx, f.id); err != nil {
			at = anywhere
		}
	}
	l.ledger.addTidied(tidied{f, at})
	retry.Sleep(ctx, time.Second)
}

// changeSetting changes a setting of the mesh, as only one person does.
func (l *load) changeSetting(ctx context.Context, r *rand.Rand, n int) {
	c := l.client(r)
	c.Token = l.admin
	keep := int64(7*24*3600 + n%100_000) // seconds, another one each time
	changes := map[string]any{"trash_keep": keep}
	// With a limit, chunks travel between zones in pieces, as they do over the internet. Short runs
	// leave that out: the check for leaks would wait a minute for the extra connections to close.
	if l.upgraded.Load() && l.lasts >= time.Minute {
		changes["zone_bandwidth"] = []any{1_000_000_000, nil}[n/10%2]
	}
	_, err := c.ChangeSettings(ctx, changes)
	l.ledger.settled(keep, err == nil)
	if err != nil && ctx.Err() == nil {
		l.ledger.refuse("setting", err)
	}
	retry.Sleep(ctx, time.Second)
}
