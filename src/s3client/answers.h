// Reads what another S3 store answers. Stores add elements of their own, so unknown ones are passed
// over. But a page that is not the expected document is never taken for an empty answer. Pure.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "http/answer_parser.h"
#include "proto/records.pb.h"

namespace hamster::s3client {

// Its texts are short, UTF-8, and on one line.
struct Failure {
    unsigned status = 0;       // 0: no answer came, or none that can be used
    std::string code = {};     // S3's, as NoSuchBucket; may be empty
    std::string message = {};  // the store's words, or ours
    std::string region = {};   // where the store says that the bucket is; may be empty
    bool is_unusable = false;  // a whole answer came, but it is not what was asked for

    [[nodiscard]] std::string text() const;
    // The same with one mark at its end, so that another sentence can follow.
    [[nodiscard]] std::string sentence() const;
    // No answer, 5xx but for 501, throttling, a timeout: the same request may succeed later.
    [[nodiscard]] bool is_passing() const;
    // The store does not accept the key pair, whatever it is asked.
    [[nodiscard]] bool is_key_refused() const;
    // The store does not have this operation.
    [[nodiscard]] bool is_unsupported() const;
};
template <class T = void>
using Outcome = std::expected<T, Failure>;

// Letters, digits, '-' and '_': it goes into a header.
bool is_region(std::string_view text);

// Text of a store, fit for a message: short, UTF-8, on one line.
std::string one_line(std::string_view text);
// MinIO writes the name of a key as arn:aws:kms:NAME, which is no ARN.
std::string key_id_in(std::string_view text);
// For an answer that is not the document that was asked for.
std::unexpected<Failure> not_s3(std::string_view wanted);

// Of an answer that is no success.
Failure failure_in(const http::Head& head, std::string_view body);
// Of GetObjectLockConfiguration. nullopt: the bucket has no object lock.
Outcome<std::optional<proto::ObjectLock>> lock_in(std::string_view body);

}  // namespace hamster::s3client
