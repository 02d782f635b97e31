#include "objects/read_path.h"

#include <algorithm>
#include <deque>
#include <map>
#include <numeric>
#include <optional>
#include <utility>

#include "base/assert.h"
#include "base/log.h"
#include "objects/ahead_reader.h"

namespace hamster::objects {

using runtime::Task;

namespace {

using Pieces = std::vector<base::Buffer>;

// Blobs looked up between two chances for other requests of the loop.
constexpr std::size_t kLookUpsPerTurn = 256;
// Stripes read ahead of the client, the one in hand not counted: of one slice, and of several.
constexpr std::size_t kSlicesAhead = 3;
constexpr std::size_t kStripesAhead = 2;

// What a reader shares with its read-ahead tasks. Lives until the last of them has finished, so a
// reader can be destroyed at any time without waiting; the pins go with it.
struct ReadState {
    ReadState(const StripeFetch::Context* c, LoopState* l, std::vector<Extent> extents, Lease m)
        : context(c), loop(l), cursor(std::move(extents)), lease(std::move(m)) {}

    struct Pending {
        std::uint64_t number = 0;
        std::optional<Result<Pieces>> outcome;
    };
    const StripeFetch::Context* context;
    LoopState* loop;
    StripeCursor cursor;
    Lease lease;
    std::unique_ptr<const Pins> pins;
    std::unique_ptr<const AwayPins> away;
    std::uint64_t stripe_bytes = 0;  // of the largest stripe, what its data slices take
    std::size_t most_ahead = 0;
    std::deque<Pending> ahead;  // in the order of the body
    std::uint64_t started = 0;
    runtime::Signal arrived;
    bool abandoned = false;  // the reader is gone: results are dropped
};

// Of the one slot of a blob that is all on this node, as everything is on a lone one: no need to
// gather anything.
bool is_all_here(const LocalNode& here, const BlobMap& blob) {
    if (blob.shape.width() > 1) return false;
    if (blob.places == nullptr) return true;
    const std::vector<base::NodeId> places = holders_of(here, blob, base::Slot{0});
    return !places.empty() && here.is_self(places.front());
}

Task<Result<Pieces>> read_stripe(const StripeFetch::Context* context, LoopState* loop,
                                 StripeRead read) {
    if (is_all_here(*context->node, *read.blob)) {
        const shards::ShardId shard{read.blob->id, base::Slot{0}};
        auto slice = co_await context->node->shards->read(shard, read.stripe);
        if (slice && slice->size() == read.blob->shape.slice_length(read.stripe)) {
            Pieces pieces;
            pieces.push_back(cut(std::move(*slice), parts_of(read).front()));
            co_return pieces;
        }
    }  // else it is looked for again, and looked at more closely
    const auto fetch = std::make_shared<StripeFetch>(context, loop, std::move(read));
    auto pieces = co_await fetch->run();
    co_return pieces;
}

Task<void> read_ahead(std::shared_ptr<ReadState> state, std::uint64_t number, StripeRead read) {
    auto outcome = co_await read_stripe(state->context, state->loop, std::move(read));
    if (state->abandoned) co_return;
    for (ReadState::Pending& pending : state->ahead) {
        if (pending.number != number) continue;
        pending.outcome.emplace(std::move(outcome));
        break;
    }
    state->arrived.notify_all();
}

// Starts reads until enough stripes are under way, each only while the node has room for it beside
// the stripe in hand, whose memory was leased when the reader was opened.
void top_up(const std::shared_ptr<ReadState>& state) {
    while (state->ahead.size() < state->most_ahead && state->loop->gate.is_open()) {
        const std::uint64_t wanted = (state->ahead.size() + 2) * state->stripe_bytes;
        if (state->cursor.is_at_end() || !state->lease.widen_to(wanted)) break;
        std::optional<StripeRead> read = state->cursor.next();
        const std::uint64_t number = state->started++;
        state->ahead.push_back({number, std::nullopt});
        runtime::spawn(state->loop->executor, state->loop->gate, "read_ahead",
                       read_ahead(state, number, std::move(*read)));
    }
}

class Reader final : public BodyReader {
  public:
    Reader(std::shared_ptr<ReadState> state, Pieces first)
        : state_(std::move(state)), pieces_(std::move(first)) {}
    ~Reader() override { state_->abandoned = true; }

    Task<Result<base::Buffer>> next() override {
        if (failed_) co_return std::unexpected(*failed_);
        top_up(state_);
        if (given_ == pieces_.size()) {
            auto read = co_await next_stripe();
            if (!read) failed_ = read.error();
            CO_TRY_ASSIGN(pieces_, read);
            given_ = 0;
        }
        if (pieces_.empty()) co_return base::Buffer();
        co_return std::move(pieces_[given_++]);
    }

  private:
    // Nothing at the end of the body.
    Task<Result<Pieces>> next_stripe() {
        if (state_->ahead.empty()) {
            auto read = co_await read_without_ahead();
            co_return read;
        }
        while (!state_->ahead.front().outcome) {
            co_await state_->arrived.wait();
        }
        Result<Pieces> outcome = std::move(*state_->ahead.front().outcome);
        state_->ahead.pop_front();
        co_return outcome;
    }
    // At the end of the body, or when memory is short.
    Task<Result<Pieces>> read_without_ahead() {
        std::optional<StripeRead> read = state_->cursor.next();
        if (!read) co_return Pieces();
        auto outcome = co_await read_stripe(state_->context, state_->loop, std::move(*read));
        co_return outcome;
    }

    std::shared_ptr<ReadState> state_;
    Pieces pieces_;          // of the stripe in hand
    std::size_t given_ = 0;  // of them
    std::optional<Error> failed_;
};

class EmptyReader final : public BodyReader {
  public:
    Task<Result<base::Buffer>> next() override { co_return base::Buffer(); }
};

std::vector<base::BlobId> blobs_of(const std::vector<Extent>& extents) {
    std::vector<base::BlobId> blobs;
    blobs.reserve(extents.size());
    for (const Extent& extent : extents) blobs.push_back(extent.blob->id);
    return blobs;
}

// Every other node that may be asked for a shard.
std::vector<AwayBlob> away_blobs_of(const LocalNode& here, const std::vector<Extent>& extents) {
    std::vector<AwayBlob> blobs;
    if (!here.is_shared()) return blobs;
    for (const Extent& extent : extents) {
        for (std::uint32_t i = 0; i < extent.blob->shape.width(); ++i) {
            const base::Slot slot{static_cast<std::uint8_t>(i)};
            for (const base::NodeId& node : holders_of(here, *extent.blob, slot)) {
                if (!here.is_self(node)) blobs.push_back({node, extent.blob->id});
            }
        }
    }
    return blobs;
}

// What the rows say about the extents of one range.
class LookUp {
  public:
    LookUp(const meta::View* view, bool has_others) : view_(view), has_others_(has_others) {}

    // Refuses a row that contradicts the part.
    Result<void> fill_in(Extent* extent) {
        TRY_ASSIGN(auto found, view_->find_blob(extent->named));
        if (!found || meta::body_length(found->blob) != extent->blob_size) {
            LOG_ERROR("objects", "blob {} has no usable row", extent->named.hex());
            return fail(Code::kCorrupt, "the blob of a part has no usable row");
        }
        TRY_ASSIGN(extent->blob, map_of(std::move(*found)));
        return {};
    }
    Result<std::shared_ptr<const BlobMap>> map_of(meta::BlobEntry entry) {
        auto blob = std::make_shared<BlobMap>();
        blob->id = entry.id;
        TRY_ASSIGN(blob->shape, shape_of(entry.blob));
        if (has_others_) {
            TRY_ASSIGN(blob->places, places_of(base::partition_of(entry.id)));
        }
        blob->row = std::move(entry.blob);
        return blob;
    }

  private:
    using PlacesPtr = std::shared_ptr<const meta::PartitionPlaces>;

    Result<PlacesPtr> places_of(std::uint16_t partition) {
        PlacesPtr& known = places_[partition];
        if (known) return known;
        TRY_ASSIGN(auto places, view_->places(partition));
        known = std::make_shared<const meta::PartitionPlaces>(std::move(places));
        return known;
    }

    const meta::View* view_;
    const bool has_others_;
    std::map<std::uint16_t, PlacesPtr> places_;
};

// Memory of the data slices that a read touches, whole.
std::uint64_t memory_of(const StripeRead& read) {
    return parts_of(read).size() * std::uint64_t{read.blob->shape.slice_length(read.stripe)};
}

std::uint64_t largest_stripe(const std::vector<Extent>& extents) {
    std::uint64_t largest = 0;
    for (const Extent& extent : extents) {
        const Shape& shape = extent.blob->shape;
        largest = std::max(largest, shape.k() * std::uint64_t{shape.slice_length(0)});
    }
    return largest;
}

}  // namespace

ReadPath::ReadPath(StripeFetch::Context context, KeepSender* keep_sender, LoopStates* loops,
                   base::Metrics* metrics)
    : context_(context),
      node_(context.node),
      memory_(context.memory),
      keep_sender_(keep_sender),
      loops_(loops) {
    metrics->gauge_fn("hamster_pinned_blobs", "Blobs being read",
                      [pins = pins_] { return static_cast<double>(pins->size()); });
}

Task<Result<std::unique_ptr<BodyReader>>> ReadPath::open(meta::View view,
                                                         std::vector<proto::Part> parts,
                                                         ByteRange range,
                                                         const crypto::Key256* clients) {
    if (node_->is_stopping()) co_return fail(Code::kUnavailable, "the node is stopping");
    if (range.length == 0) co_return std::make_unique<EmptyReader>();
    CO_TRY_ASSIGN(std::vector<Extent> extents, map_range(parts, range));
    LookUp look_up(&view, node_->is_shared());
    std::vector<Opening> openings;
    bool has_sealed = false;
    for (std::size_t i = 0; i < extents.size(); ++i) {
        CO_TRY(look_up.fill_in(&extents[i]));
        const proto::Blob& blob = extents[i].blob->row;
        if (blob.has_seal()) {
            has_sealed = true;
            if (node_->options.keys == nullptr)
                co_return fail(Code::kCorrupt, "a body is encrypted");
            auto opened_key = node_->options.keys->open(view, blob.seal(), clients);
            if (!opened_key && opened_key.error().code == Code::kUnavailable) {
                const auto unlocked = co_await node_->options.keys->unlock(
                    view, blob.seal().master(), blob.seal().version());
                CO_TRY(unlocked);
                opened_key = node_->options.keys->open(view, blob.seal(), clients);
            }
            CO_TRY_ASSIGN(const crypto::Key256 key, opened_key);
            CO_TRY_ASSIGN(Opening opening, open_extent(&extents[i], blob, key));
            if (i > 0) opening.cipher.reset();  // a kilobyte for each of 10,000 parts
            openings.push_back(std::move(opening));
        } else {
            openings.push_back({std::nullopt, 0, 0, 0, extents[i].length});
        }
        if ((i + 1) % kLookUpsPerTurn == 0)
            co_await node_->control->clock.sleep(runtime::Micros(0));
    }
    Opening* const only = has_sealed && openings.size() == 1 ? &openings.front() : nullptr;
    auto opened = co_await open_extents(std::move(extents), only);
    if (!opened || !has_sealed || (only != nullptr && only->stored == 0)) co_return opened;
    // A long body is decrypted on the pool while the loop sends, if the node has room for that:
    // for the buffers ahead, the reader's, and the ciphertext of one.
    const std::uint64_t job_bytes = kPiecesOnPool * crypto::kPieceBytes;
    Lease lease(memory_->bodies());
    if (range.length <= kBuffersAhead * job_bytes ||
        !lease.widen_to((kBuffersAhead + 2) * job_bytes)) {
        co_return opening_reader(std::move(*opened), std::move(openings), nullptr);
    }
    LoopState* const loop = loops_->of(co_await runtime::asio::this_coro::executor);
    co_return ahead_reader(
        opening_reader(std::move(*opened), std::move(openings), &node_->control->pool), &loop->gate,
        std::move(lease));
}

Task<Result<std::unique_ptr<BodyReader>>> ReadPath::open_blob(meta::View view,
                                                              meta::BlobEntry blob) {
    if (node_->is_stopping()) co_return fail(Code::kUnavailable, "the node is stopping");
    const std::uint64_t size = blob.blob.size();
    LookUp look_up(&view, node_->is_shared());
    CO_TRY_ASSIGN(auto map, look_up.map_of(std::move(blob)));
    std::vector<Extent> extents;
    extents.push_back({map->id, 0, size, size, std::move(map)});
    auto opened = co_await open_extents(std::move(extents));
    co_return opened;
}

Task<Result<std::unique_ptr<BodyReader>>> ReadPath::open_extents(std::vector<Extent> extents,
                                                                 Opening* only) {
    const auto wanted = [](std::uint64_t sum, const Extent& extent) { return sum + extent.length; };
    const std::uint64_t length =
        std::accumulate(extents.begin(), extents.end(), std::uint64_t{0}, wanted);
    auto executor = co_await runtime::asio::this_coro::executor;
    auto state = std::make_shared<ReadState>(&context_, loops_->of(executor), extents,
                                             Lease(memory_->bodies()));
    // Pinned before anything is read; the collector's grace covers the time since the view.
    state->pins = std::make_unique<const Pins>(pins_, blobs_of(extents));
    std::vector<AwayBlob> away = away_blobs_of(*node_, extents);
    if (!away.empty()) state->away = keep_sender_->pin(std::move(away));
    state->stripe_bytes = largest_stripe(extents);
    state->most_ahead = state->stripe_bytes <= shards::kSliceBytes ? kSlicesAhead : kStripesAhead;
    std::optional<StripeRead> read = state->cursor.next();
    HAMSTER_ASSERT(read.has_value());
    const bool is_all = read->take == length;
    auto room =
        co_await memory_->grow(&state->lease, is_all ? memory_of(*read) : state->stripe_bytes);
    CO_TRY(room);
    auto first = co_await read_stripe(&context_, state->loop, std::move(*read));
    CO_TRY_ASSIGN(Pieces pieces, first);
    if (only != nullptr && is_last_piece(*only, pieces.front())) {
        CO_TRY_ASSIGN(pieces.front(), open_last_piece(only, std::move(pieces.front())));
    }
    co_return std::make_unique<Reader>(std::move(state), std::move(pieces));
}

}  // namespace hamster::objects
