// The options of one run of the load generator (`hamster bench`): the target, the kind of requests,
// and how many to send for how long. cli/bench_options.h fills them from flags. The parsers for
// sizes and durations are also used by other subcommands. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "http/url.h"

namespace hamster::bench {

enum class Mode : std::uint8_t { kPut, kGet, kStat, kMixed, kList, kDelete };

struct Options {
    Mode mode = Mode::kMixed;
    http::Origin endpoint;
    std::string access_key_id;  // empty: requests are not signed
    std::string secret;
    std::string region;
    std::string bucket;
    std::string prefix;
    std::string path;  // get only: this path of any web server, instead of objects
    std::uint64_t size = 0;
    std::size_t clients = 0;
    std::size_t threads = 0;
    std::chrono::microseconds duration{};
    // Runs before `duration`. If it is set, rates count only responses within `duration`.
    std::chrono::microseconds warm_up{};
    std::uint64_t rate = 0;  // requests offered in a second; 0: each client sends at once
    std::optional<std::uint64_t> requests;  // ends the run instead of the duration
    std::uint64_t objects = 0;              // prepared; for put: keys to write over, 0: all new
    std::uint64_t page = 1000;              // keys per listing
    int server_pid = 0;   // a local process whose CPU and memory are reported too; 0: none
    bool keep = false;    // leave the bucket and the objects afterwards
    bool reuse = false;   // read the objects that an earlier run has kept
    bool verify = false;  // compare the content of every GET, not only its length
    bool unsigned_payload = false;
    bool expects_continue = false;
    bool backs_off = true;  // pause after the server has throttled a request
    bool insecure = false;  // accept any TLS certificate
    bool json = false;
};

std::string_view name_of(Mode mode);
Result<Mode> parse_mode(std::string_view text);
// Parses 512, 4KiB, 64MiB or 1GiB; also KB, MB, GB and the bare letters, all of them binary.
Result<std::uint64_t> parse_size(std::string_view text);
// Parses 500ms, 10s, 5m or 1h; a bare number is seconds.
Result<std::chrono::microseconds> parse_duration(std::string_view text);
// Parses http://host[:port] or https://host[:port], with IPv6 addresses in brackets.
Result<http::Origin> parse_endpoint(std::string_view text);
// Formats a size in the largest unit in which it is short, such as "4 KiB".
std::string size_text(std::uint64_t bytes);

}  // namespace hamster::bench
