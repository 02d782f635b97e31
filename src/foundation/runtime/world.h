// The interfaces through which a node reaches everything outside its own memory: clock, random
// numbers, disk, network and a thread pool. `World` bundles them. Product code uses no other way,
// so the same code runs on Linux (runtime/real) and in the deterministic simulator (runtime/sim).
//
// A "loop" is a single-threaded event loop. A node has one control loop, which runs Raft and the
// background work, and one I/O loop per core for S3 requests. A World belongs to one loop; the
// objects that it refers to may be shared between the loops of a node.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"
#include "runtime/task.h"

namespace hamster::runtime {

using base::Bytes;
using base::MutableBytes;

using Micros = std::chrono::microseconds;
// Monotonic, from an arbitrary origin.
struct Time {
    std::int64_t us = 0;
    auto operator<=>(const Time&) const = default;
    Time operator+(Micros d) const { return {us + d.count()}; }
    Micros operator-(Time o) const { return Micros(us - o.us); }
    static constexpr Time never() { return {INT64_MAX}; }
};

// The time since the machine booted, by a clock that cannot be set and that keeps running across
// restarts of the process.
struct Uptime {
    // Only uptimes with the same boot id can be compared. If it is empty, none can.
    std::string boot_id;
    std::uint64_t ms = 0;
};

// One sleep that can be ended early. Product code uses it through Stop (stop.h).
class Timer {
  public:
    virtual ~Timer() = default;
    // Call it once, on the loop that the timer was created for.
    virtual Task<void> wait() = 0;
    // Ends the sleep. May be called before or during wait(), from any loop.
    virtual void end() = 0;
};

class Clock {
  public:
    virtual ~Clock() = default;
    virtual Time now() = 0;
    // Milliseconds since 1970 of this machine's own, possibly wrong, clock.
    virtual std::uint64_t unix_ms() = 0;
    virtual Uptime uptime() = 0;
    // Resumes on the caller's loop.
    virtual Task<void> sleep(Micros duration) = 0;
    virtual std::shared_ptr<Timer> timer(Executor loop, Micros duration) = 0;
};

// Seeded and reproducible in simulation; from the operating system in production. Not a source of
// keys: those come from crypto/.
class Random {
  public:
    virtual ~Random() = default;
    virtual std::uint64_t next() = 0;
    // Uniform in [0, bound), bound > 0.
    std::uint64_t below(std::uint64_t bound);
    void fill(MutableBytes out);
    template <class Id>
    Id id() {
        Id out;
        fill(MutableBytes(out.raw.data(), out.raw.size()));
        return out;
    }
};

// The latency of one write, and how much other I/O of this process was on the disk meanwhile.
struct TimedWrite {
    Micros took{0};  // excludes waiting for a thread, a CPU or a loop
    std::uint64_t other_operations = 0;
    std::uint64_t other_bytes = 0;
};

// An open file. Calls may overlap; each resumes on its caller's loop. Offsets and lengths of
// write_durable and write_direct must be multiples of base::kBlock, and their memory aligned to it.
// A File is closed by its destructor.
class File {
  public:
    virtual ~File() = default;
    // Returns fewer bytes than asked only at the end of the file. Fails with kIo on a device error.
    virtual Task<Result<std::size_t>> read(std::uint64_t offset, MutableBytes out) = 0;
    // Written and on stable storage (data and the metadata needed to read it) when it returns.
    // kNoSpace leaves the file usable; after kIo the caller must stop using the file.
    virtual Task<Result<void>> write_durable(std::uint64_t offset, std::vector<Bytes> pieces) = 0;
    // Like write_durable(), but also measures the latency. For probing the disk.
    virtual Task<Result<TimedWrite>> write_timed(std::uint64_t offset, Bytes block) = 0;
    // Writes to the device, bypassing the page cache. The data is durable after a later sync() of
    // this file, through any File object. If it is lost, possibly only one of several sync() calls
    // reports that.
    virtual Task<Result<void>> write_direct(std::uint64_t offset, std::vector<Bytes> pieces) = 0;
    // Written to the cache only; durable after a later sync().
    virtual Task<Result<void>> write(std::uint64_t offset, std::vector<Bytes> pieces) = 0;
    virtual Task<Result<void>> sync() = 0;
    // Reserves space and extends the file's size. `zeroed` also writes zeros, so that later durable
    // writes to the range need no metadata update. Fails with kNoSpace if the range does not fit.
    // Reserves nothing if Disk::copies_on_write().
    virtual Task<Result<void>> allocate(std::uint64_t offset, std::uint64_t length,
                                        bool zeroed) = 0;
    // Punches a hole: frees the space, and the range reads as zeros. Not durable until sync().
    virtual Task<Result<void>> punch(std::uint64_t offset, std::uint64_t length) = 0;
    virtual Task<Result<void>> truncate(std::uint64_t size) = 0;
    // Drops its clean pages from the page cache, so that the next read tests the device.
    virtual Task<Result<void>> drop_cache();
    virtual Result<std::uint64_t> size() = 0;
};

struct DiskSpace {
    std::uint64_t free_bytes = 0;  // usable by us
    std::uint64_t total_bytes = 0;
};

// A file's attributes. The file system stores them apart from the content, so they survive damage
// to the content. They follow a rename, and disappear when the file is removed or replaced.
struct Inode {
    std::uint64_t written_ns = 0;  // the modification time; only for comparisons
    std::string tag;               // set by Disk::set_tag(); empty if there is none
    // A program that copies the file cannot preserve the following values.
    std::uint64_t born_ns = 0;  // the creation time; 0 if the file system does not keep it reliably
    std::uint64_t number = 0;
    bool is_number_lasting = false;  // the inode number is stable across mounts
    bool is_foreign = false;         // its owner is neither the user of this process nor root
};

struct FileSystemTrial {
    // What the file system cannot do, as words that follow "it". Empty if it has all that is
    // needed.
    std::string lacks;
    bool is_shared_by_host = false;  // a Mac or another host shares it with this virtual machine
};

class DiskQuota;  // disk_quota.h
class Drive;      // drives.h

// A data directory, and not the hardware below it. Paths are relative to it, '/'-separated, and
// never contain user input. Directory operations (create, rename, remove) are durable once
// sync_dir(parent) returned.
class Disk {
  public:
    virtual ~Disk() = default;
    enum class Mode { kRead, kReadWrite, kCreate };  // kCreate: read-write, made if absent
    virtual Task<Result<std::unique_ptr<File>>> open(std::string path, Mode mode) = 0;
    virtual Task<Result<void>> remove(std::string path) = 0;
    virtual Task<Result<void>> rename(std::string from, std::string to) = 0;
    virtual Task<Result<void>> make_dir(std::string path) = 0;  // parents too; existing is fine
    virtual Task<Result<void>> sync_dir(std::string path) = 0;  // "" is the data directory
    // Returns the names in a directory, sorted, without those that file managers leave everywhere,
    // such as .DS_Store. Fails with kNotFound if the directory does not exist.
    virtual Task<Result<std::vector<std::string>>> list(std::string path) = 0;
    virtual Task<Result<Inode>> inode(std::string path) = 0;
    // Durably stores a tag of at most 64 bytes in an extended attribute. Fails for a symbolic link,
    // and if the file system has no extended attributes.
    virtual Task<Result<void>> set_tag(std::string path, std::string tag) = 0;
    // Locks a file exclusively for the lifetime of this Disk. Idempotent. Fails with kConflict if
    // another process holds the lock.
    virtual Result<void> lock(std::string path) = 0;
    virtual Result<DiskSpace> space() = 0;
    // Null for a Disk that is not one directory of a file system.
    virtual DiskQuota* quota() { return nullptr; }
    // Whether the file system is copy-on-write, like btrfs and ZFS. If so, every write needs free
    // space, even an overwrite; zeros may take no space; and the space that one call wrote may be
    // freed only as a whole.
    virtual bool copies_on_write() = 0;
    // Prompts the file system to release freed space, so that space() shows it sooner. May take
    // seconds.
    virtual Task<Result<void>> settle_space() = 0;
    // Counts the calls of write_durable() on this disk's files. Monotonic.
    virtual std::uint64_t durable_writes() = 0;
    // Counts the reads, writes and syncs of this disk's files that failed with kIo. Monotonic.
    virtual std::uint64_t errors() = 0;
    // Absolute path for libraries that open files themselves (RocksDB); empty in simulation.
    virtual std::string real_path(std::string_view path) = 0;
    // Returns the drive that holds real_path(), so that the I/O of such a library can also run
    // under the drive's timeout. May be null.
    virtual std::shared_ptr<Drive> drive_of(std::string_view /*path*/) { return nullptr; }

    // The remaining calls do something only for one directory of a real file system.

    // Tries what a node needs of the file system, in a temporary folder. Fails if that cannot be
    // told, as on a full disk.
    virtual Task<Result<FileSystemTrial>> try_file_system();
    // Takes the permissions of group and others from the entries of the top folder that match one
    // of the shell `patterns`, and closes that folder to writes by all users. Returns whether it
    // has changed anything. Fails with kDenied if an entry stays open to all users.
    virtual Task<Result<bool>> make_private(std::vector<std::string> patterns);
    // Detects that another program has deleted a file below `folders` that is open for writing.
    // Such a file still takes writes, but is lost when it is closed. So from then on, calls that
    // make something below its folder durable fail with kIo. Reads go on.
    virtual Task<void> find_deleted_files(std::vector<std::string> folders);
    // Whether find_deleted_files() has ever found one. It needs no I/O.
    [[nodiscard]] virtual bool has_deleted_files() const { return false; }
};

// Read or write a whole small file. write_file() replaces the file atomically and durably: it
// writes a temporary file, renames it and syncs the directory.
Task<Result<std::string>> read_file(Disk* disk, std::string path, std::size_t limit);
Task<Result<void>> write_file(Disk* disk, std::string path, std::string content);

// A process of this machine, as the operating system knows it.
struct LocalProcess {
    struct User {
        std::uint32_t uid = 0;
        std::string name;  // the number, if it has none
    };
    // 0 if the process is not visible to us, for example outside our container
    std::uint32_t pid = 0;
    User user;
    std::optional<User> login;         // who logged in to start it; sudo does not change this
    bool is_root_or_own_user = false;  // its user is root, or the one that this process runs as
};

// A connection: bytes in order, both ways. One read and one write may be pending at a time.
class Stream {
  public:
    virtual ~Stream() = default;
    // Returns 0 at the end of the stream. Fails with kClosed on a reset, and with kTimeout once the
    // deadline has passed.
    virtual Task<Result<std::size_t>> read_some(MutableBytes out) = 0;
    // Writes every piece, in order.
    virtual Task<Result<void>> write(std::vector<Bytes> pieces) = 0;
    // Pending and later operations fail with kTimeout after `deadline`. Coarse: up to 1 s late.
    virtual void set_deadline(Time deadline) = 0;
    // Until the next set_deadline(), the deadline moves to `step` after the last moment at which
    // the peer has acknowledged bytes, but not beyond `latest`. That includes bytes which wait in
    // the kernel after write() has returned. A stream that cannot tell keeps its deadline.
    virtual void extend_deadline_on_progress(Micros /*step*/, Time /*latest*/) {}
    // Half-closes after what was written has been sent (TLS: close_notify).
    virtual Task<void> shutdown() = 0;
    // Fails everything pending. Idempotent.
    virtual void close() = 0;
    // Returns a function that does what close() does, and also works while Network::start_tls()
    // owns the stream. Do not call it after the stream is destroyed.
    virtual std::function<void()> closer() {
        return [this] { close(); };
    }
    virtual std::string peer() const = 0;  // address:port
    // Returns the process at the other end of a unix socket, or nullopt for other streams. Reads a
    // few small files.
    virtual std::optional<LocalProcess> local_peer() const { return std::nullopt; }
    // Whether either side has closed or reset the connection. Consumes no data. False also if that
    // is unknown.
    virtual bool has_ended() const { return false; }
    virtual bool is_tls() const { return false; }
    // Completes the TLS handshake within the deadline. Only needed before peer_certificates().
    virtual Task<Result<void>> handshake() { co_return Result<void>{}; }
    // Returns the peer's certificate chain in DER, leaf first, once the handshake is done. The peer
    // has proved that it holds the leaf's private key; nothing else is verified. Empty if the peer
    // presented no certificate.
    virtual std::vector<std::string> peer_certificates() const { return {}; }
    // Detaches a stream that has no pending operation from its loop, to move it to another, and
    // clears its deadline. Until Network::adopt() is called there, the stream may only be
    // destroyed, which any loop may do.
    virtual void leave_loop() {}
};

// The TLS credentials that a node presents to other nodes, in DER. A node that has not joined yet
// has no `certificate`, and presents nothing.
struct NodeTls {
    std::string certificate;
    std::string key;  // PKCS#8
    std::string ca;   // sent along
};

class Listener {
  public:
    virtual ~Listener() = default;
    virtual Task<Result<std::unique_ptr<Stream>>> accept() = 0;  // kClosed after close()
    virtual void close() = 0;
    virtual std::uint16_t port() const = 0;
    // Replaces the credentials that are presented to new connections. Only for a listener of
    // listen_nodes(). On an error the old credentials stay in use.
    virtual Result<void> show(std::shared_ptr<const NodeTls> tls);
};

// What a listening side needs for TLS; made by Network::load_tls, reloaded in place.
class TlsServer {
  public:
    virtual ~TlsServer() = default;
    // Reads the files again; on an error the old certificate stays in use.
    virtual Result<void> reload() = 0;
    // When the current certificate expires, in ms since 1970; 0 if unknown. Thread-safe.
    [[nodiscard]] virtual std::uint64_t ends_ms() = 0;
};

// The other side of a TLS connection that we open.
struct TlsTarget {
    std::string server_name;  // for SNI, and checked against the certificate
    bool verify = true;       // false: any certificate is taken
    std::string ca_path;      // PEM bundle, read again when it changes; empty: the system's
    std::string ca_pem = {};  // instead of `ca_path`: the text of such a file
};

class Network {
  public:
    virtual ~Network() = default;
    // `address` is ip:port, [ip6]:port. Several loops may listen on the same address. `tls` may be
    // null and must outlive the listener's streams.
    virtual Result<std::unique_ptr<Listener>> listen(std::string address, TlsServer* tls) = 0;
    // Checks that no other socket listens on this address, without connecting to it. Our loops
    // share a port (SO_REUSEPORT), so listen() would silently share it with another process of the
    // same user too.
    virtual Result<void> check_free(const std::string& address) = 0;
    virtual Task<Result<std::unique_ptr<Stream>>> connect(std::string address, Time deadline) = 0;
    // Returns all addresses of a host (a name or an IP address) in the form that connect() takes:
    // at least one, the most promising first. Fails with kNotFound. In simulation, a machine's name
    // is its address.
    virtual Task<Result<std::vector<std::string>>> resolve(std::string host, std::uint16_t port,
                                                           Time deadline);
    // Performs the client's TLS handshake on a stream from connect(). Fails if the server's
    // certificate is not accepted. Returns kUnsupported in simulation.
    virtual Task<Result<std::unique_ptr<Stream>>> start_tls(std::unique_ptr<Stream> plain,
                                                            TlsTarget target, Time deadline);
    // Connections between nodes use mutual TLS 1.3, but this layer accepts any certificate. The
    // user of the stream must authenticate the peer, from Stream::peer_certificates() after
    // handshake().
    virtual Result<std::unique_ptr<Listener>> listen_nodes(std::string address,
                                                           std::shared_ptr<const NodeTls> tls);
    virtual Task<Result<std::unique_ptr<Stream>>> connect_node(std::string address,
                                                               std::shared_ptr<const NodeTls> tls,
                                                               Time deadline);
    // Attaches a stream to this loop after Stream::leave_loop(). If that fails, the stream is
    // closed.
    virtual void adopt(Stream* /*stream*/) {}
    // PEM files; TLS 1.2 and later.
    virtual Result<std::unique_ptr<TlsServer>> load_tls(std::string cert_path,
                                                        std::string key_path) = 0;
};

// What a job in the pool spends its time on, which decides the threads that run it:
// - kWaits blocks in system calls.
// - kComputes is CPU-bound. It gets at most one thread per core, so that a durable write never
//   queues behind the hashing of large bodies.
// - kBackground is long work that no S3 request waits for, such as a scan of all rows. It runs at a
//   low priority.
// - kReads reads uncached metadata. However many of these are queued, they take no thread from
//   other work.
enum class WorkKind : std::uint8_t { kWaits, kComputes, kBackground, kReads };

// Threads for work that would block a loop. In simulation the work runs inline after a delay.
class BlockingPool {
  public:
    virtual ~BlockingPool() = default;
    virtual void post(std::move_only_function<void()> work, WorkKind kind) = 0;
};

struct World {
    Executor executor;  // of the loop this world belongs to
    Clock& clock;
    Random& random;
    Disk& disk;
    Network& network;
    BlockingPool& pool;
};

// Runs `fn` on the pool and resumes on the caller's loop with its result. By then `fn` and its
// captures have been destroyed. Whatever `fn` accesses must stay alive until the returned task has
// finished.
template <class Fn>
Task<std::invoke_result_t<Fn>> run_blocking(BlockingPool* pool, Fn fn,
                                            WorkKind kind = WorkKind::kWaits);

}  // namespace hamster::runtime

#include "runtime/run_blocking.inl"
