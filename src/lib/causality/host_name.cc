#include "causality/host_name.h"

#include <endian.h>

#include <bit>
#include <cstring>
#include <utility>

namespace bookstore::causality {
namespace {

// The indexes are the service codes on the wire, so only append. First letters must be distinct.
constexpr std::array<std::string_view, 7> kServices = {
    "orchestrator", "verification", "fraud", "suggestions", "inventory", "payment", "executor"};
constexpr uint8_t kNoService = 0xff;
constexpr uint8_t kServiceBit = 0x80;

constexpr auto kCodeOfLetter = [] {
  std::array<uint8_t, 256> codes{};
  codes.fill(kNoService);
  for (size_t i = 0; i < kServices.size(); ++i) {
    codes[static_cast<uint8_t>(kServices[i][0])] = static_cast<uint8_t>(i);
  }
  return codes;
}();

constexpr auto kValidCharacters = [] {
  std::array<bool, 256> valid{};
  for (const char c : std::string_view("abcdefghijklmnopqrstuvwxyz0123456789._#-")) {
    valid[static_cast<uint8_t>(c)] = true;
  }
  return valid;
}();

// Returns the code of the service that is a prefix of `name`, or kNoService. `name` must not be
// empty.
uint8_t service_of(std::string_view name) {
  const uint8_t code = kCodeOfLetter[static_cast<uint8_t>(name[0])];
  return code != kNoService && name.starts_with(kServices[code]) ? code : kNoService;
}

void put(char* position, uint64_t word) {
  word = htobe64(word);
  std::memcpy(position, &word, sizeof word);
}

}  // namespace

std::optional<HostName> HostName::of(std::string_view name) {
  if (name.empty()) return {};
  const uint8_t code = service_of(name);
  if (code != kNoService) name.remove_prefix(kServices[code].size());
  HostName host;
  if (!host.read(code, name)) return {};
  return host;
}

bool HostName::read(uint8_t code, std::string_view rest) {
  uint64_t word = 0;  // Accumulates characters in a register, shifting left.
  size_t length = 0;
  if (code < kServices.size()) {
    if (kServices[code].size() + rest.size() > kLengthMax) return false;
    word = static_cast<uint8_t>(kServices[code][0]) | kServiceBit;
    length = 1;
  } else {
    if (code != kNoService || rest.empty() || rest.size() > kLengthMax) return false;
    if (service_of(rest) != kNoService) return false;
  }
  size_t position = 0;
  for (const char c : rest) {
    const auto byte = static_cast<uint8_t>(c);
    if (!kValidCharacters[byte]) return false;
    word = word << 8 | byte;
    if (++length % 8 == 0) words_[position++] = std::exchange(word, 0);
  }
  if (length % 8 != 0) words_[position++] = word << (64 - 8 * (length % 8));
  while (position < words_.size()) words_[position++] = 0;
  return true;
}

bool HostName::is_service() const {
  return (words_[0] >> 56 & kServiceBit) != 0;
}

size_t HostName::length() const {
  size_t last = words_.size() - 1;
  while (last > 0 && words_[last] == 0) --last;
  return 8 * (last + 1) - static_cast<size_t>(std::countr_zero(words_[last])) / 8;
}

char* HostName::write(char* position) const {
  const bool service = is_service();
  // Write whole words. A service's letter lands on the length byte, which is overwritten below.
  char* const name = position + (service ? 1 : 2);
  for (size_t i = 0; i < words_.size(); ++i) put(name + 8 * i, words_[i]);
  const size_t rest = length() - (service ? 1 : 0);
  position[0] =
      static_cast<char>(service ? kCodeOfLetter[words_[0] >> 56 & ~kServiceBit] : kNoService);
  position[1] = static_cast<char>(rest);
  return position + 2 + rest;
}

std::string HostName::text() const {
  std::array<char, kWireMax> wire;
  char* const end = write(wire.data());
  const std::string rest(wire.data() + 2, end);
  return is_service() ? std::string(kServices[static_cast<uint8_t>(wire[0])]) + rest : rest;
}

}  // namespace bookstore::causality
