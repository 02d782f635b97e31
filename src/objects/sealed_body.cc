#include "objects/sealed_body.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "base/assert.h"

namespace hamster::objects {

using crypto::kPieceBytes;
using crypto::kPieceTagBytes;
using crypto::kSealedPieceBytes;
using runtime::Task;

namespace {
// As much as a slice: sockets, the pool and the disk are asked as often as without encryption.
constexpr std::size_t kPiecesAtOnce = 4;
}  // namespace

SealingSource::SealingSource(BodySource* source, const crypto::Key256& key,
                             std::optional<std::uint64_t> size_hint)
    : source_(source),
      cipher_(key),
      read_bytes_(base::round_up(
          std::clamp<std::uint64_t>(size_hint.value_or(UINT64_MAX), 1, kPiecesAtOnce * kPieceBytes),
          base::kBlock)) {}

std::string SealingSource::length_tag() const {
    HAMSTER_ASSERT(!cipher_);
    return std::string(base::as_text(length_tag_));
}

// A small body is encrypted in place: no tag comes between its bytes.
base::MutableBytes SealingSource::room_for(base::MutableBytes out) {
    if (size_ + read_bytes_ <= kPieceBytes) return out.first(std::min(out.size(), read_bytes_));
    if (buffer_.capacity() == 0) buffer_ = base::Buffer(read_bytes_);
    return buffer_.spare();
}

base::MutableBytes SealingSource::seal_into(base::MutableBytes out) {
    while (!out.empty()) {
        std::size_t n = 0;
        if (tag_left_ > 0) {
            n = std::min(out.size(), tag_left_);
            std::ranges::copy(std::span(tag_).last(tag_left_).first(n), out.begin());
            tag_left_ -= n;
        } else if (in_piece_ == kPieceBytes || (is_ended_ && in_piece_ > 0)) {
            tag_ = cipher_->end_piece();
            tag_left_ = tag_.size();
            in_piece_ = 0;
        } else if (!plain_.empty()) {
            if (in_piece_ == 0) cipher_->begin_piece(number_++);
            n = std::min({out.size(), plain_.size(), kPieceBytes - in_piece_});
            cipher_->seal(plain_.first(n), out.first(n));
            plain_ = plain_.subspan(n);
            in_piece_ += n;
        } else {
            break;
        }
        out = out.subspan(n);
    }
    return out;
}

Task<Result<std::size_t>> SealingSource::read(base::MutableBytes out) {
    base::MutableBytes rest = seal_into(out);
    while (!rest.empty() && !is_ended_) {
        const base::MutableBytes room = room_for(rest);
        auto got = co_await source_->read(room);
        CO_TRY_ASSIGN(const std::size_t n, got);
        plain_ = room.first(n);
        size_ += n;
        is_ended_ = n == 0;
        rest = seal_into(rest);
    }
    if (is_ended_ && cipher_) {
        HAMSTER_ASSERT(in_piece_ == 0, in_piece_);
        length_tag_ = cipher_->length_tag(size_);
        cipher_.reset();
    }
    co_return out.size() - rest.size();
}

Result<Opening> open_extent(Extent* extent, const proto::Blob& blob, const crypto::Key256& key) {
    Opening opening;
    opening.key = key;
    crypto::BodyCipher& cipher = opening.cipher.emplace(key);
    // Only the last piece is short, and its tag covers its length. If it is the first one, too,
    // every read opens it.
    const bool is_one_piece = extent->blob_size < kPieceBytes;
    if (!is_one_piece &&
        base::as_text(cipher.length_tag(extent->blob_size)) != blob.seal().length_tag()) {
        return fail(Code::kCorrupt, "an encrypted body does not have the length it had");
    }
    const std::uint64_t end = extent->offset + extent->length;
    opening.number = extent->offset / kPieceBytes;
    opening.skip = extent->offset % kPieceBytes;
    opening.take = extent->length;
    extent->blob_size = blob.size();
    extent->offset = opening.number * kSealedPieceBytes;
    const std::uint64_t stored_end = (end + kPieceBytes - 1) / kPieceBytes * kSealedPieceBytes;
    extent->length = std::min(stored_end, blob.size()) - extent->offset;
    opening.stored = extent->length;
    return opening;
}

namespace {

class OpeningReader final : public BodyReader {
  public:
    OpeningReader(std::unique_ptr<BodyReader> stored, std::vector<Opening> openings)
        : stored_(std::move(stored)), openings_(std::move(openings)) {}

    Task<Result<base::Buffer>> next() override {
        while (at_ < openings_.size() && openings_[at_].take == 0) {
            openings_[at_++].cipher.reset();
        }
        if (at_ == openings_.size()) co_return base::Buffer();
        Opening* const opening = &openings_[at_];
        if (opening->key && !opening->cipher) opening->cipher.emplace(*opening->key);
        if (opening->cipher && opening->stored <= kSealedPieceBytes && used_ == rest_.size()) {
            auto more = co_await stored_->next();
            CO_TRY_ASSIGN(rest_, more);
            used_ = 0;
            if (rest_.size() == opening->stored)
                co_return open_last(opening, std::exchange(rest_, {}));
        }
        auto read = opening->cipher ? next_pieces(opening) : next_plain(opening);
        auto piece = co_await std::move(read);
        co_return piece;
    }

  private:
    // What comes in one piece from below never belongs to two extents.
    Task<Result<base::Buffer>> next_plain(Opening* opening) {
        auto plain = co_await stored_->next();
        if (plain) opening->take -= std::min<std::uint64_t>(opening->take, plain->size());
        co_return plain;
    }

    Task<Result<base::Buffer>> next_pieces(Opening* opening) {
        base::Buffer out(std::min<std::uint64_t>(kPiecesAtOnce * kPieceBytes, opening->stored));
        for (std::size_t i = 0; i < kPiecesAtOnce && opening->stored > 0; ++i) {
            const std::size_t sealed = std::min<std::uint64_t>(kSealedPieceBytes, opening->stored);
            const base::MutableBytes plain = out.spare().first(sealed - kPieceTagBytes);
            auto opened = co_await open_next(opening, plain);
            CO_TRY(opened);
            opening->stored -= sealed;
            out.resize(out.size() + plain.size());
        }
        co_return wanted_of(opening, std::move(out));
    }

    // A piece and its tag may lie in several buffers. Nothing but the tag is copied.
    Task<Result<void>> open_next(Opening* opening, base::MutableBytes plain) {
        opening->cipher->begin_opening(opening->number++);
        crypto::Gcm::Tag tag{};
        for (base::MutableBytes tag_left = tag; !tag_left.empty();) {
            if (used_ == rest_.size()) {
                auto more = co_await stored_->next();
                CO_TRY_ASSIGN(rest_, more);
                used_ = 0;
                if (rest_.empty()) co_return fail(Code::kCorrupt, "an encrypted body ends early");
            }
            const base::Bytes sealed = take(plain.size());
            opening->cipher->decrypt(sealed, plain.first(sealed.size()));
            plain = plain.subspan(sealed.size());
            const base::Bytes of_tag = take(tag_left.size());  // nothing while `plain` has room
            std::ranges::copy(of_tag, tag_left.begin());
            tag_left = tag_left.subspan(of_tag.size());
        }
        co_return opening->cipher->end_opening(tag);
    }

    // A last piece that has a buffer to itself, as every small body does, is decrypted there.
    static Result<base::Buffer> open_last(Opening* opening, base::Buffer piece) {
        TRY(opening->cipher->open(opening->number++, piece.writable()));
        opening->cipher.reset();
        opening->stored = 0;
        piece.resize(piece.size() - kPieceTagBytes);
        return wanted_of(opening, std::move(piece));
    }

    static base::Buffer wanted_of(Opening* opening, base::Buffer plain) {
        const std::uint64_t skip = std::exchange(opening->skip, 0);
        const std::uint64_t take = std::min<std::uint64_t>(opening->take, plain.size() - skip);
        opening->take -= take;
        if (skip != 0) std::memmove(plain.data(), plain.data() + skip, take);
        plain.resize(take);
        return plain;
    }

    // Of the buffer in hand.
    base::Bytes take(std::size_t most) {
        const base::Bytes some = rest_.bytes().subspan(used_, std::min(most, rest_.size() - used_));
        used_ += some.size();
        return some;
    }

    std::unique_ptr<BodyReader> stored_;
    std::vector<Opening> openings_;
    std::size_t at_ = 0;
    base::Buffer rest_;
    std::size_t used_ = 0;
};

}  // namespace

std::unique_ptr<BodyReader> opening_reader(std::unique_ptr<BodyReader> stored,
                                           std::vector<Opening> openings) {
    return std::make_unique<OpeningReader>(std::move(stored), std::move(openings));
}

}  // namespace hamster::objects
