package state

import "malla/cluster/memdb"

// A Rate is the CPU time and memory that one class of work needs, measured from finished tasks. The
// converter defines the classes: an encoder and the options that affect its speed.
type Rate struct {
	Class   string `json:"class"`
	CPU     int64  `json:"cpu"`     // picoseconds of CPU time per unit of work
	Memory  int64  `json:"memory"`  // peak bytes, decaying slowly
	Samples int64  `json:"samples"` // number of tasks measured
}

var rates = table[Rate]{Table: memdb.Table[Rate]{
	Name: "rates",
	Indexes: memdb.Indexes[Rate]{
		"id": memdb.Unique(func(r *Rate) string { return key(r.Class) }),
	},
}}

// rateWindow is the window of a rate's moving average, in tasks.
const rateWindow = 8

// updateRate updates the rate of a class with a finished task. It uses only integers, so that all nodes
// get the same result.
func (t *tx) updateRate(class string, u Usage) {
	if class == "" || u.Units <= 0 || u.CPU <= 0 || u.CPU > 1<<53 {
		return // nothing was measured, or the arithmetic below would overflow
	}
	next := Rate{Class: class, CPU: min(u.CPU*1000/u.Units, 1<<58), Memory: u.Memory, Samples: 1}
	if old := rates.Get(t.records, "id", key(class)); old != nil {
		weight := min(old.Samples, rateWindow-1)
		next.CPU = (old.CPU*weight + next.CPU) / (weight + 1)
		next.Memory = max(u.Memory, old.Memory-old.Memory/64)
		next.Samples = old.Samples + 1
	}
	rates.put(t, &next)
}

// Rate returns the measured rate of a class of work.
func (v *View) Rate(class string) (Rate, bool) { return deref(rates.Get(v.records, "id", key(class))) }
