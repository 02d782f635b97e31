// The subcommands `site`, which pair two clusters and change their roles. The first (primary) site
// takes writes, and the second is its read-only replica. A hand-over begins a planned switch: the
// first site stops writes and sends all that is pending. The second site is a "remote" of the
// first, with a "link" for each replicated bucket.
#include <fmt/format.h>

#include <algorithm>
#include <ostream>
#include <string>
#include <utility>

#include "admin/ops/site/sites.h"
#include "admin/ops/status_texts.h"
#include "admin/ops/transfer/replication.h"
#include "base/encoding.h"
#include "cli/confirm.h"
#include "cli/control_client.h"
#include "cli/document_file.h"
#include "cli/plain_verb.h"
#include "cli/progress.h"
#include "cli/rate_flag.h"
#include "cli/text/shown_text.h"
#include "cli/text/site_text.h"
#include "cli/verbs.h"
#include "cli/verbs/replication.h"

namespace hamster::cli {

namespace {

using SiteReply = Reply<admin::SiteStatus>;

// What the flags say about the connection to the second site.
Result<admin::SetSiteRequest> site_connection_in(const Args& args, std::optional<std::string> url) {
    // It is not quoted: it may be a token in the wrong place.
    if (url && (!url->contains("://") || !base::is_valid_utf8(*url))) {
        return fail(
            Code::kInvalid,
            "give the S3 address of the second site, as https://HOST:9000. A token needs -token");
    }
    admin::SetSiteRequest connection{.url = std::move(url)};
    if (const auto path = args.value("ca")) {
        TRY_ASSIGN(connection.ca, read_document(*path));
    }
    if (args.was_given("bytes-per-second")) {
        TRY_ASSIGN(connection.bytes_per_second, rate_in(args));
    }
    return connection;
}

std::string site_warning_text(const std::string& warning) {
    return warning.empty() ? "" : "\n\nWARNING: " + escape_for_display(warning);
}

std::string site_token_text(const Args& args, const admin::PairedSite& paired) {
    return fmt::format(
        "At {}, run this with its -data-dir or -endpoint:\n\n"
        "  hamster site pair -token {}\n\n"
        "The token is shown this once. Keep it as secret as root's key pair.\n"
        "Then watch the copy here:\n\n"
        "  hamster site status -watch {}{}",
        escape_for_display(paired.shown_url), shell_word(paired.token), flags_of_node(args),
        site_warning_text(paired.warning));
}

Result<admin::PairSiteRequest> request_to_pair(const Args& args, Terminal& terminal) {
    const Error wrong{
        Code::kInvalid,
        "at the first site, give the URL of the second one, and perhaps -ca and "
        "-bytes-per-second. At the second site, give only the -token that this prints"};
    const bool force = args.is_on("force");
    if (!args.operands().empty()) {
        if (args.was_given("token")) return std::unexpected(wrong);
        TRY_ASSIGN(const auto connection, site_connection_in(args, args.operands()[0]));
        return admin::PairSiteRequest{.url = args.operands()[0],
                                      .ca = connection.ca.value_or(""),
                                      .bytes_per_second = connection.bytes_per_second,
                                      .force = force};
    }
    const char* const exported = terminal.env("HAMSTER_SITE_TOKEN");
    const std::string token = args.value("token").value_or(exported == nullptr ? "" : exported);
    if (token.empty() || args.was_given("ca") || args.was_given("bytes-per-second")) {
        return std::unexpected(wrong);
    }
    return admin::PairSiteRequest{.token = base::as_valid_utf8(token), .force = force};
}

Exit run_site_pair(const Args& args, Terminal& terminal) {
    TRY_ASSIGN(auto request, value_or_exit(kExitUsage, request_to_pair(args, terminal)));
    const auto text_of = [&](const admin::PairedSite& paired) {
        if (!paired.token.empty())
            return "This is the first site.\n" + site_token_text(args, paired);
        return fmt::format(
            "This is the second site. Clients can only read here. Watch the copy:\n\n"
            "  hamster site status -watch {0}\n\n"
            "The destinations of alerts are not copied. To hear of this site's alarms:\n\n"
            "  hamster alert add NAME URL {0}{1}",
            flags_of_node(args), site_warning_text(paired.warning));
    };
    return ask_and_show(args, terminal, admin::pair_site, std::move(request), text_of);
}

Result<admin::SetSiteRequest> request_to_set_site(const Args& args) {
    TRY_ASSIGN(auto request, site_connection_in(args, args.value("url")));
    if (args.is_on("no-ca")) {
        if (request.ca) return fail(Code::kInvalid, "give only one of -ca and -no-ca");
        request.ca = "";
    }
    request.accept = args.value("accept");
    if (request.accept &&
        std::ranges::count(admin::SetSiteRequest::kAcceptable, *request.accept) == 0) {
        return fail(Code::kInvalid, "-accept takes key-names or none");
    }
    if (request.url || request.ca || request.bytes_per_second || request.accept) return request;
    return fail(Code::kInvalid, "say what to change: see `hamster help site set`");
}

Exit run_site_set(const Args& args, Terminal& terminal) {
    TRY_ASSIGN(auto request, value_or_exit(kExitUsage, request_to_set_site(args)));
    return ask_and_show(args, terminal, admin::set_site, std::move(request),
                        [](const admin::PairedSite& paired) {
                            return "Done." + site_warning_text(paired.warning);
                        });
}

// Also ends when the pairing does.
Result<SiteReply> wait_for_site(const Args& args, Terminal& terminal,
                                bool (*is_over)(const admin::SiteStatus&)) {
    return watch<SiteReply>(terminal, [&](ProgressLine& line) -> PollResult<SiteReply> {
        TRY_ASSIGN(SiteReply site, ask(args, admin::get_site));
        if (is_over(site) || site.ended || site.role == admin::SiteRole::kAlone ||
            site.role == admin::SiteRole::kReplaced) {
            line.clear();
            return site;
        }
        line.show(site_progress_text(site));
        return std::nullopt;
    });
}

Exit run_site_status(const Args& args, Terminal& terminal) {
    auto site = ask(args, admin::get_site);
    if (site && !site->ready && args.is_on("watch")) {
        site =
            wait_for_site(args, terminal, [](const admin::SiteStatus& now) { return now.ready; });
    }
    TRY(site);
    show(args, terminal, site->as_sent, site_status_text(*site));
    return site->ready ? kExitOk : kExitFailed;
}

Exit run_site_verify(const Args& args, Terminal& terminal) {
    auto site = ask(args, admin::get_site);
    TRY(site);
    if (site->remote.empty()) {
        return fail(Code::kInvalid,
                    "only the first site of a pair can compare: see `hamster site status`");
    }
    TRY_ASSIGN(const auto report, ask(args, admin::get_replication));
    std::uint64_t equal = 0;
    std::uint64_t compared = 0;
    for (const admin::LinkReport& link : report.links) {
        if (link.status.remote != site->remote) continue;
        ++compared;
        if (verify_link(args, terminal, link.status) == kExitOk) ++equal;
    }
    site = ask(args, admin::get_site);
    TRY(site);
    // A bucket may have got its link meanwhile.
    const std::uint64_t all = std::max(compared, site->buckets);
    const bool is_equal = equal == all && site->ready;
    show(args, terminal, boost::json::object{{"is_equal", is_equal}, {"site", site->as_sent}},
         fmt::format("\nEqual: {} of {}.\n{}{}", equal, base::count_text(all, "bucket"),
                     bullet_lines(site->reasons),
                     is_equal ? "The sites are equal, but for what you have chosen."
                              : "The sites are NOT known to be equal."));
    return is_equal ? kExitOk : kExitFailed;
}

std::string left_out_text(const admin::LeaveOutRequest& request, const admin::Nothing& /*answer*/) {
    return fmt::format("The bucket {} {}.", escape_for_display(request.bucket),
                       request.off ? "is replicated to the second site, if it has versioning"
                                   : "is not replicated. The second site keeps what it has of it");
}

// Whether the hand-over waits for a comparison. That does not end by itself, and clients cannot
// write meanwhile. A sweep is a scan for versions that are not yet replicated.
bool hand_over_needs_verify(const admin::SiteStatus& site) {
    return site.role == admin::SiteRole::kHandingOver && site.pending == 0 && !site.is_sweeping &&
           std::ranges::any_of(site.reasons, admin::says_site_needs_verify);
}

// Runs while clients can still write. The node records each difference, and then refuses the
// hand-over.
Result<void> compare_before_hand_over(const Args& args, Terminal& terminal) {
    TRY_ASSIGN(const SiteReply site, ask(args, admin::get_site));
    if (site.role != admin::SiteRole::kFirst || site.ended || site.is_silent) return {};
    TRY_ASSIGN(const auto report, ask(args, admin::get_replication));
    ProgressLine progress(&terminal);
    for (const admin::LinkReport& one : report.links) {
        const admin::LinkStatus& link = one.status;
        if (link.remote != site.remote || link.copied == 0) continue;
        admin::LinkComparisonRequest request{
            .link = {link.bucket, link.remote, link.remote_bucket}};
        for (bool goes_on = true; goes_on; goes_on = !request.after.empty()) {
            progress.show("comparing " + escape_for_display(link.bucket));
            const auto page = ask(args, admin::verify_replication, request);
            progress.clear();
            TRY(page);
            request.after = page->next;
        }
    }
    return {};
}

Exit run_site_hand_over(const Args& args, Terminal& terminal) {
    const bool off = args.is_on("off");
    TRY(off ? Result<void>() : compare_before_hand_over(args, terminal));
    TRY_ASSIGN(const auto begun, ask(args, admin::hand_over_site, {.off = off}));
    if (args.is_on("no-wait")) {
        return show(args, terminal, begun.as_sent, "It has begun. See `hamster site status`.");
    }
    if (!off) {
        terminal.err << "Clients can only read here now, also if you interrupt this command. -off "
                        "takes it back.\n";
    }
    TRY_ASSIGN(const auto site, wait_for_site(args, terminal, [](const admin::SiteStatus& now) {
                   return now.nothing_missing || !now.read_only || hand_over_needs_verify(now);
               }));
    if (off ? site.read_only : !site.nothing_missing) {
        show(args, terminal, site.as_sent, site_status_text(site));
        return kExitFailed;
    }
    return show(args, terminal, site.as_sent,
                off ? "This site takes writes again."
                    : "All has arrived. At the second site, run:\n\n"
                      "  hamster site promote -pair URL-OF-THIS-SITE\n\n"
                      "If the certificate of this site is from no public CA, add -ca FILE.");
}

std::string promoted_site_text(const Args& args, const admin::PromotedSite& promoted) {
    const std::string text = fmt::format(
        "This site takes writes now. Send the clients here.{}\n{}\n",
        promoted.nothing_missing ? " Nothing is missing." : "", bullet_lines(promoted.missing));
    if (!promoted.paired.token.empty()) return text + site_token_text(args, promoted.paired);
    return text + fmt::format(
                      "It has no second site. Pair it with the old first site, or a new one.\n"
                      "If its certificate is from no public CA, add -ca FILE:\n\n"
                      "  hamster site pair URL {}{}",
                      flags_of_node(args), site_warning_text(promoted.paired.warning));
}

Exit run_site_promote(const Args& args, Terminal& terminal) {
    auto connection = site_connection_in(args, args.value("pair"));
    if (connection && connection->ca && !connection->url)
        connection = fail(Code::kInvalid, "-ca needs -pair");
    if (!connection) return fail_with(kExitUsage, connection.error());
    admin::PromoteSiteRequest request{.agreed = args.is_on("force"),
                                      .url = connection->url.value_or(""),
                                      .ca = connection->ca.value_or("")};
    auto promoted = ask(args, admin::promote_site, request);
    if (promoted && !promoted->done) {
        request.agreed =
            confirm("This site may lack something:\n" + bullet_lines(promoted->missing) +
                        "A promotion cannot be undone. Promote this site? [y/N] ",
                    "-force", terminal);
        if (!request.agreed) {
            if (args.is_on("json")) show(args, terminal, promoted->as_sent, "");
            return kExitFailed;
        }
        promoted = ask(args, admin::promote_site, request);
    }
    TRY(promoted);
    return show(args, terminal, promoted->as_sent, promoted_site_text(args, *promoted));
}

Exit run_site_unpair(const Args& args, Terminal& terminal) {
    if (!is_confirmed(
            args, terminal,
            "Nothing will be replicated any more, and to pair again takes a new token. Both sites\n"
            "keep what they have, and this one takes writes. End the pairing? [y/N] ")) {
        return kExitFailed;
    }
    return ask_and_show(
        args, terminal, admin::unpair_site, {}, [](const admin::UnpairedSite& done) {
            return "This site is not paired any more." + site_warning_text(done.warning);
        });
}

constexpr Flag kSiteCa{"ca", "FILE", "with https: trust these CAs instead of the system's", ""};
constexpr Flag kSiteForce{"force", "", "do not ask", ""};
constexpr Flag kSitePairFlags[] = {
    kLocalNode,
    kSiteCa,
    rate_flag(false),
    {"token", "TOKEN", "become the second site. Or export it as HAMSTER_SITE_TOKEN", ""},
    {"force", "", "with -token: become read-only although the other site has not replaced this one",
     ""},
    kJson};
constexpr Flag kSiteStatusFlags[] = {
    kLocalNode, {"watch", "", "show the progress until the second site is ready", ""}, kJson};
constexpr Flag kSiteVerifyFlags[] = {kLocalNode, kVerifyAll, kVerifyAndRepair, kVerifyUncover,
                                     kJson};
constexpr Flag kSiteSetFlags[] = {
    kLocalNode,
    {"url", "URL", "the new address of the second site", ""},
    kSiteCa,
    {"no-ca", "", "trust the system's CAs again", ""},
    rate_flag(false),
    {"accept", "KIND", "key-names (accept copies under another encryption key), or none", ""},
    kJson};
constexpr Flag kSiteLeaveOutFlags[] = {kLocalNode,
                                       sets("off", {"off", "", "replicate it again", ""}), kJson};
constexpr Flag kSiteHandOverFlags[] = {
    kLocalNode,
    {"off", "", "accept writes again, unless the second site was promoted", ""},
    kNoWait,
    kJson};
constexpr Flag kSitePromoteFlags[] = {
    kLocalNode,
    {"pair", "URL", "also print a token for a second site at this address", ""},
    kSiteCa,
    kSiteForce,
    kJson};
constexpr Flag kSiteUnpairFlags[] = {kLocalNode, kSiteForce, kJson};

constexpr std::string_view kSitePairLongHelp =
    "Run it once on each side. At the first site, give the S3 address of the second:\n"
    "it prints a token. At the second site, give that token: it becomes read-only.\n\n"
    "All buckets with versioning are replicated with their settings, including future\n"
    "buckets. So are users, key pairs and policies, but neither root nor the\n"
    "permissions for admin actions.\n";
constexpr std::string_view kSiteStatusLongHelp =
    "Run it at either site. The exit code is 0 only if the other site answers, and\n"
    "the second one lacks only what you have excluded. While clients write, some\n"
    "versions are always pending: from cron, use `hamster status -check`.\n";
constexpr std::string_view kSiteVerifyLongHelp =
    "Run it at the first site. It is `hamster replication verify` for each bucket.\n"
    "The exit code is 0 only if all are equal, and `site status` says ready. With\n"
    "-json, each page is one line, and the last line has the result.\n";
constexpr std::string_view kSiteHandOverLongHelp =
    "Run it at the first site, for a switch that loses nothing. It compares all\n"
    "buckets, makes this site read-only, and waits until the second has everything.\n"
    "Then run `hamster site promote` there.\n";
constexpr std::string_view kSitePromoteLongHelp =
    "Run it at the second site. It shows what has not arrived, and asks for\n"
    "confirmation. If the first site still runs, run `hamster site hand-over` there\n"
    "first, so that nothing is lost.\n\n"
    "Afterwards this site refuses the old first one, which becomes read-only when it\n"
    "learns of the promotion. Until then it accepts writes, so keep clients away from\n"
    "it.\n";

constexpr Verb kSiteVerbs[] = {
    {"site pair", "[URL]", "Keep a second Hamster ready to take over", kSitePairFlags,
     run_site_pair, kSitePairLongHelp},
    {"site status", "", "Show both sites, and whether the second is ready", kSiteStatusFlags,
     run_site_status, kSiteStatusLongHelp},
    {"site verify", "", "Compare all buckets with the second site", kSiteVerifyFlags,
     run_site_verify, kSiteVerifyLongHelp},
    {"site set", "", "Change the second site's address or bandwidth limit", kSiteSetFlags,
     run_site_set},
    {"site leave-out", "BUCKET", "Exclude a bucket from the second site", kSiteLeaveOutFlags,
     plain<admin::leave_out_of_site, left_out_text>("bucket")},
    {"site hand-over", "", "Stop writes at the first site, for a planned switch",
     kSiteHandOverFlags, run_site_hand_over, kSiteHandOverLongHelp},
    {"site promote", "", "Make the second site the first", kSitePromoteFlags, run_site_promote,
     kSitePromoteLongHelp},
    {"site unpair", "", "End the pairing; both sites keep what they have", kSiteUnpairFlags,
     run_site_unpair},
};

}  // namespace

std::span<const Verb> site_verbs() { return kSiteVerbs; }

}  // namespace hamster::cli
