// Writes IAM entities (users, groups, roles and managed policies) as the XML of AWS's IAM
// responses, singly or as one page of a list. The handlers of the IAM operations share these
// helpers.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "iam/call.h"

namespace hamster::iam {

// Percent-encodes a policy document, as IAM does in its responses.
std::string shown_document(std::string_view document);
void write_texts(s3::XmlWriter& xml, std::string_view element, const Texts& texts);
void write_tags(s3::XmlWriter& xml, const Pairs& tags);

// Writes `call.subject` as <User>...</User> or the like.
Outcome<> write_subject(Call& call);
// Returns the requested page of the entities whose path begins with the parameter PathPrefix.
Outcome<std::vector<Entity>> page_of(Call& call, std::vector<Entity> all);
Outcome<> write_page(Call& call, std::string_view element, std::vector<Entity> all);

// How many users, groups and roles have each managed policy attached, by the policy's ARN.
using Attachments = std::map<std::string, std::uint64_t>;
Outcome<Attachments> count_attachments(const meta::View& view);

}  // namespace hamster::iam
