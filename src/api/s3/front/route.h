// Finds the operation that a request means, by the routes in the table of operations. A request
// that fits no route is refused. So is a write with a query key that its route does not take: an
// operation that Hamster does not know must never run as another one. Pure.
#pragma once

#include <cstdint>
#include <string_view>

#include "s3/front/address.h"
#include "s3/front/request.h"
#include "s3/wire/error.h"

namespace hamster::s3 {

// Distinguishes operations that have the same level, method and sub-resource.
enum class Variant : std::uint8_t {
    kPlain,       // the request has none of the following
    kCopySource,  // the header x-amz-copy-source
    kListType2,   // ?list-type=2
    kId,          // ?id=, which names one of several configurations
    kEvents,      // ?events=, which may come many times
    kForm,        // a body of type multipart/form-data
};

struct Route {
    Level level;
    std::string_view method;
    std::string_view subresource;  // the query key that selects it; "" none
    // The other query keys that it takes, with a space before and after each: " prefix marker ".
    std::string_view params;
    Variant variant = Variant::kPlain;

    [[nodiscard]] constexpr Route with(Variant other) const {
        return {level, method, subresource, params, other};
    }
};

// Returns the operation's row, which is never null.
S3Result<const Operation*> route(const RequestHead& head, Level level);

// Returns the known sub-resource that the query names, or "" if there is none. Fails with
// InvalidArgument if it names two.
S3Result<std::string_view> subresource_of(const RequestHead& head);

// True for a browser's form upload (POST policy), which carries its signature inside the body.
bool is_form_upload(const RequestHead& head, Level level);

}  // namespace hamster::s3
