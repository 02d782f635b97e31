// Keeps one sender for each link, while this node leads.
#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "transfer/jobs.h"
#include "transfer/replication/link_sender.h"

namespace hamster::transfer {

namespace {

class LinkSenders {
  public:
    explicit LinkSenders(const Context* context) : context_(context) {}

    // Without links it costs one seek.
    void look() {
        std::erase_if(senders_, [](const auto& one) { return one.second->has_ended(); });
        const meta::View view = context_->metadata->here();
        if (follow(view)) return;
        // A row that cannot be read does not stop the links that run.
        for (const auto& [number, sender] : senders_) {
            const auto link = meta::link_numbered(view, number).value_or(std::nullopt);
            if (link) sender->look(view, *link);
        }
    }

    runtime::Task<void> stop() {
        for (const auto& [number, sender] : senders_) sender->close();
        // A sender may still start the task that settles what has arrived.
        while (gate_.count() > 0) {
            co_await context_->world->clock.sleep(std::chrono::milliseconds(10));
        }
        co_await gate_.close();
    }

  private:
    Result<void> follow(const meta::View& view) {
        TRY_ASSIGN(const auto links, meta::all_links(view));
        for (const auto& [number, sender] : senders_) {
            if (!std::ranges::binary_search(links, number, {}, &proto::Link::number))
                sender->close();
        }
        std::erase_if(throttles_, [](const auto& one) { return one.second.use_count() == 1; });
        if (links.empty()) return {};
        TRY_ASSIGN(const auto remotes, meta::remotes(view));
        for (const proto::Link& link : links) {
            const auto remote = std::ranges::find(remotes, link.remote(), &proto::Remote::name);
            if (remote != remotes.end()) follow_link(view, link, *remote);
        }
        return {};
    }

    void follow_link(const meta::View& view, const proto::Link& link, const proto::Remote& remote) {
        std::shared_ptr<Throttle>& throttle = throttles_[remote.name()];
        if (throttle == nullptr) throttle = std::make_shared<Throttle>(context_);
        throttle->set_rate(remote.bytes_per_s());
        std::shared_ptr<LinkSender>& sender = senders_[link.number()];
        if (sender == nullptr) {
            sender = std::make_shared<LinkSender>(context_, &gate_, link, remote, throttle);
        }
        // The next one begins when this one has ended, and first tries what has failed.
        if (!sender->serves(remote)) sender->close();
        sender->look(view, link);
    }

    const Context* context_;
    runtime::Gate gate_;
    std::map<std::string, std::shared_ptr<Throttle>> throttles_;  // by remote
    std::map<std::uint64_t, std::shared_ptr<LinkSender>> senders_;
};

}  // namespace

runtime::Task<void> run_links(const Context* context) {
    LinkSenders senders(context);
    while (context->leads()) {
        senders.look();
        co_await context->pause(context->options.look_every_ms);
    }
    co_await senders.stop();
}

}  // namespace hamster::transfer
