#include "runtime/real/os.h"

#include <atomic>
#include <system_error>

#include "base/reason.h"

namespace hamster::runtime::real {

namespace {

std::atomic<std::uint64_t> refused_by_quota = 0;

Code code_of(int error) {
    switch (error) {
        case ENOENT:
        case ENOTDIR:
            return Code::kNotFound;
        case ENOSPC:
        case EDQUOT:
            return Code::kNoSpace;
        case EEXIST:
        case ENOTEMPTY:
        case EISDIR:
        case EADDRINUSE:
            return Code::kConflict;
        case EACCES:
        case EPERM:
        case EROFS:
            return Code::kDenied;
        case EMFILE:
        case ENFILE:
        case ENOBUFS:
        case ENOMEM:
        case EAGAIN:
        case ECONNREFUSED:
        case EHOSTUNREACH:
        case ENETUNREACH:
            return Code::kUnavailable;
        case ETIMEDOUT:
            return Code::kTimeout;
        case ECONNRESET:
        case ECONNABORTED:
        case EPIPE:
        case ENOTCONN:
        case EBADF:
        case ECANCELED:
            return Code::kClosed;
        case EADDRNOTAVAIL:
        case EAFNOSUPPORT:
            return Code::kInvalid;
        default:
            return Code::kIo;
    }
}

Reason reason_of(int error) {
    switch (error) {
        case EIO:
            return Reason::kDeviceError;
        case EROFS:
            return Reason::kReadOnlyFileSystem;
        case EACCES:
            return Reason::kNoPermission;
        default:
            return Reason::kNone;
    }
}

}  // namespace

void record_quota_refusal() { ++refused_by_quota; }

std::uint64_t quota_refusals() { return refused_by_quota; }

std::unexpected<Error> os_error(int error, std::string_view what) {
    if (error == EDQUOT) record_quota_refusal();
    return fail(code_of(error), reason_of(error),
                std::string(what) + ": " + std::system_category().message(error));
}

}  // namespace hamster::runtime::real
