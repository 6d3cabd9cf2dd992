package state

import "testing"

func TestNodeURLNeedsItsLevelAndSurvivesARegistration(t *testing.T) {
	register := RegisterNode{ID: "n1", Name: "node1", Level: Level, URL: "http://nas:8001", At: now}
	agreedAt(t, PreserveLevel-1).refused(register, Busy)

	st := agreedAt(t, PreserveLevel)
	st.ok(register)
	n, _ := st.s.View().Node("n1")
	expectSame(t, "URL", n.URL, register.URL)
	expectSame(t, "changed by its own registration", n.Registration(now).Changes(n), false)
}
