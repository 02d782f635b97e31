#include "admin/alarms/site_alarms.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <span>
#include <utility>

#include "base/units.h"

namespace hamster::admin {

namespace {

// The same time as for the alarm of a replication link (cluster_alarms.cc).
constexpr std::uint64_t kSiteFailingS = 600;
constexpr std::size_t kUnversionedInText = 5;

void raise_for_site_contact(const SiteStatus& site, Alarms* alarms) {
    if (site.is_silent && site.role == SiteRole::kSecond) {
        alarms->raise(
            AlarmId::kSiteSilent, "",
            "the first site has been silent for " + base::duration_text(site.silent_seconds));
    } else if (site.is_silent || site.failing_seconds >= kSiteFailingS) {
        const std::uint64_t seconds = std::max(site.silent_seconds, site.failing_seconds);
        alarms->raise(
            AlarmId::kSiteUnreachable, "",
            fmt::format("changes have not reached the second site for {}{}{}",
                        base::duration_text(seconds), site.error.empty() ? "" : ": ", site.error));
    }
}

void raise_for_site_differences(const SiteStatus& site, Alarms* alarms) {
    if (site.unversioned > 0) {
        const std::size_t named = std::min(site.unversioned_names.size(), kUnversionedInText);
        alarms->raise(AlarmId::kSiteUnversioned, "",
                      fmt::format("the second site does not get {} without versioning: {}{}",
                                  base::count_text(site.unversioned, "bucket"),
                                  fmt::join(std::span(site.unversioned_names).first(named), ", "),
                                  site.unversioned > named ? " and more" : ""));
    }
    if (site.conflicts > 0) {
        alarms->raise(
            AlarmId::kSiteConflict, "",
            "the second site cannot accept " + base::count_text(site.conflicts, "change"));
    }
    // A change that could weaken, expire or publish the copy waits for the consent (approval) of
    // the second site's operator.
    if (site.waiting > 0) {
        alarms->raise(
            AlarmId::kSiteConsentWaits, "",
            "the second site must accept or refuse " + base::count_text(site.waiting, "change"));
    }
}

}  // namespace

void raise_for_site(const SiteStatus& site, Alarms* alarms) {
    const bool is_second = site.role == SiteRole::kSecond;
    // After a promotion or the end of the pairing, all else that the other site has reported is out
    // of date.
    if (site.role == SiteRole::kReplaced) {
        alarms->raise(AlarmId::kSiteReplaced, "",
                      "this site is read-only: the second site was promoted");
        return;
    }
    // In a hand-over (planned failover), the first site stops taking writes and sends what is
    // pending.
    if (is_second ? site.nothing_missing : site.read_only) {
        const bool refuses_its_clients = !is_second;
        alarms->raise(AlarmId::kSiteHandsOver, "",
                      "the first site is read-only for a planned switch", refuses_its_clients);
    }
    if (site.ended) {
        alarms->raise(
            AlarmId::kSitePairingEnded, "",
            fmt::format("the {} site has ended the pairing", is_second ? "first" : "second"));
        return;
    }
    const std::size_t before = alarms->all().size();
    raise_for_site_contact(site, alarms);
    raise_for_site_differences(site, alarms);
    // This covers all that `site status` finds, so a new finding needs no alarm of its own.
    if (alarms->all().size() > before || site.overdue.empty()) return;
    std::string text =
        fmt::format("the second site is not ready. {}", fmt::join(site.overdue, " "));
    if (text.ends_with('.')) text.pop_back();
    alarms->raise(AlarmId::kSiteNotReady, "", std::move(text));
}

}  // namespace hamster::admin
