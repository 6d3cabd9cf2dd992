package organizer

import (
	"slices"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/node/nodetest/suite"
)

func TestSharedFilmFollowsItsVersionsOnlyIfAsked(t *testing.T) {
	suite.Slow(t)
	const old, next, clip = "Heat.1995.720p.mkv", "Heat.1995.1080p.mkv", "In/video.mkv"
	for _, c := range []struct{ name, file, steps, want, otherwise string }{
		{"a version is added", old, "add " + next, old, old},
		{"a version is left", old, "add " + next + "; delete " + old, next, ""},
		{"a version follows", old, "trash " + old + "; add " + next, next, ""},
		{"it is overwritten", old, "replace " + old, old, ""},
		{"it had another title", old, "edit " + old + " title=Fuego; trash " + old + "; add " + next, next, ""},
		{"a conversion is left", clip, "convert-away " + clip + " Out/c.mkv; delete " + clip, "Out/c.mkv", ""},
		{"all are deleted and it is restored", old, "add " + next + "; trash " + old + "; trash " + next + "; restore " + old, old, old},
		{"it is restored", old, "add " + next + "; trash " + old + "; restore " + old, old, old},
		{"an episode gets a name or a label", "Sea.S01E01.mkv", "trash Sea.S01E01.mkv; add Sea.S01E01.Ebb.mkv", "", ""},
		{"an episode is upgraded", "Sea.S01E01.mkv", "trash Sea.S01E01.mkv; add Sea.S01E01.720p.mkv", "Sea.S01E01.720p.mkv", ""},
		{"a numbered clip is left", "Gala+2019+(1).mkv", "add Gala+2019+(2).mkv; trash Gala+2019+(1).mkv", "", ""},
		{"a numbered clip follows", "Gala+2019.mkv", "trash Gala+2019.mkv; add Gala+2019+(2).mkv", "", ""},
		{"another film of that name is left", "Gala+2019+[a].mkv", "add Gala+2019+[b].mkv; trash Gala+2019+[a].mkv", "", ""},
		{"it was blurred", "Act/Act+(2020)+-+blurred.mkv", "add Act/Act+(2020).mkv; trash Act/Act+(2020)+-+blurred.mkv", "", ""},
		{"an episode was blurred", "Sea+S01E01+-+blurred.mkv", "add Sea+S01E01.mkv; trash Sea+S01E01+-+blurred.mkv", "", ""},
		{"its label is in brackets", "Act+(2020)+[blurred].mkv", "trash Act+(2020)+[blurred].mkv; add Act+(2020).mkv", "", ""},
		{"its label follows a tag", "Heat.1995.720p-blurred.mkv", "trash Heat.1995.720p-blurred.mkv; add " + next, "", ""},
		{"a version has more tags", old, "trash " + old + "; add Heat+(1995)+-+2160p+HDR.mkv", "Heat (1995) - 2160p HDR.mkv", ""},
		{"a group releases it", old, "trash " + old + "; add Heat.1995.WEB-DL.AAC2.0.H.264-AB.mkv", "", ""},
		{"its group releases it again", "Heat.1995.720p-AB.mkv", "trash Heat.1995.720p-AB.mkv; add Heat.1995.H.264-AB.mkv", "Heat.1995.H.264-AB.mkv", ""},
		{"its folder has a label", "Act+(2020)+-+blurred/Act+(2020).mkv", "add Act+(2020)/Act+(2020).mkv; trash Act+(2020)+-+blurred/Act+(2020).mkv", "", ""},
		{"a version is in another folder", old, "add Private/" + next + "; trash " + old, "", ""},
		{"a version is moved to its folder", old, "trash " + old + "; add In/" + next + "; move In/" + next + " " + next, next, ""},
		{"another cut follows", old, "trash " + old + "; add Heat.1995.Unrated.720p.mkv", "", ""},
		{"it was deleted for good", old, "delete " + old + "; add " + next, "", ""},
		{"a shorter cut is left", old, "add-short " + next + "; delete " + old, "", ""},
		{"a remake follows", old, "trash " + old + "; add Heat.2025.720p.mkv", "", ""},
		{"another episode follows", "Sea.S01E01.mkv", "trash Sea.S01E01.mkv; add Sea.S01E02.mkv", "", ""},
		{"another clip follows", "Italy+2019+-+Rome.mkv", "trash Italy+2019+-+Rome.mkv; add Italy+2019+-+Pisa.mkv", "", ""},
		{"its name is reused", clip, "trash " + clip + "; add " + clip, "", ""},
		{"another clip overwrites it", clip, "replace " + clip, "", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			for anyVersion, want := range map[bool]string{true: c.want, false: c.otherwise} {
				f := newFixture(t)
				f.play("add " + c.file)
				id := f.file(c.file).ID
				f.Must(t, state.OpenLink{Share: state.Share{ID: "link", Owner: owner, Media: id, CreatedAt: now, Terms: state.Terms{AnyVersion: anyVersion}}})
				f.Must(t, state.AddGrant{Grant: state.Grant{Owner: owner, To: friend, Scope: state.OneItem, Ref: string(id), AnyVersion: anyVersion}})
				f.play(c.steps)
				f.wantShared("link", want)
			}
		})
	}
}

func TestSharedFilmOptionIsRefusedForAnythingElse(t *testing.T) {
	f := newFixture(t)
	f.play("add a.mp3")
	id := f.file("a.mp3").ID
	f.Must(t, state.OpenLink{Share: state.Share{ID: "old", Owner: owner, Media: id, CreatedAt: now}})
	for _, cmd := range []state.Command{
		state.OpenLink{Share: state.Share{ID: "new", Owner: owner, Media: id, CreatedAt: now, Terms: state.Terms{AnyVersion: true}}},
		state.ChangeLink{ID: "old", Owner: owner, At: now, Terms: state.Terms{AnyVersion: true}},
		state.AddGrant{Grant: state.Grant{Owner: owner, Scope: state.WholeLibrary, AnyVersion: true}},
	} {
		if _, err := f.Log.Propose(t.Context(), cmd); err == nil || !strings.Contains(err.Error(), "any_version") {
			t.Errorf("%T: got %v, want an error that names any_version", cmd, err)
		}
	}
	if all := slices.Collect(f.View().GrantsOf(owner)); len(all) > 0 {
		t.Errorf("got %d grants, want none", len(all))
	}
}

func TestSharedFilmFollowsAnUpgradeInAServedFolder(t *testing.T) {
	const next = "Heat.1995.1080p.mkv"
	for _, c := range []struct{ missingFirst, retitled bool }{{}, {true, false}, {false, true}, {true, true}} {
		f := newFixture(t)
		f.Must(t, state.AddSource{Source: state.Source{ID: "s1", Node: "n1", Dir: "/disk", Owner: owner, AddedAt: now}})
		old := f.add("Heat.1995.720p.mkv")
		old.Source, old.In, old.Put = "s1", old.Place, nil
		f.Must(t, old)
		f.Must(t, state.OpenLink{Share: state.Share{ID: "link", Owner: owner, Media: old.ID, CreatedAt: now, Terms: state.Terms{AnyVersion: true}}})
		f.Must(t, state.AddGrant{Grant: state.Grant{Owner: owner, To: friend, Scope: state.OneItem, Ref: string(old.ID), AnyVersion: true}})
		changes := []state.Command{f.add(next), state.MarkMissing{Source: "s1", Files: []state.MediaID{old.ID}, At: now}}
		if c.retitled {
			f.play("edit " + old.Place + " title=Fuego")
		}
		if c.missingFirst {
			slices.Reverse(changes)
		}
		for _, cmd := range changes {
			f.Must(t, cmd)
			f.catchUp()
		}
		f.wantShared("link", next)
	}
}

func TestSharedFilmGivesAChildNoOtherCut(t *testing.T) {
	f := newFixture(t)
	f.Must(t, state.MakeUser{ID: "child", Name: "leo", Password: "phc", Role: state.Child, At: now})
	f.play("add " + oldFilm + "; add " + newFilm + "; convert-away " + oldFilm + " Out/c.mkv")
	made, err := f.user().Grant(state.Grant{Scope: state.OneItem, Ref: string(f.file(oldFilm).ID), AnyVersion: true}, "leo")
	if err != nil {
		t.Fatal(err)
	}
	f.play("trash " + oldFilm)
	if got := slices.Collect(f.View().GrantsOf(owner))[0]; got.LastingID() != made.LastingID() || !f.View().MayRead("child", f.file("Out/c.mkv")) {
		t.Errorf("got %+v, want the same grant for the conversion", got)
	}
	if f.play("trash Out/c.mkv"); f.View().MayRead("child", f.file(newFilm)) {
		t.Error("the child may read the other cut")
	}
}

func TestSharedFilmCanBeRevokedWhileItWaitsForAVersion(t *testing.T) {
	f := newFixture(t)
	f.play("add " + oldFilm)
	f.Must(t, state.OpenLink{Share: state.Share{ID: "link", Owner: owner, Media: f.file(oldFilm).ID, CreatedAt: now, Terms: state.Terms{AnyVersion: true}}})
	if f.play("trash " + oldFilm); len(slices.Collect(f.user().Links())) != 1 {
		t.Error("the owner's list does not have the link")
	}
}

func TestSharedFilmGivesNoVersionThatTheOwnerPassedOver(t *testing.T) {
	f := newFixture(t)
	f.play("add " + oldFilm + "; add " + newFilm)
	id, later := f.file(oldFilm).ID, now.Add(time.Second)
	f.Must(t, state.OpenLink{Share: state.Share{ID: "link", Owner: owner, Media: id, CreatedAt: later, Terms: state.Terms{AnyVersion: true}}})
	f.Must(t, state.AddGrant{Grant: state.Grant{Owner: owner, To: friend, Scope: state.OneItem, Ref: string(id), CreatedAt: later, AnyVersion: true}})
	f.play("convert-away " + newFilm + " Out/c.mkv; trash " + oldFilm)
	f.wantShared("link", "")
}

func TestSharedFilmStaysSharedWhenItsStandInIsSharedToo(t *testing.T) {
	f := newFixture(t)
	f.play("add " + oldFilm)
	f.Must(t, state.AddGrant{Grant: state.Grant{Owner: owner, To: friend, Scope: state.OneItem, Ref: string(f.file(oldFilm).ID), AnyVersion: true}})
	f.play("trash " + oldFilm + "; add " + newFilm)
	f.Must(t, state.AddGrant{Grant: state.Grant{Owner: owner, To: friend, Scope: state.OneItem, Ref: string(f.file(newFilm).ID)}})
	f.play("restore " + oldFilm)
	if v := f.View(); !v.MayRead(friend, f.file(oldFilm)) || !v.MayRead(friend, f.file(newFilm)) {
		t.Error("the friend cannot read both files")
	}
}
