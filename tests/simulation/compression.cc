#include "compression.h"

#include <fmt/format.h>

#include <array>

#include "runtime/prng.h"

namespace hamster::simulation {

Compresses draw_compression(std::uint64_t seed) {
    const std::uint64_t dice = runtime::Prng::split(seed, "compression").below(100);
    if (dice >= 30) return Compresses::kNothing;
    return dice < 12 ? Compresses::kPlain : Compresses::kAlsoEncrypted;
}

std::string_view words_for(Compresses most) {
    if (most == Compresses::kNothing) return "";
    return most == Compresses::kPlain ? " compression" : " compression(also-encrypted)";
}

std::string compression_json(std::string_view mode, std::string_view bucket) {
    if (bucket.empty()) return fmt::format(R"({{"mode":"{}"}})", mode);
    return fmt::format(R"({{"bucket":"{}","mode":"{}"}})", bucket, mode);
}

std::string_view widest_mode(Compresses most) {
    return most == Compresses::kAlsoEncrypted ? "also-encrypted" : "on";
}

std::string some_compression_json(Compresses most, std::string_view bucket, std::uint64_t dice) {
    const std::array<std::string_view, 5> modes = {"default", "off", "on", widest_mode(most),
                                                   widest_mode(most)};
    const std::string_view mode = modes[dice / 2 % modes.size()];
    return compression_json(mode, mode == "default" || dice % 2 == 0 ? bucket : "");
}

std::vector<StoredPart> stored_parts(const meta::View& view, std::string_view bucket) {
    const auto row = view.bucket(bucket).value_or(std::nullopt);
    const auto id = row ? base::BucketId::from_bytes(row->bucket_id()) : std::nullopt;
    if (!id) return {};
    const auto page = view.list_versions(*id, meta::ListQuery(), std::nullopt);
    if (!page) return {};
    std::vector<StoredPart> parts;
    for (const meta::VersionEntry& listed : page->entries) {
        for (const proto::Part& part : listed.version.parts()) {
            const auto named = base::BlobId::from_bytes(part.blob_id());
            const auto entry = named ? view.find_blob(*named).value_or(std::nullopt) : std::nullopt;
            if (entry) parts.push_back({listed.version, *entry});
        }
    }
    return parts;
}

std::string flaw_of_compression(const meta::BlobEntry& entry, Compresses most) {
    if (!entry.blob.has_compressed() || most == Compresses::kAlsoEncrypted) return {};
    if (most == Compresses::kPlain && !entry.blob.has_seal()) return {};
    return fmt::format("blob {} is compressed{}, which nobody has chosen", entry.id.hex(),
                       entry.blob.has_seal() ? " and encrypted" : "");
}

}  // namespace hamster::simulation
