#include "cli/disks/paths.h"

#include <gtest/gtest.h>

#include "cli/testing/typed.h"

namespace hamster::cli {
namespace {

using DiskPaths = std::vector<std::string>;

Result<node::DiskOptions> disks_told(const std::string& flags) {
    return disk_options(testing::parsed("serve -data-dir /m/1/ " + flags).value());
}

TEST(DiskFlags, RangesAreSpeltAsInMinio) {
    EXPECT_EQ(expand_ranges("/d{9...11}/x"), (DiskPaths{"/d9/x", "/d10/x", "/d11/x"}));
    EXPECT_EQ(expand_ranges("/d{09...10}"), (DiskPaths{"/d09", "/d10"}));
    EXPECT_EQ(expand_ranges("/{a...b}{1...2}"), (DiskPaths{"/a1", "/a2", "/b1", "/b2"}));
    EXPECT_EQ(expand_ranges("../{x}"), DiskPaths{"../{x}"});
    for (const char* wrong : {"/d{1..4}", "/d{4...1}", "/d{1...}", "/d{1...4", "/d{1...61}",
                              "/{1...8}{1...8}", "/{0...18446744073709551615}"}) {
        EXPECT_FALSE(expand_ranges(wrong)) << wrong;
    }
}

TEST(DiskFlags, TheDataDirectoryComesFirstAndOnce) {
    EXPECT_EQ(disks_told("").value().paths, DiskPaths{"/m/1"});
    EXPECT_EQ(disks_told("-disks /x/ -disks /m/{1...2}").value().paths,
              (DiskPaths{"/m/1", "/x", "/m/2"}));
    EXPECT_EQ(disks_told("-disks /m/{1...60}").value().paths.size(), 60U);
    EXPECT_EQ(disks_told("-rebuild-after never").value().rebuild_after, runtime::Micros::max());
}

TEST(DiskFlags, AMistakeNamesItsFlag) {
    for (const std::string wrong :
         {"-disks /x,/x/", "-disks /x,,/y", "-disks /m/1/2", "-disks /m/{2...61}", "-fast-dir /m/1",
          "-rebuild-after soon"}) {
        const auto told = disks_told(wrong);
        ASSERT_FALSE(told) << wrong;
        EXPECT_TRUE(told.error().context.starts_with(wrong.substr(0, wrong.find(' ')))) << wrong;
    }
}

}  // namespace
}  // namespace hamster::cli
