#include "meta/view/compression.h"

namespace hamster::meta {

Result<proto::Compression::Mode> compression_of(const View& view, const proto::Bucket& bucket) {
    if (bucket.has_compression()) return bucket.compression().mode();
    TRY_ASSIGN(const proto::ClusterSettings settings, view.settings());
    return settings.compression();
}

std::string_view name_of_compression(proto::Compression::Mode mode) {
    if (mode == proto::Compression::ALSO_ENCRYPTED) return "also-encrypted";
    return mode == proto::Compression::ON ? "on" : "off";
}

std::optional<proto::Compression::Mode> parse_compression(std::string_view name) {
    for (const auto mode :
         {proto::Compression::OFF, proto::Compression::ON, proto::Compression::ALSO_ENCRYPTED}) {
        if (name == name_of_compression(mode)) return mode;
    }
    return std::nullopt;
}

}  // namespace hamster::meta
