// What nearly every source includes, compiled once; see hamster_precompiled() in hamster.cmake.
#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <charconv>
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <mutex>
#include <set>
#include <span>
#include <variant>

#include "base/bytes.h"
#include "base/ids.h"
#include "base/log.h"
#include "base/metrics.h"
#include "crypto/wipe.h"
#include "kv/store.h"
#include "proto/cluster.pb.h"
#include "proto/commands.pb.h"
#include "proto/objects.pb.h"
#include "proto/raft.pb.h"
#include "proto/replica.pb.h"
#include "runtime/sync.h"
#include "runtime/world.h"

// Never called. The templates that it uses are instantiated here, and not again in each unit.
namespace hamster::precompiled {

template <class T>
runtime::Task<Result<T>> instantiate(runtime::Task<Result<T>> task, std::vector<T> list,
                                     std::map<std::string, T> map, std::set<T> set) {
    CO_TRY_ASSIGN(std::optional<T> value, co_await std::move(task));
    list.push_back(*value);
    list.push_back(T(map[fmt::format("{}", *value)]));
    set.insert(*value);
    co_return std::move(*value);
}

inline runtime::Task<Result<void>> instantiate(runtime::Task<Result<void>> task) {
    (void)co_await instantiate<std::string>({}, {}, {}, {});
    (void)co_await instantiate<std::uint64_t>({}, {}, {}, {});
    co_await runtime::yield();
    CO_TRY(co_await std::move(task));
    co_return Result<void>();
}

}  // namespace hamster::precompiled
