#include "cluster/trust/rotation_part.h"

#include <utility>

#include "base/assert.h"
#include "base/log.h"
#include "meta/replica/sealed_proposal.h"

namespace hamster::cluster {

using proto::Answer;
using proto::Rotation;
using runtime::Task;

namespace {

constexpr runtime::Micros kSecretWithin = std::chrono::seconds(2);
// A certificate lasts ten years. Whoever is switched off for nine of them can still come back.
constexpr std::uint64_t kRenewAfterMs = 365ULL * 24 * 3600 * 1000;
static_assert(kRenewAfterMs < crypto::kNodeLifeMs / 2);

std::string der_of(const std::optional<crypto::ClusterCa>& ca) {
    return ca ? ca->certificate().der() : std::string();
}

Result<void> to_rotation_result(const Result<Answer>& proposed) {
    if (!proposed) return std::unexpected(proposed.error());
    if (proposed->status() == Answer::OK) return {};
    return fail(Code::kConflict, proposed->detail());
}

}  // namespace

std::string RotationPart::Wanted::other_secret() const {
    const bool is_one = rotation && rotation->what() == Rotation::SECRET;
    return is_one ? rotation->other() : std::string();
}

std::string RotationPart::Wanted::other_ca() const {
    const bool is_one = rotation && rotation->what() == Rotation::CA;
    return is_one ? rotation->ca_certificate() : std::string();
}

void RotationPart::start() {
    note_life();
    links_->answer(kSecret,
                   [this](NodeId, std::string payload) { return answer(std::move(payload)); });
}

// Members get it when they join; one may have missed what came since.
Task<Result<std::string>> RotationPart::answer(std::string payload) {
    proto::SecretRequest request;
    if (!request.ParseFromString(payload)) co_return fail(Code::kInvalid, "unreadable request");
    const auto secret = secrets_->ring()->find(request.mark());
    if (!secret) co_return fail(Code::kNotFound, "it does not have this cluster secret");
    co_return std::string(base::as_text(secret->bytes()));
}

// ---- what the metadata wants ----------------------------------------------------------------

Result<RotationPart::Wanted> RotationPart::wanted_by(const meta::View& view) const {
    Wanted wanted;
    TRY_ASSIGN(wanted.secret, view.cluster_secret());
    TRY_ASSIGN(*wanted.secret.mutable_mark(), mark_in_use(view, *secrets_->ring()));
    TRY_ASSIGN(wanted.rotation, view.rotation());
    TRY_ASSIGN(wanted.trust, view.trust());
    return wanted;
}

bool RotationPart::has_secrets(const Wanted& wanted) const {
    return secrets_->are_kept(wanted.secret.mark(), wanted.other_secret());
}

bool RotationPart::has_cas(const Wanted& wanted) const {
    const Credentials& now = links_->credentials();
    return !wanted.trust || (now.ca.certificate().der() == wanted.trust->ca_certificate() &&
                             der_of(now.other_ca) == wanted.other_ca());
}

bool RotationPart::is_settled() const {
    const auto wanted = wanted_by(replica_->here());
    // A step under way may have renamed a file, and not yet synced the directory.
    return turn_.available() > 0 && wanted && has_secrets(*wanted) && has_cas(*wanted);
}

// ---- following it ---------------------------------------------------------------------------

jobs::Step RotationPart::look() {
    links_->peers().end_replaced();
    co_await turn_.acquire(1);
    const auto renewed = co_await renew_in_time();
    auto next =
        co_await follow();  // also after a failure: renewing may take a secret that this gets
    turn_.release(1);
    if (next && !renewed) co_return fail(renewed.error(), "the certificate");
    co_return next;
}

// What is applied here may be behind: a node that has just started must not let go of what the
// others already use. So changes follow a view that is confirmed.
jobs::Step RotationPart::follow() {
    CO_TRY_ASSIGN(const Wanted here, wanted_by(replica_->here()));
    if (has_secrets(here) && has_cas(here)) {
        if (!here.rotation) co_return jobs::Next::idle();
        ready_for_ = here.rotation->other();
        co_return jobs::Next::waits_for("the other nodes");
    }
    auto viewed = co_await replica_->view();
    if (!viewed) co_return jobs::Next::waits_for("a leader");  // or this node is removed
    CO_TRY_ASSIGN(const Wanted wanted, wanted_by(*viewed));
    auto secrets = co_await follow_secrets(wanted);
    if (!secrets && secrets.error().code == Code::kTimeout) {
        co_return jobs::Next::waits_for("a node that has the other cluster secret");
    }
    CO_TRY(secrets);
    auto cas = co_await follow_cas(*viewed, wanted);
    CO_TRY(cas);
    co_return jobs::Next::busy();
}

Task<Result<void>> RotationPart::follow_secrets(Wanted wanted) {
    if (has_secrets(wanted)) co_return Result<void>{};
    const std::string present = wanted.secret.mark();
    if (present.empty()) {
        co_return fail(Code::kUnavailable,
                       "no cluster secret here opens the metadata: restore cluster.secret");
    }
    const std::string other = wanted.other_secret();
    auto fetched = co_await fetch(present);
    if (fetched && !other.empty()) fetched = co_await fetch(other);
    CO_TRY(fetched);
    const bool is_used = secrets_->ring()->use(present, wanted.secret.number());
    HAMSTER_ASSERT(is_used);
    auto kept = co_await secrets_->keep(present, other);
    CO_TRY(kept);
    LOG_INFO("cluster", "{}",
             other.empty() ? "cluster.secret holds the cluster secret in use"
                           : "this node has both cluster secrets");
    co_return Result<void>{};
}

// The other side of answer().
Task<Result<void>> RotationPart::fetch(std::string mark) {
    if (secrets_->ring()->find(mark)) co_return Result<void>{};
    proto::SecretRequest request;
    request.set_mark(mark);
    bool have_all_answered = true;
    for (const NodeId& node : links_->others()) {
        if (is_ending_) break;
        auto got = co_await links_->call(node, kSecret, request.SerializeAsString(), kSecretWithin);
        const auto secret = crypto::Key256::from_bytes(base::as_bytes(got.value_or("")));
        if (secret && crypto::mark_of(*secret) == mark) {
            secrets_->ring()->add(*secret);
            co_return Result<void>{};
        }
        have_all_answered &= !got && got.error().code == Code::kNotFound;
    }
    if (have_all_answered && !is_ending_) nobody_has_ = mark;
    co_return fail(have_all_answered ? Code::kUnavailable : Code::kTimeout,
                   "no member that answers has the other cluster secret");
}

// Certificates are judged by the time of the last entry: nobody is far behind this node's.
// A new certificate comes with a new key: whoever has copied the old one must not have this one's.
Task<Result<void>> RotationPart::follow_cas(meta::View view, Wanted wanted) {
    if (has_cas(wanted)) co_return Result<void>{};
    Credentials next = links_->credentials();
    if (next.ca.certificate().der() != wanted.trust->ca_certificate()) {
        CO_TRY_ASSIGN(const crypto::Issuer issuer, open_issuer(view, *secrets_->ring()));
        next.ca = issuer.ca();
        next.key = crypto::SigningKey::generate(keys_);
        CO_TRY_ASSIGN(next.certificate, issuer.issue(keys_, crypto::SigningRequest::make(next.key),
                                                     self_, replica_->last_stamp()));
    }
    next.other_ca.reset();
    if (const std::string other = wanted.other_ca(); !other.empty()) {
        CO_TRY_ASSIGN(auto certificate, crypto::Certificate::from_der(base::as_bytes(other)));
        CO_TRY_ASSIGN(next.other_ca, crypto::ClusterCa::from(std::move(certificate)));
    }
    auto stored = co_await store_credentials(&control_->disk, next);
    CO_TRY(stored);
    LOG_INFO("cluster", "this node's certificate is of the CA {}{}",
             next.ca.certificate().fingerprint().hex(),
             next.other_ca ? ", and another CA is trusted, too" : "");
    links_->renew(std::move(next));
    note_life();
    co_return Result<void>{};
}

// ---- certificates in time -------------------------------------------------------------------

void RotationPart::note_life() {
    const Credentials& now = links_->credentials();
    const auto vouched = crypto::vouched_by(now.ca, now.certificate);
    if (!vouched) return;
    renew_at_ms_ = vouched->first_ms() + crypto::kBackdatedMs + kRenewAfterMs;
    ends_ms_ = vouched->last_ms();
}

// It takes nothing but this node's own rows, and goes by the time of its last entry.
Task<Result<void>> RotationPart::renew_in_time() {
    const std::uint64_t now_ms = replica_->last_stamp();
    if (renew_at_ms_ == 0 || now_ms < renew_at_ms_) co_return Result<void>{};
    CO_TRY_ASSIGN(const crypto::Issuer issuer, open_issuer(replica_->here(), *secrets_->ring()));
    Credentials next = links_->credentials();
    if (issuer.ca().certificate() != next.ca.certificate()) co_return Result<void>{};
    CO_TRY_ASSIGN(next.certificate,
                  issuer.issue(keys_, crypto::SigningRequest::make(next.key), self_, now_ms));
    auto stored = co_await store_credentials(&control_->disk, next);
    CO_TRY(stored);
    links_->renew(std::move(next));
    note_life();
    LOG_INFO("cluster", "this node has renewed its certificate");
    co_return Result<void>{};
}

// ---- beginning ------------------------------------------------------------------------------

Task<Result<void>> RotationPart::begin(Rotation::What what, meta::Group* through) {
    co_await turn_.acquire(1);
    auto begun = co_await begin_now(what, through);
    turn_.release(1);
    co_return begun;
}

Task<Result<void>> RotationPart::begin_now(Rotation::What what, meta::Group* through) {
    if (replica_->level() < meta::kRotatesFrom) {
        co_return fail(Code::kPrecondition,
                       "not all nodes run a release that can do this: see `hamster status`");
    }
    auto viewed = co_await replica_->view();
    CO_TRY_ASSIGN(const meta::View view, viewed);
    CO_TRY_ASSIGN(const auto rotation, view.rotation());
    if (rotation && rotation->what() == what) co_return Result<void>{};
    if (rotation) {
        co_return fail(Code::kConflict, what == Rotation::CA
                                            ? "`hamster rotate-secret` has not finished yet"
                                            : "`hamster rotate-ca` has not finished yet");
    }
    // Proves that the secret which this node takes for the present one is the cluster's.
    CO_TRY(open_issuer(view, *secrets_->ring()));
    auto task = what == Rotation::CA ? begin_ca(through) : begin_secret("", through);
    auto begun = co_await std::move(task);
    co_return begun;
}

// Durable here before anybody hears of it.
Task<Result<void>> RotationPart::begin_secret(std::string instead_of, meta::Group* through) {
    crypto::SecretRing* const ring = secrets_->ring();
    const crypto::Key256 next = keys_->key();
    const std::string present = crypto::mark_of(ring->present());
    ring->add(next);
    auto kept = co_await secrets_->keep(present, crypto::mark_of(next));
    CO_TRY(kept);
    proto::Command command;
    proto::BeginRotation& begin = *command.mutable_begin_rotation();
    begin.set_what(Rotation::SECRET);
    begin.set_present(present);
    begin.set_next(crypto::mark_of(next));
    begin.set_instead_of(std::move(instead_of));
    const auto proposed = co_await meta::either(through, replica_)->propose(std::move(command));
    co_return to_rotation_result(proposed);
}

Task<Result<void>> RotationPart::begin_ca(meta::Group* through) {
    const crypto::Issuer issuer =
        crypto::Issuer::found(keys_, links_->credentials().ca.cluster(), replica_->stamp_now());
    std::function<proto::Command()> make = [this, &issuer] {
        auto sealed = seal_ca_key(issuer, keys_, *secrets_->ring());
        proto::Command command;
        proto::BeginRotation& begin = *command.mutable_begin_rotation();
        begin.set_what(Rotation::CA);
        begin.set_ca_certificate(issuer.ca().certificate().der());
        begin.set_sealed_ca_key(std::move(sealed.bytes));
        begin.set_secret(sealed.secret);
        return command;
    };
    const auto proposed =
        co_await meta::propose_sealed(meta::either(through, replica_), std::move(make));
    co_return to_rotation_result(proposed);
}

Task<Result<void>> RotationPart::replace_lost(Rotation rotation) {
    co_await turn_.acquire(1);
    LOG_WARN("cluster", "the next cluster secret was lost before anybody used it: here is another");
    auto begun = co_await begin_secret(rotation.other());
    turn_.release(1);
    co_return begun;
}

}  // namespace hamster::cluster
