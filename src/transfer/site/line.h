// The way from a first site to the desk of the second. One loop.
#pragma once

#include <memory>
#include <string>

#include "proto/site.pb.h"
#include "s3client/client.h"
#include "transfer/context.h"
#include "transfer/site/envelope.h"

namespace hamster::transfer {

class SiteLine {
  public:
    // `context` outlives it.
    static Result<SiteLine> to(const Context* context, const proto::Remote& remote);

    // The answer is from the cluster `peer`, or from any that has the token if there is no
    // peer yet. Errors are for people, and say what to do. kDenied: the token is not known there.
    runtime::Task<Result<proto::SiteAnswer>> exchange(std::string peer, proto::SiteMessage message,
                                                      runtime::Time deadline);
    void abort() { client_->abort(); }

  private:
    SiteLine(const Context* context, std::string url, std::string_view secret_key)
        : context_(context), url_(std::move(url)), envelopes_(secret_key) {}

    const Context* context_;
    std::string url_;
    Envelopes envelopes_;
    std::unique_ptr<s3client::Client> client_;
};

}  // namespace hamster::transfer
