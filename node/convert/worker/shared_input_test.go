package worker

import (
	"errors"
	"io/fs"
	"os"
	"testing"
	"testing/synctest"

	"malla/cluster/state"
	"malla/node/convert/encode"
)

func TestWholeInputIsCopiedOnceAndDeletedAfterTheLastSegment(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, inputs := newMesh(t), make(chan string, 2)
		m.encode = func(p encode.Task) error { inputs <- p.Input; return nil }
		m.run()
		m.film("f", 100)
		for _, task := range []string{"f1", "f2"} {
			m.give(task)
			m.untilTask(task, state.Finished)
			synctest.Wait()
		}
		first, second := <-inputs, <-inputs
		if _, err := os.Stat(first); first != second || !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("got the inputs %s and %s, %v, want one file that is deleted", first, second, err)
		}
	})
}
