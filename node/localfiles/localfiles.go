// Package localfiles names the type that node.Node.LocalFiles returns, for programs that import this path.
package localfiles

import "malla/node/input/localfiles"

// Files are the sources of one node, and what was made of them.
type Files = localfiles.Files
