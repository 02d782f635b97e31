// Reads the destinations of alerts from the metadata, and decrypts their URLs. It reads one row.
// Any thread.
#pragma once

#include <vector>

#include "base/result.h"
#include "crypto/secret_ring.h"
#include "feed/alerts/destination.h"
#include "meta/view/view.h"
#include "proto/records.pb.h"

namespace hamster::feed {

struct StoredAlert {
    proto::AlertDestination row = {};
    Result<AlertDestination> opened = {};  // an error if its URL is lost or damaged
};

// Fails with kCorrupt if its URL is lost or damaged.
Result<AlertDestination> open_alert(const proto::AlertDestination& row,
                                    const crypto::SecretRing& ring);

// In the order of their names. Empty below the level that stores them.
Result<std::vector<StoredAlert>> stored_alerts(const meta::View& view,
                                               const crypto::SecretRing& ring);

}  // namespace hamster::feed
