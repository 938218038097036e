// `./bookstore check tokenizer`.
#include <CLI/CLI.hpp>

#include "tests/conformance/tokenizer/check.h"

namespace bookstore::conformance {
namespace {

void add_check_tokenizer(CLI::App& app, int& exit_code) {
  auto options = std::make_shared<CheckTokenizerOptions>();
  CLI::App* const command = app.add_subcommand(
      "tokenizer", "Compare token ids with those of the tokenizers library, text by text.");
  command->add_option("--lines", options->lines, "how many generated lines")
      ->capture_default_str()
      ->check(CLI::Range(uint64_t{1}, uint64_t{1'000'000'000}))
      ->type_name("N");
  command->add_option("--seed", options->seed, "decides the lines")->capture_default_str();
  command
      ->add_option("--code-point-step", options->code_point_step,
                   "every how manieth code point, in each of three contexts")
      ->capture_default_str()
      ->check(CLI::Range(1, 100'000))
      ->type_name("N");
  command->add_option("--show", options->shown_max, "print at most as many differences")
      ->capture_default_str();
  command->add_option("--model", options->model, "a sentence-transformers folder")
      ->required()
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command->add_option("--python", options->python, "an interpreter that has the library")
      ->required()
      ->check(CLI::ExistingFile)
      ->type_name("FILE");
  command->add_flag("--json", options->as_json, "for programs; progress goes to stderr");
  command->callback([&exit_code, options] { exit_code = check_tokenizer(*options); });
  command->footer(
      "./bookstore makes a virtual environment for the library under .cache and gives --model and\n"
      "--python. The lines hold what tokenizers get wrong; they are also encoded with special "
      "tokens\n"
      "as text, with each setting of case, accents and CJK, and with vocabularies made for the\n"
      "occasion. Exit code 0: no difference; 2: some; 1: nobody could look.");
}

}  // namespace
}  // namespace bookstore::conformance

int main(int argc, char** argv) {
  CLI::App app("Compares Bookstore with a reference.", "bookstore");
  app.require_subcommand(1);
  CLI::App* const check = app.add_subcommand("check", "Compare a part with a reference.");
  check->require_subcommand(1);
  int exit_code = 0;
  bookstore::conformance::add_check_tokenizer(*check, exit_code);
  CLI11_PARSE(app, argc, argv);
  return exit_code;
}
