// The S3 clients of --disks, and what they know. A key has one request at a time, so each answer is
// judged at once (I1, I5).
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "content.h"
#include "disks/rack.h"

namespace hamster::simulation::racks {

class Tenants {
  public:
    // ETags; "" stands for no object.
    struct Known {
        std::string holds;
        std::multiset<std::string> may_come;  // writes without a clear answer
    };
    using Knowledge = std::map<std::string, Known>;  // by key

    explicit Tenants(Rack* rack) : rack_(rack) {}

    // They work in the background, and any request may fail.
    void start();
    // Waits for the requests under way.
    void stop();

    // These stop them, and return the first request that has failed; empty: none.
    std::string list(const Host& host);
    std::string read_all(const Host& host);
    // Without bodies it deletes, which needs nothing but the metadata.
    std::string write_some(const Host& host, bool with_bodies);

    Knowledge knowledge;

  private:
    Task<void> work();
    Task<S3Reply> put(const Host* host, std::string key, std::uint64_t size);
    Task<S3Reply> get(const Host* host, std::string key);
    Task<S3Reply> change(const Host* host, S3Request request, std::string etag);
    void judge(const Host& host, const std::string& key, const std::string& etag);
    std::string free_key();
    std::uint64_t large_size();

    Rack* rack_;
    std::set<std::string> busy_;
    std::map<std::string, Piece> bodies_;  // by ETag
    int working_ = 0;
    int quick_left_ = 0;  // requests, until they slow down
    bool are_stopped_ = true;
};

}  // namespace hamster::simulation::racks
