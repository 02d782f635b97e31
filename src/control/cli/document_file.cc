#include "cli/document_file.h"

#include <fmt/format.h>

#include <ostream>

#include "base/encoding.h"
#include "cli/text/shown_text.h"
#include "console/policy_review.h"
#include "runtime/real/text_file.h"

namespace hamster::cli {

Result<std::string> read_document(const std::string& path) {
    constexpr std::size_t kMaxBytes = 30 * 1024;  // twice as much when JSON escapes all of it
    auto read = runtime::real::read_text_file(path, kMaxBytes);
    if (!read && read.error().code == Code::kTooLarge) {
        return fail(read.error(), "the document is too large");
    }
    TRY_ASSIGN(std::string text, std::move(read));
    if (text.empty()) return fail(Code::kInvalid, path + " is empty");
    if (!base::is_valid_utf8(text))
        return fail(Code::kInvalid, path + " is not UTF-8: save it as UTF-8");
    return text;
}

Result<std::string> read_policy(const std::string& path, Terminal& terminal) {
    TRY_ASSIGN(std::string text, read_document(path));
    const auto policy = console::read_draft(text, access::PolicyKind::kIdentity, "");
    if (!policy) return text;  // the node decides what is valid
    const console::PolicyReview review = console::review_of(*policy);
    for (const console::PolicyWarning& warning : review.warnings) {
        terminal.err << fmt::format("hamster: warning: {}, line {}: {}\n", escape_for_display(path),
                                    warning.line, escape_for_display(warning.message));
    }
    return text;
}

}  // namespace hamster::cli
