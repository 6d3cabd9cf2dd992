package sources

import (
	"crypto/rand"
	"slices"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/endpoint"
)

func (c call) sourceOf(s *state.Source) api.Source {
	n, _ := c.View().Node(s.Node)
	u, _ := c.View().User(s.Owner)
	var skipped []api.SkippedFile
	for _, x := range s.Skipped {
		skipped = append(skipped, api.SkippedFile{Path: x.In, Reason: x.Why})
	}
	unhashed, bytes := c.View().Unhashed(s.ID)
	return api.Source{
		Unhashed:      unhashed,
		UnhashedBytes: bytes,
		HashingPaused: unhashed > 0 && c.View().AnalysisPaused(s.Node, c.Env.Now()),
		ID:            string(s.ID),
		Node:          n.Name,
		Dir:           s.Dir,
		Owner:         u.Name,
		As:            s.As,
		AddedAt:       api.WireTime(s.AddedAt),
		LookedAt:      api.WireTime(s.LookedAt),
		AwayAt:        api.WireTime(s.AwayAt),
		Scanning:      s.Scanning(),
		Read:          s.Read,
		ToRead:        s.ToRead,
		Problem:       s.Problem,
		Skipped:       skipped,
		Files:         s.Files,
		Missing:       s.Missing,
		Copies:        s.Copies,
		Follow:        s.Follow,
		AllowReplace:  s.AllowsReplace,
		AsksAt:        api.WireTime(s.AsksAt),
		Trashed:       s.Trashed,
		TrashedAt:     api.WireTime(s.TrashedAt),
	}
}

func (c call) listSources() error {
	list := api.SourceList{Sources: []api.Source{}}
	for s := range c.View().Sources() {
		list.Sources = append(list.Sources, c.sourceOf(s))
	}
	return c.SendJSON(list)
}

// addSource makes a node serve a folder. That node checks later whether it exists.
func (c call) addSource() error {
	var ask api.NewSource
	if err := c.ReadJSON(&ask); err != nil {
		return err
	}
	s := state.Source{
		ID:      state.SourceID(rand.Text()),
		Node:    state.NodeID(c.Nodes.Mesh.Self().ID),
		Dir:     strings.TrimSpace(ask.Dir),
		Owner:   c.UserID(),
		Copies:  ask.Copies,
		Follow:  ask.Follow,
		AddedAt: c.Env.Now().UTC(),
	}
	if err := api.CheckSourceDir("dir", s.Dir); err != nil {
		return err
	}
	if len(s.Dir) > 1 {
		s.Dir = strings.TrimRight(s.Dir, `/\`)
	}
	if ask.Node != "" {
		n, err := c.Nodes.Find(ask.Node)
		if err != nil {
			return err
		}
		s.Node = state.NodeID(n.ID)
	}
	if ask.Owner != "" {
		u, ok := c.View().UserByName(ask.Owner)
		if !ok {
			return state.InvalidField("owner", "is %q, but there is no such user", state.Shorten(ask.Owner))
		}
		s.Owner = u.ID
	}
	if _, ok := c.View().User(s.Owner); !ok {
		return state.InvalidField("owner", "is missing: specify the user whose library gets the files")
	}
	if s.As = s.Dir[strings.LastIndexAny(s.Dir, `/\`)+1:]; ask.As != nil {
		s.As = strings.Trim(*ask.As, "/")
	}
	done, err := c.Propose(state.AddSource{Source: s})
	if err != nil {
		return err
	}
	made, _ := c.View().Source(state.SourceID(done.ID))
	return c.SendJSON(c.sourceOf(&made))
}

// sourceNamed returns the served folder that the URL names, by id or by directory.
func (c call) sourceNamed() (found state.Source, err error) {
	named := c.Param("id")
	for s := range c.View().Sources() {
		switch {
		case string(s.ID) == named:
			return *s, nil
		case s.Dir == named && found.ID != "":
			return found, state.Errorf(state.Conflict, "several nodes serve a folder %s: use its id", s.Dir)
		case s.Dir == named:
			found = *s
		}
	}
	if found.ID == "" {
		return found, state.Errorf(state.NotFound, "no such folder")
	}
	return found, nil
}

// changeSource changes the options of a served folder.
func (c call) changeSource() error {
	var ask api.SourceChange
	if err := c.ReadJSON(&ask); err != nil {
		return err
	}
	found, err := c.sourceNamed()
	if err != nil {
		return err
	}
	change := state.ChangeSource{ID: found.ID, Copies: ask.Copies, Follow: ask.Follow, Gone: ask.Gone, Scan: ask.Scan}
	if change.AllowsReplace, err = c.checkedAllowReplace(found, ask.AllowReplace); err != nil {
		return err
	}
	done, err := c.Propose(change)
	if err != nil {
		return err
	}
	s, _ := c.View().Source(state.SourceID(done.ID))
	return c.SendJSON(c.sourceOf(&s))
}

// checkedAllowReplace returns the value for [state.ChangeSource], or an error if the folder cannot have it.
func (c call) checkedAllowReplace(s state.Source, allow *bool) (*bool, error) {
	switch {
	case allow == nil, !*allow && c.View().Level() < state.PreserveLevel:
		return nil, nil
	case !*allow, s.AllowsReplace:
		return allow, nil
	case c.CheckWritable == nil:
		return nil, state.Errorf(state.Conflict, "this node cannot check whether the folder is writable")
	}
	return allow, c.CheckWritable(c.R().Context(), s)
}

const removeBatch = 500 // items per log entry

// uncopiedOf reports what would be lost by removing a served folder.
func (c call) uncopiedOf() error {
	s, err := c.sourceNamed()
	if err != nil {
		return err
	}
	u, err := c.uncopied(s.ID)
	if err != nil {
		return err
	}
	return c.SendJSON(u)
}

func (c call) uncopied(id state.SourceID) (api.Uncopied, error) {
	if c.Uncopied == nil {
		return api.Uncopied{}, state.Errorf(state.Conflict, "this node cannot check which files the other nodes have")
	}
	return c.Uncopied(c.R().Context(), id)
}

// removeSource stops serving a folder; the files on disk are untouched. force defaults to true,
// because older clients do not send it and expect the removal.
func (c call) removeSource() error {
	found, err := c.sourceNamed()
	if err != nil {
		return err
	}
	switch v := c.Query("force"); v {
	case "", "true":
		if err := c.hashBeforeRemoval(found.ID); err != nil {
			return err
		}
	case "false":
		u, err := c.uncopied(found.ID)
		if err == nil {
			err = u.Refusal(found.Dir)
		}
		if err != nil {
			return err
		}
	default:
		return state.InvalidField("force", "%q: must be true or false", v)
	}
	for {
		result, err := c.Propose(state.RemoveSource{ID: found.ID, Limit: removeBatch, At: c.Env.Now().UTC()})
		if err != nil {
			return err
		}
		if result.ID == "" {
			return c.SendJSON(api.Done{OK: true})
		}
	}
}

// hashBeforeRemoval waits for the hashes of a folder with copies, because only hashed files can stay in the library
// without their folder. It does not wait for files that cannot be read.
func (c call) hashBeforeRemoval(id state.SourceID) error {
	for end := time.Now().Add(endpoint.HashWait); ; {
		view := c.Env.View()
		s, _ := view.Source(id)
		if s.Copies == 0 {
			return nil
		}
		waiting := slices.DeleteFunc(view.UnhashedFiles(&s), func(m *state.Media) bool { return !view.AwaitsHash(m) })
		if len(waiting) == 0 {
			return nil
		}
		if u, err := c.uncopied(id); err != nil || u.Why != "" { // asking has them hashed first
			return err
		}
		if time.Now().After(end) || c.R().Context().Err() != nil {
			return state.Errorf(state.Conflict,
				"files of this folder have not been read yet (%d), and would leave the library: wait until they are copied, or set its copies to 0 first",
				len(waiting))
		}
		c.Env.Await(c.R().Context(), time.Second, func(v *state.View) bool {
			return !slices.ContainsFunc(waiting, func(m *state.Media) bool {
				now, ok := v.File(m.ID)
				return !ok || now.Unhashed() // one in the trash costs the whole second
			})
		})
	}
}
