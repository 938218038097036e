// The bookstore_bench binary. `./bookstore bench` builds it on first use.
#include "bench/commands.h"

int main(int argc, char** argv) {
  return bookstore::bench::run(argc, argv);
}
