package process

import "golang.org/x/sys/unix"

// withoutProc returns all processes by their ID, without their processor times.
func withoutProc() map[int]Member {
	list, _ := unix.SysctlKinfoProcSlice("kern.proc.all")
	all := make(map[int]Member, len(list))
	for _, p := range list {
		all[int(p.Proc.P_pid)] = Member{pid: int(p.Proc.P_pid), parent: int(p.Eproc.Ppid)}
	}
	return all
}
