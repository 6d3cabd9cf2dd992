package state

import "fmt"

// InputProblem tells users why the input of a job cannot be read, if the state knows a reason. It names no paths. Ask only
// after reading has failed or while it hangs: some node may still have the bytes.
func (v *View) InputProblem(j *Job) string {
	m := v.Item(j.Input.Media)
	if m == nil {
		return ""
	}
	if m = v.ParentOf(m); !v.LostSince(m).IsZero() {
		return "the file is lost, because parts of it are missing from all disks: upload it again"
	}
	if m.storedInMesh() {
		return ""
	}
	if !m.Had(j.Input.Content.Blob.Ref) {
		return "the file was changed or moved after the conversion was requested: convert it again"
	}
	problem := ""
	for s := range v.SourcesWith(m) {
		n, _ := v.Node(s.Node)
		switch {
		case s.Copies > 0 && !m.lacksCopies():
			return ""
		case !s.AwayAt.IsZero():
			return fmt.Sprintf("the disk with the file is not connected to %s: connect it", n.Name)
		case s.CannotRead(m.In):
			return fmt.Sprintf("the folder of the file cannot be read on %s: check its disk and its permissions", n.Name)
		case m.MissingAt != 0:
			problem = fmt.Sprintf("the file is missing from its folder on %s: put it back", n.Name)
		default:
			return ""
		}
	}
	return problem
}
