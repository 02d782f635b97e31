// The sums of many runs of one simulator.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <map>
#include <string>

#include "campaign.h"
#include "subject.h"

namespace hamster::simulation {

struct Tally {
    std::uint64_t passed = 0;
    std::uint64_t failed = 0;
    std::uint64_t requests = 0;
    double simulated_s = 0;
    double cpu_s = 0;
    std::map<std::string, std::uint64_t, std::less<>> points;  // how many seeds reached each

    void add(const TrialResult& outcome) {
        ++(outcome.result.violation ? failed : passed);
        requests += outcome.result.requests;
        simulated_s += static_cast<double>(outcome.result.simulated_us) / 1e6;
        cpu_s += outcome.cpu_s;
        for (const std::string& point : outcome.result.points) ++points[point];
    }

    [[nodiscard]] std::string coverage_text(const Subject& subject) const {
        constexpr int kMostNames = 20;  // more say only that the run was short
        std::string missing;
        int count = 0;
        for (const std::string& point : subject.points()) {
            if (!points.contains(point) && ++count <= kMostNames) missing += " " + point;
        }
        if (count > kMostNames) return fmt::format("{} expected points were not reached", count);
        return missing.empty() ? "every expected point was reached" : "never reached:" + missing;
    }
};

}  // namespace hamster::simulation
