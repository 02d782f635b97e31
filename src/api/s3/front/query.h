// Requests to IAM and STS, here called *queries*. They arrive at the S3 address in AWS's Query
// protocol, with their parameters in a form body or in the query string of `/`. This module
// authenticates them, and the module `iam` serves them by implementing QueryService.
#pragma once

#include <string>
#include <vector>

#include "runtime/task.h"
#include "s3/front/request.h"
#include "s3/wire/byte_source.h"
#include "s3/wire/reply.h"

namespace hamster::s3 {

// The limit of a query's body. The longest policy fits, even with every byte escaped.
inline constexpr std::size_t kMaxQueryBytes = 256 * 1024;

// Whether a request that names no bucket is a query.
bool is_query(const RequestHead& head);
// Reads the whole body. Fails with EntityTooLarge beyond `limit` bytes.
runtime::Task<S3Result<std::string>> read_query_body(ByteSource* body,
                                                     std::size_t limit = kMaxQueryBytes);

// A query that has been authenticated. Immutable. Only the authenticator creates it.
class VerifiedQuery {
  public:
    // Its query has the parameters of the form, too.
    [[nodiscard]] const RequestHead& head() const { return head_; }
    [[nodiscard]] const Identity& identity() const { return identity_; }
    [[nodiscard]] const std::string& service() const { return service_; }  // that it is signed for
    [[nodiscard]] const std::string& request_id() const { return request_id_; }

  private:
    friend class Authenticator;
    VerifiedQuery() = default;
    RequestHead head_;
    Identity identity_;
    std::string service_;
    std::string request_id_;
};

// What metrics and logs call a query.
struct QueryName {
    std::string operation = {};  // iam:CreateUser; one of a fixed set, whatever the client sends
    std::string target = {};     // user/ada, or an ARN; empty: it has none
};

// There is one per I/O loop. refusal() formats an error, because IAM's error responses differ from
// S3's.
class QueryService {
  public:
    virtual ~QueryService() = default;
    [[nodiscard]] virtual QueryName name_of(const VerifiedQuery& query) const = 0;
    virtual runtime::Task<Reply> answer(const VerifiedQuery* query) = 0;
    [[nodiscard]] virtual Reply refusal(const S3Error& error,
                                        std::string_view request_id) const = 0;
};

}  // namespace hamster::s3
