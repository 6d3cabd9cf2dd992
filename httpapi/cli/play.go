package cli

import (
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"strings"

	"malla/httpapi/api"
	"malla/httpapi/cli/exit"
)

// PlayCmd opens files in a local media player.
type PlayCmd struct {
	Remote
	Names    []string `arg:"" optional:"" help:"Names, paths or ids of files, or folders, in playing order."`
	Playlist string   `placeholder:"NAME" help:"Play a playlist."`
	With     string   `placeholder:"PROGRAM" env:"MALLA_PLAYER" help:"Player to use. Default: mpv, vlc or ffplay, whichever is found first."`
	Print    bool     `short:"p" help:"Print the URL instead of playing it, or an M3U8 playlist for several files."`
	Stream   bool     `help:"Play a smaller version, for slow connections and slow devices."`
}

// Help is shown by --help.
func (PlayCmd) Help() string {
	return `The URLs work for four hours without a login: anyone who has one can play that file.

    malla play film.mkv
    malla play Tapes/Monday/
    malla play --playlist Summer --with vlc
    malla play film.mkv --print | ssh tv 'xargs mpv'
    malla play --playlist Summer --print > summer.m3u8`
}

// players are tried in this order.
var players = []string{"mpv", "vlc", "ffplay"}

// playItem describes an item in --json output.
type playItem struct {
	Name     string  `json:"name"`
	URL      string  `json:"url"`
	Duration float64 `json:"duration"`
}

// Run starts the player, or prints the URLs if there is none.
func (c PlayCmd) Run(env *Env, s *session) error {
	items, err := c.items(env, s)
	if err != nil {
		return err
	}
	all := []playItem{}
	for _, m := range items {
		address, err := c.address(env, s, m)
		if err != nil {
			return fmt.Errorf("%s: %w", sanitize(m.Name), err)
		}
		all = append(all, playItem{m.Name, address, m.Duration})
	}
	if c.JSON {
		return env.printJSON(all)
	}
	player := c.player()
	if c.Print || player == "" && c.With == "" {
		if !c.Print {
			fmt.Fprintln(env.Stderr, "No player found: install mpv or VLC, choose a player with --with, or open this URL in your player:")
		}
		return printAddresses(env, all)
	}
	return play(env, player, all)
}

// items returns the items to play.
func (c PlayCmd) items(env *Env, s *session) ([]api.Media, error) {
	if (c.Playlist == "") == (len(c.Names) == 0) {
		return nil, Usage("specify the files to play, or use --playlist")
	}
	var all []api.Media
	if c.Playlist != "" {
		p, err := s.playlist(env, c.Playlist)
		switch {
		case err != nil:
			return nil, err
		case p.ID == "":
			return nil, WithCode(exit.NotFound, fmt.Errorf("you have no playlist %q: run malla playlist to list them", sanitize(c.Playlist)))
		case len(p.Entries) == 0:
			return nil, fmt.Errorf("the playlist %q is empty", sanitize(p.Name))
		}
		for _, e := range p.Entries {
			all = append(all, e.Item)
		}
		return all, nil
	}
	chosen, err := s.expand(env.ctx, c.Names...)
	if err != nil {
		return nil, err
	}
	for _, name := range chosen.refs {
		m, err := s.item(env.ctx, chosen.known, name)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", sanitize(name), err)
		}
		all = append(all, m)
	}
	return all, nil
}

// address returns a signed URL for an item, which works without a login.
func (c PlayCmd) address(env *Env, s *session, m api.Media) (string, error) {
	signed, err := s.SignURL(env.ctx, m.ID, 0)
	if err != nil {
		return "", err
	}
	path, query, _ := strings.Cut(signed.URL, "?")
	if c.Stream {
		path += "/hls/master.m3u8"
	}
	return s.Answered() + path + "?" + query, nil
}

// player returns the name of the player to use, or "" if none is installed.
func (c PlayCmd) player() string {
	if c.With != "" {
		return c.With
	}
	for _, name := range players {
		if _, err := exec.LookPath(name); err == nil {
			return name
		}
	}
	return ""
}

func printAddresses(env *Env, all []playItem) error {
	if len(all) == 1 {
		_, err := fmt.Fprintln(env.Stdout, all[0].URL)
		return err
	}
	var b strings.Builder
	b.WriteString("#EXTM3U\n")
	for _, o := range all {
		fmt.Fprintf(&b, "#EXTINF:%.0f,%s\n%s\n", math.Round(o.Duration), sanitize(o.Name), o.URL)
	}
	_, err := fmt.Fprint(env.Stdout, b.String())
	return err
}

// play runs the player, which takes over the terminal until it exits.
func play(env *Env, player string, all []playItem) error {
	var args []string
	for _, o := range all {
		args = append(args, o.URL)
	}
	cmd := exec.CommandContext(env.ctx, player, args...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = env.Stdin, env.Stdout, env.Stderr
	err := cmd.Run()
	if errors.Is(err, exec.ErrNotFound) || errors.Is(err, os.ErrNotExist) {
		return Usage("program %s not found: use --with to choose an installed player", sanitize(player))
	}
	if err != nil && env.ctx.Err() == nil {
		return fmt.Errorf("%s exited with an error: %w", sanitize(player), err)
	}
	return nil
}
