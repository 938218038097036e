// Entry point of the binary that implements the commands of the ./bookstore script.
#include "cli/cli.h"

int main(int argc, char** argv) {
  return bookstore::cli::run(argc, argv);
}
