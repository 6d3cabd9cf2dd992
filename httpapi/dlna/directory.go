package dlna

import (
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"malla/node/library"
)

// directoryActions are the actions of ContentDirectory:1 (section 2.7), plus one for Samsung TVs.
var directoryActions = []action{
	{"Browse", []string{
		"ObjectID string", "BrowseFlag string", "Filter string", "StartingIndex ui4", "RequestedCount ui4",
		"SortCriteria string", "<Result string", "<NumberReturned ui4", "<TotalMatches ui4", "<UpdateID ui4",
	}, (*Server).browse},
	{"Search", []string{
		"ContainerID string", "SearchCriteria string", "Filter string", "StartingIndex ui4", "RequestedCount ui4",
		"SortCriteria string", "<Result string", "<NumberReturned ui4", "<TotalMatches ui4", "<UpdateID ui4",
	}, (*Server).search},
	{"GetSearchCapabilities", []string{"<SearchCaps string"}, always("SearchCaps", "dc:title,dc:creator,upnp:artist,upnp:album,upnp:genre,upnp:class")},
	{"GetSortCapabilities", []string{"<SortCaps string"}, always("SortCaps", "dc:title,dc:creator,upnp:artist")},
	{"GetSystemUpdateID", []string{"<Id ui4"}, func(s *Server, _ *http.Request, _ arguments) ([]string, error) {
		return []string{"Id", s.updateID()}, nil
	}},
	{"X_GetFeatureList", []string{"<FeatureList string"}, (*Server).features},
}

func always(answer ...string) func(*Server, *http.Request, arguments) ([]string, error) {
	return func(*Server, *http.Request, arguments) ([]string, error) { return answer, nil }
}

// updateID returns the SystemUpdateID, which changes whenever the visible content does.
func (s *Server) updateID() string {
	return strconv.FormatUint(uint64(uint32(s.changes.last(s.View()))), 10)
}

// browse returns the metadata of an object, or the entries of a folder.
func (s *Server) browse(r *http.Request, args arguments) ([]string, error) {
	at := s.content()
	id := args.object("ObjectID")
	e, err := at.find(id)
	if err != nil {
		return nil, err
	}
	w := didl{content: at, base: baseURL(r), samsung: isSamsung(r)}
	switch args["BrowseFlag"] {
	case "BrowseMetadata":
		above := "-1"
		if i := strings.LastIndexByte(id, '/'); i >= 0 {
			above = id[:i]
		}
		w.write(above, id, &e)
		return s.answer(&w, 1), nil
	case "BrowseDirectChildren":
	default:
		return nil, &fault{invalidArguments, "BrowseFlag must be BrowseMetadata or BrowseDirectChildren"}
	}
	if e.list == nil {
		return nil, &fault{noSuchObject, "this is not a folder"}
	}
	p, err := pageOf(args)
	if err != nil {
		return nil, err
	}
	entries, total, err := e.list(p)
	if err != nil {
		return nil, err
	}
	for i := range entries {
		w.write(id, id+"/"+entries[i].name, &entries[i])
	}
	return s.answer(&w, total), nil
}

func (s *Server) answer(w *didl, total int) []string {
	return []string{"Result", w.text(), "NumberReturned", strconv.Itoa(w.count), "TotalMatches", strconv.Itoa(total), "UpdateID", s.updateID()}
}

// condition matches one condition in search criteria (ContentDirectory:1, section 2.5.5).
var condition = regexp.MustCompile(`([\w:@]+)\s+(contains|=|derivedfrom)\s+"((?:[^"\\]|\\.)*)"`)

// search finds songs and films. It uses only the class and the search terms of the criteria, and
// matches the terms anywhere in names and tags.
func (s *Server) search(r *http.Request, args arguments) ([]string, error) {
	at := s.content()
	if _, err := at.find(args.object("ContainerID")); err != nil {
		return nil, err
	}
	p, err := pageOf(args)
	if err != nil {
		return nil, err
	}
	q := library.Query{NoVersions: true}
	var words []string
	for _, c := range condition.FindAllStringSubmatch(args["SearchCriteria"], -1) {
		property, value := c[1], strings.NewReplacer(`\"`, `"`, `\\`, `\`).Replace(c[3])
		switch {
		case property == "upnp:class" && strings.HasPrefix(value, "object.item.audioItem"):
			q.Kind = "audio"
		case property == "upnp:class" && strings.HasPrefix(value, "object.item.videoItem"):
			q.Kind = "video"
		case property == "upnp:class" && value != "object.item":
			return s.answer(&didl{}, 0), nil // folders and images are not searchable
		case property != "upnp:class" && !slices.Contains(words, value):
			words = append(words, value)
		}
	}
	q.Words = strings.Join(words, " ")
	found, err := at.search(q)
	if err != nil {
		return nil, err
	}
	w := didl{content: at, base: baseURL(r), samsung: isSamsung(r)}
	part, total := p.apply(found)
	for i := range part {
		w.write(rootID+"/"+allName, rootID+"/"+allName+"/"+part[i].name, &part[i])
	}
	return s.answer(&w, total), nil
}

// search returns all visible items that match q.
func (s *content) search(q library.Query) (all []entry, err error) {
	if s.Playlist != nil {
		part, err := s.user(s.Playlist.Owner).Media(library.Query{Playlist: string(s.Playlist.ID), Words: q.Words, Kind: q.Kind})
		return s.entriesOf(part.Items), err
	}
	for _, owner := range s.Owners {
		part, err := s.user(owner).Media(q)
		if err != nil {
			return nil, err
		}
		all = append(all, s.entriesOf(part.Items)...)
	}
	return all, nil
}

// features tells Samsung TVs which folders hold music and films.
func (s *Server) features(*http.Request, arguments) ([]string, error) {
	at := s.content()
	songs, films := rootID, rootID
	if len(at.Owners) == 1 {
		for _, e := range at.library(at.Owners[0]) {
			switch e.name {
			case "music":
				songs = rootID + "/" + e.name
			case "films":
				films = rootID + "/" + e.name
			}
		}
	}
	return []string{"FeatureList",
		`<Features xmlns="urn:schemas-upnp-org:av:avs" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="urn:schemas-upnp-org:av:avs http://www.upnp.org/schemas/av/avs.xsd"><Feature name="samsung.com_BASICVIEW" version="1">` +
			`<container id="` + songs + `" type="object.item.audioItem"/><container id="` +
			films + `" type="object.item.videoItem"/></Feature></Features>`}, nil
}
