// The world: everything a node may touch outside its own memory. Product code reaches it only
// through these interfaces, so the same code runs on Linux (runtime/real) and in the simulator
// (runtime/sim). A World belongs to one loop; its parts may be shared between the loops of a node.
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

// How long the machine has run, by a clock that nobody can set and that outlives the process.
struct Uptime {
    std::string boot_id;  // only times with the same one can be compared; empty: none can
    std::uint64_t ms = 0;
};

// One sleep that can be ended early. Product code uses it through Stop (stop.h).
class Timer {
  public:
    virtual ~Timer() = default;
    // Once, on the loop that the timer was made for.
    virtual Task<void> wait() = 0;
    // Before or during wait(). Any loop.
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

// How long one write took, and what else this process gave the disk to do meanwhile.
struct TimedWrite {
    Micros took{0};  // without the waits for a thread, a processor or a loop
    std::uint64_t other_operations = 0;
    std::uint64_t other_bytes = 0;
};

// An open file. Calls may overlap; each resumes on its caller's loop. Offsets and lengths of
// write_durable and write_direct must be multiples of base::kBlock, and their memory aligned to it.
// A File is closed by its destructor.
class File {
  public:
    virtual ~File() = default;
    // Fewer bytes than asked only at the end of the file. kIo on a device error.
    virtual Task<Result<std::size_t>> read(std::uint64_t offset, MutableBytes out) = 0;
    // Written and on stable storage (data and the metadata needed to read it) when it returns.
    // kNoSpace leaves the file usable; after kIo the caller must stop using the file.
    virtual Task<Result<void>> write_durable(std::uint64_t offset, std::vector<Bytes> pieces) = 0;
    // As write_durable(), to measure the disk.
    virtual Task<Result<TimedWrite>> write_timed(std::uint64_t offset, Bytes block) = 0;
    // Handed to the device, past the page cache; durable after a later sync() of this file, through
    // any File. Only one of several syncs may learn that it is lost.
    virtual Task<Result<void>> write_direct(std::uint64_t offset, std::vector<Bytes> pieces) = 0;
    // Written to the cache only; durable after a later sync().
    virtual Task<Result<void>> write(std::uint64_t offset, std::vector<Bytes> pieces) = 0;
    virtual Task<Result<void>> sync() = 0;
    // Reserves space; `zeroed` also writes zeros (pre-written: later durable writes need no
    // metadata update). Extends the size. kNoSpace when it does not fit. It reserves nothing where
    // Disk::copies_on_write().
    virtual Task<Result<void>> allocate(std::uint64_t offset, std::uint64_t length,
                                        bool zeroed) = 0;
    // Gives the space back; the range reads as zeros. Not durable until sync().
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

// What the file system keeps of a file apart from its bytes, so that damage to these leaves it.
// It follows a rename, and goes when the file is removed or replaced.
struct Inode {
    std::uint64_t written_ns = 0;  // when a program last wrote to it; only to be compared
    std::string tag;               // of Disk::set_tag(); empty: it has none
    // No program that copies files can choose these.
    std::uint64_t born_ns = 0;  // 0: the file system cannot be relied on to keep it
    std::uint64_t number = 0;
    bool is_number_lasting = false;  // the next mount shows the same
    bool is_foreign = false;         // its owner is neither the user of this process nor root
};

class DiskQuota;  // disk_quota.h
class Drive;      // drives.h

// The data directory. Paths are relative to it, '/'-separated, and never contain user input.
// Directory operations (create, rename, remove) are durable once sync_dir(parent) returned.
class Disk {
  public:
    virtual ~Disk() = default;
    enum class Mode { kRead, kReadWrite, kCreate };  // kCreate: read-write, made if absent
    virtual Task<Result<std::unique_ptr<File>>> open(std::string path, Mode mode) = 0;
    virtual Task<Result<void>> remove(std::string path) = 0;
    virtual Task<Result<void>> rename(std::string from, std::string to) = 0;
    virtual Task<Result<void>> make_dir(std::string path) = 0;  // parents too; existing is fine
    virtual Task<Result<void>> sync_dir(std::string path) = 0;  // "" is the data directory
    // Names in a directory, sorted, without what file managers leave everywhere, such as .DS_Store.
    // kNotFound when it does not exist.
    virtual Task<Result<std::vector<std::string>>> list(std::string path) = 0;
    virtual Task<Result<Inode>> inode(std::string path) = 0;
    // At most 64 bytes, durably. Fails for a symbolic link, and without extended attributes.
    virtual Task<Result<void>> set_tag(std::string path, std::string tag) = 0;
    // Exclusive lock on a file for the life of this Disk, which may ask for it again; kConflict
    // when another process has it.
    virtual Result<void> lock(std::string path) = 0;
    virtual Result<DiskSpace> space() = 0;
    // Null for a Disk that is not one directory of a file system.
    virtual DiskQuota* quota() { return nullptr; }
    // As btrfs and ZFS do. Then each write needs free space, also over old bytes; zeros may take
    // none; and what one call wrote may come back only as a whole.
    virtual bool copies_on_write() = 0;
    // Hastens the moment at which space() shows what was freed. It may take seconds.
    virtual Task<Result<void>> settle_space() = 0;
    // Calls of write_durable() on its files. It only grows.
    virtual std::uint64_t durable_writes() = 0;
    // Reads, writes and syncs of its files that ended with kIo. It only grows.
    virtual std::uint64_t errors() = 0;
    // Absolute path for libraries that open files themselves (RocksDB); empty in simulation.
    virtual std::string real_path(std::string_view path) = 0;
    // The drive on which real_path() lies, so that such a library can be guarded too. May be null.
    virtual std::shared_ptr<Drive> drive_of(std::string_view /*path*/) { return nullptr; }
};

// A whole small file at a time. write_file replaces atomically and durably (temporary + rename +
// directory sync); `mode` are Unix permission bits.
Task<Result<std::string>> read_file(Disk* disk, std::string path, std::size_t limit);
Task<Result<void>> write_file(Disk* disk, std::string path, std::string content);

// A process of this machine, as the operating system knows it.
struct LocalProcess {
    struct User {
        std::uint32_t uid = 0;
        std::string name;  // the number, if it has none
    };
    std::uint32_t pid = 0;  // 0: it runs where we cannot see it, as outside of our container
    User user;
    std::optional<User> login;  // who logged in to start it; sudo does not change this
};

// A connection: bytes in order, both ways. One read and one write may be pending at a time.
class Stream {
  public:
    virtual ~Stream() = default;
    // 0 at the end of the stream. kClosed on reset, kTimeout once the deadline has passed.
    virtual Task<Result<std::size_t>> read_some(MutableBytes out) = 0;
    // Writes every piece, in order.
    virtual Task<Result<void>> write(std::vector<Bytes> pieces) = 0;
    // Pending and later operations fail with kTimeout after `deadline`. Coarse: up to 1 s late.
    virtual void set_deadline(Time deadline) = 0;
    // Half-closes after what was written has been sent (TLS: close_notify).
    virtual Task<void> shutdown() = 0;
    // Fails everything pending. Idempotent.
    virtual void close() = 0;
    // Does what close() does, also while Network::start_tls() has the stream. Not after its end.
    virtual std::function<void()> closer() {
        return [this] { close(); };
    }
    virtual std::string peer() const = 0;  // address:port
    // Who has connected to a unix socket; nullopt for other streams. Reads two small files.
    virtual std::optional<LocalProcess> local_peer() const { return std::nullopt; }
    // Whether the other side has closed or reset, or we have. It reads nothing. False: not known.
    virtual bool has_ended() const { return false; }
    virtual bool is_tls() const { return false; }
    // Ends the TLS handshake, within the deadline. Only of use before peer_certificates().
    virtual Task<Result<void>> handshake() { co_return Result<void>{}; }
    // DER, the peer's own first, once the handshake is done: it has proved to hold that one's key,
    // and nothing else about them is checked. Empty when it showed none.
    virtual std::vector<std::string> peer_certificates() const { return {}; }
    // For a stream with nothing pending that goes on on another loop. It forgets its deadline.
    // Until Network::adopt() there it can only be destroyed, by any loop.
    virtual void leave_loop() {}
};

// What a node shows to other nodes: DER. Without `certificate` (a newcomer): nothing.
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
    // Of listen_nodes() only: what it shows to whoever connects from here on. On an error it goes
    // on with what it had.
    virtual Result<void> show(std::shared_ptr<const NodeTls> tls);
};

// What a listening side needs for TLS; made by Network::load_tls, reloaded in place.
class TlsServer {
  public:
    virtual ~TlsServer() = default;
    // Reads the files again; on an error the old certificate stays in use.
    virtual Result<void> reload() = 0;
    // When the certificate in use ends, ms since 1970; 0: it does not say. Any thread.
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
    // Whether listen() can have this address for itself. Because our loops share a port, the kernel
    // would also share it with another process of this user, without a word. Connects to nobody.
    virtual Result<void> check_free(const std::string& address) = 0;
    virtual Task<Result<std::unique_ptr<Stream>>> connect(std::string address, Time deadline) = 0;
    // All addresses of a host, which may be an address itself, as connect() takes them: at least
    // one, the most promising first. kNotFound. In simulation the name of a machine is its address.
    virtual Task<Result<std::vector<std::string>>> resolve(std::string host, std::uint16_t port,
                                                           Time deadline);
    // Goes on with TLS, as the client, on what connect() gave. A certificate that does not fit
    // fails here. kUnsupported in simulation.
    virtual Task<Result<std::unique_ptr<Stream>>> start_tls(std::unique_ptr<Stream> plain,
                                                            TlsTarget target, Time deadline);
    // Between nodes: TLS 1.3 with certificates of both sides, each taken as it is: who the peer is
    // must be judged from Stream::peer_certificates() after handshake(), by whoever uses the
    // stream.
    virtual Result<std::unique_ptr<Listener>> listen_nodes(std::string address,
                                                           std::shared_ptr<const NodeTls> tls);
    virtual Task<Result<std::unique_ptr<Stream>>> connect_node(std::string address,
                                                               std::shared_ptr<const NodeTls> tls,
                                                               Time deadline);
    // Makes a stream one of this loop, after Stream::leave_loop(). If that fails, it is closed.
    virtual void adopt(Stream* /*stream*/) {}
    // PEM files; TLS 1.2 and later.
    virtual Result<std::unique_ptr<TlsServer>> load_tls(std::string cert_path,
                                                        std::string key_path) = 0;
};

// What a thread of the pool does most of the time. Calculations run on one thread per core at most,
// so that a durable write never queues behind the hashing of large bodies. kBackground is long
// work that no S3 request waits for, such as a scan of all rows: it has a low priority. kReads
// are reads of cold metadata: however many wait, they take no thread from other work.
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

// Runs `fn` on the pool, resumes on the caller's loop with what it returned; what `fn` holds has
// been let go by then. `fn` must own or outlive what it touches until the returned task has
// finished.
template <class Fn>
Task<std::invoke_result_t<Fn>> run_blocking(BlockingPool* pool, Fn fn,
                                            WorkKind kind = WorkKind::kWaits);

}  // namespace hamster::runtime

#include "runtime/run_blocking.inl"
