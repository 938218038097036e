// Command etcd is unmodified etcd, built from its released module. It is the baseline of
// `./bookstore bench cluster` and is used nowhere else.
package main

import (
	"os"

	"go.etcd.io/etcd/server/v3/etcdmain"
)

func main() {
	etcdmain.Main(os.Args)
}
