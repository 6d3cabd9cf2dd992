package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"malla/httpapi"
	"malla/node/tools/mesh"
)

const collectionLimit = 30 // songs a second for each processor

// collection measures how a node takes in the files that people already have.
func collection(ctx context.Context, s settings, out *report) error {
	for _, c := range []part{{name: "short", run: shortSongs}, {name: "reads", run: reads}, {name: "terabytes", run: terabytes}} {
		if !s.wants(c.name) {
			continue
		}
		if err := c.run(ctx, s, out); err != nil {
			return err
		}
	}
	return nil
}

// shortSongs brings a folder of songs to one node by the command that people type, and
// has ffprobe read the same files, which is the least that whoever asks it has to do.
func shortSongs(ctx context.Context, s settings, out *report) error {
	songs, err := s.makeCollection(ctx)
	if err != nil {
		return err
	}
	half := len(songs) / 2
	before, err := probeLoop(ctx, songs[:half]) // half before and half behind: a machine has its moods
	if err != nil {
		return err
	}
	kinds, err := s.bringCollection(ctx, songs)
	if err != nil {
		return err
	}
	behind, err := probeLoop(ctx, songs[half:])
	if err != nil {
		return err
	}
	cores := runtime.NumCPU()
	count, limit := float64(len(songs)), float64(collectionLimit*cores)
	out.title("%d short songs, with tags and mostly covers, until all can be searched", len(songs))
	var all brought
	for _, k := range kinds {
		all.took, all.cpu = all.took+k.took, all.cpu+k.cpu
	}
	row := func(name string, b brought, count float64) []string {
		rate := count / b.took.Seconds()
		return []string{
			name, seconds(b.took.Seconds()), fmt.Sprintf("%.1f", rate), fmt.Sprintf("%.1f ms in the node", 1000*b.cpu/count),
			fmt.Sprintf("%.0f", limit), out.atLeast(rate, limit),
		}
	}
	rows := [][]string{
		{"", "time", "songs a second", "processor time a song", "limit", "verdict"},
		{fmt.Sprintf("xargs -P%d ffprobe", cores), seconds((before + behind).Seconds()), fmt.Sprintf("%.1f", count/(before+behind).Seconds()), "", "", ""},
		row("malla put", all, count),
	}
	for i, k := range kinds {
		rows = append(rows, row(songKinds[i].name, k, count/float64(len(kinds))))
	}
	out.table(rows)
	return inPlace(ctx, s, songs, out)
}

// probeLoop has ffprobe tell what the files are, as many at a time as there are processors.
func probeLoop(ctx context.Context, songs []string) (time.Duration, error) {
	cmd := exec.CommandContext(ctx, "xargs", "-0", fmt.Sprintf("-P%d", runtime.NumCPU()), "-n1", "ffprobe", "-v", "error", "-show_format", "-show_streams")
	cmd.Stdin = strings.NewReader(strings.Join(songs, "\x00"))
	return timed(cmd.Run)
}

// brought is how long songs took until all were there, and the seconds of processor time that
// the node needed.
type brought struct {
	took time.Duration
	cpu  float64
}

// client returns what runs commands of malla as somebody who is logged in to that node.
func (s settings) client(ctx context.Context, server string) (command func(input string, args ...string) error, err error) {
	home := filepath.Join(s.dir, "home")
	command = func(input string, args ...string) error {
		cmd := exec.CommandContext(ctx, s.program, args...)
		cmd.Env = append(os.Environ(), "HOME="+home, "XDG_CONFIG_HOME="+home)
		cmd.Stdin = strings.NewReader(input)
		return runCommand(cmd)
	}
	return command, command(statePassword, "login", stateUser, "--server", server, "--password-stdin")
}

// bringCollection has malla put bring the songs to an empty node, one kind after the other.
func (s settings) bringCollection(ctx context.Context, songs []string) (kinds []brought, err error) {
	node, err := startRig(ctx, s, mesh.Config{Nodes: 1})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, node.Close()) }()
	command, err := s.client(ctx, node.URL(0))
	if err != nil {
		return nil, err
	}
	each := len(songs) / len(songKinds)
	for k := range songKinds {
		idle, err := cpuOf(node.PID(0))
		if err != nil {
			return nil, err
		}
		began := time.Now()
		if err := command("", "put", filepath.Dir(songs[k*each])); err != nil {
			return nil, err
		}
		all, err := node.user.Media(ctx, httpapi.MediaQuery{})
		if err == nil && len(all.Items) != (k+1)*each {
			err = fmt.Errorf("%d of %d songs are in the library", len(all.Items), (k+1)*each)
		}
		took := time.Since(began)
		busy, broken := cpuOf(node.PID(0))
		if err = errors.Join(err, broken); err != nil {
			return nil, err
		}
		kinds = append(kinds, brought{took, busy - idle})
	}
	list, err := node.user.Media(ctx, httpapi.MediaQuery{Query: songTitle(len(songKinds)-1, each-1)})
	if err == nil && len(list.Items) != 1 {
		err = fmt.Errorf("%d songs have the title of the last", len(list.Items))
	}
	return kinds, err
}
