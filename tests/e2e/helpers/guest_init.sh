#!/busybox sh
# shellcheck shell=dash
# The first process of a guest: see guest.py. For each name that arrives on the console, it runs the
# script /host/NAME.sh, and leaves its output and its exit code beside it.
set -e
/busybox mkdir -p /dev /proc /sys /run /tmp /var /etc /mnt /debian /host /opt/hamster /opt/busybox
/busybox mount -t proc proc /proc
/busybox --install -s /opt/busybox
export PATH=/opt/hamster:/usr/sbin:/usr/bin:/opt/busybox
mount -t devtmpfs dev /dev
mount -t sysfs sys /sys
for module in /modules/*; do insmod "$module"; done

options=trans=virtio,version=9p2000.L,msize=512000
mount -t 9p -o $options,ro,cache=loose debian /debian
mount -t 9p -o $options,ro,cache=loose hamster /opt/hamster
mount -t 9p -o $options host /host
ln -s debian/usr /usr
for folder in bin sbin lib lib64; do ln -s usr/$folder /$folder; done
ln -s /run /var/run
chmod 755 /
chmod 1777 /tmp

cat > /etc/passwd << END
root:x:0:0::/root:/opt/busybox/sh
hamster:x:900:900::/:/opt/busybox/sh
nobody:x:65534:65534::/:/opt/busybox/false
END
printf '%s\n' root:x:0: hamster:x:900: nogroup:x:65534: > /etc/group
echo '127.0.0.1 localhost guest' > /etc/hosts
hostname guest
ip link set lo up
ulimit -n 65536  # as in the systemd unit

set +e
touch /host/ready
while read -r name; do
    sh -e "/host/$name.sh" < /dev/null > "/host/$name.out" 2> "/host/$name.err"
    echo $? > "/host/$name.ending"
    mv "/host/$name.ending" "/host/$name.code"
done
