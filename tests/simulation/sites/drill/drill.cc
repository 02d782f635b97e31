#include "sites/drill/drill.h"

#include <fmt/format.h>

#include <utility>

namespace hamster::simulation::sites {

void Drill::reached(std::string_view point) const {
    stage->say(fmt::format("drill: {}", point));
    stage->report.reached(fmt::format("drill.{}", point));
}

Task<void> Drill::attempt(const Site* site, S3Request request, std::string point) const {
    const S3Reply reply = co_await stage->ask(site, std::move(request));
    if (reply.ok()) reached(point);
}

Task<void> Drill::wait_until_whole() const {
    const runtime::Time limit = stage->now() + std::chrono::seconds(90);
    while (!failed() && !stage->is_whole()) {
        if (stage->now() > limit) stage->report.violation("I10", "not all nodes serve");
        co_await stage->rest(20, 20);
    }
}

}  // namespace hamster::simulation::sites
