// Sends every method of ClientProtocol the most expensive requests that its schema suggests.

#include <algorithm>
#include <cstdio>
#include <memory>
#include <string>
#include <vector>

#include "google/protobuf/descriptor.h"
#include "google/protobuf/message.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "net/hdfs/proto/client_namenode.pb.h"
#include "tests/cost/cost_meter.h"

namespace jfs::cost {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using google::protobuf::Message;

constexpr size_t kMaxFrameBytes = 8 << 20;

// How to fill a request. All fields get a value, and one of them an extreme one.
struct Recipe {
  std::string path = "/f/x";
  const FieldDescriptor* extreme = nullptr;
  std::string text = {};  // of the extreme field
  size_t count = 1;       // of its elements
};

std::string TextFor(const FieldDescriptor* field, const Recipe& recipe) {
  const std::string name(field->name());
  if (field == recipe.extreme && !recipe.text.empty()) return recipe.text;
  if (name == "poolId") return "BP-1";
  if (name == "startAfter" || name == "startPath") return "";
  if (name == "fromSnapshot" || name == "snapshotName" || name == "snapshotOldName") return "old";
  if (name == "toSnapshot") return "new";
  if (name == "trg") return "/f/c";
  if (name == "dst") return "/f/b";
  return name == "name" ? "1" : recipe.path;
}

void Fill(Message* message, const Recipe& recipe) {
  const auto* const r = message->GetReflection();
  for (int i = 0; i < message->GetDescriptor()->field_count(); ++i) {
    const FieldDescriptor* const f = message->GetDescriptor()->field(i);
    const bool extreme = f == recipe.extreme, many = f->is_repeated();
    if (!extreme && !f->is_required() && f->name().find("Policy") != std::string::npos) continue;
    const uint64_t usual = f->name() == "blockSize" ? 1 << 20 : f->name() == "newLength" ? 0 : 1;
    const uint64_t number = extreme || f->name() == "length" ? INT64_MAX : usual;
    const auto small = static_cast<uint32_t>(std::min<uint64_t>(number, INT32_MAX));
    for (size_t left = extreme && many ? recipe.count : 1; left > 0; --left) {
      switch (f->cpp_type()) {
        case FieldDescriptor::CPPTYPE_MESSAGE:
          Fill(many ? r->AddMessage(message, f) : r->MutableMessage(message, f), recipe);
          break;
        case FieldDescriptor::CPPTYPE_STRING:
          many ? r->AddString(message, f, TextFor(f, recipe))
               : r->SetString(message, f, TextFor(f, recipe));
          break;
        case FieldDescriptor::CPPTYPE_ENUM:
          many ? r->AddEnum(message, f, f->enum_type()->value(0))
               : r->SetEnum(message, f, f->enum_type()->value(0));
          break;
        case FieldDescriptor::CPPTYPE_BOOL:
          many ? r->AddBool(message, f, true) : r->SetBool(message, f, true);
          break;
        case FieldDescriptor::CPPTYPE_INT32:
          r->SetInt32(message, f, static_cast<int32_t>(small));
          break;
        case FieldDescriptor::CPPTYPE_UINT32:
          many ? r->AddUInt32(message, f, small) : r->SetUInt32(message, f, small);
          break;
        case FieldDescriptor::CPPTYPE_INT64:
          r->SetInt64(message, f, static_cast<int64_t>(number));
          break;
        case FieldDescriptor::CPPTYPE_UINT64:
          many ? r->AddUInt64(message, f, number) : r->SetUInt64(message, f, number);
          break;
        default:
          FAIL() << "no value for field " << f->full_name();
      }
    }
  }
}

void AddExtremes(const Descriptor* type, std::vector<Recipe>* recipes) {
  for (int i = 0; i < type->field_count(); ++i) {
    const FieldDescriptor* const field = type->field(i);
    if (field->is_repeated()) {
      // A request with too many fields is refused unread, so try counts on both sides of that.
      for (const size_t count : {100, 3'000, 29'000, 240'000}) {
        if (count <= 30'000 || field->cpp_type() != FieldDescriptor::CPPTYPE_MESSAGE) {
          recipes->push_back({.extreme = field, .count = count});
        }
      }
      recipes->push_back({.path = "/w", .extreme = field, .count = 100});
      recipes->push_back({.path = "/f", .extreme = field, .count = 100});
    }
    if (field->cpp_type() == FieldDescriptor::CPPTYPE_MESSAGE) {
      AddExtremes(field->message_type(), recipes);
    } else if (field->cpp_type() != FieldDescriptor::CPPTYPE_STRING) {
      recipes->push_back({.extreme = field});
    } else {
      // Just below the limits of a path, a command, a request and a frame.
      for (const size_t bytes : {260'000, 1'000'000, 2'000'000, 8'000'000}) {
        std::string text(bytes, 'a');
        for (size_t at = 0; at < bytes; at += 2) text[at] = '/';
        recipes->push_back({.extreme = field, .text = std::move(text)});
      }
    }
  }
}

TEST(RequestCost, IsBoundedForEveryMethod) {
  CostMeter meter;
  const auto* const service =
      ::hadoop::hdfs::MkdirsRequestProto::descriptor()->file()->FindServiceByName(
          "ClientNamenodeProtocol");
  Cost highest;
  for (int i = 0; i < service->method_count(); ++i) {
    const auto* const method = service->method(i);
    std::vector<Recipe> recipes;
    for (const std::string& path : CostMeter::Paths()) recipes.push_back({.path = path});
    AddExtremes(method->input_type(), &recipes);
    Cost most;
    for (const Recipe& recipe : recipes) {
      const std::unique_ptr<Message> message(google::protobuf::MessageFactory::generated_factory()
                                                 ->GetPrototype(method->input_type())
                                                 ->New());
      Fill(message.get(), recipe);
      const std::string request = message->SerializeAsString();
      if (request.size() > kMaxFrameBytes) continue;
      const Cost cost = meter.Measure(method->name(), request);
      EXPECT_EQ(FindExcess(method->name(), cost), "")
          << method->name() << " of " << recipe.path.substr(0, 20) << " with "
          << (recipe.extreme != nullptr ? recipe.extreme->name() : "usual fields") << ": "
          << recipe.count << " elements, " << request.size() << " bytes";
      most = {std::max(most.rows, cost.rows), std::max(most.allocations, cost.allocations),
              std::max(most.bytes, cost.bytes)};
    }
    std::puts(Concat(method->name(), ": ", most.rows, " rows, ", most.allocations, " allocations, ",
                     most.bytes >> 10, " KiB")
                  .c_str());
    highest = {std::max(highest.rows, most.rows), 0, std::max(highest.bytes, most.bytes)};
  }
  EXPECT_GE(highest.rows, 10'000u) << "the requests do not reach the namespace";
  EXPECT_GE(highest.bytes, 1u << 20) << "allocations are not counted";
}

}  // namespace
}  // namespace jfs::cost
