package cli

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
	"golang.org/x/text/unicode/norm"

	"malla/blobs/files"
	"malla/httpapi/api"
	"malla/httpapi/cli/screen"
)

// LinksCmd manages public links.
type LinksCmd struct {
	List   LinksListCmd   `cmd:"" default:"withargs" help:"List your public links."`
	Add    LinksAddCmd    `cmd:"" help:"Create a link to files, folders or a playlist, or an upload link that lets others send you files."`
	Change LinksChangeCmd `cmd:"" help:"Change the expiry date, password, download limit or embedding of a link."`
	End    LinksEndCmd    `cmd:"" help:"Revoke links immediately."`
}

// Help is shown by --help.
func (LinksCmd) Help() string {
	return `Examples:

    malla links
    malla links add holiday.mp4 beach.mp4 --title "The sea" --until 2027-01-31
    malla links add --playlist Summer --downloads 3
    malla links add --album "Blue Hour"
    malla links add --playlist Talks --feed --until never
    malla links add film.mp4 --embed --until never
    malla links add --inbox 2GB --title "Your photos of the wedding"
    malla links change 3f2a91 --until never --password
    malla links end 3f2a91`
}

// LinksListCmd lists links.
type LinksListCmd struct{ Remote }

// Run prints the list.
func (c LinksListCmd) Run(env *Env, s *session) error {
	links, err := s.Shares(env.ctx)
	if err != nil {
		return err
	}
	rows := [][]string{{"ID", "TARGET", "EXPIRES", "USES", "LAST USED", "PASSWORD"}}
	for _, l := range links {
		used, until, password := strconv.Itoa(l.Used), "never expires", ""
		if l.Downloads > 0 {
			used += " of " + strconv.Itoa(l.Downloads)
		}
		if !l.ExpiresAt.IsZero() {
			until = formatTime(l.ExpiresAt)
		}
		if l.Protected {
			password = "yes"
		}
		rows = append(rows, []string{l.ID[:8], l.Media, until, used, formatTime(l.UsedAt), password})
	}
	return c.printList(env, links, rows, "No links.")
}

// Terms holds the flags for the settings of a link.
type Terms struct {
	Title         *string `help:"Title of the link's page."`
	Until         string  `placeholder:"TIME" help:"Expiry date, such as 2027-01-31 or \"2027-01-31 18:00\", or never. Default for new links: a week."`
	From          string  `placeholder:"TIME" help:"Start date of the link."`
	Downloads     *int    `placeholder:"N" help:"Limit how many people can play or download; 0 for no limit."`
	Password      bool    `help:"Ask for a password and protect the page with it."`
	PasswordStdin bool    `help:"Read that password from standard input."`
	NoPassword    bool    `help:"Remove the password."`
	Embed         *bool   `negatable:"" help:"Let other web sites show its small player in a frame. Not with a password or a download limit."`
	CDN           *bool   `name:"cdn" negatable:"" help:"Let a CDN cache the segments of a ladder. Revoking the link does not empty the CDN."`
}

func (c Terms) read(env *Env) (api.ShareTerms, error) {
	ask := api.ShareTerms{Title: c.Title, Downloads: c.Downloads, Embed: c.Embed, CDN: c.CDN}
	for _, at := range []struct {
		flag, text string
		to         **string
	}{{"--until", c.Until, &ask.ExpiresAt}, {"--from", c.From, &ask.StartsAt}} {
		if at.text == "" {
			continue
		}
		told, err := parseTime(at.text)
		if err != nil {
			return ask, Usage("%s: %v", at.flag, err)
		}
		*at.to = &told
	}
	if c.NoPassword {
		ask.Password = new(string)
	}
	if c.Password || c.PasswordStdin {
		in := &prompter{env: env, lines: bufio.NewReader(env.Stdin)}
		password, err := in.password(c.PasswordStdin, true)
		if err != nil {
			return ask, err
		}
		ask.Password = &password
	}
	return ask, nil
}

// parseTime parses a time in the local time zone. A date alone means the end of that day.
func parseTime(text string) (string, error) {
	if text == "never" {
		return text, nil
	}
	if day, err := time.ParseInLocation("2006-01-02", text, time.Local); err == nil {
		return day.AddDate(0, 0, 1).Format(time.RFC3339), nil
	}
	for _, layout := range []string{"2006-01-02 15:04", "2006-01-02T15:04"} {
		if at, err := time.ParseInLocation(layout, text, time.Local); err == nil {
			return at.Format(time.RFC3339), nil
		}
	}
	if _, err := time.Parse(time.RFC3339, text); err == nil {
		return text, nil
	}
	return "", fmt.Errorf("%q is not a time: use the format 2027-01-31 or \"2027-01-31 18:00\"", text)
}

// LinksAddCmd creates a link.
type LinksAddCmd struct {
	Remote
	Names    []string `arg:"" optional:"" help:"Names, paths or ids of files in your library. A folder means the audio and video that it has now, also in subfolders."`
	Album    string   `placeholder:"NAME" help:"Share an album."`
	Playlist string   `placeholder:"NAME" help:"Share a playlist, including future changes."`
	Inbox    string   `placeholder:"SIZE" help:"Let others upload files to your library, up to this total size, such as 2GB."`
	Feed     bool     `help:"Print the URL of the podcast feed instead of the page."`
	Terms
}

// Run creates the link and prints its URL.
func (c LinksAddCmd) Run(env *Env, s *session) error {
	if c.Feed && c.Inbox != "" {
		return Usage("--feed: an upload link has no podcast feed")
	}
	ask, err := s.linkTo(env, c.Names...)
	if err != nil {
		return err
	}
	ask.Inbox, c.Title = c.Inbox != "", cmp.Or(c.Title, ask.Title)
	if ask.ShareTerms, err = c.Terms.read(env); err != nil {
		return err
	}
	if ask.Inbox {
		room, err := humanize.ParseBytes(c.Inbox)
		if err != nil || room == 0 || room > 1<<60 {
			return Usage("--inbox: %q is not a size: use a value such as 2GB", c.Inbox)
		}
		most := int64(room)
		ask.Room = &most
	}
	if c.Album != "" {
		if ask.Album, err = s.album(env, c.Album); err != nil {
			return err
		}
	}
	if c.Playlist != "" {
		p, err := s.playlist(env, c.Playlist)
		if err != nil {
			return err
		}
		if ask.Playlist = p.ID; p.ID == "" {
			return fmt.Errorf("there is no playlist %q", sanitize(c.Playlist))
		}
	}
	made, err := s.MakeShare(env.ctx, ask)
	if err != nil {
		return err
	}
	if c.JSON {
		return env.printJSON(made)
	}
	address := made.Page
	if c.Feed && made.Feed == "" {
		fmt.Fprintln(env.Stderr, "This link has no podcast feed. Its page is:")
	} else if c.Feed {
		address = made.Feed
	}
	fmt.Fprintln(env.Stdout, address)
	_, err = fmt.Fprintln(env.Stderr, termsOf(made)+siteAddresses(made))
	s.warnIfLoopback(env, address)
	return err
}

// siteAddresses lists what a web site needs of a new link, if it is meant for one.
func siteAddresses(l api.Share) (lines string) {
	if !l.Embed && l.Manifest == "" {
		return ""
	}
	if !l.Embed {
		l.Player = ""
	}
	for _, row := range [][2]string{{"Player", l.Player}, {"Stream", l.Stream}, {"DASH", l.Manifest}, {"Poster", l.Poster}} {
		if row[1] != "" {
			lines += fmt.Sprintf("\n%-7s %s", row[0], row[1])
		}
	}
	return lines
}

// album returns the ID of the album with that name. If there is none, ref is assumed to be an ID.
func (s *session) album(env *Env, ref string) (id string, err error) {
	found, err := s.Albums(env.ctx, url.Values{"q": {ref}})
	if err != nil {
		return "", err
	}
	name := norm.NFC.String(files.ReadableName(ref))
	for _, a := range found.Albums {
		switch {
		case !strings.EqualFold(norm.NFC.String(a.Title), name):
		case id != "":
			return "", Usage("several albums are named %q: use the id from the URL of the album's page", sanitize(ref))
		default:
			id = a.ID
		}
	}
	return cmp.Or(id, ref), nil
}

// termsOf describes the expiry and download limit of a link.
func termsOf(l api.Share) string {
	text := "The link never expires"
	if !l.ExpiresAt.IsZero() {
		text = "The link expires at " + formatTime(l.ExpiresAt)
	}
	if l.Downloads > 0 {
		text += ", and allows " + screen.Count(l.Downloads, "download")
	}
	if l.Embed {
		text += ". Other sites can embed it"
	}
	if l.CDN != nil && *l.CDN {
		text += ". A CDN can cache it"
	}
	return text + "."
}

// LinksChangeCmd changes a link.
type LinksChangeCmd struct {
	Remote
	ID string `arg:"" help:"Link id or id prefix, from malla links."`
	Terms
}

// Run changes the link.
func (c LinksChangeCmd) Run(env *Env, s *session) error {
	id, err := s.link(env, c.ID)
	if err != nil {
		return err
	}
	ask, err := c.Terms.read(env)
	if err != nil {
		return err
	}
	changed, err := s.ChangeShare(env.ctx, id, ask)
	if err != nil {
		return err
	}
	return c.print(env, changed, "%s\n", termsOf(changed))
}

// LinksEndCmd revokes links.
type LinksEndCmd struct {
	Remote
	IDs []string `arg:"" name:"ids" help:"Link ids or id prefixes, from malla links."`
}

// Run revokes the links, continuing after errors.
func (c LinksEndCmd) Run(env *Env, s *session) error {
	ended := []string{}
	var errs []error
	for _, short := range c.IDs {
		id, err := s.link(env, short)
		if err == nil {
			err = s.Unshare(env.ctx, id)
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", sanitize(short), err))
			continue
		}
		ended = append(ended, id)
	}
	if c.JSON {
		errs = append(errs, env.printJSON(map[string][]string{"ended": ended}))
	} else {
		fmt.Fprintf(env.Stdout, "Revoked %d.\n", len(ended))
	}
	return errors.Join(errs...)
}

// link returns the ID of the only link whose ID starts with short.
func (s *session) link(env *Env, short string) (string, error) {
	links, err := s.Shares(env.ctx)
	if err != nil {
		return "", err
	}
	found := ""
	for _, l := range links {
		if !strings.HasPrefix(l.ID, short) {
			continue
		}
		if found != "" {
			return "", fmt.Errorf("several link ids start with %q: use more characters of the id", sanitize(short))
		}
		found = l.ID
	}
	if found == "" {
		return "", fmt.Errorf("there is no link %q: run malla links to list them", sanitize(short))
	}
	return found, nil
}
