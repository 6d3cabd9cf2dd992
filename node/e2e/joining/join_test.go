package joining_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"malla/cluster/joincode"
	"malla/cluster/state"
	"malla/cluster/transport"
	"malla/httpapi/api"
	"malla/node"
	"malla/node/joining"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

func TestJoinAndReplaceTheFirstNode(t *testing.T) {
	onMachine(t, func(t *testing.T, m machine) {
		one := m.serve("one")
		code := one.invite().Code
		two, three := m.start("two", join(code)), m.start("three", join(code)) // both choose the same name
		places := []string{one.place(), two.ready().place(), three.ready().place()}
		root := one.admin()
		put(t, root, 1)
		if used := audited(t, root, state.JoinCodeUsed); used != 2 {
			t.Errorf("the audit log has %d uses, want 2", used)
		}
		for _, s := range []*served{one, two, three} {
			s.Kill()
		}
		check(t, os.RemoveAll(m.path("one")))

		three, two = m.start("three"), m.start("two")
		two.ready()
		one = m.serve("one", join(three.ready().invite().Code))
		for i, s := range []*served{one, two, three} {
			if s.place() != places[i] {
				t.Errorf("%s became %s", places[i], s.place())
			}
		}
		nodetest.Eventually(t, "the old node is gone", func() error {
			if s := one.Strength(); s.Nodes != 3 || s.Survives != 1 {
				return fmt.Errorf("%+v", s)
			}
			return nil
		})
		get(t, root, 1)
	})
}

func audited(t *testing.T, root *api.Client, kind state.AuditAction) int {
	t.Helper()
	all, err := root.Audit(t.Context(), api.AuditQuery{Kind: string(kind), Limit: 100})
	check(t, err)
	return len(all)
}

func TestJoinLeavesAStoppedNodeItsPlace(t *testing.T) {
	onMachine(t, func(t *testing.T, m machine) {
		one := m.serve("one")
		m.serve("two", join(one.invite().Code))
		three := m.serve("three", join(one.invite().Code))
		code, place := one.invite().Code, one.place()
		one.Kill()
		m.serve("four", join(code)) // through another node than the code's creator
		if again := m.serve("one").place(); again != place || len(three.Nodes()) != 4 {
			t.Errorf("%s became %s, of %d nodes", place, again, len(three.Nodes()))
		}
	})
}

func altered(t *testing.T, text string, change func(*joincode.Code)) joincode.Code {
	code, err := joincode.Parse(text)
	check(t, err)
	change(&code)
	return code
}

func TestJoinWithABadCodeGetsNothing(t *testing.T) {
	onMachine(t, func(t *testing.T, m machine) {
		ours, theirs := m.serve("ours"), m.serve("theirs")
		made, foreign := ours.invite(), altered(t, theirs.invite().Code, func(*joincode.Code) {})
		with := func(change func(*joincode.Code)) flag { return join(altered(t, made.Code, change).Text()) }
		const invalid, otherMesh = "has expired, was revoked, or is unknown", "not the one that the join code names"

		m.refuses("incomplete or was changed", true, "new", join(made.Code[:len(made.Code)-1]))
		m.refuses(invalid, true, "new", with(func(c *joincode.Code) { c.Token[0]++ }))
		m.refuses(invalid, true, "new", with(func(c *joincode.Code) { c.Token = foreign.Token }))
		m.refuses(otherMesh, true, "new", with(func(c *joincode.Code) { c.Key[0]++ }))
		m.refuses(otherMesh, true, "new", with(func(c *joincode.Code) { c.Addresses, c.Token = foreign.Addresses, foreign.Token }))
		m.refuses("another mesh than the secret", true, "new", join(made.Code), withSecret(m.secret("theirs")))
		m.refuses("its own directory", false, "ours", join(made.Code))
		for _, s := range []*served{ours, theirs} {
			if all, err := s.shell().JoinCodes(t.Context()); err != nil || len(all) != 1 || all[0].Uses != 0 || all[0].Code != "" {
				t.Errorf("codes: %+v, %v, want length 1 and all[0].Uses 0 and all[0].Code empty", all, err)
			}
		}
		check(t, theirs.Close())
		m.refuses("another mesh than the data", true, "theirs", join(made.Code))
		m.refuses("no node in the join code answers", false, "new", join(foreign.Text()))
		check(t, ours.shell().RevokeJoinCode(t.Context(), made.ID))
		m.refuses(invalid, true, "new", join(made.Code))
	})
}

func TestJoinCodeExpiresExceptForMembers(t *testing.T) {
	onMachine(t, func(t *testing.T, m machine) {
		one := m.serve("one")
		used, unused := one.invite().Code, one.invite().Code
		check(t, errors.Join(m.serve("two", join(used)).Close(), one.Close()))
		time.Sleep(time.Hour)
		m.start("one", join(unused))
		m.serve("two", join(used))
		m.refuses("has expired", true, "three", join(unused))
	})
}

func TestJoinNeedsAMajority(t *testing.T) {
	onMachine(t, func(t *testing.T, m machine) {
		code := m.serve("one").invite().Code
		m.serve("two", join(code)).Kill()
		m.refuses("until most of its nodes are running", false, "three", join(code))
	})
}

func TestJoinLimitsGuesses(t *testing.T) {
	onMachine(t, func(t *testing.T, m machine) {
		text, stranger := m.serve("one").invite().Code, simnet.Of(t).Host("stranger")
		checked := 0
		for i := range byte(30) {
			_, err := joining.Redeem(t.Context(), stranger, altered(t, text, func(c *joincode.Code) { c.Token[0] += i + 1 }), "stranger", 0)
			if errors.Is(err, joining.ErrRefused) {
				checked++
			} else if !errors.Is(err, state.ErrBusy) {
				t.Fatal(err)
			}
		}
		if checked < 10 || checked > 11 {
			t.Errorf("%d guesses were checked, want checked from 10 to 11", checked)
		}
		m.serve("two", join(text)) // it waits out the pause
	})
}

func TestJoinConnectionReachesNothingElse(t *testing.T) {
	onMachine(t, func(t *testing.T, m machine) {
		code := altered(t, m.serve("one").invite().Code, func(*joincode.Code) {})
		send := func(text string) []byte {
			conn, err := transport.DialInvited(t.Context(), simnet.Of(t).Host("stranger"), code.Addresses[0].String(), code.Key[:])
			check(t, err)
			defer conn.Close()
			io.WriteString(conn, text)
			answer, _ := io.ReadAll(conn)
			return answer
		}
		for _, sent := range []string{"POST /cluster/secret HTTP/1.1\r\nHost: x\r\n\r\n", "", "{}", `{"name":"` + strings.Repeat("x", 2000)} {
			if answer := send(sent); len(answer) > 0 {
				t.Errorf("%.20q got %q, want none", sent, answer)
			}
		}
		request, err := json.Marshal(map[string]any{"token": code.Token, "name": "two"})
		check(t, err)
		if answer := string(send(string(request))); !strings.Contains(answer, `"secret":`) {
			t.Errorf("a request with the token got %q, want the secret", answer)
		}
	})
}

func TestJoinCodeAfterARotation(t *testing.T) {
	onMachine(t, func(t *testing.T, m machine) {
		one := m.serve("one")
		old, root := one.invite().Code, one.admin()
		m.serve("two", join(old))
		three := m.serve("three", join(old))
		check(t, three.Close())
		_, err := root.RotateSecret(t.Context(), api.RotateRequest{Without: []string{three.Name()}})
		check(t, err)
		nodetest.Eventually(t, "the rotation ends", func() error {
			if s, err := root.Secret(t.Context()); err != nil || s.Phase != "settled" {
				return fmt.Errorf("%+v, %v", s, err)
			}
			return nil
		})
		m.refuses("has replaced its secret", true, "four", join(old))
		check(t, m.serve("three", join(one.invite().Code)).Close())
		m.serve("three")
	})
}

func TestJoinByAddressChoosesAName(t *testing.T) {
	onMachine(t, func(t *testing.T, m machine) {
		one := m.serve("one")
		two := m.serve("two", join(one.GossipAddr()), withSecret(m.secret("one")))
		place := two.place()
		two.Kill()
		if again := m.serve("two").place(); again != place || two.Name() != one.Name()+"-2" {
			t.Errorf("%s became %s", place, again)
		}
		named := m.start("three", join(one.invite().Code), func(c *node.Config) { c.Name = one.Name() })
		if err := <-named.Failed(); errors.Is(err, node.ErrRestart) || !strings.Contains(err.Error(), "another --name") {
			t.Errorf("with a name that is taken: %v", err)
		}
		check(t, named.Close())
		if name := m.serve("three").Name(); name != one.Name()+"-3" {
			t.Errorf("without the refused name, it is called %s", name)
		}
	})
}

func TestJoinCodeEndsWithARecovery(t *testing.T) {
	onMachine(t, func(t *testing.T, m machine) {
		one := m.serve("one")
		code := one.invite().Code
		one.Kill()
		_, err := node.Recover{Data: m.path("one")}.Run()
		check(t, err)
		m.serve("one")
		m.refuses("was revoked", true, "two", join(code))
	})
}
