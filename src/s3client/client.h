// Signed requests to another S3 store. It follows no redirect and repeats nothing after an answer:
// the caller knows how long to wait. One loop, which outlives it; requests may overlap.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "http/client.h"
#include "proto/records.pb.h"
#include "s3/auth/sigv4.h"
#include "s3client/answers.h"

namespace hamster::s3client {

struct Store {
    http::Origin origin = {};
    s3::SigningIdentity identity = {};
    bool is_virtual_hosted = false;  // the bucket is in the name of the host, not in the path
};

struct Put {
    std::string bucket = {};
    std::string key = {};
    std::string body = {};
    std::string content_type = {};
    std::optional<proto::Retention> retention = {};
    bool only_if_new = false;  // else the status is 412
};

class Client {
  public:
    Client(runtime::World* world, Store store, http::ClientOptions options);

    // The store checks the body against its MD5 and its SHA-256.
    runtime::Task<Outcome<>> put(Put put, runtime::Time deadline);
    // With its default retention, if there is one. nullopt: the bucket has no object lock.
    runtime::Task<Outcome<std::optional<proto::ObjectLock>>> lock_of(std::string bucket,
                                                                     runtime::Time deadline);
    // As http::Client::abort().
    void abort() { http_.abort(); }

  private:
    struct Call {
        std::string method = "GET";
        std::string bucket = {};
        std::string key = {};
        std::vector<s3::QueryParam> query = {};
        std::vector<s3::Header> headers = {};
        std::string body = {};
        std::string body_hash = std::string(s3::kEmptySha256);
    };
    // The body of a success.
    runtime::Task<Outcome<std::string>> ask(Call call, runtime::Time deadline);

    runtime::World* world_;
    Store store_;
    http::Client http_;
};

}  // namespace hamster::s3client
