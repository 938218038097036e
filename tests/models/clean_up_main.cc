// Command that model-checks the cleanup protocol, or verifies that each mutant is detected.
#include "tests/models/clean_up_model.h"
#include "tests/models/model_command.h"

int main(int argc, char** argv) {
  using namespace bookstore::models;
  return ModelCommand<CleanupModel, CleanupScope, CleanupMutantCase>{
      "clean_up_models", "the cleanup protocol (docs/adr/0023)", cleanup_scopes(),
      cleanup_mutants()}
      .run(argc, argv);
}
