package state

import (
	"fmt"
	"iter"
	"slices"
	"strings"
	"testing"
	"time"
)

// neighbours returns a mesh in which nothing is shared yet. It has the members u1, u2 and u3, the
// child leo, and the administrators root and boss. The item "theirs" and the playlist p3 belong to
// u3, and the rest to u1.
func neighbours(t *testing.T) *story {
	st := at(t, Level)
	st.ok(AddUser{ID: "u3", Name: "carol", Password: "phc", At: now})
	st.ok(MakeUser{ID: "leo", Name: "leo", Password: "phc", Role: Child, At: now})
	clip, sent := tagged("clip", "tide", "blue"), tagged("sent", "tide", "blue")
	clip.Content.Kind, sent.Guest = "video", true
	for _, c := range []AddMedia{tagged("blue1", "tide", "blue"), tagged("blue2", "tide", "blue"), tagged("red", "tide", "red"),
		tagged("solo", "moon", "solo"), tagged("theirs", "tide", "blue").of("u3"), tagged("gone", "", ""), clip, sent} {
		st.ok(c)
	}
	st.ok(AddPlaylist{ID: "p1", Owner: "u1", Name: "one", Media: []MediaID{"gone", "red", "theirs"}, At: now})
	st.ok(AddPlaylist{ID: "p2", Owner: "u1", Name: "two", Media: []MediaID{"solo"}, At: now})
	st.ok(AddPlaylist{ID: "p3", Owner: "u3", Name: "three", Media: []MediaID{"gone", "blue2", "theirs"}, At: now})
	st.ok(RemoveMedia{ID: "gone", Owner: "u1", Keep: time.Hour, At: now})
	return st
}

func expectSame[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

// expectWords compares got, in any order, with the sorted words in want.
func expectWords[T ~string](t *testing.T, what string, got []T, want string) {
	t.Helper()
	if got = slices.Sorted(slices.Values(got)); fmt.Sprint(got) != "["+want+"]" {
		t.Errorf("%s: got %v, want [%s]", what, got, want)
	}
}

func idsOfItems(items iter.Seq[*Media]) (ids []MediaID) {
	for m := range items {
		ids = append(ids, m.ID)
	}
	return ids
}

// itemsWhere returns the matching items of all libraries.
func (st *story) itemsWhere(match func(*Media) bool) (ids []MediaID) {
	for m := range media.Each(st.s.View().records, "id", "") {
		if match(m) {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

// sharedWith is what a user can read in other libraries. Each field has sorted words.
type sharedWith struct{ items, playlists, albums, artists string }

// expectShared checks both what the lists of a user show and what the user can read by ID.
func (st *story) expectShared(user UserID, want sharedWith) {
	st.t.Helper()
	v, q := st.s.View(), Query{User: user, Whose: Shared, By: ByName}
	listed, readable := map[string][]string{}, map[string][]string{}
	for x := range v.Query(q) {
		listed["items"] = append(listed["items"], string(x.Thing.ID))
	}
	for p := range v.PlaylistsSharedWith(user) {
		listed["playlists"] = append(listed["playlists"], string(p.ID))
	}
	for x := range v.Albums(q, false) {
		listed["albums"] = append(listed["albums"], x.Thing.Album)
	}
	for x := range v.Albums(q, true) {
		listed["artists"] = append(listed["artists"], x.Thing.Artist)
	}
	note := func(kind, name string, owner UserID, may bool) {
		if owner == user {
			expectSame(st.t, "the owner may read "+name, may, true)
		} else if may && !slices.Contains(readable[kind], name) {
			readable[kind] = append(readable[kind], name)
		}
	}
	for m := range media.Each(v.records, "id", "") {
		note("items", string(m.ID), m.Owner, v.MayRead(user, m))
		k := m.AlbumKey()
		note("albums", k.Album, m.Owner, v.MayReadAlbum(user, k))
		note("artists", k.Artist, m.Owner, v.MayReadAlbum(user, k.ArtistKey()))
	}
	for p := range playlists.Each(v.records, "id", "") {
		note("playlists", string(p.ID), p.Owner, v.MayReadPlaylist(user, p))
	}
	for kind, words := range map[string]string{
		"items": want.items, "playlists": want.playlists, "albums": want.albums, "artists": want.artists,
	} {
		expectWords(st.t, kind+" listed for "+string(user), listed[kind], words)
		expectWords(st.t, kind+" readable by "+string(user), readable[kind], words)
	}
}

var wholeOfAna = sharedWith{"blue1 blue2 clip red sent solo", "p1 p2", "blue red solo", "moon tide"}

func TestGrantSharesOnlyItsScopeWithItsRecipient(t *testing.T) {
	for _, row := range []struct {
		name  string
		scope Scope
		ref   string
		want  sharedWith
	}{
		{"a library has everything", WholeLibrary, "", wholeOfAna},
		{"a song does not reveal its album", OneItem, "blue1", sharedWith{items: "blue1"}},
		{"an album has no videos or guest uploads", OneAlbum, album("tide", "blue"), sharedWith{"blue1 blue2", "", "blue", "tide"}},
		{"a playlist has only its owner's items", OnePlaylist, "p1", sharedWith{items: "red", playlists: "p1"}},
		{"another user's album has nothing", OneAlbum, AlbumKey{"u3", "tide", "blue"}.String(), sharedWith{}},
	} {
		for to, readers := range map[UserID][]UserID{"u2": {"u2"}, "leo": {"leo"}, "": {"u2", "u3", "root"}} {
			t.Run(row.name+"/to "+string(to), func(t *testing.T) {
				st := neighbours(t)
				after := func(cmd Command, shared sharedWith) {
					t.Helper()
					st.ok(cmd)
					expectSame(t, "last change of access", st.s.View().MediaChanged(), st.index)
					for _, user := range []UserID{"u1", "u2", "u3", "leo", "root"} {
						want := sharedWith{}
						if slices.Contains(readers, user) {
							want = shared
						}
						st.expectShared(user, want)
					}
				}
				g := Grant{Owner: "u1", To: to, Scope: row.scope, Ref: row.ref}
				after(AddGrant{g}, row.want)
				expectWords(t, "granted items", idsOfItems(st.s.View().GrantedItems(&g)), row.want.items)
				for _, id := range []MediaID{"blue1", "blue2", "clip", "red", "solo", "theirs"} {
					for _, user := range []UserID{"u2", "root"} {
						may := slices.Contains(readers, user) && slices.Contains(strings.Fields(row.want.items), string(id))
						_, err := st.do(st.conversionBy(user, id))
						expectSame(t, fmt.Sprint(user, " may convert ", id), err == nil, may)
					}
				}
				after(RemoveUser{User: "u1", Keep: time.Hour, At: now}, sharedWith{})
				after(RestoreUser{User: "u1"}, row.want)
				st.refused(RemoveGrant{Grant: Grant{Owner: "u3", To: to, Scope: row.scope, Ref: row.ref}, At: now}, NotFound)
				after(RemoveGrant{Grant: g, At: now}, sharedWith{})
			})
		}
	}
}

// conversionBy returns a job with the ID user-item.
func (st *story) conversionBy(user UserID, item MediaID) AddJob {
	job := convert(string(user) + "-" + string(item))
	job.Owner, job.Media, job.Album = user, item, st.s.View().SharedAlbumRef(user, item)
	return job
}

func TestGrantsThatOverlapListEverythingOnce(t *testing.T) {
	st := neighbours(t)
	for _, to := range []UserID{"u2", ""} {
		st.ok(AddGrant{Grant{Owner: "u1", To: to, Scope: OnePlaylist, Ref: "p1"}})
		st.ok(AddGrant{Grant{Owner: "u1", To: to, Scope: OneAlbum, Ref: album("tide", "red")}})
	}
	st.expectShared("u2", sharedWith{"red", "p1", "red", "tide"})
	for _, to := range []UserID{"u2", ""} {
		st.ok(AddGrant{Grant{Owner: "u1", To: to, Scope: WholeLibrary}})
	}
	st.expectShared("u2", wholeOfAna)
	st.ok(AddGrant{Grant{Owner: "u1", Scope: WholeLibrary, House: true}})
	st.ok(AddGrant{Grant{Owner: "u3", To: "u2", Scope: OnePlaylist, Ref: "p3"}})
	st.expectShared("u2", sharedWith{wholeOfAna.items + " theirs", "p1 p2 p3", wholeOfAna.albums, wholeOfAna.artists})
}

func TestGrantOfAnAlbumCountsOnlyItsSongs(t *testing.T) {
	st := neighbours(t)
	blue := AlbumKey{"u1", "tide", "blue"}
	st.ok(AddGrant{Grant{Owner: "u1", To: "u2", Scope: OneAlbum, Ref: blue.String()}})
	for _, row := range []struct {
		user          UserID
		key           AlbumKey
		songs, albums int
	}{{"u1", blue, 3, 0}, {"u2", blue, 2, 0}, {"u1", blue.ArtistKey(), 4, 2}, {"u2", blue.ArtistKey(), 2, 1}} {
		a, _ := st.s.View().AlbumFor(row.user, row.key)
		expectSame(t, "songs and albums for "+string(row.user), [2]int{a.Count, a.Albums}, [2]int{row.songs, row.albums})
	}
}

func TestGrantOfACueTrackSharesNoOtherPartOfItsFile(t *testing.T) {
	st, _ := cutAlbum(t, "One", "Two")
	one, _ := st.s.View().MediaByName("u1", "01 One.flac")
	st.ok(AddGrant{Grant{Owner: "u1", To: "u2", Scope: OneItem, Ref: string(one.ID)}})
	st.expectShared("u2", sharedWith{items: string(one.ID)})
	expectSame(t, "shared files", len(st.s.View().SharedIndividually("u2")), 0)
}

func TestGrantsDoNotFollowItemsToANewOwner(t *testing.T) {
	st, _ := cutAlbum(t, "One", "Two")
	st.ok(AddUser{ID: "u3", Name: "carol", Password: "phc", At: now})
	st.ok(AddGrant{Grant{Owner: "u1", To: "u2", Scope: OneItem, Ref: "album"}})
	st.ok(song("m1", "one.mp3", "one"))
	st.ok(AddGrant{Grant{Owner: "u1", To: "u2", Scope: OneItem, Ref: "m1"}})
	st.ok(GiveLibrary{From: "u1", To: "u3", Limit: 100})
	st.expectShared("u2", sharedWith{})
}

func TestGrantOfAPlaylistGivesAChildOnlyItsFamilyItems(t *testing.T) {
	st := neighbours(t)
	st.ok(AddGrant{Grant{Owner: "u3", To: "leo", Scope: OnePlaylist, Ref: "p3"}})
	for _, step := range []struct {
		cmd    Command
		family bool
		items  string
	}{
		{AddGrant{Grant{Owner: "u1", Scope: WholeLibrary}}, false, "theirs"},
		{AddGrant{Grant{Owner: "u1", Scope: WholeLibrary, House: true}}, true, "blue2 theirs"},
		{AddGrant{Grant{Owner: "u1", Scope: WholeLibrary}}, true, "blue2 theirs"}, // sharing again changes nothing
		{RemoveUser{User: "u1", Keep: time.Hour, At: now}, false, "theirs"},
		{RestoreUser{User: "u1"}, true, "blue2 theirs"},
	} {
		st.ok(step.cmd)
		st.expectShared("leo", sharedWith{items: step.items, playlists: "p3"})
		expectSame(t, fmt.Sprintf("a family library after %+v", step.cmd), st.s.View().HasHousehold("u2"), step.family)
	}
	st.ok(RemoveUser{User: "u3", Keep: time.Hour, At: now})
	st.expectShared("leo", sharedWith{})
}

func TestGrantRefusals(t *testing.T) {
	st := neighbours(t)
	st.ok(AddPlaylist{ID: "smart", Owner: "u1", Name: "smart", Rules: &Rules{}, At: now})
	for g, kind := range map[Grant]Kind{
		{Owner: "u1", To: "u1", Scope: WholeLibrary}:     Invalid,
		{Owner: "u1", To: "nobody", Scope: WholeLibrary}: NotFound,
		{Owner: "nobody", Scope: WholeLibrary}:           NotFound,
		{Owner: "u1", Scope: Inbox}:                      Invalid,
		{Owner: "u1", Scope: OnePlaylist, Ref: "smart"}:  Invalid,
	} {
		st.refused(AddGrant{g}, kind)
	}
	for i := range MaxGrants {
		st.ok(AddGrant{Grant{Owner: "u1", Scope: OneAlbum, Ref: fmt.Sprint(i)}})
	}
	st.refused(AddGrant{Grant{Owner: "u1", Scope: WholeLibrary}}, Full)
	st.ok(AddGrant{Grant{Owner: "u1", Scope: OneAlbum, Ref: "0"}})
	st.ok(AddGrant{Grant{Owner: "u2", To: "u1", Scope: WholeLibrary}})
}

func TestGrantAllowsCopiesOfWhatItShares(t *testing.T) {
	st := neighbours(t)
	st.ok(AddGrant{Grant{Owner: "u1", To: "u2", Scope: OneItem, Ref: "red"}})
	st.refused(CopyFiles{Owner: "u2", Files: []Copy{{From: "solo", ID: "copy", Path: "a.mp3"}}, At: now}, NotFound)
	st.ok(CopyFiles{Owner: "u2", Files: []Copy{{From: "red", ID: "copy", Path: "a.mp3"}}, At: now})
	expectWords(t, "items of u2", idsOfItems(st.s.View().MediaOf("u2")), "copy")
}

func TestGrantAllowsNoChanges(t *testing.T) {
	changes := func(by UserID, folder FolderID) []Command {
		return []Command{
			EditMedia{Owner: by, ID: "red", Name: "new.mp3"},
			ChooseMatch{Owner: by, Links: []LookupLink{{Item: "clip", Key: "k"}}, ID: "1"},
			MarkFile{Owner: by, File: "red"},
			MarkFile{Owner: by, File: "cover"},
			MarkFile{Owner: by, Folder: folder},
			PlaceFiles{Owner: by, Files: []Placement{{ID: "red", Path: "B/red.mp3"}}},
			PlaceFiles{Owner: by, Files: []Placement{{ID: "cover", Path: "B/cover.jpg"}}},
			SetFolderKind{Owner: by, ID: folder, Kind: FolderKinds[0]},
			MoveFolder{Owner: by, ID: folder, Path: "C"},
			RemoveFolder{Owner: by, ID: folder, Limit: 10, At: now},
			AddGrant{Grant{Owner: by, Scope: OneItem, Ref: "red"}},
			AddGrant{Grant{Owner: by, Scope: OnePlaylist, Ref: "p1"}},
			AddShare{Owner: by, ID: "s1", Media: "red", For: time.Hour, At: now},
			OpenLink{Share{Owner: by, ID: "s2", Media: "red"}},
			OpenLink{Share{Owner: by, ID: "s3", Scope: SomeItems, Items: []MediaID{"red", "solo"}}},
			OpenLink{Share{Owner: by, ID: "s4", Scope: OnePlaylist, Ref: "p1"}},
			ChangeLink{Owner: by, ID: "s1", At: now},
			RemoveShare{Owner: by, ID: "s1"},
			EditPlaylist{Owner: by, ID: "p1", Clear: true},
			MergePlaylist{Owner: by, ID: "p1", Title: "one", Name: new("new"), At: now},
			RemovePlaylist{Owner: by, ID: "p1"},
			SetPriority{Owner: by, ID: "u1-red", Priority: Low},
			CancelJob{Owner: by, ID: "u1-red", At: now},
			RetryJob{Owner: by, ID: "u1-red", At: now},
			RemoveMedia{Owner: by, ID: "red"},
			RemoveMedia{Owner: by, ID: "cover"},
		}
	}
	st := neighbours(t)
	cover := song("cover", "cover.jpg", "picture")
	cover.Place, cover.Content.Kind = "A/cover.jpg", Sidecar
	st.ok(cover)
	st.ok(st.conversionBy("u1", "red"))
	st.ok(AddGrant{Grant{Owner: "u1", Scope: WholeLibrary, House: true}})
	folder := st.folderAt("A")
	st.ok(RemoveFiles{Owner: "u2", Files: []MediaID{"red", "cover"}, Folders: []FolderID{folder}, At: now})
	f, _ := st.s.View().Folder(folder)
	expectSame(t, "another user changed the folder", f.Modified == st.index, false)
	for i, byOwner := range changes("u1", folder) {
		st.refused(changes("u2", folder)[i], NotFound)
		st.refused(changes("root", folder)[i], NotFound)
		st.ok(byOwner)
	}
}
