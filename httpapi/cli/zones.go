package cli

import (
	"cmp"
	"fmt"
	"net/url"
	"strconv"
	"strings"

	"golang.org/x/text/unicode/norm"

	"malla/httpapi/api"
	"malla/httpapi/cli/exit"
)

// ZonesCmd lists the zones.
type ZonesCmd struct{ Remote }

// Help is shown by --help.
func (ZonesCmd) Help() string {
	return `Lists the zones of the mesh, such as homes: what each stores, and the connection to it from
the node that answers. Nodes get their zone from malla serve --zone.

    malla zones`
}

// Run prints the list.
func (c ZonesCmd) Run(env *Env) error {
	s, err := c.signedIn(env)
	if err != nil {
		return err
	}
	zones, err := s.Zones(env.ctx)
	if err != nil {
		return err
	}
	rows := [][]string{{"ZONE", "NODES ONLINE", "CONNECTION", "STORED", "TO COPY", "FILES"}}
	for _, z := range zones {
		files := append([]string{z.Uploads + " uploads"}, z.Folders...)
		if z.Uploads == "none" {
			files = z.Folders
		}
		for _, p := range z.Pins {
			files = append(files, pinName(p))
		}
		rows = append(rows, []string{
			z.Name, fmt.Sprintf("%d of %d", z.Online, len(z.Nodes)), connection(z), size(int64(z.Stored)),
			size(int64(z.Copying)), strings.Join(files, ", "),
		})
	}
	return c.printList(env, zones, rows, "The mesh has no nodes.")
}

func connection(z api.Zone) string {
	switch {
	case z.Here:
		return "here"
	case z.Online == 0:
		return "offline since " + formatTime(z.Since)
	case z.Loss >= 0.01:
		return fmt.Sprintf("%.0f ms, %.0f%% loss", 1000*z.Latency, 100*z.Loss)
	}
	return fmt.Sprintf("%.0f ms", 1000*z.Latency)
}

// KeepCmd lists, adds and removes pins.
type KeepCmd struct {
	Remote
	Folder string `arg:"" optional:"" help:"Path of a folder in the library, or / for all of it."`
	Album  string `help:"Title or id of an album." placeholder:"ALBUM"`
	Series string `help:"Title or id of a series." placeholder:"SERIES"`
	Owner  string `help:"User who shares the folder with you." placeholder:"USER"`
	Zone   string `help:"Zone that keeps the copy. The default is that of the node that you are connected to." placeholder:"ZONE"`
	Stop   bool   `help:"Stop keeping the copy. The files stay in the library."`
}

// Help is shown by --help.
func (KeepCmd) Help() string {
	return `Keeps a copy of a folder, an album or a series in your home, so that it plays without the
internet. Files that are added later are copied too. Without arguments, it lists these copies.
malla zones shows how much is left to copy.

    malla keep Films/Children
    malla keep --album "Kind of Blue"
    malla keep --series Bluey --zone cabin
    malla keep --stop Films/Children`
}

// Run lists, adds or removes pins.
func (c KeepCmd) Run(env *Env) error {
	given := 0
	for _, text := range []string{c.Folder, c.Album, c.Series} {
		given += min(1, len(text))
	}
	if given > 1 || given == 0 && c.Stop {
		return Usage("name one folder, --album or --series")
	}
	s, err := c.signedIn(env)
	if err != nil {
		return err
	}
	if given == 0 || c.Stop {
		pins, err := s.Pins(env.ctx)
		if err != nil {
			return err
		}
		if c.Stop {
			return c.stop(env, s, pins)
		}
		return c.print(env, pins)
	}
	ask, err := c.newPin(env, s)
	if err != nil {
		return err
	}
	made, err := s.AddPin(env.ctx, ask)
	if err != nil {
		return err
	}
	return c.print(env, []api.Pin{made})
}

func (c KeepCmd) print(env *Env, pins []api.Pin) error {
	rows := [][]string{{"NAME", "KIND", "ZONE", "FILES", "SIZE", "ID"}}
	for _, p := range pins {
		rows = append(rows, []string{pinName(p), p.Kind, p.Zone, strconv.Itoa(p.Files), size(p.Bytes), p.ID})
	}
	return c.printList(env, pins, rows, "No zone keeps an extra copy.")
}

func pinName(p api.Pin) string {
	if p.Gone {
		return "(deleted " + p.Kind + ")"
	}
	return cmp.Or(p.Name, "/")
}

// stop removes the pin with the given name or ID.
func (c KeepCmd) stop(env *Env, s *session, pins []api.Pin) error {
	kind, name := "folder", strings.Trim(c.Folder, "/")
	if c.Album != "" {
		kind, name = "album", c.Album
	} else if c.Series != "" {
		kind, name = "series", c.Series
	}
	for _, p := range pins {
		inZone := p.Zone == c.Zone || c.Zone == "" && p.Here
		if p.ID == name || inZone && p.Kind == kind && p.By == "" && !p.Gone && p.Owner == c.Owner && (sameTitle(p.Name, name) || p.Of != "" && p.Of == name) {
			return s.RemovePin(env.ctx, p.ID)
		}
	}
	return WithCode(exit.NotFound, fmt.Errorf("%s: you keep no copy of this %s in that zone: malla keep lists the copies", sanitize(name), kind))
}

func sameTitle(a, b string) bool { return strings.EqualFold(norm.NFC.String(a), norm.NFC.String(b)) }

// newPin returns the request for the command's arguments. It looks up titles.
func (c KeepCmd) newPin(env *Env, s *session) (ask api.NewPin, err error) {
	ask = api.NewPin{Zone: c.Zone, Owner: c.Owner}
	var ids, others []string
	found := func(id, title, detail string) {
		if sameTitle(title, c.Album+c.Series) {
			ids, others = append(ids, id), append(others, fmt.Sprintf("%s (%s)", id, sanitize(detail)))
		}
	}
	query := url.Values{"q": {c.Album + c.Series}, "whose": {"all"}}
	switch {
	case c.Folder != "":
		ask.Folder = &c.Folder
		return ask, nil
	case c.Album != "":
		var list api.AlbumList
		list, err = s.Albums(env.ctx, query)
		for _, a := range list.Albums {
			found(a.ID, a.Title, a.Artist)
		}
	default:
		var list api.SeriesList
		list, err = s.Series(env.ctx, query)
		for _, x := range list.Series {
			found(x.ID, x.Title, fmt.Sprint(x.Title, " ", x.Year))
		}
	}
	if len(ids) > 1 {
		return ask, Usage("%s: several have that title: use one of these ids: %s", sanitize(c.Album+c.Series), strings.Join(others, ", "))
	}
	if id := append(ids, c.Album+c.Series)[0]; c.Album != "" { // without a match, it is an id
		ask.Album = id
	} else {
		ask.Series = id
	}
	return ask, err
}
