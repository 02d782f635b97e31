// The fields about a second site. See descriptions.h.
#pragma once

#include <string_view>

namespace hamster::admin {

inline constexpr std::string_view kAboutSites = R"(
SiteStatus PairedSite
  role [alone|first|second|handing_over|handed_over|taking_back|replaced|]: The role of this site.
SiteStatus
  read_only: This site takes no writes from clients.
  generation: The number of promotions so far.
  cluster: The id of this cluster.
  peer_cluster: The id of the other cluster. Empty: not known yet.
  peer_role: The `role` of the other site, as last heard.
  peer_url: At a first site: the address of the second.
  remote: At a first site: how its links name the second.
  last_heard: When the other site was last heard.
  silent_seconds: The time since then, or since the pairing.
  is_silent: The other site has been silent for too long.
  ended: The other site has ended the pairing.
  buckets: How many buckets follow.
  is_comparing: Settings or identities may not have followed yet.
  unversioned: How many buckets do not follow because they have no versioning.
  unversioned_names: The first of these buckets.
  left_out: The buckets that the operator keeps from the second site.
  waiting: Changes that wait for the consent of the second site.
  refused: Changes that the second site has refused.
  conflicts: Changes that cannot follow.
  conflict_texts: The first conflicts, for people.
  only_here: Versions that only the second site has.
  ready: The second site can take over.
  reasons: Why it is not ready, and what to do.
  verdict: Whether it is ready, in words.
SiteStatus PromotedSite
  nothing_missing: The first site has handed over, and the second has everything.
  done: This site is promoted. False: read `missing`, and send the request again with `agreed`.
  missing: Sentences about what may not have arrived.
PromoteSiteRequest
  agreed: Promote although something may be missing.
  url: The address of the next second site. Empty: there is none yet.
PairSiteRequest
  url: Become the first site, with the second at this address. An earlier token is void.
  token: Become the second site, by the token of the first. Not with `url`.
  force: With `token`: follow, although this site was promoted no earlier than the other.
PairSiteRequest SetSiteRequest PromoteSiteRequest SiteStatus
  url: The new address of the second site.
  ca: The certificates to trust at the second site, in PEM. Empty: those of the system.
  bytes_per_second: The highest rate at which the first site sends. 0: no limit.
SetSiteRequest
  accept: A difference that is no fault from now on. `none` takes that back.
PairedSite
  token: The token for the second site. It cannot be read again.
  warning: It is done, but the address does not answer, or has no TLS.
UnpairedSite
  warning: It is done, but the other site could not be told.
HandOverRequest
  off: Take the hand-over back, and accept writes again.
LeaveOutRequest
  off: Let the bucket follow again.
ConsentList ConsentItem ConsentDecision
  items: What has not followed to this site.
  digest: It names this change in a decision: 32 hex digits.
  state [waiting|conflict|refused|accepted|note]: How it stands. A conflict cannot follow until it
    is mended; a note never follows.
  can_be_accepted: A decision may accept it.
  kind [bucket|user|key|group|role|policy|provider|master-key|cluster]: What it is about.
  name: The name of that.
  what: Which part of it, such as `lifecycle`. Empty: all of it.
  why: Why it has not followed.
  now: What this site has, for people.
  proposed: What the first site has, for people.
  since_ms: Since when it is listed, in milliseconds since 1970.
  accept: The digests of the changes to accept. If one is not listed any more, none is decided.
  refuse: The digests of the changes to refuse.
OnlyHereQuery
  bucket: Only this bucket. Empty: all.
OnlyHere OnlyHereVersion
  total: How many there are on all pages.
  versions: The versions of this page.
  is_marker: It is a delete marker.
  is_current: Clients get something else here than at the first site.
SiteAllowance SiteAllowances
  buckets: The buckets that allow something, by name.
  unlocks: Lifted holds and shortened GOVERNANCE retention follow without consent.
  tags: Changed tags follow without consent.
  public_acls: Public ACLs follow without consent.
  deletes: This site's own users may delete versions and the bucket.
)";

}  // namespace hamster::admin
