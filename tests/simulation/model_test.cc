#include "model.h"

#include <gtest/gtest.h>

#include <utility>
#include <vector>

namespace hamster::simulation::model_test {
namespace {

OpId begin_change(Model& model, Change change, VersionNumber version) {
    Intent intent;
    intent.change = change;
    intent.value.version = version;
    return model.begin("k", std::move(intent));
}

TEST(Model, AKeyWithTooManyOrdersIsJudgedNoMore) {
    Report report;
    Model model(&report);
    std::vector<OpId> pending(15);  // any of their 32,768 subsets may have taken effect
    for (OpId& op : pending) op = begin_change(model, Change::kDelete, 0);
    const VersionNumber acknowledged = model.add_version({});
    model.end(begin_change(model, Change::kPut, acknowledged), Told::kDone);
    ASSERT_TRUE(report.points().contains("model.too-many-worlds"));

    // The model has left the acknowledged write out, so it could not explain this read.
    for (const OpId op : pending) model.refused(op);
    model.end(model.begin("k", {}), Told::kDone, model.is_version(acknowledged));
    EXPECT_FALSE(report.failed());
}

}  // namespace
}  // namespace hamster::simulation::model_test
