#include "meta/view/alerts.h"

#include <utility>

#include "meta/schema/alerts.h"
#include "meta/view/view_rows.h"

namespace hamster::meta {

Result<proto::AlertDestinations> alert_destinations(const View& view) {
    TRY_ASSIGN(auto all, load<proto::AlertDestinations>(view.rows(), alerts_row()));
    return std::move(all).value_or(proto::AlertDestinations());
}

}  // namespace hamster::meta
