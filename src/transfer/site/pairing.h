// The secret of a pairing, and the commands about it. The first site keeps that secret in its
// remote, the second in a key pair. Any loop.
#pragma once

#include <string>
#include <string_view>

#include "crypto/key.h"
#include "meta/view/site.h"
#include "transfer/context.h"

namespace hamster::transfer {

// At a first site. kNotFound: this is none.
Result<proto::Remote> second_site_remote(const meta::View& view);
// At a second site, also of a former pairing.
Result<std::string> secret_of_pairing(const Context& context, const meta::View& view,
                                      std::string_view pairing);
// For the secrets in a description. At either site, of the present pairing.
Result<crypto::Key256> pairing_key(const Context& context, const meta::View& view);

proto::Command site_step(const proto::Site& site, proto::ChangeSite::Step step);
// Its news are still to be set.
proto::Command site_note(const proto::Site& site, const proto::SiteNews& news);
// kConflict: it was refused.
runtime::Task<Result<proto::Answer>> commit_for_site(meta::Group* metadata, proto::Command command);

}  // namespace hamster::transfer
