#include "meta/view/site.h"

#include <utility>

#include "meta/view/view_rows.h"

namespace hamster::meta {

Result<proto::Site> site_of(const View& view) {
    TRY_ASSIGN(auto site, load<proto::Site>(view.rows(), site_row()));
    return std::move(site).value_or(proto::Site());
}

Result<proto::SiteNews> site_news_of(const View& view) {
    TRY_ASSIGN(auto news, load<proto::SiteNews>(view.rows(), site_news_row()));
    return std::move(news).value_or(proto::SiteNews());
}

}  // namespace hamster::meta
