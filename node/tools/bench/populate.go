package main

import (
	"context"
	"crypto/sha256"
	"encoding/base32"
	"encoding/base64"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"time"

	"golang.org/x/crypto/argon2"

	"malla/blobs"
	"malla/cluster"
	"malla/cluster/state"
	"malla/httpapi"
	"malla/node/tools/mesh"
)

// The account that owns the many items.
const (
	stateUser     = "ana"
	statePassword = "a password for a bench"
)

// users is how many share so many items.
func users(items int) int { return max(2, items/100) }

func itemName(n int) string { return fmt.Sprintf("film %07d.mp4", n) }

// startPopulated starts one node after [populate], and signs in as the owner of the items. It also returns how long the node took to get ready.
func (s settings) startPopulated(ctx context.Context, cfg mesh.Config, chunks [][]byte, fill func(*population)) (*rig, time.Duration, error) {
	var started time.Time
	cfg.Program, cfg.Nodes, cfg.Flags = s.program, 1, append([]string{"--reserve", "64MB"}, cfg.Flags...)
	cfg.Prepare = func(data string) error {
		err := populate(data, chunks, fill)
		started = time.Now()
		return err
	}
	m, err := mesh.Start(ctx, cfg)
	if err != nil {
		return nil, 0, err
	}
	ready := time.Since(started)

	owner := &user{&httpapi.Client{Base: m.URL(0)}}
	if _, err := owner.Login(ctx, stateUser, statePassword); err != nil {
		return nil, 0, errors.Join(err, m.Close())
	}
	return &rig{m, owner}, ready, nil
}

// populate gives a node that was never started a mesh of its own, with what fill does
// there and those chunks. By requests that would take hours.
func populate(data string, chunks [][]byte, fill func(*population)) error {
	return populateAt(state.Level, data, chunks, fill)
}

// populateAt is like populate, at the given format level.
func populateAt(level int, data string, chunks [][]byte, fill func(*population)) error {
	if err := os.Mkdir(data, 0o700); err != nil {
		return err
	}
	id, err := cluster.LoadOrCreateID(data)
	if err != nil {
		return err
	}
	if err := writeChunks(data, chunks); err != nil {
		return err
	}
	p := &population{state: state.New(), at: time.Now().UTC()}
	p.do(state.RegisterNode{ID: "n1", Name: "somebody", Level: level, At: p.at})
	p.do(state.RaiseLevel{To: level})
	fill(p)
	p.place()
	if level < state.Level { // a restore that waits for a node raises the level
		p.do(state.RemoveNode{ID: "n1", At: p.at})
	}
	p.apply()
	if p.err != nil {
		return p.err
	}
	founding, err := cluster.BeginRestore(filepath.Join(data, "raft"), id)
	if err != nil {
		return err
	}
	err = founding.Finish(p.state)
	p.state = nil
	debug.FreeOSMemory() // the node needs as much
	return err
}

// A population is a state that is made by the same commands as any, many in each
// entry of the log as soon as the mesh knows that.
type population struct {
	state    *state.State
	entries  [][]byte // to be applied
	requests int
	index    uint64
	at       time.Time
	err      error // the first
}

func (p *population) do(cmd state.Command) {
	if p.err != nil {
		return
	}
	p.requests++
	entry, err := state.Encode(fmt.Sprint("request-", p.requests), cmd)
	if err != nil {
		p.err = err
		return
	}
	if p.entries = append(p.entries, entry); len(p.entries) == 256 || !p.state.View().SupportsBatches() {
		p.apply()
	}
}

// place puts all items into folders, as the leader of a mesh does: that would go on for half an
// hour beside what is measured.
func (p *population) place() {
	for p.err == nil {
		p.apply()
		owners, n := map[state.UserID]*state.PlaceFiles{}, 0
		for m := range p.state.View().Unplaced() {
			if n++; n > 10_000 {
				break
			}
			cmd := owners[m.Owner]
			if cmd == nil || len(cmd.Files) == 200 {
				if cmd != nil {
					p.do(*cmd)
				}
				cmd = &state.PlaceFiles{Owner: m.Owner, Shelve: true}
				owners[m.Owner] = cmd
			}
			cmd.Files = append(cmd.Files, state.Placement{ID: m.ID, Path: "Films/" + m.Name})
		}
		for _, cmd := range owners {
			p.do(*cmd)
		}
		if n == 0 {
			return
		}
	}
}

func (p *population) apply() {
	if p.err != nil || len(p.entries) == 0 {
		return
	}
	p.index++
	outcomes, err := p.state.ApplyAll(p.index, state.Join(p.entries))
	for _, o := range outcomes {
		if o.Refusal != nil {
			err = errors.Join(err, o.Refusal)
		}
	}
	p.entries, p.err = p.entries[:0], err
}

// long is an id like those that nodes draw: as long, and hardly two begin alike.
func long(kind string, n int) string {
	sum := sha256.Sum256(fmt.Append(nil, kind, n))
	return base32.StdEncoding.EncodeToString(sum[:])[:26]
}

// owner is whose the n-th item is: the first user has many.
func owner(n, items int) state.UserID {
	if n < min(ownItems, items/2) {
		return state.UserID(long("u", 0))
	}
	return state.UserID(long("u", 1+n%(users(items)-1)))
}

// benchHash is what the state keeps of the password.
func benchHash() string {
	salt := []byte("a salt for bench")
	hash := argon2.IDKey([]byte(statePassword), salt, 2, 19456, 1, 32)
	return fmt.Sprintf("$argon2id$v=%d$m=19456,t=2,p=1$%s$%s", argon2.Version,
		base64.RawStdEncoding.EncodeToString(salt), base64.RawStdEncoding.EncodeToString(hash))
}

// grow makes so many items, and as many jobs that are done.
func (p *population) grow(items int) {
	phc := benchHash()
	for u := range users(items) {
		name := stateUser
		if u > 0 {
			name = fmt.Sprint("user-", u)
		}
		p.do(state.AddUser{ID: state.UserID(long("u", u)), Name: name, Password: phc, At: p.at})
	}
	uploads := items - items/2 // the others are made by jobs
	for n := range uploads {
		p.do(state.AddMedia{ID: state.MediaID(long("m", n)), Owner: owner(n, items), Name: itemName(n), Content: content(n), At: p.at})
		if n < differentBytes { // the others are like these: their pictures are not made beside what is measured
			p.do(state.SetLooks{ID: state.MediaID(long("m", n)), Blob: content(n).Blob.Ref, Looks: state.Previews{Failed: state.MaxPreviewAttempts}})
		}
		if n%50_000 == 0 {
			say("%d of %d items, %d jobs", n, items, 0)
		}
	}
	for n := 0; n < items && p.err == nil; n += 100 {
		var all []state.Assignment
		for j := n; j < min(n+100, items); j++ {
			task := state.TaskID(long("t", j))
			p.do(state.AddJob{
				ID:     state.JobID(long("j", j)),
				Owner:  owner(j%uploads, items),
				Media:  state.MediaID(long("m", j%uploads)),
				Format: "webm",
				Recipe: fmt.Sprint("webm crf=32 speed=4 ", j),
				Tasks:  []state.NewTask{{ID: task, Kind: state.Convert, Cost: 100, Class: "vp9"}},
				At:     p.at,
			})
			all = append(all, state.Assignment{Task: task, Node: "n1"})
		}
		p.do(state.AssignTasks{Assignments: all, At: p.at})
		for i, a := range all {
			ended := p.at.Add(-time.Duration(items-n-i) * time.Second) // one after the other, and late enough to be kept
			p.do(state.FinishTask{
				Task:    a.Task,
				Attempt: 1,
				Output:  content((n + i) % uploads),
				Media:   state.MediaID(long("o", n+i)),
				Usage:   state.Usage{CPU: 1e9, Memory: 1 << 28, Units: 1e6},
				At:      ended,
			})
		}
		if n%50_000 == 0 {
			say("%d of %d items, %d jobs", uploads+n/2, items, n)
		}
	}
}

// differentBytes is how many different contents the items have: the bytes of a
// million would be a measurement of the disk.
const differentBytes = 64

func itemBytes(n int) []byte { return fmt.Appendf(nil, "the bytes of film %d", n%differentBytes) }

// allBytes are those of all items.
func allBytes() (all [][]byte) {
	for n := range differentBytes {
		all = append(all, itemBytes(n))
	}
	return all
}

// writeChunks puts chunks into the store of a node.
func writeChunks(data string, chunks [][]byte) error {
	for _, chunk := range chunks {
		name := blobs.RefOf(chunk).String()
		dir := filepath.Join(data, "blobs", "chunks", name[:2])
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(dir, name[2:]), chunk, 0o600); err != nil {
			return err
		}
	}
	return nil
}

// content is that of a film.
func content(n int) state.Content {
	bytes := itemBytes(n)
	return state.Content{
		Blob:      blobs.Blob{Ref: blobs.RefOf(bytes), Size: int64(len(bytes)), SHA256: blobs.RefOf(fmt.Append(nil, n))},
		Type:      "video/mp4",
		Kind:      "video",
		Duration:  5400.5,
		Container: "mp4",
		BitRate:   1_500_000,
		Streams: state.StreamsOf(
			state.Stream{
				Type:         "video",
				Codec:        "h264",
				Width:        1920,
				Height:       1080,
				FPS:          25,
				BitRate:      1_300_000,
				Profile:      "High",
				PixFmt:       "yuv420p",
				SampleAspect: 1,
				Duration:     5400.5,
				Default:      true,
				Color:        "tv/bt709/bt709/bt709",
			},
			state.Stream{
				Type:       "audio",
				Codec:      "aac",
				Channels:   2,
				SampleRate: 48000,
				BitRate:    128_000,
				Language:   "eng",
				Index:      1,
				Layout:     "stereo",
				Duration:   5400.5,
				Default:    true,
			},
		),
		Tags: state.TagsOf(map[string]string{"title": fmt.Sprint("A film of number ", n), "artist": fmt.Sprint("Director ", n%97)}),
	}
}
