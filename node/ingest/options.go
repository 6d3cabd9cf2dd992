package ingest

import "malla/cluster/state"

// resolveOptions makes the choices that the user left to malla. They are stored with the job, so
// that all its tasks agree.
func (l *Importer) resolveOptions(item *state.Media, c *conversion) error {
	if field := c.to.Level9Field(); field != "" && l.cfg.State.View().Level() < state.DurableLevel {
		return state.InvalidField(field, "this choice needs format level %d: finish the upgrade of all nodes first", state.DurableLevel)
	}
	asked := c.to.Options()
	var nodes []uint64
	if l.cfg.Encoders != nil {
		nodes = l.cfg.Encoders()
	}
	if c.to = c.to.ForEncoders(c.info, nodes); c.to.Options() == asked {
		return nil
	}
	return userError(c.describe(*item))
}
