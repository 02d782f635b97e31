#include "base/result.h"

namespace hamster::base {

std::string_view to_string(Code code) {
    switch (code) {
        case Code::kNotFound:
            return "not found";
        case Code::kInvalid:
            return "invalid";
        case Code::kAlreadyExists:
            return "already exists";
        case Code::kPrecondition:
            return "precondition failed";
        case Code::kConflict:
            return "conflict";
        case Code::kCorrupt:
            return "corrupt";
        case Code::kIo:
            return "I/O error";
        case Code::kNoSpace:
            return "no space";
        case Code::kUnavailable:
            return "unavailable";
        case Code::kUnknownOutcome:
            return "unknown outcome";
        case Code::kTimeout:
            return "timeout";
        case Code::kClosed:
            return "closed";
        case Code::kTooLarge:
            return "too large";
        case Code::kUnsupported:
            return "unsupported";
        case Code::kDenied:
            return "denied";
        case Code::kContradiction:
            return "contradiction";
    }
    return "unknown";
}

std::unexpected<Error> fail(Code code, std::string context) {
    return std::unexpected<Error>(Error{code, std::move(context)});
}

std::unexpected<Error> fail(Code code, Reason reason, std::string context) {
    return std::unexpected<Error>(Error{code, std::move(context), reason});
}

std::unexpected<Error> fail(Error error, std::string_view where) {
    error.context = std::string(where) + ": " + error.context;
    return std::unexpected<Error>(std::move(error));
}

}  // namespace hamster::base
