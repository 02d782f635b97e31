// The operation by which a first site speaks to the second (docs/formats/sites.md). This module
// lets only the user of a pairing in, and the module `transfer` answers.
#pragma once

#include <cstddef>
#include <string>

#include "s3/front/context.h"

namespace hamster::s3 {

// One per I/O loop.
class SiteService {
  public:
    virtual ~SiteService() = default;
    // From one envelope to another. kInvalid: the message is no good.
    virtual runtime::Task<Result<std::string>> answer(std::string pairing,
                                                      std::string envelope) = 0;
};

namespace ops {

inline constexpr const char* kSiteSubresource = "hamster-site";
inline constexpr const char* kSiteContentType = "application/x-hamster-site";
inline constexpr std::size_t kMaxSiteEnvelopeBytes = 4U << 20U;  // a page of a description fits

runtime::Task<S3Result<Reply>> post_site_message(Context* context, const VerifiedRequest* request,
                                                 RequestBody* body);

}  // namespace ops
}  // namespace hamster::s3
