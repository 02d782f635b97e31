#include "node/saved_flags.h"

#include <string>
#include <utility>

#include "base/log.h"
#include "base/summed.h"

namespace hamster::node {

using runtime::Task;

namespace {

constexpr std::size_t kMaxToldBytes = 4096;

void copy_told(const proto::Node& from, proto::Node* to) {
    to->set_name(from.name());
    to->set_address(from.address());
    to->set_zone(from.zone());
    to->set_capacity_bytes(from.capacity_bytes());
}

}  // namespace

Task<proto::ToldSelf> load_saved_flags(runtime::Disk* disk) {
    const std::string file(kSavedFlagsFile);
    auto text = co_await runtime::read_file(disk, file, kMaxToldBytes);
    if (!text && text.error().code == Code::kNotFound) co_return proto::ToldSelf{};
    proto::ToldSelf told;
    const auto content = base::without_sum(text.value_or(""));
    const bool is_whole = content && told.ParseFromString(*content);
    if (is_whole) co_return told;
    LOG_WARN("node",
             "{} cannot be read: name, address, zone and capacity are those that the "
             "metadata has",
             file);
    co_return proto::ToldSelf{};
}

Task<Result<void>> store_saved_flags(runtime::Disk* disk, proto::ToldSelf told) {
    auto written = co_await runtime::write_file(disk, std::string(kSavedFlagsFile),
                                                base::with_sum(told.SerializeAsString()));
    co_return written;
}

proto::ToldSelf tell_anew(proto::ToldSelf before, const proto::Node& self) {
    copy_told(self, before.mutable_node());
    before.clear_known_index();
    return before;
}

proto::Node recall(const proto::Node* row, base::LogIndex applied, const proto::ToldSelf& told) {
    proto::Node self = row == nullptr ? proto::Node{} : *row;
    const bool was_known = told.known_index() != 0 && told.known_index() <= applied.value;
    const bool has_all = row != nullptr && was_known;
    if (told.has_node() && !has_all) copy_told(told.node(), &self);
    return self;
}

bool say_the_same(const proto::Node& a, const proto::Node& b) {
    return a.name() == b.name() && a.address() == b.address() && a.zone() == b.zone() &&
           a.capacity_bytes() == b.capacity_bytes();
}

}  // namespace hamster::node
