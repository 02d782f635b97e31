"""The file systems to which people send backups, in a guest. Each lies on the guest's disk of its
name, and is mounted at /mnt/NAME. The guest serves the shares itself, from ext4."""

import dataclasses

OWNER = "uid=900,gid=900"  # the user `hamster`
# Without these, the kernel would write after some seconds what a node has forgotten to flush.
NO_TIMED_WRITES = "echo 0 > /proc/sys/vm/dirty_writeback_centisecs"
MOUNT_EXT4 = "mkdir -p /srv/$name; mount -t ext4 -o commit=3600 $device /srv/$name"
MAKE_EXT4 = "mkfs.ext4 -q -E root_owner=900:900,lazy_itable_init=0 $device"


@dataclasses.dataclass(frozen=True)
class Destination:
    """Scripts, in which $name and $device are set."""

    make: str
    mount: str
    repair: str = ""  # what a boot runs before it mounts the disk, or else its owner must


DESTINATIONS = {
    "exfat": Destination(
        make="mkfs.exfat $device",
        repair="fsck.exfat -y $device || [ $? = 1 ]",
        mount=f"mount -t exfat -o {OWNER} $device /mnt/$name",
    ),
    "fat32": Destination(
        make="mkfs.fat -F 32 $device",
        repair="fsck.fat -a $device || [ $? = 1 ]",
        mount=f"mount -t vfat -o {OWNER} $device /mnt/$name",
    ),
    "ntfs3": Destination(
        make="mkntfs --quick --force --quiet $device",
        repair="ntfsfix --clear-dirty $device",
        mount=f"mount -t ntfs3 -o {OWNER} $device /mnt/$name",
    ),
    "nfs": Destination(
        make=MAKE_EXT4,
        mount=f"""
            {MOUNT_EXT4}
            cp /debian/etc/netconfig /debian/etc/protocols /debian/etc/services /etc
            mkdir -p /var/lib/nfs/v4recovery
            touch /var/lib/nfs/etab
            modprobe nfsd
            mount -t nfsd nfsd /proc/fs/nfsd
            echo "/srv/$name 127.0.0.1(rw,fsid=0,no_subtree_check)" > /etc/exports
            exportfs -a
            rpc.mountd --no-nfs-version 3
            rpc.nfsd --no-nfs-version 3 --grace-time 10 2
            mount.nfs4 127.0.0.1:/ /mnt/$name
        """,
    ),
    "smb": Destination(
        make=MAKE_EXT4,
        mount=f"""
            {MOUNT_EXT4}
            mkdir -p /etc/ksmbd
            printf '%s\\n' '[backups]' "path = /srv/$name" 'read only = no' > /etc/ksmbd/ksmbd.conf
            ksmbd.adduser --add --password=only-in-the-guest hamster
            modprobe ksmbd
            ksmbd.mountd
            until netstat -ltn | grep -q ':445 '; do sleep 0.2; done
            login=username=hamster,password=only-in-the-guest
            mount -t cifs -o $login,{OWNER} //127.0.0.1/backups /mnt/$name
        """,
    ),
}
