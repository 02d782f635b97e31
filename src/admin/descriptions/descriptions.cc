#include "admin/descriptions/descriptions.h"

#include <algorithm>

#include "admin/descriptions/cluster.h"
#include "admin/descriptions/data.h"
#include "admin/descriptions/disks.h"
#include "admin/descriptions/feed.h"
#include "admin/descriptions/sites.h"
#include "admin/descriptions/status.h"
#include "admin/descriptions/transfer.h"
#include "admin/descriptions/users.h"
#include "base/assert.h"

namespace hamster::admin {

namespace {

constexpr std::string_view kAboutAll = R"(
*
  bucket: The name of the bucket.
  version_id: The id of the version, as S3 writes it.
  node_id: The id of the node, in hex.
  after: The `next` of the page before. Leave it out for the first page.
  next: Send it as `after` for the next page, even if this one is empty. Null or empty: the end.
Failure
  error: A code for programs. The manual's page on the admin API lists the codes of each status.
  message: For people: what was wrong, and what to do.
Phrase
  kind [words|name|quoted|object|time|keys]: How to show this piece of a sentence. `words` are
    Hamster's own, `time` is ISO 8601, `keys` a number of keys. Anything else is text of users.
  text: The piece itself.
  is_detail: The sentence is true without this piece.
ReportVerdict
  tone [ok|info|neutral|warning|danger]: How good the result is.
  title: The result in a few words. It may quote another store.
  text: More about the result, for people.
)";

std::vector<std::string_view> pieces_between(std::string_view text, char separator) {
    std::vector<std::string_view> pieces;
    for (std::size_t at = 0; at <= text.size(); at += pieces.back().size() + 1) {
        pieces.push_back(text.substr(at, text.find(separator, at) - at));
    }
    return pieces;
}

FieldDescription description_in(std::string_view line) {
    const std::size_t colon = line.find(':');
    HAMSTER_ASSERT(colon != std::string_view::npos, line);
    const std::string_view head = line.substr(0, colon);
    FieldDescription one{.field = head.substr(0, head.find(' ')),
                         .text = std::string(line.substr(std::min(colon + 2, line.size())))};
    if (head.ends_with(']')) {
        one.values = pieces_between(head.substr(0, colon - 1).substr(head.find('[') + 1), '|');
    }
    return one;
}

void add_descriptions(std::string_view text, std::vector<FieldDescription>* all) {
    std::string_view heading;
    for (const std::string_view line : pieces_between(text, '\n')) {
        if (line.starts_with("    ")) {
            all->back().text += line.substr(all->back().text.empty() ? 4 : 3);
        } else if (line.starts_with("  ")) {
            all->push_back(description_in(line.substr(2)));
            all->back().messages = pieces_between(heading, ' ');
        } else {
            heading = line;
        }
    }
}

}  // namespace

std::span<const FieldDescription> field_descriptions() {
    static const auto all = [] {
        std::vector<FieldDescription> read;
        for (const std::string_view text :
             {kAboutCluster, kAboutData, kAboutDisks, kAboutFeed, kAboutSites, kAboutStatus,
              kAboutTransfer, kAboutUsers, kAboutAll}) {
            add_descriptions(text, &read);
        }
        return read;
    }();
    return all;
}

FieldDescription description_of(std::string_view message, std::string_view field) {
    for (const FieldDescription& one : field_descriptions()) {
        if (one.field != field) continue;
        if (one.messages.front() == "*" || std::ranges::count(one.messages, message) > 0)
            return one;
    }
    return {};
}

}  // namespace hamster::admin
