package state

import (
	"slices"
	"testing"
)

func judgingVisually(r *ConversionRule) { r.Replace, r.MinSSIM, r.Visual = true, 0.98, true }

func TestRuleKeepsAnOriginalBeforeItsJobHasAnOutput(t *testing.T) {
	const why = OriginalKept + "it would grow."
	st := ruled(t, judgingVisually)
	finish := st.runRuleJob("j1", videoOf(50, ruledVideo))
	st.refused(KeepOriginal{Task: finish.Task, Attempt: 1, At: now}, Invalid)
	st.refused(KeepOriginal{Task: finish.Task, Attempt: 2, Objection: why, At: now}, Stale)
	st.ok(KeepOriginal{Task: finish.Task, Attempt: 1, Objection: why, At: now})
	st.refused(finish, Stale)

	v := st.s.View()
	r, _ := v.Rule("r1")
	j, _ := v.Job("j1")
	f, _ := v.RuleFile("m1", r.Target)
	if j.State != Done || j.Output != "" || !slices.Contains(j.Notes, why) || f.State != ConversionSkipped || f.Reason != why || v.Item("m1").Size() != 100 {
		t.Errorf("got %+v and %+v, want the file skipped with the reason", j, f)
	}
}

func TestRuleThatKeepsVersionsCannotKeepAnOriginal(t *testing.T) {
	st := ruled(t, func(*ConversionRule) {})
	st.refused(KeepOriginal{Task: st.runRuleJob("j1", videoOf(50, ruledVideo)).Task, Attempt: 1, Objection: "no", At: now}, Invalid)
}

func TestRuleWithTheDefaultSSIMIsNotAddedAgainWithTheVisualScore(t *testing.T) {
	for limit, want := range map[float64]int{0.98: 1, 0.99: 2} {
		st := ruled(t, func(r *ConversionRule) { r.Replace, r.MinSSIM = true, limit })
		old, _ := st.s.View().Rule("r1")
		again := old
		again.ID, again.MinSSIM, again.Visual = "r2", 0.98, true
		st.ok(AddRule{again})
		if all := slices.Collect(st.s.View().RulesOf("u1")); len(all) != want || all[0].Visual || all[0].MinSSIM != limit {
			t.Errorf("got %d rules after one with %v, the first of which is %+v; want %d", len(all), limit, all[0], want)
		}
	}
}

func TestRuleWithAnSSIMIsAddedBesideOneWithTheVisualScore(t *testing.T) {
	st := ruled(t, judgingVisually)
	strict, _ := st.s.View().Rule("r1")
	strict.ID, strict.Visual = "r2", false
	st.ok(AddRule{strict})
	if got, ok := st.s.View().Rule("r2"); !ok || got.Visual {
		t.Errorf("got %+v, want a rule with the SSIM", got)
	}
}
