#include "message_builder.h"

namespace bookstore::fuzz {
namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::Message;

constexpr int kDepthMax = 4;
constexpr uint64_t kRepeatedMax = 4;

void set(Message& message, const FieldDescriptor* field, Choices& choices, int depth) {
  const auto* reflection = message.GetReflection();
  const bool many = field->is_repeated();
#define FILL(Type, value)                              \
  many ? reflection->Add##Type(&message, field, value) \
       : reflection->Set##Type(&message, field, value)
  switch (field->cpp_type()) {
    case FieldDescriptor::CPPTYPE_INT32:
      FILL(Int32, static_cast<int32_t>(choices.number(4)));
      break;
    case FieldDescriptor::CPPTYPE_INT64:
      FILL(Int64, static_cast<int64_t>(choices.number()));
      break;
    case FieldDescriptor::CPPTYPE_UINT32:
      // Favours small values, which are typical of months, years and counts.
      FILL(UInt32, static_cast<uint32_t>(choices.number(choices.below(2) == 0 ? 2 : 4)));
      break;
    case FieldDescriptor::CPPTYPE_UINT64:
      FILL(UInt64, choices.number());
      break;
    case FieldDescriptor::CPPTYPE_DOUBLE:
      FILL(Double, static_cast<double>(static_cast<int64_t>(choices.number())));
      break;
    case FieldDescriptor::CPPTYPE_FLOAT:
      FILL(Float, static_cast<float>(choices.number(4)));
      break;
    case FieldDescriptor::CPPTYPE_BOOL:
      FILL(Bool, choices.below(2) == 1);
      break;
    case FieldDescriptor::CPPTYPE_ENUM:
      FILL(EnumValue, static_cast<int>(choices.number(1)));
      break;
    case FieldDescriptor::CPPTYPE_STRING:
      FILL(String, choices.text());
      break;
    case FieldDescriptor::CPPTYPE_MESSAGE:
      if (depth < kDepthMax) {
        fill(many ? *reflection->AddMessage(&message, field)
                  : *reflection->MutableMessage(&message, field),
             choices, depth + 1);
      }
      break;
  }
#undef FILL
}

}  // namespace

void fill(Message& message, Choices& choices, int depth) {
  const auto* descriptor = message.GetDescriptor();
  for (int i = 0; i < descriptor->field_count(); ++i) {
    const FieldDescriptor* field = descriptor->field(i);
    const uint64_t times = choices.below(field->is_repeated() ? kRepeatedMax : 4);
    if (field->is_repeated()) {
      for (uint64_t n = 0; n < times; ++n) set(message, field, choices, depth);
    } else if (times > 0) {  // Leaves one field in four unset.
      set(message, field, choices, depth);
    }
  }
}

}  // namespace bookstore::fuzz
