#include "events/receiver.h"

#include <fmt/format.h>

#include <array>
#include <charconv>
#include <utility>
#include <vector>

#include "base/ascii_case.h"
#include "base/encoding.h"
#include "events/calls.h"

namespace hamster::simulation {

namespace {

// Of a header, by its name in lower case.
std::string value_in(std::string_view head, std::string_view name) {
    const std::string lowered = base::lower_case(head);
    const std::string start = fmt::format("\r\n{}: ", name);
    const std::size_t at = lowered.find(start);
    if (at == std::string::npos) return {};
    const std::string_view rest = head.substr(at + start.size());
    return std::string(rest.substr(0, rest.find("\r\n")));
}

Task<bool> read_more_of(runtime::Stream* stream, std::string* received) {
    std::array<std::byte, 2048> room{};
    const auto got = co_await stream->read_some(base::MutableBytes(room));
    if (!got || *got == 0) co_return false;
    *received += base::as_text(base::Bytes(room).first(*got));
    co_return true;
}

Task<bool> send_status(runtime::Stream* stream, int status) {
    const std::string text = fmt::format("HTTP/1.1 {} So\r\nContent-Length: 0\r\n\r\n", status);
    std::vector<base::Bytes> pieces{base::as_bytes(text)};
    const auto written = co_await stream->write(std::move(pieces));
    co_return written.has_value();
}

}  // namespace

Receiver::Receiver(ClientStage* stage, runtime::Gate* gate, std::string name, std::string address)
    : stage_(stage),
      gate_(gate),
      name_(std::move(name)),
      address_(std::move(address)),
      random_(runtime::Prng::split(stage->cluster->plan().seed, "receiver " + name_)) {}

void Receiver::violation(const std::string& account) {
    stage_->cluster->report().violation("I19", fmt::format("the receiver {} {}", name_, account));
}

void Receiver::misbehave(bool is_dead) {
    is_dead_ = is_dead;
    changes_at_ = stage_->cluster->now();
}

void Receiver::heal() {
    changes_at_ = runtime::Time::never();
    become(Mood::kGood);
}

void Receiver::close() {
    changes_at_ = runtime::Time::never();
    become(Mood::kDown);
}

void Receiver::tick() {
    constexpr std::uint64_t kLongestMoodMs = 3000;
    if (stage_->cluster->now() < changes_at_) return;
    const std::uint64_t lasts_ms = 50 + random_.below(kLongestMoodMs);
    changes_at_ = stage_->cluster->now() + std::chrono::milliseconds(lasts_ms);
    if (!is_dead_ && random_.below(100) < 35) return become(Mood::kGood);
    const Mood end = is_dead_ ? Mood::kGood : Mood::kCount;
    become(static_cast<Mood>(random_.below(std::to_underlying(end))));
}

void Receiver::become(Mood mood) {
    constexpr std::array<std::string_view, std::to_underlying(Mood::kCount)> kNames = {
        "down", "failing", "silent",          "dies-first",
        "good", "slow",    "dies-unanswered", "answers-and-dies"};
    if (std::exchange(mood_, mood) == mood) return;
    const std::string_view name = kNames[std::to_underlying(mood)];
    stage_->cluster->say(fmt::format("receiver {}: {}", name_, name));
    stage_->cluster->report().reached(fmt::format("receiver.{}", name));
    if (mood == Mood::kDown) {
        if (listener_) std::exchange(listener_, nullptr)->close();
        for (const auto& [number, stream] : std::exchange(streams_, {})) stream->close();
    } else if (!listener_) {
        auto listener = stage_->world->network.listen(address_, nullptr);
        HAMSTER_ASSERT(listener.has_value(), address_);
        listener_ = std::move(*listener);
        runtime::spawn(stage_->world->executor, *gate_, "receiver", accept(listener_));
    }
}

Task<void> Receiver::accept(std::shared_ptr<runtime::Listener> listener) {
    while (true) {
        auto accepted = co_await listener->accept();
        if (!accepted || listener != listener_) co_return;
        const std::shared_ptr<runtime::Stream> stream = std::move(*accepted);
        streams_[++accepted_] = stream;
        runtime::spawn(stage_->world->executor, *gate_, "receive", serve(stream, accepted_));
    }
}

Task<void> Receiver::serve(std::shared_ptr<runtime::Stream> stream, std::uint64_t number) {
    for (bool goes_on = true; goes_on;) {
        auto body = co_await receive(stream.get());
        if (!body || !streams_.contains(number)) break;
        goes_on = co_await answer(stream.get(), std::move(*body));
    }
    streams_.erase(number);
}

// A sender waits for the answer before its next request.
Task<std::optional<std::string>> Receiver::receive(runtime::Stream* stream) {
    std::string received;
    while (!received.contains("\r\n\r\n")) {
        const bool has_more = co_await read_more_of(stream, &received);
        if (!has_more) co_return std::nullopt;
    }
    const std::string head = received.substr(0, received.find("\r\n\r\n") + 4);
    received.erase(0, head.size());
    if (!head.starts_with("POST /events ") ||
        value_in(head, "authorization") != fmt::format("Bearer {}", kReceiverToken)) {
        violation("gets a request without its path or token: " + head);
    }
    const std::uint64_t length = base::parse_u64(value_in(head, "content-length")).value_or(0);
    while (received.size() < length) {
        const bool has_more = co_await read_more_of(stream, &received);
        if (!has_more) co_return std::nullopt;
    }
    co_return received;
}

Task<bool> Receiver::answer(runtime::Stream* stream, std::string body) {
    constexpr std::array kErrors = {400, 401, 404, 429, 500, 503};
    const Mood mood = mood_;
    if (mood == Mood::kFailing) {
        co_return co_await send_status(stream, kErrors[random_.below(kErrors.size())]);
    }
    if (mood < Mood::kGood) co_return mood == Mood::kSilent;
    if (mood == Mood::kSlow) {
        const std::uint64_t patience_ms = stage_->cluster->plan().options.feed.answer_within_ms;
        const std::uint64_t sleep_ms = random_.below(patience_ms * 3 / 2);
        co_await stage_->world->clock.sleep(std::chrono::milliseconds(sleep_ms));
    }
    keep(body);
    if (mood == Mood::kDiesUnanswered) co_return false;
    const bool is_sent = co_await send_status(stream, 200);
    if (mood_ == Mood::kAnswersAndDies) become(Mood::kDown);
    co_return is_sent;
}

void Receiver::keep(const std::string& body) {
    const Document event(body);
    if (event.text("/Event") == "s3:TestEvent") {
        tests_.insert(event.text("/RequestId"));
        return;
    }
    const std::string sequencer = event.text("/Records/0/s3/object/sequencer");
    std::uint64_t sequence = 0;
    std::from_chars(sequencer.data(), sequencer.data() + sequencer.size(), sequence, 16);
    if (sequence == 0) return violation("gets no event: " + body);
    Notice notice{event.text("/Records/0/eventName"), event.text("/Records/0/s3/bucket/name"),
                  base::uri_decode(event.text("/Records/0/s3/object/key"), true).value_or(""),
                  event.text("/Records/0/userIdentity/principalId"),
                  event.text("/Records/0/responseElements/x-amz-request-id")};
    if (notice.name.starts_with("s3:")) notice.name.erase(0, 3);
    stage_->cluster->say(fmt::format("receiver {}: {} {} {}/{}", name_, sequence, notice.name,
                                     notice.bucket, notice.key));
    const Arrival arrival{notice, arrivals_.size() + 1};
    const auto [first, is_new] = arrivals_.emplace(sequence, arrival);
    stage_->cluster->report().reached(is_new ? "event.arrived" : "event.repeated");
    if (first->second.notice != notice) {
        violation(fmt::format("gets two different events with the sequence {}", sequence));
    }
}

}  // namespace hamster::simulation
