// The console and the admin API of a node: one more S3 server on each I/O loop, behind a door. They
// have a listener of their own, or get their connections from the admin address. Control loop.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "admin/api.h"
#include "admin/endpoints.h"
#include "console/site.h"
#include "node/front.h"

namespace hamster::node {

// It is the handler of the admin address from the start, and serves the console after open().
class ConsoleSite final : public admin::HttpHandler {
  public:
    // The pointers outlive it.
    ConsoleSite(admin::Backend* node, const console::Options* options,
                const s3::Settings* settings);

    using MakeFront = std::function<std::unique_ptr<Front>(runtime::World*, const console::Site*)>;
    // When the backend is complete. `tls`: that of S3, or null.
    runtime::Task<Result<void>> open(std::vector<runtime::World*> io, MakeFront make_front,
                                     runtime::TlsServer* tls, iam::Fetch fetch);
    // Once, and before the server of the admin address stops. True when every request had finished.
    runtime::Task<bool> drain(runtime::Micros limit);

    runtime::Task<admin::HttpAnswer> handle(admin::HttpRequest request) override;
    [[nodiscard]] bool passes_on(std::string_view path) const override;
    runtime::Task<void> take_over(runtime::Stream* stream, std::string received) override;

  private:
    admin::Backend* node_;
    const console::Options* options_;
    admin::Endpoints endpoints_;
    admin::Api api_;
    console::Attempts attempts_;
    console::SignOns sign_ons_;
    console::Site site_;
    std::vector<std::unique_ptr<Front>> fronts_;
    bool is_open_ = false;
    std::size_t taken_over_ = 0;
};

}  // namespace hamster::node
