#include "s3/ops/bucket/lifecycle_forms.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "base/ascii_case.h"

namespace hamster::s3::ops {

namespace lifecycle_forms {
namespace {

constexpr std::string_view kNewer = "NewerNoncurrentVersions";

XmlElement* part_of(XmlElement* parent, std::string_view name) {
    const auto found = std::ranges::find(parent->children, name, &XmlElement::name);
    return found == parent->children.end() ? nullptr : &*found;
}

XmlElement* add_part(XmlElement* parent, std::string_view name) {
    XmlElement& part = parent->children.emplace_back();
    part.name = name;
    return &part;
}

void drop(XmlElement* parent, std::string_view name) {
    std::erase_if(parent->children, [name](const XmlElement& one) { return one.name == name; });
}

bool says(const XmlElement& parent, std::string_view name, std::string_view text) {
    const XmlElement* const part = parent.child(name);
    return part != nullptr && part->text == text;
}

// Programs in Go write an empty element for what is not set. Alone it stays: a filter that was
// meant to have something would select the whole bucket.
void drop_if_unset(XmlElement* parent, std::string_view name) {
    if (parent->count(name) == parent->children.size()) return;
    std::erase_if(parent->children, [name](const XmlElement& one) {
        return one.name == name && one.children.empty();
    });
}

// Of a <Filter> or an <And>.
void respell_conditions(XmlElement* all) {
    if (says(*all, "ObjectSizeGreaterThan", "0") && says(*all, "ObjectSizeLessThan", "0") &&
        all->children.size() > 2) {
        drop(all, "ObjectSizeGreaterThan");
        drop(all, "ObjectSizeLessThan");
    }
    drop_if_unset(all, "And");
    drop_if_unset(all, "Tag");
    for (XmlElement& one : all->children) {
        if (one.name == "And") respell_conditions(&one);
        if (one.name == "Tag" && one.count("Value") == 0) add_part(&one, "Value");
    }
}

void respell_expiration(XmlElement* expiration) {
    for (XmlElement& one : expiration->children) {
        if (!one.name.starts_with("ExpiredObject")) continue;
        one.text = one.text == "1"   ? "true"
                   : one.text == "0" ? "false"
                                     : base::lower_case(one.text);
    }
    if (says(*expiration, "ExpiredObjectAllVersions", "false"))
        drop(expiration, "ExpiredObjectAllVersions");
}

void respell_noncurrent(XmlElement* action) {
    if (XmlElement* const old = part_of(action, "MaxNoncurrentVersions")) old->name = kNewer;
    if (action->count("NoncurrentDays") > 0 && action->count(kNewer) == 1 &&
        says(*action, kNewer, "0"))
        drop(action, kNewer);
}

// AWS's older form has only a prefix, and goes with no rule of the newer one.
bool needs_filter(const XmlElement& rule) {
    const XmlElement* const noncurrent = rule.child("NoncurrentVersionExpiration");
    return rule.count("Filter") > 0 || rule.count("Prefix") == 0 ||
           (noncurrent != nullptr && noncurrent->count(kNewer) > 0);
}

void move_prefix_into_filter(XmlElement* rule) {
    if (rule->count("Filter") == 0) add_part(rule, "Filter");
    const XmlElement* const prefix = rule->child("Prefix");
    XmlElement* const filter = part_of(rule, "Filter");
    XmlElement* const both = part_of(filter, "And");
    XmlElement* all = both != nullptr ? both : filter;
    if (prefix == nullptr || all->count("Prefix") > 0 || filter->children.size() > 1) return;
    if (both == nullptr && !filter->children.empty()) {
        auto conditions = std::exchange(filter->children, {});
        all = add_part(filter, "And");
        all->children = std::move(conditions);
    }
    all->children.push_back(*prefix);
    drop(rule, "Prefix");
}

}  // namespace
}  // namespace lifecycle_forms

void normalize_lifecycle(XmlElement* root) {
    namespace forms = lifecycle_forms;
    forms::drop(root, "ExpiryUpdatedAt");  // MinIO's note of when it was given them
    for (XmlElement& rule : root->children) {
        forms::drop_if_unset(&rule, "AbortIncompleteMultipartUpload");
        for (XmlElement& part : rule.children) {
            if (part.name == "Filter") forms::respell_conditions(&part);
            if (part.name == "Expiration") forms::respell_expiration(&part);
            if (part.name == "NoncurrentVersionExpiration") forms::respell_noncurrent(&part);
        }
    }
    if (std::ranges::none_of(root->children, forms::needs_filter)) return;
    for (XmlElement& rule : root->children) forms::move_prefix_into_filter(&rule);
}

}  // namespace hamster::s3::ops
