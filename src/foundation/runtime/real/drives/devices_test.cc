#include "runtime/real/drives/devices.h"

#include <fstream>

#include "runtime/testing/loops.h"

namespace hamster::runtime::real {
namespace {

class DeviceFacts : public testing::Test {
  protected:
    DeviceFacts() {
        put("proc/self/mountinfo",
            "1 0 8:1 / / rw - ext4 /dev/sda1 rw\n"
            "2 1 8:2 / /home rw shared:1 - ext4 /dev/sda2 rw\n"
            "3 1 253:0 / /mnt/my\\040disk rw - xfs /dev/mapper/crypt rw\n"
            "4 1 0:40 / /mnt/b rw - btrfs /dev/sdb2 rw\n"
            "5 1 0:50 / /tank/a rw - zfs tank/a rw\n"
            "6 1 0:51 / /tank/b rw - zfs tank/b rw\n"
            "7 1 0:60 / /net rw - nfs4 server:/x rw\n"
            "nonsense\n");
        for (const std::string part : {"sda/sda1", "sda/sda2", "sdb/sdb1", "sdb/sdb2"}) {
            put("sys/block/" + part + "/partition", "1\n");
        }
        link("sys/dev/block/8:1", "sda/sda1");
        link("sys/dev/block/8:2", "sda/sda2");
        link("sys/dev/block/253:0", "dm-0");
        link("sys/block/dm-0/slaves/sdb1", "sdb/sdb1");
        link("sys/class/block/sdb2", "sdb/sdb2");
        put("sys/block/sdb/queue/rotational", "1\n");
        put("sys/block/sdb/device/model", "Big\x1b Disk   \n");
        put("sys/block/sdb/device/vpd_pg80", std::string("\0\x80\0\n", 4) + "    ZA1234");
    }
    std::filesystem::path place(const std::string& name) {
        std::filesystem::path path = top_.path() + "/" + name;
        std::filesystem::create_directories(path.parent_path());
        return path;
    }
    void put(const std::string& name, const std::string& text) {
        std::ofstream(place(name)) << text;
    }
    void link(const std::string& name, const std::string& block) {
        std::filesystem::create_symlink(top_.path() + "/sys/block/" + block, place(name));
    }
    Device of(const std::string& path, const std::string& number) {
        return device_of(path, number, top_.path());
    }
    TempDir top_;
};

TEST_F(DeviceFacts, NameTheDiskUnderAllLayers) {
    const Device device = of("/mnt/my disk/data", "253:0");
    EXPECT_EQ(device.name, "/dev/sdb");
    EXPECT_EQ(device.serial, "ZA1234");
    EXPECT_EQ(device.model, "Big Disk");
    EXPECT_TRUE(device.is_rotational);
    EXPECT_FALSE(device.is_system);
}

TEST_F(DeviceFacts, WhatFailsTogetherHasOneKey) {
    EXPECT_EQ(of("/mnt/b/subvolume", "0:41").key, of("/mnt/my disk", "253:0").key);
    EXPECT_EQ(of("/tank/a", "0:50").key, of("/tank/b", "0:51").key);
    EXPECT_NE(of("/tank/a", "0:50").key, of("/net", "0:60").key);
    EXPECT_TRUE(of("/home/x", "8:2").is_system);
    EXPECT_TRUE(of("/mnt/bare", "8:1").is_system);
    EXPECT_EQ(device_of("/x", "8:1", top_.path() + "/none").key, "8:1");
}

TEST_F(DeviceFacts, AVolumeOnSeveralDisksNamesThemAll) {
    link("sys/block/dm-0/slaves/sda2", "sda/sda2");
    EXPECT_EQ(of("/mnt/my disk", "253:0").key, "sda+sdb");
    link("sys/fs/btrfs/id/devices/sda2", "sda/sda2");
    EXPECT_EQ(of("/mnt/b", "0:40").key, "sdb");
    link("sys/fs/btrfs/id/devices/sdb2", "sdb/sdb2");
    EXPECT_EQ(of("/mnt/b", "0:40").key, "sda+sdb");
}

TEST_F(DeviceFacts, ABtrfsIsFoundWithoutTheNameOfItsDevice) {
    put("proc/self/mountinfo", "4 1 0:40 / /mnt/b rw - btrfs /dev/mapper/of-the-host rw\n");
    link("sys/fs/btrfs/id/devices/dm-0", "dm-0");
    link("sys/fs/btrfs/id/devices/sda2", "sda/sda2");
    EXPECT_EQ(device_of("/mnt/b", "0:41", top_.path(), "id").key, "sda+sdb");
}

TEST_F(DeviceFacts, APartitionOfARaidOnABcacheEndsOnItsDisks) {
    put("sys/block/md0/md0p1/partition", "1\n");
    link("sys/dev/block/259:9", "md0/md0p1");
    link("sys/block/md0/slaves/bcache0", "bcache0");
    link("sys/block/bcache0/slaves/dm-0", "dm-0");
    link("sys/block/bcache0/slaves/sda2", "sda/sda2");
    EXPECT_EQ(of("/x", "259:9").key, "sda+sdb");
}

TEST_F(DeviceFacts, TheNamespacesOfAPhysicalNvmeDriveAreOne) {
    put("sys/block/nvme0/transport", "pcie\n");
    put("sys/block/nvme0/nvme0n1/dev", "");
    link("sys/dev/block/259:1", "nvme0/nvme0n1");
    put("sys/block/nvme-subsys0/nvme0n2/dev", "");
    link("sys/block/nvme-subsys0/nvme0", "nvme0");
    link("sys/dev/block/259:2", "nvme-subsys0/nvme0n2");
    EXPECT_EQ(of("/x", "259:1").key, "nvme0");
    EXPECT_EQ(of("/x", "259:2").key, "nvme-subsys0");
    put("sys/block/nvme0/device/vendor", "0x1ae0\n");
    EXPECT_EQ(of("/x", "259:1").key, "nvme0n1");
    EXPECT_EQ(of("/x", "259:2").key, "nvme0n2");
}

TEST_F(DeviceFacts, TwoPathsToADriveAreOne) {
    put("sys/block/sda/device/wwid", "naa.5000c500a1b2c3d4\n");
    EXPECT_NE(of("/home", "8:2").key, of("/mnt/b", "0:40").key);
    put("sys/block/sdb/device/wwid", "naa.5000c500a1b2c3d4\n");
    EXPECT_EQ(of("/home", "8:2").key, of("/mnt/b", "0:40").key);
}

TEST_F(DeviceFacts, WhatSharesItsSpaceHasOneFileSystem) {
    EXPECT_NE(of("/x", "8:1").file_system, of("/home", "8:2").file_system);
    EXPECT_EQ(of("/mnt/b", "0:40").file_system, of("/mnt/b/subvolume", "0:41").file_system);
    EXPECT_EQ(of("/tank/a", "0:50").file_system, of("/tank/b", "0:51").file_system);
}

TEST_F(DeviceFacts, TheDisksOfAZfsPoolAreThoseThatUdevKnows) {
    put("run/udev/data/b8:1", "E:ID_FS_LABEL=tank\nE:ID_FS_TYPE=ext4\n");
    put("run/udev/data/b8:2", "E:ID_FS_LABEL=tank2\nE:ID_FS_TYPE=zfs_member\n");
    EXPECT_EQ(of("/tank/a", "0:50").name, "zfs:tank");
    const std::string member = "E:ID_FS_LABEL=tank\nE:ID_FS_TYPE=zfs_member\n";
    put("run/udev/data/b253:0", member);
    EXPECT_EQ(of("/tank/a", "0:50").key, "sdb");
    EXPECT_EQ(of("/tank/a", "0:50").serial, "ZA1234");
    put("run/udev/data/b8:2", member);
    EXPECT_EQ(of("/tank/a", "0:50").key, "sda+sdb");
    EXPECT_EQ(of("/tank/a", "0:50").name, "tank/a");
}

TEST_F(DeviceFacts, WhatEndsOnNoDiskIsNamedAsUnresolved) {
    EXPECT_EQ(of("/net", "0:60").name, "unknown:nfs4:server:/x");
    put("proc/self/mountinfo",
        "1 0 0:30 / / rw - overlay overlay rw\n"
        "2 1 0:31 / /pool rw - fuse.mergerfs 1:2 rw\n"
        "3 1 8:2 / /ntfs rw - fuseblk /dev/sda2 rw\n"
        "4 1 8:99 / /hidden rw - ext4 /dev/sdz rw\n");
    EXPECT_EQ(of("/data", "0:30").name, "unknown:overlay:overlay");
    EXPECT_EQ(of("/pool/a", "0:31").name, "unknown:fuse.mergerfs:1:2");
    EXPECT_EQ(of("/ntfs", "8:2").name, "/dev/sda");
    EXPECT_EQ(of("/hidden", "8:99").name, "unknown:ext4:/dev/sdz");
    EXPECT_EQ(device_of("/x", "8:1", top_.path() + "/none").name, "unknown:8:1");
}

TEST_F(DeviceFacts, ADeclaredMountThatIsMissingCoversWhatLiesBelowIt) {
    put("etc/fstab",
        "/dev/sda1 / ext4 defaults\n"
        "LABEL=a /mnt/b/ btrfs defaults\n"
        "  LABEL=b\t/mnt/no\\040disk/ xfs noauto\n"
        "LABEL=c /mnt/b/inner xfs nofail\n"
        "tank /tank zfs defaults\n"
        " #LABEL=d /mnt/old xfs defaults\n"
        "/dev/sdc /swap swap sw\n"
        "\nnonsense\n");
    for (const char* path : {"/mnt/no disk", "/mnt/no disk/a/b", "/mnt/b/inner", "/tank/c"})
        EXPECT_FALSE(check_mounted(path, top_.path())) << path;
    for (const char* path : {"/x", "/mnt/b/x", "/mnt/no disk2", "/tank/a/x", "/mnt/old", "/swap"})
        EXPECT_TRUE(check_mounted(path, top_.path())) << path;
    put("proc/self/mountinfo", "");
    EXPECT_TRUE(check_mounted("/mnt/no disk", top_.path()));
}

TEST_F(DeviceFacts, OnlyLocalMountsAreListed) {
    const std::vector<std::string> local{"/",       "/home",  "/mnt/b", "/mnt/my disk",
                                         "/tank/a", "/tank/b"};
    EXPECT_EQ(local_mount_points(top_.path()), local);
}

}  // namespace
}  // namespace hamster::runtime::real
