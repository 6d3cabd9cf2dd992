package main

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"malla/httpapi"
	"malla/node/tools/mesh"
)

// A large collection, and the limit for listing it.
const (
	largeFilms, largeFilmSize = 2000, 4_800_000_000
	largeSongs, largeSongSize = 50_000, 8_000_000
	largeLimit                = 10 * time.Minute
)

// writeSparse writes a file that has only zeros after head.
func writeSparse(path string, head []byte, size int64) error {
	return errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, head, 0o644), os.Truncate(path, size), settle(path))
}

// writeLarge writes sparse files into dir: as many MKV as MP4 films, and MP3 songs in albums of ten.
func (s settings) writeLarge(ctx context.Context, dir string, films, songs int, filmSize int64) error {
	samples := map[string][]byte{}
	const film = "-f lavfi -i testsrc2=s=160x90:r=24:d=6 -f lavfi -i sine=d=6 -c:v libx264 -preset ultrafast -crf 40 -c:a aac -b:a 16k"
	for name, args := range map[string]string{
		"mkv": film,
		"mp4": film,
		"mp3": "-f lavfi -i sine=d=1 -q:a 9 -metadata title=Song_##### -metadata album=Album_##### -metadata artist=Band_#####",
	} {
		path := filepath.Join(s.dir, "sample."+name)
		err := ffmpeg(ctx, append(strings.Fields(args), path)...)
		if err == nil {
			samples[name], err = os.ReadFile(path)
		}
		if err != nil {
			return err
		}
	}
	for i := range films {
		kind, size := []string{"mp4", "mkv"}[i%2], filmSize+int64(i)
		rest := uint64(size) - uint64(len(samples[kind]))
		padding := binary.BigEndian.AppendUint64([]byte("\x00\x00\x00\x01free"), rest)
		if kind == "mkv" {
			padding = binary.BigEndian.AppendUint64([]byte{0xec}, 1<<56|(rest-9)) // a void element
		}
		name := fmt.Sprintf("Film %04d (%d)", i, 1950+i%70)
		if err := writeSparse(filepath.Join(dir, "Films", name, name+"."+kind), slices.Concat(samples[kind], padding), size); err != nil {
			return err
		}
	}
	_, counts, _ := bytes.Cut(samples["mp3"], []byte("Xing")) // flags, frames and bytes, which must fit the whole file
	binary.BigEndian.PutUint32(counts[4:], 8000)
	binary.BigEndian.PutUint32(counts[8:], largeSongSize)
	for i := range songs {
		title, album, band := fmt.Sprintf("Song %05d", i), fmt.Sprintf("Album %05d", i/10), fmt.Sprintf("Band %05d", i/50)
		head := strings.NewReplacer("Song_#####", title, "Album_#####", album, "Band_#####", band).Replace(string(samples["mp3"]))
		if err := writeSparse(filepath.Join(dir, "Music", band, album, fmt.Sprintf("%02d %s.mp3", i%10+1, title)),
			[]byte(head), largeSongSize+int64(i)); err != nil {
			return err
		}
	}
	return nil
}

// terabytes reports how long a node with 1 GB of memory takes to list a large collection.
func terabytes(ctx context.Context, s settings, out *report) (err error) {
	dir := filepath.Join(s.dir, "large")
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if err := s.writeLarge(ctx, dir, largeFilms, largeSongs, largeFilmSize); err != nil {
		return err
	}
	limit, limited := "1 GB of memory", mesh.Config{Nodes: 1, Memory: smallMemory}
	node, err := startRig(ctx, s, limited)
	if err != nil {
		limit = fmt.Sprintf("no memory limit (%v)", err)
		if node, err = startRig(ctx, s, mesh.Config{Nodes: 1}); err != nil {
			return err
		}
	}
	defer func() { err = errors.Join(err, node.Close()) }()
	admin, err := node.administrator(ctx)
	if err != nil {
		return err
	}
	took, err := timed(func() error {
		_, err := admin.AddSource(ctx, httpapi.NewSource{Dir: dir})
		return errors.Join(err, waitServed(ctx, admin, largeFilms+largeSongs))
	})
	if err != nil {
		return err
	}
	used := "not measured"
	if memory, err := node.Memory(0); err == nil {
		used = fmt.Sprintf("%d MB", memory.Own/1e6)
	}
	out.title("%d films and %d songs with 10 TB in sparse files, on a node with %s", largeFilms, largeSongs, limit)
	out.table([][]string{{"until all are listed", "limit", "verdict", "memory then"},
		{seconds(took.Seconds()), seconds(largeLimit.Seconds()), out.atMost(took.Seconds(), largeLimit.Seconds()), used}})
	return nil
}
