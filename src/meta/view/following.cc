#include "meta/view/following.h"

#include <utility>

#include "meta/schema/following.h"
#include "meta/view/site.h"
#include "meta/view/view_rows.h"

namespace hamster::meta {

namespace {

template <class Message>
Result<std::vector<Message>> following_rows(const View& view, Followed what,
                                            const std::string& after, std::size_t limit) {
    return load_all<Message>(view.rows(), following_row(what, after + '\0'),
                             after_prefix(following_row(what, "")), limit);
}

}  // namespace

Result<proto::Following> following(const View& view) {
    TRY_ASSIGN(auto head, load<proto::Following>(view.rows(), following_head_row()));
    return std::move(head).value_or(proto::Following());
}

Result<bool> has_followed(const View& view) {
    TRY_ASSIGN(const proto::Site site, site_of(view));
    TRY_ASSIGN(const proto::Following head, following(view));
    return has_whole_description(head, site) && head.state().revision() == head.revision() &&
           head.state().sum() == head.sum();
}

Result<std::vector<proto::HeardItem>> heard_items(const View& view, const std::string& after,
                                                  std::size_t limit) {
    return following_rows<proto::HeardItem>(view, Followed::kHeard, after, limit);
}

Result<std::vector<proto::Difference>> site_differences(const View& view, const std::string& after,
                                                        std::size_t limit) {
    return following_rows<proto::Difference>(view, Followed::kDifference, after, limit);
}

Result<std::vector<proto::FollowedMark>> followed_marks(const View& view) {
    return following_rows<proto::FollowedMark>(view, Followed::kMark, "", SIZE_MAX);
}

Result<std::optional<proto::FollowedMark>> followed_mark(const View& view, std::string_view id) {
    return load<proto::FollowedMark>(view.rows(), following_row(Followed::kMark, id));
}

Result<bool> is_followed(const View& view, std::string_view id) {
    TRY_ASSIGN(const proto::Site site, site_of(view));
    if (!is_second_site(site)) return false;
    TRY_ASSIGN(const auto mark, followed_mark(view, id));
    return mark && follows_by(*mark, site);
}

Result<std::string> origin_of_bucket(const View& view, const std::string& bucket_id) {
    TRY_ASSIGN(const auto mark, followed_mark(view, bucket_id));
    return mark && !mark->origin().empty() ? mark->origin() : bucket_id;
}

}  // namespace hamster::meta
